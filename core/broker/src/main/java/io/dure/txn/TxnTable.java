package io.dure.txn;

import io.dure.base.Moment;
import io.dure.memory.MemoryBudget;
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
 * The transactional IDs in a shard, and the deadlines of their ongoing transactions. Deadlines use
 * the monotonic clock, because the wall clock can be adjusted. The wall clock is used only to
 * compute the remaining time of a transaction that started under another coordinator.
 */
final class TxnTable {
  private record Alarm(long atMs, String transactionalId) {}

  private final NavigableMap<String, Transaction> transactions = new TreeMap<>();
  private final Map<String, Alarm> alarms = new HashMap<>();
  private final NavigableSet<Alarm> alarmsInOrder =
      new TreeSet<>(Comparator.comparingLong(Alarm::atMs).thenComparing(Alarm::transactionalId));

  private final MemoryBudget memory;
  private final long timeoutSlackMs;

  TxnTable(MemoryBudget memory, long timeoutSlackMs) {
    this.timeoutSlackMs = timeoutSlackMs;
    this.memory = memory;
  }

  MemoryBudget memory() {
    return memory;
  }

  /** Returns the estimated heap usage of a transactional ID, or 0 if it does not exist. */
  long sizeBytes(String transactionalId) {
    return find(transactionalId).map(t -> TxnSize.of(transactionalId, t.partitions())).orElse(0L);
  }

  Optional<Transaction> find(String transactionalId) {
    return Optional.ofNullable(transactions.get(transactionalId));
  }

  int size() {
    return transactions.size();
  }

  List<TxnResponse.Entry> all() {
    List<TxnResponse.Entry> all = new ArrayList<>(transactions.size());
    transactions.forEach((id, transaction) -> all.add(new TxnResponse.Entry(id, transaction)));
    return all;
  }

  /**
   * Applies a record. State changes only here: once when the record is produced, and again on every
   * replay.
   */
  void apply(TxnRecord record) {
    long beforeBytes = sizeBytes(record.transactionalId());
    switch (record) {
      case TxnRecord.Stored(String id, Transaction now) -> transactions.put(id, now);
      case TxnRecord.Forgotten(String id) -> transactions.remove(id);
    }
    memory.add(record.transactionalId(), sizeBytes(record.transactionalId()) - beforeBytes);
  }

  /** Like {@link #apply(TxnRecord)}, but for a newly produced record. */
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
      setAlarm(id, nowMs + ongoing.get().timeoutMs() + timeoutSlackMs);
    }
  }

  /** Starts the timeouts of the ongoing transactions found during replay. */
  void startTimeouts(Moment now) {
    transactions.forEach((id, transaction) -> {
      if (isOngoing(transaction)) {
        long timeoutMs = transaction.timeoutMs() + timeoutSlackMs;
        long leftMs =
            now.wallIsPlausible()
                ? Math.clamp(transaction.expiryMs() + timeoutSlackMs - now.wallMs(), 0, timeoutMs)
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

  /** Returns the transactional IDs whose transaction has timed out. */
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
