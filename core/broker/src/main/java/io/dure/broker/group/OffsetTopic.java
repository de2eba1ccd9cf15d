package io.dure.broker.group;

import io.dure.metadata.Access;
import io.dure.metadata.TopicImage;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.Optional;

/**
 * A topic whose offsets a client wants to commit or delete.
 *
 * @param image empty if the topic does not exist
 * @param rejection the error that applies to all partitions of the topic; NONE if the client may
 *     change their offsets
 */
public record OffsetTopic(Optional<TopicImage> image, WireError rejection) {
  /** Resolves a topic that the request specifies by name. */
  public static OffsetTopic named(String name, Optional<TopicImage> image, Access access) {
    if (!access.allows(AclOperation.READ, ResourceType.TOPIC, name)) {
      return new OffsetTopic(image, WireError.TOPIC_AUTHORIZATION_FAILED);
    }
    return new OffsetTopic(
        image, image.isPresent() ? WireError.NONE : WireError.UNKNOWN_TOPIC_OR_PARTITION);
  }

  /** Resolves a topic that the request specifies by ID. */
  static OffsetTopic withId(Optional<TopicImage> image, Access access) {
    return image
        .map(topic -> named(topic.name(), image, access))
        .orElseGet(() -> new OffsetTopic(image, WireError.UNKNOWN_TOPIC_ID));
  }

  /**
   * Returns a rejected topic, for requests that are rejected as a whole in versions that have only
   * partition-level errors.
   */
  static OffsetTopic rejected(WireError error) {
    return new OffsetTopic(Optional.empty(), error);
  }

  public WireError rejectionOf(int partition) {
    if (rejection != WireError.NONE) {
      return rejection;
    }
    boolean exists = partition >= 0 && partition < image.orElseThrow().partitions().size();
    return exists ? WireError.NONE : WireError.UNKNOWN_TOPIC_OR_PARTITION;
  }
}
