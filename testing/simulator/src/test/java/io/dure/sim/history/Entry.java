package io.dure.sim.history;

import java.util.Optional;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * A committed record or marker, as it was first stored.
 *
 * @param sent empty for a marker
 * @param committedMs not before the time at which the leader wrote it
 */
record Entry(Record record, RecordBatch batch, Optional<SentBatch> sent, long committedMs) {
  long offset() {
    return record.offset();
  }

  long timestampMs() {
    return record.timestamp();
  }

  boolean hasTimestamp() {
    return timestampMs() != RecordBatch.NO_TIMESTAMP;
  }

  /** Returns a time that is not after its first write. */
  long sentMs() {
    return sent.map(it -> it.firstSentMs).orElseGet(this::timestampMs);
  }

  boolean isMarker() {
    return sent.isEmpty();
  }

  Optional<Transaction> transaction() {
    return sent.flatMap(it -> it.transaction);
  }

  /** A record outside of a transaction counts as committed. */
  Transaction.Outcome outcome() {
    return transaction().map(it -> it.stored).orElse(Transaction.Outcome.COMMIT);
  }

  @Override
  public String toString() {
    String kind = record.hasValue() ? "record" : "tombstone";
    return "the %s at offset %d (timestamp %d, sent at %d)"
        .formatted(isMarker() ? "marker" : kind, offset(), timestampMs(), sentMs());
  }
}
