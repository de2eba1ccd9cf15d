package io.dure.broker.group;

import io.dure.broker.request.Access;
import io.dure.metadata.TopicImage;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.Optional;

/**
 * A topic whose offsets a client wants to commit or to delete.
 *
 * @param image empty if there is no such topic
 * @param refusal why the client may not change offsets of any partition; NONE if it may
 */
record OffsetTopic(Optional<TopicImage> image, WireError refusal) {
  /** The topic in a request that names it. */
  static OffsetTopic named(String name, Optional<TopicImage> image, Access access) {
    if (!access.allows(AclOperation.READ, ResourceType.TOPIC, name)) {
      return new OffsetTopic(image, WireError.TOPIC_AUTHORIZATION_FAILED);
    }
    return new OffsetTopic(
        image, image.isPresent() ? WireError.NONE : WireError.UNKNOWN_TOPIC_OR_PARTITION);
  }

  /** The topic in a request that has its id. */
  static OffsetTopic withId(Optional<TopicImage> image, Access access) {
    return image
        .map(topic -> named(topic.name(), image, access))
        .orElseGet(() -> new OffsetTopic(image, WireError.UNKNOWN_TOPIC_ID));
  }

  /** For requests that are refused as a whole, in versions that have errors only by partition. */
  static OffsetTopic refused(WireError error) {
    return new OffsetTopic(Optional.empty(), error);
  }

  WireError refusalOf(int partition) {
    if (refusal != WireError.NONE) {
      return refusal;
    }
    boolean exists = partition >= 0 && partition < image.orElseThrow().partitions().size();
    return exists ? WireError.NONE : WireError.UNKNOWN_TOPIC_OR_PARTITION;
  }
}
