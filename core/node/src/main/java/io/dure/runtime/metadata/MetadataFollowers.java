package io.dure.runtime.metadata;

import io.dure.base.NodeId;
import java.util.HashMap;
import java.util.Map;

/**
 * The leader's view of follower progress on the metadata log, for DescribeQuorum. Accessed only
 * from the metadata loop.
 */
final class MetadataFollowers {
  private final Map<NodeId, MetadataStatus.FollowerProgress> progress = new HashMap<>();

  /**
   * Records an acknowledgment from a follower.
   *
   * @param flushedEnd the follower's flushed end offset (exclusive)
   * @param logEnd the leader's log end offset (exclusive)
   */
  void onAcknowledged(NodeId follower, long flushedEnd, long logEnd, long nowMs) {
    var copy =
        new MetadataStatus.FollowerProgress(flushedEnd, nowMs, flushedEnd >= logEnd ? nowMs : -1);
    progress.merge(follower, copy, MetadataFollowers::newer);
  }

  private static MetadataStatus.FollowerProgress newer(
      MetadataStatus.FollowerProgress before, MetadataStatus.FollowerProgress now) {
    return new MetadataStatus.FollowerProgress(
        Math.max(before.end(), now.end()),
        now.heardMs(),
        Math.max(before.caughtUpMs(), now.caughtUpMs()));
  }

  void clear() {
    progress.clear();
  }

  Map<NodeId, MetadataStatus.FollowerProgress> progress() {
    return progress;
  }
}
