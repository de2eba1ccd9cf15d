package io.dure.txn;

import io.dure.base.MemoryAllowance;
import io.dure.base.Moment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The transactional ids of a shard, and the expiry times of their ongoing transactions. These are
 * counted by the monotonic clock, since a wall clock can be set. Only for a transaction that began
 * under another coordinator the wall clock tells how much time is left.
 */
final class TxnTable {
  private record Alarm(long atMs, String transactionalId) {}

  private final NavigableMap<String, Transaction> transactions = new TreeMap<>();
  private final Map<String, Alarm> alarms = new HashMap<>();
  private final NavigableSet<Alarm> alarmsInOrder =
      new TreeSet<>(Comparator.comparingLong(Alarm::atMs).thenComparing(Alarm::transactionalId));

  private final MemoryAllowance memory;

  TxnTable(MemoryAllowance memory) {
    this.memory = memory;
  }

  MemoryAllowance memory() {
    return memory;
  }

  /** The estimated heap of a transactional id; 0 if it does not exist. */
  long sizeBytes(String transactionalId) {
    return find(transactionalId).map(t -> TxnSize.of(transactionalId, t.partitions())).orElse(0L);
  }

  Optional<Transaction> find(String transactionalId) {
    return Optional.ofNullable(transactions.get(transactionalId));
  }

  int size() {
    return transactions.size();
  }

  List<TxnAnswer.Entry> all() {
    List<TxnAnswer.Entry> all = new ArrayList<>(transactions.size());
    transactions.forEach((id, transaction) -> all.add(new TxnAnswer.Entry(id, transaction)));
    return all;
  }

  /**
   * Applies a record. State changes only here: when the record is decided, and again in every
   * replay.
   */
  void apply(TxnRecord record) {
    long beforeBytes = sizeBytes(record.transactionalId());
    switch (record) {
      case TxnRecord.Stored(String id, Transaction now) -> transactions.put(id, now);
      case TxnRecord.Forgotten(String id) -> transactions.remove(id);
    }
    memory.add(sizeBytes(record.transactionalId()) - beforeBytes);
  }

  /** As {@link #apply(TxnRecord)}, for a record that has just been decided. */
  void apply(TxnRecord record, long nowMs) {
    apply(record);
    String id = record.transactionalId();
    Optional<Transaction> ongoing = find(id).filter(TxnTable::isOngoing);
    if (ongoing.isEmpty()) {
      Alarm alarm = alarms.remove(id);
      if (alarm != null) {
        alarmsInOrder.remove(alarm);
      }
    } else if (!alarms.containsKey(id)) {
      setAlarm(id, nowMs + ongoing.get().timeoutMs());
    }
  }

  /** Sets the timeouts of the ongoing transactions that a replay has found. */
  void startTimeouts(Moment now) {
    transactions.forEach((id, transaction) -> {
      if (isOngoing(transaction)) {
        long timeoutMs = transaction.timeoutMs();
        long leftMs =
            now.wallIsPlausible()
                ? Math.clamp(transaction.expiryMs() - now.wallMs(), 0, timeoutMs)
                : timeoutMs;
        setAlarm(id, now.nowMs() + leftMs);
      }
    });
  }

  private static boolean isOngoing(Transaction transaction) {
    return transaction.state() == TransactionState.ONGOING;
  }

  private void setAlarm(String transactionalId, long atMs) {
    var alarm = new Alarm(atMs, transactionalId);
    alarms.put(transactionalId, alarm);
    alarmsInOrder.add(alarm);
  }

  /** The transactional ids whose transaction has exceeded its timeout. */
  List<String> overdue(long nowMs) {
    List<String> overdue = new ArrayList<>();
    for (Alarm alarm : alarmsInOrder) {
      if (alarm.atMs() > nowMs) {
        break;
      }
      overdue.add(alarm.transactionalId());
    }
    return overdue;
  }
}
