package io.dure.metadata.backup;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ProducerIdRange;
import io.dure.model.CopySeal;
import io.dure.wire.WireError;
import java.util.List;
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

  /**
   * Returns the offset from which a partition has records of its own, where the topic that it was
   * copied from had others or none. Returns {@link Long#MAX_VALUE} if no such offset is known.
   */
  public static long copiedEnd(ClusterImage image, PartitionId id) {
    List<Long> restored =
        image.backup().restored().get(id.topic()).map(RestoredTopic::ends).orElse(List.of());
    return id.index() < restored.size()
        ? restored.get(id.index())
        : image.mirrors().finalSeal(id).map(CopySeal::end).orElse(Long.MAX_VALUE);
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

  /**
   * Returns the error for a change to a read-only topic. A switch or restore may have completed
   * without this broker knowing yet, so clients retry during those.
   */
  public static WireError readOnlyError(ClusterImage image, TopicId topic) {
    boolean isCopying =
        image.mirrors().topic(topic).filter(it -> it.phase().isCopying()).isPresent();
    return isCopying ? WireError.POLICY_VIOLATION : WireError.NOT_ENOUGH_REPLICAS;
  }
}
