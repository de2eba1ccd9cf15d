package io.dure.txn;

import io.dure.base.MemoryAllowance;
import io.dure.base.Moment;
import io.dure.coordinator.Decision;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Builds one {@link Decision}, and applies its records as they are added. */
final class TxnDecisionBuilder {
  private final TxnTable table;
  private final Moment at;
  private final List<TxnRecord> records = new ArrayList<>();
  private final List<Decision.Reply<TxnAnswer>> replies = new ArrayList<>();
  private final List<MarkerRequest> orders = new ArrayList<>();

  TxnDecisionBuilder(TxnTable table, Moment at) {
    this.table = table;
    this.at = at;
  }

  long nowMs() {
    return at.nowMs();
  }

  long wallMs() {
    return at.wallMs();
  }

  Optional<Transaction> find(String transactionalId) {
    return table.find(transactionalId);
  }

  /**
   * Returns whether there is memory for the id with these partitions in its transaction, and counts
   * a rejection if not.
   */
  boolean admit(String transactionalId, Set<NamedPartition> partitions) {
    MemoryAllowance memory = table.memory();
    long bytes = TxnSize.of(transactionalId, partitions);
    return memory.admit(
        find(transactionalId).isEmpty() ? MemoryAllowance.Growth.NEW : memory.stepOf(bytes),
        bytes - table.sizeBytes(transactionalId));
  }

  int ids() {
    return table.size();
  }

  /** Adds and applies a record, so that the following steps of this decision see it. */
  void store(String transactionalId, Transaction transaction) {
    take(new TxnRecord.Stored(transactionalId, transaction));
  }

  void forget(String transactionalId) {
    take(new TxnRecord.Forgotten(transactionalId));
  }

  private void take(TxnRecord record) {
    records.add(record);
    table.apply(record, nowMs());
  }

  /** Stores the outcome of a transaction and requests its markers. */
  void conclude(String transactionalId, Transaction prepared) {
    store(transactionalId, prepared);
    finish(transactionalId, prepared);
  }

  /** Requests the markers. A transaction without partitions is complete at once. */
  void finish(String transactionalId, Transaction ending) {
    if (ending.partitions().isEmpty()) {
      store(transactionalId, ending.completed(wallMs()));
    } else {
      orders.add(MarkerRequest.of(transactionalId, ending));
    }
  }

  void reply(long ticket, TxnAnswer answer) {
    replies.add(new Decision.Reply<>(ticket, answer));
  }

  Decision<TxnRecord, TxnAnswer, MarkerRequest> done() {
    return new Decision<>(records, replies, orders);
  }
}
