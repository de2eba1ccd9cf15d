package io.dure.controller.election;

import io.dure.base.PartitionId;
import io.dure.controller.state.Backlog;
import io.dure.controller.state.ControllerContext;
import io.dure.controller.state.Job;
import io.dure.controller.state.PendingPartitions;
import io.dure.controller.state.Work;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.VotingSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;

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
 * partitions in the same produce request. Only {@link #MAX_SWITCHES} reassignments therefore switch
 * at a time, in the order in which they became ready. The next one starts when an epoch has opened,
 * so a slow cluster switches slowly. The other changes may be needed for writes, and do not wait.
 */
public final class VotingSetChanges {
  static final int MAX_SWITCHES = 32;

  /** A switch that takes longer waits for a failed replica, and must not stop the others. */
  static final long SWITCH_TIMEOUT_MS = 10_000;

  private static final long INITIAL_BACKOFF_MS = 500;
  private static final long MAX_BACKOFF_MS = 30_000;
  private static final long CHECK_INTERVAL_MS = 250;

  private final ControllerContext context;
  private final PartitionElections partitionElections;
  private final PendingPartitions pending;
  private final Backlog.Pass check;
  private final Backlog.Pass switchNext;

  /** The reassignments that wait for their turn. They are examined again when it comes. */
  private final SequencedSet<PartitionId> ready = new LinkedHashSet<>();

  /** The start times of the switches, some of which may have ended. */
  private final Map<PartitionId, Long> switchingSinceMs = new HashMap<>();

  private Map<PartitionId, Attempt> attempts = new HashMap<>();
  private long lastCheckMs;

  /** A failed or running attempt, which is not retried before {@code retryAtMs}. */
  private record Attempt(long retryAtMs, long backoffMs) {}

  public VotingSetChanges(ControllerContext context, PartitionElections partitionElections) {
    this.context = context;
    this.partitionElections = partitionElections;
    pending = new PendingPartitions(context);
    check = context.backlog().pass(Backlog.Lane.MAINTENANCE, () -> new Check().job());
    switchNext = context.backlog().pass(Backlog.Lane.MAINTENANCE, this::switchJob);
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
    if (maySwitch(context, partition)) {
      return ControllerContext.votingSet(minInSync, partition.target());
    }
    VotingSet set =
        partition.isSwitching()
            ? partition.votingSet()
            : ControllerContext.votingSet(minInSync, partition.replicas());
    return new SoleVoters(context).withoutAbsent(partition, set);
  }

  private static boolean maySwitch(ControllerContext context, PartitionImage partition) {
    return !partition.isSwitching() && partition.isTargetReady(context.image());
  }

  public void tick() {
    long everyMs = Math.min(CHECK_INTERVAL_MS, context.settings().preferredLeaderIntervalMs());
    if (!pending.isEmpty() && context.nowMs() - lastCheckMs >= everyMs) {
      lastCheckMs = context.nowMs();
      check.request();
    }
    if (!ready.isEmpty() || !pending.isEmpty()) {
      switchNext.request();
    }
  }

  /** One search for the pending partitions that need another voting set. */
  private final class Check {
    /** The attempts of earlier checks. Only those of partitions that are not settled are kept. */
    private final Map<PartitionId, Attempt> earlier = attempts;

    private int begun;
    private Optional<Map<String, String>> configs = Optional.empty();
    private int minInSync;

    Job job() {
      attempts = new HashMap<>();
      return pending.drain(this::visit);
    }

    private void visit(TopicImage topic, PartitionImage partition) {
      if (configs.isEmpty() || !configs.get().equals(topic.configs())) {
        context.backlog().spend(Work.LOOKUP);
        configs = Optional.of(topic.configs());
        minInSync = context.minInSync(topic.configs());
      }
      if (isSettled(minInSync, partition)) {
        return;
      }
      context.backlog().spend(Work.LOOKUP);
      boolean wasAttempted = attempts.compute(partition.id(), (id, _) -> earlier.get(id)) != null;
      if (!isDue(partition)) {
        pending.add(partition.id());
      } else if (maySwitch(context, partition)) {
        ready.add(partition.id());
        if (wasAttempted) {
          pending.add(partition.id()); // keeps its backoff
        }
      } else if (begun++ < context.settings().maxRecordsPerBatch()) {
        begin(partition);
      } else {
        pending.add(partition.id());
      }
    }
  }

  private Job switchJob() {
    context.backlog().spend(Work.LOOKUP, switchingSinceMs.size());
    switchingSinceMs.entrySet().removeIf(it -> hasEnded(it.getKey(), it.getValue()));
    return () -> {
      if (ready.isEmpty() || switchingSinceMs.size() >= MAX_SWITCHES) {
        return false;
      }
      switchIfDue(ready.removeFirst());
      return true;
    };
  }

  private boolean hasEnded(PartitionId id, long sinceMs) {
    return context.nowMs() - sinceMs >= SWITCH_TIMEOUT_MS
        || (!partitionElections.isOpen(id)
            && context.image().partition(id).filter(PartitionImage::isSwitching).isEmpty());
  }

  private void switchIfDue(PartitionId id) {
    context.backlog().spend(Work.LOOKUP);
    Optional<PartitionImage> partition =
        context.image().partition(id).filter(it -> maySwitch(context, it) && isDue(it));
    if (partition.isPresent()) {
      switchingSinceMs.put(id, context.nowMs());
      begin(partition.get());
    } else {
      pending.add(id);
    }
  }

  private void begin(PartitionImage partition) {
    recordAttempt(partition.id());
    pending.add(partition.id());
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
