package io.dure.controller.balancer;

import io.dure.balance.ImbalanceTolerance;
import io.dure.balance.Move;
import io.dure.balance.Planner;
import io.dure.balance.Reason;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.controller.api.ControllerEvent;
import io.dure.controller.state.ControllerContext;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Collects the loads, and checks them periodically. Disk usage and traffic have a watch each, so
 * that uneven traffic never copies data.
 *
 * <p>Leaders report their partitions when a size changes by 2 % or a rate by 5 %. The controller
 * balances by these loads only when every live leader has reported 90 % of its partitions. {@code
 * TrafficPlanningTest} checks the result on synthetic clusters.
 */
final class LoadBalancingTrigger {
  /**
   * With 30 s between checks, an imbalance must last one minute for disks, and five for traffic.
   */
  private static final int DISK_CHECKS = 3;

  private static final int TRAFFIC_CHECKS = 11;

  /** An hour, for which traffic does not change a partition's leader again. */
  private static final int LEADER_KEPT_CHECKS = 120;

  /** A check only needs to know which brokers its first moves would relieve. */
  private static final int MAX_CHECKED_MOVES = 100;

  /** The maximum number of erased partitions whose loads one tick discards. */
  private static final int DISCARDS_PER_TICK = 1_000;

  private final ControllerContext context;
  private final ImbalanceWatch disks;
  private final ImbalanceWatch traffic;
  private final OverfullBrokers overfull = new OverfullBrokers();
  private ReportedLoads reported = ReportedLoads.EMPTY;
  private Iterator<PartitionId> erased = Collections.emptyIterator();
  private boolean checking;
  private long nextCheckMs;

  /** The result of a check, which reads all partitions and therefore runs off the event loop. */
  private record Check(
      ReportedLoads loads,
      List<Move> moves,
      Map<NodeId, OverfullBrokers.Reading> readings,
      List<PartitionId> erased) {}

  LoadBalancingTrigger(ControllerContext context) {
    this.context = context;
    disks = new ImbalanceWatch(context, Reason.Code.DISK_UNEVEN, DISK_CHECKS);
    traffic = new ImbalanceWatch(context, Reason.Code.SENT_BYTES_UNEVEN, TRAFFIC_CHECKS);
    nextCheckMs = context.nowMs() + intervalMs();
  }

  private long intervalMs() {
    return context.settings().balance().loadCheckIntervalMs();
  }

  void onLoadsReported(ControllerEvent.LoadsReported report) {
    reported = reported.with(report, context.image(), context.nowMs());
  }

  ReportedLoads latest() {
    return reported;
  }

  /** Returns the loads for the next plan. */
  PlanLoads loads() {
    return new PlanLoads(
        reported,
        disks.asOf().orElse(reported),
        traffic.asOf().orElse(reported),
        overfull.shedTo());
  }

  /** Returns the imbalance that the next plan tolerates. */
  ImbalanceTolerance tolerance() {
    return new ImbalanceTolerance(
        disks.limit(ImbalanceTolerance::disk), traffic.limit(ImbalanceTolerance::traffic));
  }

  /** Returns the tolerance for the moves that will be made if the imbalance persists. */
  ImbalanceTolerance expectedTolerance() {
    return new ImbalanceTolerance(
        disks.expectedLimit(ImbalanceTolerance::disk),
        traffic.expectedLimit(ImbalanceTolerance::traffic));
  }

  /** Returns how long the last of these moves waits to see whether the imbalance lasts. */
  long delayMs(List<Move> moves) {
    return Math.max(disks.delayMs(moves), traffic.delayMs(moves));
  }

  /**
   * @param checked runs after each check
   */
  void tick(Supplier<PlanInput> inputs, Runnable checked) {
    for (int i = 0; i < DISCARDS_PER_TICK && erased.hasNext(); i++) {
      reported = reported.without(erased.next());
    }
    if (!checking && context.nowMs() >= nextCheckMs) {
      checking = true;
      PlanInput input = inputs.get();
      ImbalanceTolerance tolerance = expectedTolerance();
      context.compute(
          () -> check(input, tolerance),
          check -> {
            onChecked(check);
            checked.run();
          });
    }
  }

  private static Check check(PlanInput input, ImbalanceTolerance tolerance) {
    ReportedLoads loads = input.loads().latest();
    List<PartitionId> erased = loads.erased(input.image());
    if (!loads.covers(input.image())) {
      return new Check(loads, List.of(), Map.of(), erased);
    }
    var bytes = new BrokerBytes(input);
    return new Check(
        loads,
        Planner.plan(input.layout(bytes), input.ifReported(tolerance), MAX_CHECKED_MOVES),
        OverfullBrokers.read(input.disks(), bytes),
        erased);
  }

  private void onChecked(Check check) {
    checking = false;
    nextCheckMs = context.nowMs() + intervalMs();
    erased = check.erased.iterator();
    disks.onChecked(check.moves, check.loads);
    traffic.onChecked(check.moves, check.loads);
    overfull.onChecked(check.readings);
  }

  void onPlanned(ImbalanceTolerance tolerance, List<Move> moves) {
    disks.onPlanned(tolerance.disk(), moves);
    traffic.onPlanned(tolerance.traffic(), moves);
  }

  void onStarted(Move move) {
    reported = reported.withoutCopied(move.partition());
    if (move.reasons().stream().anyMatch(it -> it.code() == Reason.Code.SENT_BYTES_UNEVEN)) {
      reported =
          reported.keepingLeader(
              move.partition(), context.nowMs() + LEADER_KEPT_CHECKS * intervalMs());
    }
  }
}
