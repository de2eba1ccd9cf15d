package io.dure.controller.election;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.controller.state.Backlog;
import io.dure.controller.state.ControllerContext;
import io.dure.controller.state.Job;
import io.dure.controller.state.PendingPartitions;
import io.dure.controller.state.Work;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Moves leadership back to the preferred replicas, so that leaders stay distributed as they were
 * placed. While some preferred replicas cannot lead, moves leadership to the brokers chosen by
 * {@link InterimLeaders}. A replica must have been live and in sync for some time, leaders are
 * moved in batches, and failed attempts are retried with exponential backoff.
 */
public final class PreferredLeaderElection {
  private static final long INITIAL_BACKOFF_MS = 2_000;
  private static final long MAX_BACKOFF_MS = 60_000;

  private final ControllerContext context;
  private final PartitionElections partitionElections;
  private final StuckLeaders stuckLeaders;
  private final InterimLeaders interim;
  private final LeadershipBackoff backoff;
  private final PendingPartitions pending;
  private final Backlog.Pass check;
  private final Backlog.Pass scan;
  private Map<PartitionId, Long> readySinceMs = new HashMap<>();
  private Map<PartitionId, Attempt> attempts = new HashMap<>();
  private long lastCheckMs;

  /** An attempt, which is not retried before {@code retryAtMs}. */
  private record Attempt(long retryAtMs, long backoffMs) {}

  public PreferredLeaderElection(
      ControllerContext context, PartitionElections partitionElections, StuckLeaders stuckLeaders) {
    this.context = context;
    this.partitionElections = partitionElections;
    this.stuckLeaders = stuckLeaders;
    pending = new PendingPartitions(context);
    interim = new InterimLeaders(context, stuckLeaders, pending::addAll);
    backoff = new LeadershipBackoff(context);
    scan = context.backlog().pass(Backlog.Lane.MAINTENANCE, () -> new Scan().job());
    check = context.backlog().pass(Backlog.Lane.MAINTENANCE, () -> interim.update(scan::request));
    lastCheckMs = context.nowMs();
  }

  public void onWithdrawn(NodeId node) {
    backoff.onWithdrawn(node);
  }

  public void onLive(NodeId node) {
    backoff.onLive(node);
  }

  public void tick() {
    if ((pending.isEmpty() && interim.isCurrent())
        || context.nowMs() - lastCheckMs < context.settings().preferredLeaderIntervalMs()) {
      return;
    }
    lastCheckMs = context.nowMs();
    check.request();
  }

  /**
   * One search for the pending partitions that need another leader. They stay pending, and only
   * their state is carried over.
   */
  private final class Scan {
    private final Map<PartitionId, Long> earlierReadySinceMs = readySinceMs;
    private final Map<PartitionId, Attempt> earlierAttempts = attempts;
    private int moved;

    Job job() {
      readySinceMs = new HashMap<>();
      attempts = new HashMap<>();
      return pending.drain((_, partition) -> visit(partition));
    }

    private void visit(PartitionImage partition) {
      Optional<NodeId> wanted = wanted(partition);
      // An exclusion ends without any change.
      if (wanted.isPresent() || !stuckLeaders.excluded(partition.id()).isEmpty()) {
        pending.add(partition.id());
      }
      if (wanted.isEmpty()) {
        return;
      }
      context.backlog().spend(Work.LOOKUP, 2);
      readySinceMs.compute(partition.id(), (id, _) -> earlierReadySinceMs.get(id));
      attempts.compute(partition.id(), (id, _) -> earlierAttempts.get(id));
      if (moved < context.settings().maxRecordsPerBatch() && isDue(partition, wanted.get())) {
        moved++;
        recordAttempt(partition.id());
        partitionElections.startPlanned(partition, wanted.get());
      }
    }
  }

  private boolean isDue(PartitionImage partition, NodeId wanted) {
    if (!isReady(partition, wanted)) {
      readySinceMs.remove(partition.id());
      return false;
    }
    long nowMs = context.nowMs();
    long sinceMs = readySinceMs.computeIfAbsent(partition.id(), _ -> nowMs);
    Attempt attempt = attempts.get(partition.id());
    boolean rejectsWrites = partition.leader().filter(context::hasFullDisk).isPresent();
    return (rejectsWrites || nowMs - sinceMs >= context.settings().preferredLeaderDelayMs())
        && (attempt == null || nowMs >= attempt.retryAtMs);
  }

  /** Returns the broker that should replace the current leader, if any. */
  private Optional<NodeId> wanted(PartitionImage partition) {
    Optional<NodeId> wanted =
        interim.isNeeded()
            ? interim.betterLeader(partition.id())
            : Optional.of(context.preferredLeader(partition));
    return inBetterRack(partition, wanted)
        .or(() -> wanted)
        .filter(node -> !partition.leader().equals(Optional.of(node)));
  }

  /**
   * Returns a replica with a better leader rank than that of the broker that would otherwise lead.
   * While the wanted leader catches up, a partition therefore does not stay in an unlisted rack,
   * and an outdated interim plan does not move it there.
   */
  private Optional<NodeId> inBetterRack(PartitionImage partition, Optional<NodeId> wanted) {
    ClusterImage image = context.image();
    if (image.configs().leaderRacks().isEmpty()) {
      return Optional.empty();
    }
    context.backlog().spend(Work.LOOKUP);
    int rank =
        wanted
            .filter(node -> isCandidate(partition, node))
            .or(partition::leader)
            .map(image::leaderRank)
            .orElse(0);
    if (rank == 0) {
      return Optional.empty();
    }
    context.backlog().spend(Work.LOOKUP);
    List<NodeId> better =
        partition.replicas().stream()
            .filter(node -> image.leaderRank(node) < rank && isCandidate(partition, node))
            .toList();
    return context.byLeadership(better).stream().findFirst();
  }

  private boolean isCandidate(PartitionImage partition, NodeId node) {
    return context.canLead(node)
        && partition.inSync().contains(node)
        && !stuckLeaders.excluded(partition.id()).contains(node);
  }

  private boolean isReady(PartitionImage partition, NodeId wanted) {
    return partition.leader().filter(context.image()::isLive).isPresent()
        && isCandidate(partition, wanted)
        && !(backoff.isDelayed(wanted) && partition.leader().filter(context::canLead).isPresent())
        && !partitionElections.isOpen(partition.id());
  }

  private void recordAttempt(PartitionId partition) {
    readySinceMs.remove(partition);
    attempts.merge(
        partition,
        new Attempt(context.nowMs() + INITIAL_BACKOFF_MS, INITIAL_BACKOFF_MS),
        (old, _) -> {
          long backoffMs = Math.min(MAX_BACKOFF_MS, 2 * old.backoffMs);
          return new Attempt(context.nowMs() + backoffMs, backoffMs);
        });
  }
}
