package io.dure.metadata.backup;

import io.dure.base.TopicId;
import java.util.UUID;

/**
 * A topic that a restore has created. The entry exists as long as the topic does.
 *
 * @param sourceId the topic's ID in the restore point
 * @param minProducerId the lowest producer ID that the topic accepts
 */
public record RestoredTopic(TopicId id, TopicId sourceId, UUID restore, long minProducerId) {}
