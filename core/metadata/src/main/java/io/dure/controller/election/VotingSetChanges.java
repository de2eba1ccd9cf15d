package io.dure.controller.election;

import io.dure.base.PartitionId;
import io.dure.controller.state.Backlog;
import io.dure.controller.state.ControllerContext;
import io.dure.controller.state.Job;
import io.dure.controller.state.PartitionScan;
import io.dure.controller.state.Work;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.VotingSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Changes the voting sets of partitions: to the replicas of a reassignment, once all of them are in
 * sync, to the configured commit quorum, and to and from {@link SoleVoters}. A voting set never
 * changes within an epoch, so each change is a planned election.
 *
 * <p>A change starts only when the previous change is complete, that is, when the current epoch is
 * known to be open. At most two voting sets therefore have to respond in an election, unless
 * leaders fail during a change.
 *
 * <p>While a partition changes its epoch, writes to it are delayed, as are writes to other
 * partitions in the same produce request. The balancer's changes are therefore batched, for a small
 * part of the cluster at a time and with pauses in between; in addition, a broker that has just
 * started is initially slow. Changes requested by an operator are not delayed.
 */
public final class VotingSetChanges {
  private static final long INITIAL_BACKOFF_MS = 500;
  private static final long MAX_BACKOFF_MS = 30_000;

  /**
   * The minimum interval between checks, because each check reads all partitions while any are
   * changing.
   */
  private static final long CHECK_INTERVAL_MS = 250;

  /**
   * The lower bound on the batch size. The batch size is the number of partitions divided by {@link
   * #BATCH_DIVISOR}, but at most {@link #MAX_BATCH_SIZE}, because larger batches are noticeable to
   * producers.
   */
  private static final int MIN_BATCH_SIZE = 10;

  private static final int MAX_BATCH_SIZE = 100;
  private static final int BATCH_DIVISOR = 64;

  private static final long NO_BATCH = Long.MAX_VALUE;

  private static final long NEVER = -1;

  private final ControllerContext context;
  private final PartitionElections partitionElections;
  private final Backlog.Pass pass;
  private Map<PartitionId, Attempt> attempts = new HashMap<>();
  private long lastCheckMs;
  private long batchStartMs = NO_BATCH;

  /** The context revision at which every partition had its target voting set. */
  private long settledRevision = NEVER;

  /** A failed or running attempt, which is not retried before {@code retryAtMs}. */
  private record Attempt(long retryAtMs, long backoffMs) {}

  public VotingSetChanges(ControllerContext context, PartitionElections partitionElections) {
    this.context = context;
    this.partitionElections = partitionElections;
    pass = context.backlog().pass(Backlog.Lane.MAINTENANCE, () -> new Scan().job());
    lastCheckMs = context.nowMs();
  }

  /** Returns the voting set that the next planned epoch of the partition should have. */
  static VotingSet wanted(ControllerContext context, PartitionImage partition) {
    return context
        .image()
        .topic(partition.id().topic())
        .map(topic -> wanted(context, context.minInSync(topic.configs()), partition))
        .orElse(partition.votingSet());
  }

  private static VotingSet wanted(
      ControllerContext context, int minInSync, PartitionImage partition) {
    if (!partition.isSwitching() && targetIsReady(context, partition)) {
      return ControllerContext.votingSet(minInSync, partition.target());
    }
    VotingSet set =
        partition.isSwitching()
            ? partition.votingSet()
            : ControllerContext.votingSet(minInSync, partition.replicas());
    return new SoleVoters(context).withoutAbsent(partition, set);
  }

  /**
   * Returns whether all target replicas are live and in sync, so that the next epoch opens without
   * delay.
   */
  private static boolean targetIsReady(ControllerContext context, PartitionImage partition) {
    return !partition.target().isEmpty()
        && partition.reportedInSync().containsAll(partition.target())
        && partition.target().stream().allMatch(context.image()::isLive);
  }

  public void tick() {
    long nowMs = context.nowMs();
    if (settledRevision == context.revision()
        || nowMs - lastCheckMs
            < Math.min(CHECK_INTERVAL_MS, context.settings().changeBatchDelayMs())) {
      return;
    }
    lastCheckMs = nowMs;
    pass.request();
  }

  /** One scan for partitions that need another voting set. */
  private final class Scan {
    private final long revision = context.revision();

    /** The attempts of earlier scans. Only those of partitions that are not settled are kept. */
    private final Map<PartitionId, Attempt> earlier = attempts;

    private final List<PartitionId> batch = new ArrayList<>();
    private boolean settled = true;
    private int urgent;
    private int minInSync;

    Job job() {
      attempts = new HashMap<>();
      return new PartitionScan(context, this::visit).whenDone(this::finish);
    }

    private void visit(TopicImage topic, PartitionImage partition) {
      if (partition.id().index() == 0) {
        context.backlog().spend(Work.LOOKUP);
        minInSync = context.minInSync(topic.configs());
      }
      if (isSettled(minInSync, partition)) {
        return;
      }
      context.backlog().spend(Work.LOOKUP);
      settled = false;
      attempts.compute(partition.id(), (id, _) -> earlier.get(id));
      if (!isDue(partition)) {
        return;
      }
      if (!isUrgent(partition)) {
        if (batch.size() < batchSize()) {
          batch.add(partition.id());
        }
      } else if (urgent++ < context.settings().maxRecordsPerBatch()) {
        begin(partition);
      }
    }

    private void finish() {
      settledRevision = settled ? revision : NEVER;
      if (batch.isEmpty()) {
        batchStartMs = NO_BATCH;
      } else if (batchStartMs == NO_BATCH) {
        batchStartMs = context.nowMs();
      } else if (context.nowMs() - batchStartMs >= context.settings().changeBatchDelayMs()) {
        batchStartMs = NO_BATCH;
        for (PartitionId id : batch) {
          context.image().partition(id).filter(it -> isDue(it)).ifPresent(it -> begin(it));
        }
      }
    }
  }

  private long batchSize() {
    return Math.clamp(
        context.image().partitionCount() / BATCH_DIVISOR, MIN_BATCH_SIZE, MAX_BATCH_SIZE);
  }

  /** Returns whether the change is not a move of the balancer. */
  private boolean isUrgent(PartitionImage partition) {
    return partition.manuallyAssigned() || !targetIsReady(context, partition);
  }

  private void begin(PartitionImage partition) {
    recordAttempt(partition.id());
    // A returning replica first votes, and takes the leadership back like any other.
    partition
        .soleVoter()
        .ifPresentOrElse(
            leader -> partitionElections.startPlanned(partition, leader),
            () -> partitionElections.startPlanned(partition));
  }

  /** Returns whether the partition needs no change until the image changes. */
  private boolean isSettled(int minInSync, PartitionImage partition) {
    return partition.epoch() < 0
        || wanted(context, minInSync, partition).equals(partition.votingSet());
  }

  private boolean isDue(PartitionImage partition) {
    Attempt attempt = attempts.get(partition.id());
    return partition.leader().filter(context.image()::isLive).isPresent()
        && !partitionElections.isOpen(partition.id())
        && (attempt == null || context.nowMs() >= attempt.retryAtMs);
  }

  private void recordAttempt(PartitionId partition) {
    attempts.merge(
        partition,
        new Attempt(context.nowMs() + INITIAL_BACKOFF_MS, INITIAL_BACKOFF_MS),
        (old, _) -> {
          long backoffMs = Math.min(MAX_BACKOFF_MS, 2 * old.backoffMs);
          return new Attempt(context.nowMs() + backoffMs, backoffMs);
        });
  }
}
