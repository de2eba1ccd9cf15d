package io.dure.controller.election;

import io.dure.base.PartitionId;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.VotingSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Changes the voting sets of partitions: to the replicas of a reassignment, once each of them is in
 * sync, and to the commit quorum that the settings ask for. A voting set never changes within an
 * epoch, so each change is a planned election.
 *
 * <p>A change begins only when the previous one is complete, that is when the current epoch is
 * known to be open. So at most two voting sets have to answer an election, unless leaders die
 * during a change.
 *
 * <p>While a partition changes its epoch, writes to it wait, and so do writes to other partitions
 * that a producer sent in the same request. The changes that the balancer wants are therefore
 * gathered and made together, for a small part of the cluster at a time, with pauses in between;
 * also, a broker that has just started is slow at first. Changes that an operator requests do not
 * wait.
 */
public final class VotingSetChanges {
  private static final long FIRST_BACKOFF_MS = 500;
  private static final long LAST_BACKOFF_MS = 30_000;

  /** Shortest interval between two checks, as each reads all partitions while some change. */
  private static final long LOOK_EVERY_MS = 250;

  /**
   * Smallest limit of partitions that change together. The limit is one in {@link #ONE_IN} of all
   * partitions, but at most {@link #MOST_TOGETHER}, as producers notice larger batches.
   */
  private static final int FEW_TOGETHER = 10;

  private static final int MOST_TOGETHER = 100;
  private static final int ONE_IN = 64;

  private static final long NOTHING_GATHERED = Long.MAX_VALUE;

  private static final long NEVER = -1;

  private final ControllerContext context;
  private final PartitionElections partitionElections;
  private final Map<PartitionId, Attempt> attempts = new HashMap<>();
  private long lookedMs;
  private long gatheringSinceMs = NOTHING_GATHERED;

  /** The context's revision in which every partition has the voting set that it should have. */
  private long settledRevision = NEVER;

  /** A failed or running attempt, which is not repeated before {@code againMs}. */
  private record Attempt(long againMs, long backoffMs) {}

  public VotingSetChanges(ControllerContext context, PartitionElections partitionElections) {
    this.context = context;
    this.partitionElections = partitionElections;
    lookedMs = context.nowMs();
  }

  /** The voting set that the next planned epoch of the partition should have. */
  static VotingSet wanted(ControllerContext context, PartitionImage partition) {
    return context
        .image()
        .topic(partition.id().topic())
        .filter(_ -> partition.earlier().isEmpty())
        .map(topic -> wanted(context, context.minInSync(topic.configs()), partition))
        .orElse(partition.votingSet());
  }

  private static VotingSet wanted(
      ControllerContext context, int minInSync, PartitionImage partition) {
    var replicas = targetIsReady(context, partition) ? partition.target() : partition.replicas();
    return ControllerContext.votingSet(minInSync, replicas);
  }

  /**
   * Whether all replicas of the target are live and in sync, so that the next epoch opens without
   * delay.
   */
  private static boolean targetIsReady(ControllerContext context, PartitionImage partition) {
    return !partition.target().isEmpty()
        && partition.inSync().containsAll(partition.target())
        && partition.target().stream().allMatch(context.image()::isLive);
  }

  public void tick() {
    long nowMs = context.nowMs();
    if (settledRevision == context.revision()
        || nowMs - lookedMs < Math.min(LOOK_EVERY_MS, context.settings().gatherChangesMs())) {
      return;
    }
    lookedMs = nowMs;
    long revision = context.revision();
    boolean settled = true;
    attempts.keySet().removeIf(id -> context.image().partition(id).isEmpty());
    List<PartitionImage> gathered = new ArrayList<>();
    int urgent = 0;
    for (TopicImage topic : context.image().topics()) {
      int minInSync = context.minInSync(topic.configs());
      for (PartitionImage partition : topic.partitions()) {
        if (isSettled(minInSync, partition)) {
          attempts.remove(partition.id());
          continue;
        }
        settled = false;
        if (isDue(partition)) {
          if (!isUrgent(partition)) {
            gathered.add(partition);
          } else if (urgent++ < context.settings().maxRecordsPerBatch()) {
            begin(partition);
          }
        }
      }
    }
    settledRevision = settled ? revision : NEVER;
    if (gathered.isEmpty()) {
      gatheringSinceMs = NOTHING_GATHERED;
    } else if (gatheringSinceMs == NOTHING_GATHERED) {
      gatheringSinceMs = nowMs;
    } else if (nowMs - gatheringSinceMs >= context.settings().gatherChangesMs()) {
      gatheringSinceMs = NOTHING_GATHERED;
      gathered.stream().limit(together()).forEach(this::begin);
    }
  }

  private long together() {
    return Math.clamp(context.image().partitionCount() / ONE_IN, FEW_TOGETHER, MOST_TOGETHER);
  }

  /**
   * Whether an operator requested the change: these replicas, or another commit quorum of the same
   * ones.
   */
  private static boolean isUrgent(PartitionImage partition) {
    return partition.placedByHand() || partition.target().isEmpty();
  }

  private void begin(PartitionImage partition) {
    note(partition.id());
    partitionElections.startPlanned(partition);
  }

  /** Whether the partition has nothing to change before the image changes. */
  private boolean isSettled(int minInSync, PartitionImage partition) {
    return partition.epoch() < 0
        || !partition.earlier().isEmpty()
        || wanted(context, minInSync, partition).equals(partition.votingSet());
  }

  private boolean isDue(PartitionImage partition) {
    Attempt attempt = attempts.get(partition.id());
    return partition.leader().filter(context.image()::isLive).isPresent()
        && !partitionElections.isOpen(partition.id())
        && (attempt == null || context.nowMs() >= attempt.againMs);
  }

  private void note(PartitionId partition) {
    attempts.merge(
        partition,
        new Attempt(context.nowMs() + FIRST_BACKOFF_MS, FIRST_BACKOFF_MS),
        (old, _) -> {
          long backoffMs = Math.min(LAST_BACKOFF_MS, 2 * old.backoffMs);
          return new Attempt(context.nowMs() + backoffMs, backoffMs);
        });
  }
}
