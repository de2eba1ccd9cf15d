package io.dure.controller.balancer;

import io.dure.balance.BrokerDuty;
import io.dure.balance.ImbalanceTolerance;
import io.dure.balance.Layout;
import io.dure.balance.Move;
import io.dure.balance.Planner;
import io.dure.base.Identity;
import io.dure.base.NodeId;
import io.dure.controller.api.BalanceSettings;
import io.dure.controller.api.CommandResult;
import io.dure.controller.api.ControllerEvent;
import io.dure.controller.election.PartitionElections;
import io.dure.controller.election.RequestedReplicationFactor;
import io.dure.controller.membership.BrokerUnregistration;
import io.dure.controller.state.ControllerContext;
import io.dure.controller.topic.Reassignments;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Executes the planner's moves, a few at a time, as ordinary reassignments. No plan is stored: each
 * pass starts from the current image, so a new controller continues the work, and manual
 * reassignments are taken into account.
 */
public final class BalancerExecutor {
  /** The number of moves that are planned at a time; not all of them may start immediately. */
  private static final int MAX_PLANNED_MOVES = 100;

  /**
   * The maximum number of concurrent reassignments that copy no data, such as those that only
   * change the preferred leader.
   */
  private static final int MAX_CONCURRENT_REORDERS = 50;

  /**
   * The maximum number of planned moves, and of reassignments in progress, in the response to a dry
   * run.
   */
  private static final int MAX_REPORTED = 2_000;

  /**
   * A pass reads all partitions, so the interval between passes grows by 1 ms per this many
   * partitions.
   */
  private static final int PARTITIONS_PER_MS = 20;

  private final ControllerContext context;
  private final Reassignments reassignments;
  private final BrokerDuties brokerDuties;
  private final LoadBalancingTrigger loadBalancingTrigger;
  private long lastCheckMs;
  private PlanInput lastInput = new PlanInput(ClusterImage.EMPTY, Map.of());

  /** The input of the last plan. The plan does not change unless its input does. */
  private record PlanInput(ClusterImage image, Map<NodeId, BrokerDuty> duties) {
    boolean isSame(ClusterImage now, Map<NodeId, BrokerDuty> currentDuties) {
      return Identity.same(image, now) && duties.equals(currentDuties);
    }
  }

  public BalancerExecutor(ControllerContext context, PartitionElections partitionElections) {
    this.context = context;
    this.reassignments = new Reassignments(context, partitionElections);
    this.brokerDuties = new BrokerDuties(context);
    this.loadBalancingTrigger = new LoadBalancingTrigger(context);
    lastCheckMs = context.nowMs();
  }

  private BalanceSettings settings() {
    return context.balanceSettings();
  }

  /** Records the loads reported by a leader. */
  public void onLoadsReported(ControllerEvent.LoadsReported report) {
    loadBalancingTrigger.onLoadsReported(report);
  }

  public void tick() {
    brokerDuties.tick();
    long everyMs =
        context.settings().balance().checkIntervalMs()
            + context.image().partitionCount() / PARTITIONS_PER_MS;
    if (context.nowMs() - lastCheckMs < everyMs) {
      return;
    }
    lastCheckMs = context.nowMs();
    BalanceSettings settings = settings();
    unregisterDecommissioned();
    Map<NodeId, BrokerDuty> now = brokerDuties.of(settings.graceMs());
    boolean turn =
        loadBalancingTrigger.tick(
            () -> plan(now, settings, settings.imbalanceTolerance(), MAX_PLANNED_MOVES));
    if (settings.enabled() && (turn || !lastInput.isSame(context.image(), now))) {
      lastInput = new PlanInput(context.image(), now);
      List<Move> moves = plan(now, settings, loadBalancingTrigger.tolerance(), MAX_PLANNED_MOVES);
      loadBalancingTrigger.planned(moves);
      start(moves, settings);
    }
  }

  private List<Move> plan(
      Map<NodeId, BrokerDuty> currentDuties,
      BalanceSettings settings,
      ImbalanceTolerance imbalanceTolerance,
      int maxMoves) {
    return Planner.plan(layout(currentDuties, settings), imbalanceTolerance, maxMoves);
  }

