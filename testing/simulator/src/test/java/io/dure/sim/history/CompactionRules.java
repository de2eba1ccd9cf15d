package io.dure.sim.history;

import static io.dure.sim.Violation.require;

import io.dure.config.TopicKeys;
import io.dure.log.PartitionLog;
import io.dure.sim.history.SettingHistory.View;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** What compaction must keep and must remove in one topic. */
final class CompactionRules {
  /** The tombstones and markers that the next pass over a log must remove. */
  private record Expired(PartitionLog log, long cleanedEnd, List<Long> offsets) {}

  private final Run run;
  private final Ledger ledger;

  /** The offsets that are missing somewhere, and are allowed to be. */
  private final Set<Long> removed = new HashSet<>();

  private Optional<Expired> expired = Optional.empty();

  CompactionRules(Run run, Ledger ledger) {
    this.run = run;
    this.ledger = ledger;
  }

  /** Returns whether any settings since an entry was written have allowed its removal. */
  boolean mayRemove(Entry entry) {
    List<View> views =
        run.settings.since(ledger.topic, entry.sentMs()).stream().filter(View::compacts).toList();
    if (entry.outcome() == Transaction.Outcome.OPEN
        || views.stream()
            .noneMatch(
                it -> isPastMinLag(ledger.earliestTimeMs(entry, ledger.end()), it, it.untilMs()))) {
      return false;
    }
    return isObsolete(entry)
        || ((entry.isMarker() || !entry.record().hasValue())
            && views.stream()
                .anyMatch(
                    it -> run.wallMs() - entry.sentMs() >= it.get(TopicKeys.DELETE_RETENTION_MS)));
  }

  static boolean isPastMinLag(long timeMs, View view, long wallMs) {
    long lagMs = view.get(TopicKeys.MIN_COMPACTION_LAG_MS);
    return lagMs == 0 || wallMs - timeMs >= lagMs;
  }

  private boolean isObsolete(Entry entry) {
    return isObsolete(entry, successors(entry, ledger.end()));
  }

  /** Returns whether a pass that reads these successors removes an entry at any age. */
  private static boolean isObsolete(Entry entry, Stream<Entry> successors) {
    return !entry.isMarker()
        && (!entry.record().hasKey()
            || entry.outcome() == Transaction.Outcome.ABORT
            || successors.findAny().isPresent());
  }

  private Stream<Entry> successors(Entry entry, long end) {
    ByteBuffer key = entry.record().key();
    return ledger.between(entry.offset() + 1, end).stream()
        .filter(it ->
            key != null
                && !it.isMarker()
                && key.equals(it.record().key())
                && it.outcome() == Transaction.Outcome.COMMIT);
  }

  /** Checks batches that cover the offsets up to {@code end}, and returns those that they have. */
  NavigableSet<Long> checkKept(Iterable<? extends RecordBatch> batches, long from, long end) {
    NavigableSet<Long> present = new TreeSet<>();
    for (RecordBatch batch : batches) {
      for (Record record : batch) {
        if (record.offset() >= from && record.offset() < end) {
          Entry entry = ledger.at(record.offset());
          require(
              new SimpleRecord(record).equals(new SimpleRecord(entry.record())),
              "a record never changes",
              () -> "%s has %s instead of %s".formatted(ledger.topic, record, entry));
          present.add(record.offset());
        }
      }
    }
    ledger.between(from, end).stream()
        .filter(it -> !present.contains(it.offset()))
        .forEach(this::checkRemoved);
    return present;
  }

  private void checkRemoved(Entry entry) {
    if (removed.add(entry.offset())) {
      require(
          mayRemove(entry),
          "compaction keeps the last value of each key, and all recent records",
          () -> ledger.topic + " has lost " + entry);
      Event purge = entry.isMarker() ? Event.EXPIRED_MARKERS : Event.EXPIRED_TOMBSTONES;
      run.events.count(isObsolete(entry) ? Event.RECORDS_COMPACTED : purge);
    }
  }

  /** Checks the committed part of a replica's log. */
  void check(Replica replica) {
    PartitionLog log = replica.log();
    long end = Math.min(replica.highWatermark(), log.endOffset());
    List<RecordBatch> batches = Replica.read(log, log.startOffset(), end);
    NavigableSet<Long> present = checkKept(batches, log.startOffset(), end);
    if (!ledger.wasEverCompacted()) {
      return;
    }
    for (long offset : present) {
      Entry entry = ledger.at(offset);
      Supplier<String> detail =
          () ->
              "%s has %s on %s, which is clean below %d; its key recurs at %s"
                  .formatted(
                      ledger.topic,
                      entry,
                      replica,
                      log.cleanedEnd(),
                      successors(entry, end).map(Entry::offset).toList());
      // A follower never receives the successors that its leader has already removed.
      Stream<Entry> received =
          successors(entry, log.cleanedEnd()).filter(it -> present.contains(it.offset()));
      require(
          offset >= log.cleanedEnd() || !isObsolete(entry, received),
          "compaction removes obsolete records",
          detail);
      if (!entry.isMarker() && end == ledger.end()) {
        require(
            successors(entry, end).reduce((_, last) -> last).stream()
                .allMatch(it -> present.contains(it.offset())),
            "no value outlives its tombstone",
            detail);
        require(
            entry.transaction().stream()
                .flatMapToLong(it -> it.markerOffset.stream())
                .allMatch(present::contains),
            "no record outlives its marker",
            detail);
      }
    }
    batches.stream()
        .filter(it -> it.nextOffset() <= log.cleanedEnd())
        .forEach(it -> checkHorizon(it, present));
    expired
        .filter(it -> it.log().equals(log) && log.cleanedEnd() > it.cleanedEnd())
        .ifPresent(it ->
            require(
                Collections.disjoint(it.offsets(), present),
                "compaction removes expired tombstones and markers",
                () -> "%s has some of %s".formatted(ledger.topic, it.offsets())));
  }

  private void checkHorizon(RecordBatch cleaned, NavigableSet<Long> present) {
    for (long offset : present.subSet(cleaned.baseOffset(), cleaned.nextOffset())) {
      Entry entry = ledger.at(offset);
      long leftMs = cleaned.deleteHorizonMs().orElse(Long.MAX_VALUE) - run.wallMs();
      require(
          entry.record().hasValue()
              || run.settings.since(ledger.topic, entry.sentMs()).stream()
                  .anyMatch(it -> leftMs <= it.get(TopicKeys.DELETE_RETENTION_MS)),
          "the retention of a tombstone begins with its first compaction",
          () -> "%s keeps %s for %d ms".formatted(ledger.topic, entry, leftMs));
    }
  }

  /**
   * Notes what has expired in a partition's only replica by the end of a pause. As in Kafka, that
   * alone starts no pass.
   */
  void noteExpired(PartitionLog log, Pause pause) {
    List<Long> offsets = new ArrayList<>();
    for (RecordBatch batch : Replica.read(log, log.startOffset(), log.endOffset())) {
      if (batch.nextOffset() <= log.cleanedEnd()
          && batch.deleteHorizonMs().orElse(Long.MAX_VALUE) < pause.untilMs()) {
        ledger.between(batch.baseOffset(), batch.nextOffset()).stream()
            .filter(it -> it.isMarker() || !it.record().hasValue())
            .forEach(it -> offsets.add(it.offset()));
      }
    }
    expired = Optional.of(new Expired(log, log.cleanedEnd(), offsets));
  }
}
