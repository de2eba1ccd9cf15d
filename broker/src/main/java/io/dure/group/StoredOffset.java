package io.dure.group;

import io.dure.base.TopicId;

/**
 * A committed offset.
 *
 * @param leaderEpoch of the last record read, or -1
 * @param commitMs wall time of the commit
 * @param expireMs wall time from which the offset may be deleted, if the client set one
 *     (OffsetCommit up to version 4); else -1
 * @param topicId id of the topic that was read; {@link TopicId#ZERO} if unknown
 */
public record StoredOffset(
    long offset, int leaderEpoch, String metadata, long commitMs, long expireMs, TopicId topicId) {
  public StoredOffset {
    // Most offsets have no metadata, and share one empty string.
    metadata = metadata.isEmpty() ? "" : metadata;
  }

  /**
   * Returns whether the offset was committed for the topic with this id. An unknown id on either
   * side matches.
   */
  boolean fits(TopicId asked) {
    return topicId.equals(TopicId.ZERO) || asked.equals(TopicId.ZERO) || topicId.equals(asked);
  }
}
