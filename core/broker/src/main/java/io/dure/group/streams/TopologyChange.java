package io.dure.group.streams;

import io.dure.group.streams.StreamsResponse.Rejected;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;

/**
 * Handles a join whose topology differs from the group's. All members run the same topology, so it
 * is replaced only if all of them have left or are absent.
 *
 * <p>After a replacement, epochs continue, and offsets remain. While all members are disconnected,
 * or have not yet reached a new coordinator, the client receives COORDINATOR_LOAD_IN_PROGRESS and
 * retries. If one is connected, it receives INVALID_REQUEST with the first difference.
 */
public final class TopologyChange {
  private final StreamsGroup group;
  private final Topology topology;
  private final StreamsContext context;

  private TopologyChange(StreamsGroup group, Topology topology, StreamsContext context) {
    this.group = group;
    this.topology = topology;
    this.context = context;
  }

  /** Returns empty unless the request brings another topology. */
  public static Optional<TopologyChange> of(
      StreamsGroup group, StreamsHeartbeat request, StreamsContext context) {
    return request
        .topology()
        .filter(it -> !it.equals(group.topology()))
        .map(it -> new TopologyChange(group, it, context));
  }

  /**
   * Returns why the topology cannot be replaced now. A member without a connection may have been
   * killed, or may be about to reconnect. The client then retries until that member returns or is
   * absent.
   */
  public Optional<Rejected> rejection() {
    List<StreamsMember> remaining =
        group.members().stream().filter(it -> !it.memberAssignment().hasLeftTemporarily()).toList();
    if (remaining.stream().allMatch(it -> group.isAbsent(it, context.nowMs()))) {
      return Optional.empty();
    }
    String difference =
        "The topology differs from that of the group's members: "
            + TopologyDifference.first(group.topology(), topology);
    return Optional.of(
        remaining.stream().anyMatch(it -> group.sessions().isConnected(it.id()))
            ? new Rejected(
                WireError.INVALID_REQUEST,
                difference
                    + ". To change the topology, stop all instances first. The group keeps its offsets.")
            : new Rejected(
                WireError.COORDINATOR_LOAD_IN_PROGRESS,
                difference
                    + ". The members are disconnected, and the topology is replaced unless one of them returns."));
  }

  /** Removes the former members, and stores the topology. The offsets remain. */
  public void apply() {
    if (!group.isEmpty()) {
      new TargetTasks(group, context).remove(List.copyOf(group.members()));
    }
    context.store(new StreamsRecord.OfTopology(group.id(), Optional.of(topology)));
  }
}
