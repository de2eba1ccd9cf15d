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
 * Carries out the planner's moves, a few at a time, as ordinary reassignments. No plan is stored:
 * each pass begins with the current image, so a new controller continues the work, and
 * reassignments by an operator are taken into account.
 */
public final class BalancerExecutor {
  /** Number of moves that are planned at a time; not all of them may begin at once. */
  private static final int PLANNED_AT_ONCE = 100;

  /**
   * Limit of reassignments in progress that copy nothing, for instance those that change the
   * preferred leader.
   */
  private static final int REORDERED_AT_ONCE = 50;

  /** Limit of planned moves, and of reassignments in progress, in the answer to a dry run. */
  private static final int MAX_TOLD = 2_000;

  /** One pass reads all partitions, so the interval between two grows by 1 ms for this many. */
  private static final int PARTITIONS_PER_MS = 20;

  private final ControllerContext context;
  private final Reassignments reassignments;
  private final BrokerDuties brokerDuties;
  private final LoadBalancingTrigger loadBalancingTrigger;
  private long lookedMs;
  private Seen seen = new Seen(ClusterImage.EMPTY, Map.of());

  /** The input of the last plan. While it stays the same, the plan does, too. */
  private record Seen(ClusterImage image, Map<NodeId, BrokerDuty> standings) {
    boolean isSame(ClusterImage now, Map<NodeId, BrokerDuty> standingsNow) {
      return Identity.same(image, now) && standings.equals(standingsNow);
    }
  }

  public BalancerExecutor(ControllerContext context, PartitionElections partitionElections) {
    this.context = context;
    this.reassignments = new Reassignments(context, partitionElections);
    this.brokerDuties = new BrokerDuties(context);
    this.loadBalancingTrigger = new LoadBalancingTrigger(context);
    lookedMs = context.nowMs();
  }

  private BalanceSettings settings() {
    return context.balanceSettings();
  }

  /** Takes the loads that a leader reports. */
  public void onLoadsReported(ControllerEvent.LoadsReported report) {
    loadBalancingTrigger.onLoadsReported(report);
  }

  public void tick() {
    brokerDuties.tick();
    long everyMs =
        context.settings().balance().lookEveryMs()
            + context.image().partitionCount() / PARTITIONS_PER_MS;
    if (context.nowMs() - lookedMs < everyMs) {
      return;
    }
    lookedMs = context.nowMs();
    BalanceSettings settings = settings();
    forgetTheEmptied();
    Map<NodeId, BrokerDuty> now = brokerDuties.of(settings.graceMs());
    boolean turn =
        loadBalancingTrigger.tick(
            () -> plan(now, settings, settings.imbalanceTolerance(), PLANNED_AT_ONCE));
    if (settings.enabled() && (turn || !seen.isSame(context.image(), now))) {
      seen = new Seen(context.image(), now);
      List<Move> moves = plan(now, settings, loadBalancingTrigger.slack(), PLANNED_AT_ONCE);
      loadBalancingTrigger.planned(moves);
      begin(moves, settings);
    }
  }

  private List<Move> plan(
      Map<NodeId, BrokerDuty> standingsNow,
      BalanceSettings settings,
      ImbalanceTolerance imbalanceTolerance,
      int maxMoves) {
    return Planner.plan(layout(standingsNow, settings), imbalanceTolerance, maxMoves);
  }

  private Layout layout(Map<NodeId, BrokerDuty> standingsNow, BalanceSettings settings) {
    return Layout.of(
        context.image(),
        standingsNow,
        loadBalancingTrigger.weights(),
        context.settings().defaultReplicationFactor(),
        settings.movePlaced());
  }

  /**
   * The moves that the balancer would make, even if it is disabled, and the reassignments in
   * progress; at most {@link #MAX_TOLD} of each.
   */
  public CommandResult.Balance describe() {
    BalanceSettings settings = settings();
    Map<NodeId, BrokerDuty> now = brokerDuties.of(settings.graceMs());
    List<CommandResult.UnderWay> underWay = new ArrayList<>();
    for (TopicImage topic : context.image().topics()) {
      for (PartitionImage partition : topic.partitions()) {
        if (partition.isChanging() && underWay.size() < MAX_TOLD) {
          underWay.add(
              new CommandResult.UnderWay(
                  topic.name(),
                  partition.id().index(),
                  partition.replicas(),
                  partition.target().isEmpty() ? partition.replicas() : partition.target(),
                  partition.placedByHand()));
        }
      }
    }
    return new CommandResult.Balance(
        settings.enabled(),
        now,
        loadBalancingTrigger.isKnown() ? loadBalancingTrigger.carried() : Map.of(),
        plan(now, settings, loadBalancingTrigger.slackOfDryRun(), MAX_TOLD),
        underWay);
  }

  // ---- beginning moves ----

  private void begin(List<Move> moves, BalanceSettings settings) {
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
        if (reordered < REORDERED_AT_ONCE) {
          reordered++;
          begin(partition, move);
        }
      } else if (fits(learners, partition, busy, settings.movesPerBroker())) {
        learners.forEach(node -> busy.merge(node, 1, Integer::sum));
        partition.leader().ifPresent(node -> busy.merge(node, learners.size(), Integer::sum));
        begin(partition, move);
      }
    }
  }

  private void begin(PartitionImage partition, Move move) {
    RequestedReplicationFactor.note(context, partition, move.from().size(), move.to().size());
    reassignments.setTarget(partition, move.to());
  }

  /**
   * The learners that are not yet in sync. The others only wait for the next batch of {@code
   * VotingSetChanges} and cause little load.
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

  /**
   * Unregisters brokers that were decommissioned, hold no replicas, have stopped and are no voters.
   */
  private void forgetTheEmptied() {
    for (BrokerImage broker : List.copyOf(context.image().brokers())) {
      NodeId node = broker.node();
      if (context.image().isLeaving(node)
          && !broker.live()
          && !context.isVoter(node)
          && context.loads().copies(node) == 0) {
        context.append(BrokerUnregistration.records(context.image(), node));
      }
    }
  }
}
