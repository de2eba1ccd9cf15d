package io.dure.group;

import io.dure.base.TopicId;

/**
 * The partition to which an offset belongs. The topic ID is {@link TopicId#ZERO} if the client did
 * not send it.
 */
public record OffsetKey(String topic, TopicId topicId, int partition) {}
