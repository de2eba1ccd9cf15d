package io.dure.share.core;

import io.dure.base.Identity;
import io.dure.rpc.ShareStatus;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The acquisition locks of a share-partition. Their number is at most that of acquired records. */
final class Locks {
  /** Limits the wait of a member that has lost its records, or whose leader has failed. */
  static final int MAX_ISOLATION_MS = 60_000;

  private final PendingRecords records;
  private final Set<Lock> locks = new LinkedHashSet<>();
  private long nextExpiryMs = Long.MAX_VALUE;

  Locks(PendingRecords records) {
    this.records = records;
  }

  /** Locks records, replacing their current locks. */
  Lock lock(String memberId, List<PendingRecord> acquired, long deadlineMs) {
    var lock = new Lock(memberId, deadlineMs, new long[acquired.size()]);
    for (PendingRecord record : acquired) {
      unlock(record);
      record.setState(RecordState.ACQUIRED);
      record.setLock(lock);
      lock.offsets[lock.held++] = record.offset();
    }
    locks.add(lock);
    nextExpiryMs = Math.min(nextExpiryMs, deadlineMs);
    return lock;
  }

  /** Removes a record's lock, if any. The caller must then change the record's state. */
  void unlock(PendingRecord record) {
    Lock lock = record.lock();
    if (lock != null) {
      record.setLock(null);
      if (--lock.held == 0) {
        locks.remove(lock);
      }
    }
  }

  /** Returns the records that a lock still covers. */
  List<PendingRecord> recordsOf(Lock lock) {
    List<PendingRecord> held = new ArrayList<>(lock.held);
    for (int i = 0; held.size() < lock.held; i++) {
      PendingRecord record = records.find(lock.offsets[i]);
      if (record != null && Identity.same(record.lock(), lock)) {
        held.add(record);
      }
    }
    return held;
  }

  /** Returns a monotonic time before which no lock expires. */
  long nextExpiryMs() {
    return locks.isEmpty() ? Long.MAX_VALUE : nextExpiryMs;
  }

  /** Gives the member of a lock no other records while the lock lasts. */
  void isolate(Lock lock, long nowMs) {
    lock.isolatesUntilMs = OptionalLong.of(Math.min(lock.deadlineMs, nowMs + MAX_ISOLATION_MS));
  }

  /** Returns the remaining time of each member's isolation, in milliseconds. */
  Map<String, Long> isolatedMembers(long nowMs) {
    Map<String, Long> members = new TreeMap<>();
    for (Lock lock : locks) {
      long remainingMs = lock.isolatesUntilMs.orElse(nowMs) - nowMs;
      if (remainingMs > 0) {
        members.merge(lock.memberId, remainingMs, Math::max);
      }
    }
    return members;
  }

  boolean isEmpty() {
    return locks.isEmpty();
  }

  List<PendingRecord> heldBy(String memberId) {
    return recordsOf(lock -> lock.memberId.equals(memberId));
  }

  /** Returns the records whose locks have expired. The caller must unlock them. */
  List<PendingRecord> expired(long nowMs) {
    if (nowMs < nextExpiryMs) {
      return List.of();
    }
    nextExpiryMs =
        locks.stream()
            .mapToLong(lock -> lock.deadlineMs)
            .filter(deadlineMs -> deadlineMs > nowMs)
            .min()
            .orElse(Long.MAX_VALUE);
    return recordsOf(lock -> lock.deadlineMs <= nowMs);
  }

  private List<PendingRecord> recordsOf(Predicate<Lock> which) {
    return locks.stream().filter(which).flatMap(lock -> recordsOf(lock).stream()).toList();
  }

  /** Describes the locks of each member, sorted by member ID. */
  List<ShareStatus.Holder> holders(long nowMs) {
    Map<String, ShareStatus.Holder> holders = new TreeMap<>();
    for (Lock lock : locks) {
      long first = recordsOf(lock).getFirst().offset();
      holders.merge(
          lock.memberId,
          new ShareStatus.Holder(
              lock.memberId, lock.held, first, Math.max(0, lock.deadlineMs - nowMs)),
          (a, b) ->
              new ShareStatus.Holder(
                  a.memberId(),
                  a.records() + b.records(),
                  Math.min(a.firstOffset(), b.firstOffset()),
                  Math.min(a.lockRemainingMs(), b.lockRemainingMs())));
    }
    return List.copyOf(holders.values());
  }
}
