package io.dure.group;

import io.dure.base.TopicId;
import io.dure.metadata.TopicImage;

/**
 * The partition to which an offset belongs. The topic ID is {@link TopicId#ZERO} if the client did
 * not send it.
 *
 * @param storageName identifies the topic among the offsets of a group. A deleted topic keeps it,
 *     so its offsets never apply to another topic and are in place when it is restored
 */
public record OffsetKey(String topic, TopicId topicId, int partition, String storageName) {
  /** Creates the key for a topic that is stored under its name. */
  public OffsetKey(String topic, TopicId topicId, int partition) {
    this(topic, topicId, partition, topic);
  }

  public static OffsetKey of(TopicImage topic, int partition) {
    return new OffsetKey(topic.name(), topic.id(), partition, topic.storageName());
  }
}
