package io.dure.controller.balancer;

import io.dure.balance.BrokerDuty;
import io.dure.balance.ImbalanceTolerance;
import io.dure.balance.Move;
import io.dure.balance.Planner;
import io.dure.base.Identity;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.controller.api.BalanceSettings;
import io.dure.controller.api.ControllerEvent;
import io.dure.controller.election.PartitionElections;
import io.dure.controller.election.RequestedReplicationFactor;
import io.dure.controller.membership.BrokerUnregistration;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.DiskLimits;
import io.dure.metadata.DiskLimits.Mark;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.PartitionImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Executes the planner's moves as ordinary reassignments. Each pass starts from the current image,
 * and its {@link MoveQueue} replaces that of the last. A new controller therefore continues the
 * work, and manual reassignments are taken into account.
 *
 * <p>Everything that reads all partitions runs off the event loop, on a {@link PlanInput}. The work
 * on the loop is proportional to the number of brokers and of started moves.
 */
public final class BalancerExecutor {
  /**
   * A pass reads all partitions, so the interval between passes grows by 1 ms per this many
   * partitions. A plan has enough moves for that interval, so the cost of planning one move does
   * not grow with the cluster.
   */
  private static final int PARTITIONS_PER_MS = 20;

  private static final int MOVES_PER_MS = 1;
  private static final int MIN_PLANNED_MOVES = 1_000;

  /**
   * How long a manual assignment stays as it was given before it gets a missing replica, because
   * tools read an assignment back to verify it.
   */
  private static final long MANUAL_GROWTH_DELAY_MS = 5_000;

  private final ControllerContext context;
  private final PartitionElections partitionElections;
  private final BrokerDuties brokerDuties;
  private final LoadBalancingTrigger loadBalancingTrigger;
  private final DryRuns dryRuns;
  private long lastCheckMs;
  private boolean planning;
  private Optional<Pass> lastPass = Optional.empty();

  /** Empty during a pass, whose plan would not know of the moves that start meanwhile. */
  private Optional<MoveQueue> queue = Optional.empty();

  /** When each planned growth of a manual assignment was first planned. */
  private Map<PartitionId, Long> manualGrowthsMs = Map.of();

  /**
   * The inputs of a plan. Sizes and rates change constantly, so only each check of the loads renews
   * it for them.
   */
  private record Pass(PlanInput input, ImbalanceTolerance tolerance) {
    boolean isSame(Pass other) {
      return Identity.same(input.image(), other.input.image())
          && input.duties().equals(other.input.duties())
          && tolerance.equals(other.tolerance)
          && fullness().equals(other.fullness());
    }

    /** Returns what matters of the disks: the whole percentages, and the passed marks. */
    private List<List<Object>> fullness() {
      DiskLimits disks = input.disks();
      return disks.reports().entrySet().stream()
          .map(it ->
              List.<Object>of(
                  (int) (100.0 * it.getValue().usedBytes() / it.getValue().totalBytes()),
                  disks.isAbove(it.getKey(), Mark.OVERFULL),
                  disks.isAbove(it.getKey(), Mark.CRITICAL)))
          .toList();
    }
  }

  private record Plan(
      ImbalanceTolerance tolerance,
      List<Move> moves,
      MoveQueue queue,
      BrokerBytes bytes,
      List<PartitionImage> canceled) {}

  public BalancerExecutor(ControllerContext context, PartitionElections partitionElections) {
    this.context = context;
    this.partitionElections = partitionElections;
    this.brokerDuties = new BrokerDuties(context);
    this.loadBalancingTrigger = new LoadBalancingTrigger(context);
    this.dryRuns = new DryRuns(context, loadBalancingTrigger, this::input);
    lastCheckMs = context.nowMs();
    context.changes().listen(this::onPartitionChanged, () -> {});
  }

  private void onPartitionChanged(PartitionId id) {
    queue.ifPresent(
        it -> it.onPartitionChanged(id, context.image(), loadBalancingTrigger.latest()));
  }

  /** Records the loads reported by a leader. */
  public void onLoadsReported(ControllerEvent.LoadsReported report) {
    loadBalancingTrigger.onLoadsReported(report);
  }

  /** Returns what a broker has yet to receive of a partition, or 0 if its size is not reported. */
  public long bytesToCopy(PartitionImage partition, NodeId node) {
    return loadBalancingTrigger.latest().bytesToCopy(partition, node);
  }

  /** Responds to a DescribeBalance command in a later step. */
  public void describe(long commandId) {
    dryRuns.request(commandId);
  }

