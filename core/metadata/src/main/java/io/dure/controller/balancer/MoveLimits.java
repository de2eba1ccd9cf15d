package io.dure.controller.balancer;

import io.dure.balance.Move;
import io.dure.base.NodeId;
import io.dure.metadata.PartitionImage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Limits the number of concurrent reassignments. Runs off the event loop. */
final class MoveLimits {
  /**
   * The maximum number of concurrent reassignments that copy no data, such as those that only
   * change the preferred leader.
   */
  private static final int MAX_CONCURRENT_REORDERS = 50;

  /** The number of replicas that are being copied to or from each broker. */
  private final Map<NodeId, Integer> copying = new HashMap<>();

  private int reorders;

  private MoveLimits() {}

  /** Returns the moves that may start in addition to the reassignments in progress. */
  static List<Move> admitted(List<Move> moves, PlanInput input, BrokerBytes bytes) {
    var limits = new MoveLimits();
    for (PartitionImage partition : bytes.reassigned) {
      limits.countCopies(partition, stillCopying(partition));
      limits.reorders += partition.learners().isEmpty() ? 1 : 0;
    }
    List<Move> admitted = new ArrayList<>();
    for (Move move : moves) {
      PartitionImage partition = input.image().partition(move.partition()).orElseThrow();
      if (isKnownToFit(move, input, bytes)
          && limits.admit(partition, move, input.settings().movesPerBroker())) {
        admitted.add(move);
      }
    }
    return admitted;
  }

  /** The planner takes a size that is not reported yet for 0. Leaders report within seconds. */
  private static boolean isKnownToFit(Move move, PlanInput input, BrokerBytes bytes) {
    return !input.disks().hasSeparateDisks()
        || move.added().stream()
            .allMatch(node ->
                input.loads().latest().has(move.partition())
                    && Collections.disjoint(input.disks().sharers(node), bytes.receivingUnknown));
  }

  /**
   * Returns the learners that are not yet in sync. The other learners are only waiting for the next
   * batch of {@code VotingSetChanges} and cause little load.
   */
  private static List<NodeId> stillCopying(PartitionImage partition) {
    return partition.learners().stream()
        .filter(node -> !partition.inSync().contains(node))
        .toList();
  }

  private boolean admit(PartitionImage partition, Move move, int most) {
    List<NodeId> learners = move.to().stream().filter(node -> !partition.hasMember(node)).toList();
    if (learners.isEmpty()) {
      return reorders++ < MAX_CONCURRENT_REORDERS;
    }
    boolean fits =
        partition.leader().filter(node -> copying.getOrDefault(node, 0) >= most).isEmpty()
            && learners.stream().allMatch(node -> copying.getOrDefault(node, 0) < most);
    if (fits) {
      countCopies(partition, learners);
    }
    return fits;
  }

  private void countCopies(PartitionImage partition, List<NodeId> learners) {
    learners.forEach(node -> copying.merge(node, 1, Integer::sum));
    partition.leader().ifPresent(node -> copying.merge(node, learners.size(), Integer::sum));
  }
}
