package io.dure.txn;

import io.dure.base.Moment;
import io.dure.coordinator.Decision;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Builds one {@link Decision}, and applies its records as they are added. */
final class TxnDecisionBuilder {
  private final TxnTable table;
  private final Moment at;
  private final List<TxnRecord> records = new ArrayList<>();
  private final List<Decision.Reply<TxnResponse>> replies = new ArrayList<>();
  private final List<MarkerRequest> markerRequests = new ArrayList<>();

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

  /** Adds and applies a record, so that later steps of this decision see its effect. */
  void store(String transactionalId, Transaction transaction) {
    append(new TxnRecord.Stored(transactionalId, transaction));
  }

  void forget(String transactionalId) {
    append(new TxnRecord.Forgotten(transactionalId));
  }

  private void append(TxnRecord record) {
    records.add(record);
    table.apply(record, nowMs());
  }

  /** Stores the outcome of a transaction and requests its markers. */
  void conclude(String transactionalId, Transaction prepared) {
    store(transactionalId, prepared);
    finish(transactionalId, prepared);
  }

  /** Requests the markers. A transaction without partitions is completed immediately. */
  void finish(String transactionalId, Transaction ending) {
    if (ending.partitions().isEmpty()) {
      store(transactionalId, ending.completed(wallMs()));
    } else {
      markerRequests.add(MarkerRequest.of(transactionalId, ending));
    }
  }

  void reply(long ticket, TxnResponse response) {
    replies.add(new Decision.Reply<>(ticket, response));
  }

  Decision<TxnRecord, TxnResponse, MarkerRequest> done() {
    return new Decision<>(records, replies, markerRequests);
  }
}
