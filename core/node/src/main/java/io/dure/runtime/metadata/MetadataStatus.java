package io.dure.runtime.metadata;

import io.dure.base.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * This node's view of the metadata quorum, for DescribeQuorum and diagnostics.
 *
 * @param leader the leader of {@code epoch}, if known. Empty after two election timeouts without
 *     its heartbeats, because a leader that resigns does not notify its followers
 * @param controllerHere whether this node is the leader and its controller is active
 * @param highWatermark the end offset (exclusive) of the records known to be committed
 * @param end the end offset (exclusive) of the local metadata log
 * @param incomplete whether the local log may be missing acknowledged records
 * @param acknowledged the replication progress of each other node; empty unless this node is the
 *     leader
 * @param awaitsVoter whether this node's election has a bare majority, and waits for another voter
 *     because of an unclean shutdown
 */
public record MetadataStatus(
    Optional<NodeId> leader,
    int epoch,
    boolean controllerHere,
    long highWatermark,
    long end,
    boolean incomplete,
    List<NodeId> voters,
    Set<NodeId> learners,
    Map<NodeId, FollowerProgress> acknowledged,
    boolean awaitsVoter) {
  /**
   * The replication progress of one node on the metadata log.
   *
   * @param end the flushed end offset (exclusive)
   * @param heardMs the monotonic time of its last acknowledgment. No acknowledgments are sent while
   *     there is nothing to replicate
   * @param caughtUpMs the monotonic time at which it was last caught up, or -1 if never
   */
  public record FollowerProgress(long end, long heardMs, long caughtUpMs) {}

  public MetadataStatus {
    voters = List.copyOf(voters);
    learners = Set.copyOf(learners);
    acknowledged = Map.copyOf(acknowledged);
  }
}
