package io.dure.sim.sweep;

import io.dure.sim.Violation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The expected content of one partition: every record that was acknowledged or served. The offsets
 * have no gaps.
 */
final class Ledger {
  private final boolean compacted;
  private final List<StoredRecord> records = new ArrayList<>();

  /** Records that were sent and are not known to be committed. They may appear at the end. */
  private final List<StoredRecord> sent = new ArrayList<>();

  Ledger(boolean compacted) {
    this.compacted = compacted;
  }

  Ledger copy() {
    var copy = new Ledger(compacted);
    copy.records.addAll(records);
    copy.sent.addAll(sent);
    return copy;
  }

  boolean isCompacted() {
    return compacted;
  }

  /** Returns the offset after the last record. */
  long end() {
    return records.size();
  }

  StoredRecord get(long offset) {
    return records.get(Math.toIntExact(offset));
  }

  List<StoredRecord> records() {
    return Collections.unmodifiableList(records);
  }

  void onSent(List<StoredRecord> batch) {
    sent.addAll(batch);
  }

  /** Checks a record that a broker has served, or adds it if it is the next one and was sent. */
  void onServed(StoredRecord record) {
    if (record.offset() < end()) {
      if (!record.equals(get(record.offset()))) {
        throw new Violation("served %s instead of %s".formatted(record, get(record.offset())));
      }
    } else if (record.offset() == end() && sent.stream().anyMatch(each -> isSame(each, record))) {
      records.add(record);
    } else {
      throw new Violation("served %s, which was not written there".formatted(record));
    }
  }

  /** Returns true if two records differ only in the fields that the leader assigns. */
  static boolean isSame(StoredRecord sent, StoredRecord stored) {
    long timestampMs = stored.isMarker() ? stored.timestampMs() : sent.timestampMs();
    return sent.at(stored.offset(), stored.epoch(), timestampMs).equals(stored);
  }

  /** Returns true if a read_committed consumer must receive the record, unless it was compacted. */
  boolean isVisible(StoredRecord record) {
    return switch (record.type()) {
      case PLAIN -> true;
      case TRANSACTIONAL -> outcome(record).equals(Optional.of(StoredRecord.Type.COMMIT));
      case COMMIT, ABORT -> false;
    };
  }

  /**
   * Returns the type of the marker that ends the record's transaction, or empty while the
   * transaction is open.
   */
  private Optional<StoredRecord.Type> outcome(StoredRecord record) {
    return after(record)
        .filter(later -> later.isMarker() && later.producerId() == record.producerId())
        .map(StoredRecord::type)
        .findFirst();
  }

  /** Returns the producers that have an open transaction. */
  List<Long> openTransactions() {
    return records.stream()
        .filter(each -> each.type() == StoredRecord.Type.TRANSACTIONAL && outcome(each).isEmpty())
        .map(StoredRecord::producerId)
        .distinct()
        .toList();
  }

  /** Returns true if the record is visible and no later visible record has its key. */
  boolean isLatest(StoredRecord record) {
    return isVisible(record)
        && after(record).noneMatch(later -> later.key().equals(record.key()) && isVisible(later));
  }

  /** Returns true if compaction may have removed the record. */
  boolean isRemovable(StoredRecord record) {
    return compacted && (record.value().isEmpty() || !isLatest(record));
  }

  private Stream<StoredRecord> after(StoredRecord record) {
    return records.subList(Math.toIntExact(record.offset()) + 1, records.size()).stream();
  }
}
