package io.dure.controller.balancer;

import io.dure.balance.ImbalanceTolerance;
import io.dure.balance.Move;
import io.dure.balance.PartitionWeights;
import io.dure.base.Identity;
import io.dure.base.NodeId;
import io.dure.controller.api.BalanceSettings;
import io.dure.controller.api.ControllerEvent;
import io.dure.controller.election.PartitionElections;
import io.dure.controller.election.RequestedReplicationFactor;
import io.dure.controller.membership.BrokerUnregistration;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.PartitionImage;
import java.util.List;
import java.util.Optional;

/**
 * Executes the planner's moves, a few at a time, as ordinary reassignments. No plan is stored: each
 * pass starts from the current image, so a new controller continues the work, and manual
 * reassignments are taken into account.
 *
 * <p>Everything that reads all partitions runs off the event loop, on a {@link PlanInput}. The work
 * on the loop is proportional to the number of brokers and of started moves.
 */
public final class BalancerExecutor {
  /**
   * A pass reads all partitions, so the interval between passes grows by 1 ms per this many
   * partitions.
   */
  private static final int PARTITIONS_PER_MS = 20;

  private final ControllerContext context;
  private final PartitionElections partitionElections;
  private final BrokerDuties brokerDuties;
  private final LoadBalancingTrigger loadBalancingTrigger;
  private final DryRuns dryRuns;
  private long lastCheckMs;
  private boolean planning;
  private Optional<Pass> lastPass = Optional.empty();

  /** The inputs of a plan. The plan does not change unless they do. */
  private record Pass(PlanInput input, ImbalanceTolerance tolerance) {
    boolean isSame(Pass other) {
      return Identity.same(input.image(), other.input.image())
          && input.duties().equals(other.input.duties())
          && tolerance.equals(other.tolerance);
    }
  }

  /** A plan, and its moves that are within the {@link MoveLimits}. */
  private record Plan(List<Move> moves, List<Move> admitted) {}

  public BalancerExecutor(ControllerContext context, PartitionElections partitionElections) {
    this.context = context;
    this.partitionElections = partitionElections;
    this.brokerDuties = new BrokerDuties(context);
    this.loadBalancingTrigger = new LoadBalancingTrigger(context);
    this.dryRuns = new DryRuns(context, loadBalancingTrigger, this::input);
    lastCheckMs = context.nowMs();
  }

  /** Records the loads reported by a leader. */
  public void onLoadsReported(ControllerEvent.LoadsReported report) {
    loadBalancingTrigger.onLoadsReported(report);
  }

  /** Responds to a DescribeBalance command in a later step. */
  public void describe(long commandId) {
    dryRuns.request(commandId);
  }

  public void tick() {
    brokerDuties.tick();
    loadBalancingTrigger.tick(this::input);
    long everyMs =
        context.settings().balance().checkIntervalMs()
            + context.image().partitionCount() / PARTITIONS_PER_MS;
    if (planning || context.nowMs() - lastCheckMs < everyMs) {
      return;
    }
    lastCheckMs = context.nowMs();
    unregisterDecommissioned();
    var pass = new Pass(input(), loadBalancingTrigger.tolerance());
    if (pass.input.settings().enabled() && lastPass.filter(pass::isSame).isEmpty()) {
      lastPass = Optional.of(pass);
      planning = true;
      PartitionWeights weights = loadBalancingTrigger.weights();
      context.compute(() -> plan(pass, weights), plan -> onPlanned(pass, plan));
    }
  }

  private PlanInput input() {
    BalanceSettings settings = context.balanceSettings();
    return new PlanInput(
        context.image(),
        brokerDuties.of(settings.graceMs()),
        settings,
        context.settings().defaultReplicationFactor());
  }

  private static Plan plan(Pass pass, PartitionWeights weights) {
    List<Move> moves = pass.input.plan(weights, pass.tolerance, PlanInput.MAX_PLANNED_MOVES);
    return new Plan(moves, MoveLimits.admitted(moves, pass.input));
  }

  private void onPlanned(Pass pass, Plan plan) {
    planning = false;
    lastCheckMs = context.nowMs();
    loadBalancingTrigger.planned(pass.tolerance, plan.moves);
    PlanInput now = input();
    start(plan.admitted.stream().filter(move -> pass.input.isStillValid(move, now)).toList());
  }

  /** Starts the moves in one batch, because each batch copies the partition lists of its topics. */
  private void start(List<Move> moves) {
    ClusterImage before = context.image();
    for (Move move : moves) {
      PartitionImage partition = before.partition(move.partition()).orElseThrow();
      RequestedReplicationFactor.recordIfReduced(
          context, partition, move.from().size(), move.to().size());
      context.enqueue(new MetadataRecord.TargetSet(move.partition(), move.to()));
    }
    context.flush();
    for (Move move : moves) {
      PartitionImage old = before.partition(move.partition()).orElseThrow();
      partitionElections.onNewMembers(
          context.image().partition(move.partition()).orElseThrow(),
          move.to().stream().filter(node -> !old.hasMember(node)).toList());
    }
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
        context.because(
            "decommissioning",
            () -> context.append(BrokerUnregistration.records(context.image(), node)));
      }
    }
  }
}