  public void tick() {
    brokerDuties.tick();
    loadBalancingTrigger.tick(this::input, () -> lastPass = Optional.empty());
    long everyMs =
        context.settings().balance().checkIntervalMs()
            + context.image().partitionCount() / PARTITIONS_PER_MS;
    if (!planning && context.nowMs() - lastCheckMs >= everyMs) {
      lastCheckMs = context.nowMs();
      unregisterDecommissioned();
      planIfChanged(Math.max(MIN_PLANNED_MOVES, (int) everyMs * MOVES_PER_MS));
    }
    startQueued();
  }

  private void planIfChanged(int maxMoves) {
    var pass = new Pass(input(), loadBalancingTrigger.tolerance());
    if (lastPass.filter(pass::isSame).isEmpty()) {
      lastPass = Optional.of(pass);
      planning = true;
      queue = Optional.empty();
      context.compute(() -> plan(pass, maxMoves), plan -> onPlanned(pass, plan));
    }
  }

  private PlanInput input() {
    BalanceSettings settings = context.balanceSettings();
    return new PlanInput(
        context.image(),
        brokerDuties.of(settings.graceMs()),
        settings,
        context.settings().defaultReplicationFactor(),
        context.placement().disks(),
        loadBalancingTrigger.loads());
  }

  private static Plan plan(Pass pass, int maxMoves) {
    PlanInput input = pass.input;
    var bytes = new BrokerBytes(input);
    List<PartitionImage> canceled = MoveCancellations.find(input, bytes.reassigned);

    if (!input.settings().enabled()) {
      return new Plan(
          pass.tolerance.withoutMoves(),
          List.of(),
          new MoveQueue(List.of(), input, bytes),
          bytes,
          canceled);
    }
    // A round of exchanges ends before the next one begins.
    boolean isReordering = bytes.reassigned.stream().anyMatch(it -> it.learners().isEmpty());
    ImbalanceTolerance tolerance =
        isReordering
            ? new ImbalanceTolerance(pass.tolerance.disk(), pass.tolerance.traffic().withoutMoves())
            : pass.tolerance;
    List<Move> moves = Planner.nextRound(input.layout(bytes), tolerance, maxMoves);
    return new Plan(tolerance, moves, new MoveQueue(moves, input, bytes), bytes, canceled);
  }

  private void onPlanned(Pass pass, Plan plan) {
    planning = false;
    lastCheckMs = context.nowMs();
    loadBalancingTrigger.onPlanned(plan.tolerance, plan.moves);
    boolean isIdle = plan.bytes.reassigned.isEmpty();
    boolean isBalanced =
        isIdle
            && plan.moves.isEmpty()
            && pass.input.settings().enabled()
            && !pass.input.duties().containsValue(BrokerDuty.ABSENT);
    context
        .placement()
        .onPlanned(
            plan.bytes.incoming,
            isBalanced
                ? pass.input.duties().entrySet().stream()
                    .filter(it -> it.getValue() == BrokerDuty.OPEN)
                    .map(Map.Entry::getKey)
                    .collect(Collectors.toSet())
                : Set.of());
    noteManualGrowths(plan.moves, pass.input.image());
    if ((isIdle && !plan.moves.isEmpty()) || !manualGrowthsMs.isEmpty()) {
      lastPass = Optional.empty(); // the moves may be waiting for their sizes or their delay
    }
    queue = Optional.of(plan.queue);
    // A move that the plan leads away from a lost broker no longer has to be canceled.
    startQueued();
    MoveCancellations.cancel(context, plan.canceled, input());
  }

  private void startQueued() {
    queue
        .filter(it -> it.isDue(context.image()))
        .ifPresent(it -> start(it.poll(input(), this::isDelayed)));
  }

  private void noteManualGrowths(List<Move> moves, ClusterImage image) {
    Map<PartitionId, Long> growths = new HashMap<>();
    for (Move move : moves) {
      if (move.to().size() > move.from().size()
          && image.partition(move.partition()).orElseThrow().manuallyAssigned()) {
        growths.put(
            move.partition(), manualGrowthsMs.getOrDefault(move.partition(), context.nowMs()));
      }
    }
    manualGrowthsMs = growths;
  }

  private boolean isDelayed(Move move) {
    Long sinceMs = manualGrowthsMs.get(move.partition());
    return sinceMs != null && context.nowMs() - sinceMs < MANUAL_GROWTH_DELAY_MS;
  }

  /** Starts the moves in one batch, because each batch copies the partition lists of its topics. */
  private void start(List<Move> moves) {
    ClusterImage before = context.image();
    for (Move move : moves) {
      PartitionImage partition = before.partition(move.partition()).orElseThrow();
      RequestedReplicationFactor.recordIfReduced(
          context, partition, move.from().size(), move.to().size());
      context.enqueue(new MetadataRecord.TargetSet(move.partition(), move.to()));
      loadBalancingTrigger.onStarted(move);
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