  private Layout layout(Map<NodeId, BrokerDuty> currentDuties, BalanceSettings settings) {
    return Layout.of(
        context.image(),
        currentDuties,
        loadBalancingTrigger.weights(),
        context.settings().defaultReplicationFactor(),
        settings.movePlaced());
  }

  /**
   * Returns the moves that the balancer would make, even if it is disabled, and the reassignments
   * in progress; at most {@link #MAX_REPORTED} of each.
   */
  public CommandResult.Balance describe() {
    BalanceSettings settings = settings();
    Map<NodeId, BrokerDuty> now = brokerDuties.of(settings.graceMs());
    List<CommandResult.OngoingReassignment> ongoing = new ArrayList<>();
    for (TopicImage topic : context.image().topics()) {
      for (PartitionImage partition : topic.partitions()) {
        if (partition.isChanging() && ongoing.size() < MAX_REPORTED) {
          ongoing.add(
              new CommandResult.OngoingReassignment(
                  topic.name(),
                  partition.id().index(),
                  partition.replicas(),
                  partition.target().isEmpty() ? partition.replicas() : partition.target(),
                  partition.manuallyAssigned()));
        }
      }
    }
    return new CommandResult.Balance(
        settings.enabled(),
        now,
        loadBalancingTrigger.isKnown() ? loadBalancingTrigger.brokerLoads() : Map.of(),
        plan(now, settings, loadBalancingTrigger.dryRunTolerance(), MAX_REPORTED),
        ongoing);
  }

  // ---- starting moves ----

  private void start(List<Move> moves, BalanceSettings settings) {
    if (moves.isEmpty()) {
      return;
    }
    Map<NodeId, Integer> busy = new HashMap<>();
    int reordered = 0;
    for (TopicImage topic : context.image().topics()) {
      for (PartitionImage partition : topic.partitions()) {
        if (!partition.target().isEmpty()) {
          List<NodeId> learners = stillCopying(partition);
          learners.forEach(node -> busy.merge(node, 1, Integer::sum));
          partition.leader().ifPresent(node -> busy.merge(node, learners.size(), Integer::sum));
          reordered += partition.learners().isEmpty() ? 1 : 0;
        }
      }
    }
    for (Move move : moves) {
      PartitionImage partition = context.image().partition(move.partition()).orElseThrow();
      List<NodeId> learners =
          move.to().stream().filter(node -> !partition.hasMember(node)).toList();
      if (learners.isEmpty()) {
        if (reordered < MAX_CONCURRENT_REORDERS) {
          reordered++;
          start(partition, move);
        }
      } else if (fits(learners, partition, busy, settings.movesPerBroker())) {
        learners.forEach(node -> busy.merge(node, 1, Integer::sum));
        partition.leader().ifPresent(node -> busy.merge(node, learners.size(), Integer::sum));
        start(partition, move);
      }
    }
  }

  private void start(PartitionImage partition, Move move) {
    RequestedReplicationFactor.recordIfReduced(
        context, partition, move.from().size(), move.to().size());
    reassignments.setTarget(partition, move.to());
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

  private static boolean fits(
      List<NodeId> learners, PartitionImage partition, Map<NodeId, Integer> busy, int most) {
    boolean leaderIsFree =
        partition.leader().filter(node -> busy.getOrDefault(node, 0) >= most).isEmpty();
    return leaderIsFree && learners.stream().allMatch(node -> busy.getOrDefault(node, 0) < most);
  }

  // ---- decommissioned brokers ----

  /** Unregisters decommissioned brokers that host no replicas, have stopped and are not voters. */
  private void unregisterDecommissioned() {
    for (BrokerImage broker : List.copyOf(context.image().brokers())) {
      NodeId node = broker.node();
      if (context.image().isLeaving(node)
          && !broker.live()
          && !context.isVoter(node)
          && context.loads().replicaCount(node) == 0) {
        context.append(BrokerUnregistration.records(context.image(), node));
      }
    }
  }
}
