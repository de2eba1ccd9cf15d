package io.dure.runtime.metadata;

import io.dure.base.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The metadata quorum as this node sees it, for DescribeQuorum and for people.
 *
 * @param leader of {@code epoch}, if known
 * @param controllerHere whether this node leads and its controller is active
 * @param highWatermark end (exclusive) of the records known to be committed
 * @param end of this node's metadata log (exclusive)
 * @param incomplete whether this node's log may lack records that it acknowledged
 * @param acknowledged what each other node has of the metadata log; empty unless this node leads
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
    Map<NodeId, Copy> acknowledged) {
  /**
   * What a node has of the metadata log.
   *
   * @param end end (exclusive) of what it has flushed
   * @param heardMs monotonic time of its last acknowledgement. There is none while there is nothing
   *     new to copy
   * @param caughtUpMs monotonic time at which it last had the whole log; -1 if never
   */
  public record Copy(long end, long heardMs, long caughtUpMs) {}

  public MetadataStatus {
    voters = List.copyOf(voters);
    learners = Set.copyOf(learners);
    acknowledged = Map.copyOf(acknowledged);
  }
}
