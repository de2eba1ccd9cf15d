package io.dure.runtime.metadata;

import io.dure.base.NodeId;
import java.util.HashMap;
import java.util.Map;

/**
 * What the other nodes have acknowledged of the metadata log while this node leads it, for
 * DescribeQuorum. Accessed only from the metadata loop.
 */
final class MetadataFollowers {
  private final Map<NodeId, MetadataStatus.Copy> copies = new HashMap<>();

  /**
   * @param flushedEnd the end (exclusive) of what the follower has flushed
   * @param logEnd the end (exclusive) of the leader's log
   */
  void onAcknowledged(NodeId follower, long flushedEnd, long logEnd, long nowMs) {
    var copy = new MetadataStatus.Copy(flushedEnd, nowMs, flushedEnd >= logEnd ? nowMs : -1);
    copies.merge(follower, copy, MetadataFollowers::newer);
  }

  private static MetadataStatus.Copy newer(MetadataStatus.Copy before, MetadataStatus.Copy now) {
    return new MetadataStatus.Copy(
        Math.max(before.end(), now.end()),
        now.heardMs(),
        Math.max(before.caughtUpMs(), now.caughtUpMs()));
  }

  void clear() {
    copies.clear();
  }

  Map<NodeId, MetadataStatus.Copy> copies() {
    return copies;
  }
}
