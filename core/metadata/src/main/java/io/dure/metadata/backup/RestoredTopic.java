package io.dure.metadata.backup;

import io.dure.base.TopicId;
import io.dure.codec.Tag;
import java.util.List;
import java.util.UUID;

/**
 * A topic that a restore has created. The entry exists as long as the topic does.
 *
 * @param sourceId the topic's ID in the restore point
 * @param minProducerId the lowest producer ID that the topic accepts
 * @param ends the end offset of each partition in the point; empty before {@code dure.version} 2
 */
public record RestoredTopic(
    TopicId id, TopicId sourceId, UUID restore, long minProducerId, @Tag(0) List<Long> ends) {}
