package io.dure.group;

import io.dure.base.TopicId;

/**
 * A committed offset.
 *
 * @param leaderEpoch the leader epoch of the last consumed record, or -1
 * @param commitMs the wall-clock time of the commit
 * @param expireMs the wall-clock time from which the offset may be deleted, if the client set one
 *     (OffsetCommit up to version 4); otherwise -1
 * @param topicId the ID of the consumed topic, or {@link TopicId#ZERO} if unknown
 */
public record StoredOffset(
    long offset, int leaderEpoch, String metadata, long commitMs, long expireMs, TopicId topicId) {
  public StoredOffset {
    // Most offsets have no metadata and share a single empty string.
    metadata = metadata.isEmpty() ? "" : metadata;
  }

  /**
   * Returns whether the offset was committed for the topic with the given ID. An unknown ID on
   * either side matches.
   */
  boolean matchesTopic(TopicId requested) {
    return topicId.equals(TopicId.ZERO)
        || requested.equals(TopicId.ZERO)
        || topicId.equals(requested);
  }
}
