package io.dure.group;

import io.dure.base.TopicId;
import java.util.OptionalLong;

/**
 * A committed offset.
 *
 * @param leaderEpoch the leader epoch of the last consumed record, or -1
 * @param commitMs the wall-clock time of the commit
 * @param expireMs the wall-clock time from which the offset may be deleted, if the client set one
 *     (OffsetCommit up to version 4); otherwise -1
 * @param topicId the ID of the consumed topic, or {@link TopicId#ZERO} if unknown
 * @param copiedInStep the mirror's step, if a mirror copied the offset from its source
 */
public record StoredOffset(
    long offset,
    int leaderEpoch,
    String metadata,
    long commitMs,
    long expireMs,
    TopicId topicId,
    OptionalLong copiedInStep) {
  public StoredOffset {
    // Most offsets have no metadata and share a single empty string.
    metadata = metadata.isEmpty() ? "" : metadata;
  }

  /** Creates an offset that was committed in this cluster. */
  public StoredOffset(
      long offset,
      int leaderEpoch,
      String metadata,
      long commitMs,
      long expireMs,
      TopicId topicId) {
    this(offset, leaderEpoch, metadata, commitMs, expireMs, topicId, OptionalLong.empty());
  }

  /**
   * Returns whether the offset was committed for the topic with the given ID. An unknown ID on
   * either side matches.
   */
  public boolean matchesTopic(TopicId requested) {
    return topicId.equals(TopicId.ZERO)
        || requested.equals(TopicId.ZERO)
        || topicId.equals(requested);
  }
}
