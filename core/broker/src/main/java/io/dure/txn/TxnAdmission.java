package io.dure.txn;

import io.dure.memory.Applications;
import io.dure.memory.MemoryBudget;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Admits transactional IDs and partitions to a shard's memory, and evicts abandoned IDs to make
 * room. Confined to its shard.
 *
 * <p>Each large application has one queue for the IDs that it used at most once, and one for the
 * others. The remaining IDs are grouped by their length, which random IDs have in common. The
 * longest queue loses its oldest IDs. The newest of every queue remain, because their producers are
 * the most likely to continue. An ID whose transaction has timed out counts as reused: its producer
 * has yet to learn of the abort, and Spring would skip its records after a fencing.
 *
 * <p>With transaction version 2, a partition that does not fit gives TRANSACTION_ABORTABLE.
 *
 * <p>Before transaction version 2, a further transaction of the same producer does not count as
 * another use. The newest IDs of a queue remain up to 1/128 of the usage: about 400 in a cluster
 * with heaps of 256 MiB.
 */
final class TxnAdmission {
  /** The fraction of the shard that one eviction frees, and above which an application is large. */
  private static final int STEP_DIVISOR = 32;

  /** The fraction of the shard that each queue keeps. */
  private static final int KEPT_DIVISOR = 128;

  /** Longer IDs share their queues, so that all queues together keep only a part of the shard. */
  private static final int MAX_GROUPED_LENGTH = 32;

  /** A queue of reused IDs may be this many times as long as the others. */
  private static final int REUSED_WEIGHT = 4;

  /** The time without a transaction after which a reused ID counts as abandoned. */
  static final long REUSED_IDLE_MS = 15 * 60_000;

  /** The pause after a search that freed too little, so that rejections are cheap. */
  private static final long SEARCH_PAUSE_MS = 1_000;

  private record IdleId(String id, String prefix, Transaction last, long bytes) {}

  private sealed interface QueueKey {}

  private record ByPrefix(String prefix, boolean isReused) implements QueueKey {}

  private record ByLength(int length, boolean isReused) implements QueueKey {}

  /** An ID that may be evicted, with the weighted size of its queue from the newest ID to it. */
  private record Candidate(IdleId idle, long depthBytes) {}

  private final TxnSettings settings;
  private final TxnTable table;
  private final MemoryBudget memory;
  private long nextSearchMs = Long.MIN_VALUE;

  TxnAdmission(TxnSettings settings, TxnTable table) {
    this.settings = settings;
    this.table = table;
    this.memory = table.memory();
  }

  /** Returns whether the ID fits with the given partitions, and counts a rejection if not. */
  boolean admit(String id, Set<NamedPartition> partitions, TxnDecisionBuilder turn) {
    long bytes = TxnSize.of(id, partitions);
    if (fits(id, bytes)) {
      return true;
    }
    // A request that could never fit must not evict anything.
    if (turn.nowMs() >= nextSearchMs && isNearlyFull(bytes) && bytes <= memory.limitBytes() / 2) {
      evict(id, bytes, turn);
    }
    boolean fits = fits(id, bytes) || newIdFitsInReserve(id, bytes);
    if (!fits) {
      memory.countRejection("this broker");
    }
    return fits;
  }

  private boolean fits(String id, long bytes) {
    if (table.find(id).isPresent()) {
      return memory.fits(id, memory.stepOf(bytes), bytes - table.sizeBytes(id));
    }
    return table.size() < settings.maxIds() && memory.fits(MemoryBudget.Growth.NEW, bytes);
  }

  private boolean newIdFitsInReserve(String id, long bytes) {
    return table.find(id).isEmpty()
        && memory.isOfOtherApplication(id)
        && table.size() < settings.maxIds() + settings.maxIds() / STEP_DIVISOR
        && memory.fits(id, MemoryBudget.Growth.NEW, bytes);
  }

  private boolean isNearlyFull(long bytes) {
    return memory.isNearlyFull(bytes) || table.size() > settings.maxIds() / 4 * 3;
  }

  /**
   * Reports the applications while the shard is nearly full, also if no request has arrived yet.
   */
  void onExpiry() {
    if (!isNearlyFull(0)) {
      memory.setApplications(Optional.empty());
      return;
    }
    var applications = new Applications();
    for (TxnResponse.Entry each : table.all()) {
      String id = each.transactionalId();
      applications.add(id, TxnSize.of(id, each.transaction().partitions()));
    }
    memory.setApplications(Optional.of(applications));
  }

  private void evict(String requester, long neededBytes, TxnDecisionBuilder turn) {
    long targetBytes = memory.usedBytes() - memory.usedBytes() / STEP_DIVISOR;
    for (Candidate each : candidates(requester, turn.wallMs())) {
      turn.forget(each.idle().id());
      memory.countEvictions(1);
      if (memory.usedBytes() <= targetBytes
          && (fits(requester, neededBytes) || !isNearlyFull(neededBytes))) {
        return;
      }
    }
    nextSearchMs = turn.nowMs() + SEARCH_PAUSE_MS;
  }

  /** Reports the largest application, and returns the abandoned IDs in the order of eviction. */
  private List<Candidate> candidates(String requester, long wallMs) {
    var applications = new Applications();
    List<IdleId> idle = new ArrayList<>();
    for (TxnResponse.Entry each : table.all()) {
      String id = each.transactionalId();
      long bytes = TxnSize.of(id, each.transaction().partitions());
      String prefix = applications.add(id, bytes);
      if (each.transaction().isIdle() && !id.equals(requester)) {
        idle.add(new IdleId(id, prefix, each.transaction(), bytes));
      }
    }
    memory.setApplications(Optional.of(applications));
    idle.sort(
        Comparator.comparingLong((IdleId it) -> it.last().updateMs())
            .thenComparingLong(it -> it.last().producerId()));

    Map<QueueKey, Long> queueBytes = new HashMap<>();
    List<Candidate> candidates = new ArrayList<>();
    for (IdleId each : idle.reversed()) {
      boolean isLarge =
          applications.bytesOf(each.prefix())
              > Math.max(each.bytes(), memory.usedBytes() / STEP_DIVISOR);
      boolean isReused = each.last().isReused() || each.last().hasTimedOut();
      QueueKey queue =
          isLarge
              ? new ByPrefix(each.prefix(), isReused)
              : new ByLength(Math.min(each.id().length(), MAX_GROUPED_LENGTH), isReused);
      long depthBytes = queueBytes.merge(queue, each.bytes(), Long::sum) - each.bytes();
      if (depthBytes > memory.usedBytes() / KEPT_DIVISOR
          && (!isReused || wallMs - each.last().updateMs() >= REUSED_IDLE_MS)) {
        candidates.add(new Candidate(each, isReused ? depthBytes / REUSED_WEIGHT : depthBytes));
      }
    }
    candidates.sort(Comparator.comparingLong(Candidate::depthBytes));
    return candidates.reversed();
  }
}
