package io.dure.metadata.backup;

import io.dure.base.TopicId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ProducerIdRange;
import java.util.Optional;

/** The restrictions of topics whose records a mirror or a restore has copied. */
public final class CopiedTopics {
  private CopiedTopics() {}

  /** Returns whether only a mirror or a restore may change the topic. */
  public static boolean isReadOnly(ClusterImage image, TopicId id) {
    return image.mirrors().isReadOnly(id) || image.backup().restoring(id).isPresent();
  }

  /** Returns the message for a client that attempts to change a read-only topic, if it is one. */
  public static Optional<String> readOnlyReason(ClusterImage image, TopicId id) {
    return image.mirrors().readOnlyReason(id).or(() -> image.backup().readOnlyReason(id));
  }

  /** Returns whether the topic may contain copied batches of another producer with this ID. */
  public static boolean mayClash(ClusterImage image, TopicId id, long producerId) {
    return image.mirrors().mayClash(id, producerId) || image.backup().mayClash(id, producerId);
  }

  /** Returns the lowest producer ID that every topic accepts. */
  public static long minProducerId(ClusterImage image) {
    return Math.max(
        image.mirrors().producerIds().map(ProducerIdRange::start).orElse(0L),
        image.backup().minProducerId());
  }
}
