package io.dure.sim.backup;

import static io.dure.sim.Violation.require;
import static io.dure.sim.backup.Deployment.requireEqual;

import io.dure.base.PartitionId;
import io.dure.log.format.LogRecord;
import io.dure.log.segment.AbortedTxn;
import io.dure.runtime.partition.api.Partitions.LocateOutcome;
import io.dure.sim.broker.RecordLog;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * The invariants of one tiered partition, whose committed records include all acknowledged ones.
 */
final class TieredPartition {
  final String topic;
  final PartitionId id;
  final RecordLog log;

  private final Deployment site;
  private final long retentionMs;
  private long requestedStart;
  private long acknowledgedStart;

  TieredPartition(Deployment site, String topic, int index, long retentionMs) {
    this.site = site;
    this.topic = topic;
    this.id = site.partition(topic, index);
    this.log = site.committed(id);
    this.retentionMs = retentionMs;
  }

  void onDeletionRequested(long offset) {
    requestedStart = Math.max(requestedStart, offset);
  }

  void onDeletionAcknowledged(long offset) {
    acknowledgedStart = Math.max(acknowledgedStart, offset);
  }

  /** Returns the first offset that no deletion or retention can have removed. */
  long firstKept() {
    long oldestMs = site.wallMs() - retentionMs;
    long kept = Math.max(requestedStart, site.sizes.firstKept(id));
    for (long offset = kept; offset < log.end(); offset++) {
      // Records that are committed and expire within one turn are unknown. They were written
      // before the next known one.
      long marginMs = offset > kept ? TierWriters.MAX_AGE_MS : 0;
      Optional<Long> timeMs = log.at(offset).map(it -> it.record.timestampMs() + marginMs);
      if (timeMs.filter(it -> it >= oldestMs).isPresent()) {
        break;
      }
      kept = timeMs.isPresent() ? offset + 1 : kept;
    }
    return kept;
  }

  private boolean isGivenUp(long offset) {
    return site.health.isAccepted(id, offset);
  }

  void checkStart(long start, String source) {
    require(
        LongStream.range(firstKept(), start).allMatch(this::isGivenUp),
        "records within retention stay in the log",
        () ->
            "%s starts at %d, above %d, according to %s"
                .formatted(this, start, firstKept(), source));
  }

  void checkDeletions(long start) {
    require(
        start >= acknowledgedStart,
        "deleted records do not return",
        () -> "%s starts at %d, below %d".formatted(this, start, acknowledgedStart));
  }

  void checkRecords(long from, long end, List<LogRecord> found) {
    List<LogRecord> expected =
        log.all(from, end).stream()
            .filter(it -> !isGivenUp(it.offset()) || found.contains(it))
            .toList();
    requireEqual(expected, log.withoutSkipped(found), "a reader gets the committed records", this);
  }

  /** Filters the records as a {@code read_committed} consumer does. */
  void checkVisibility(List<LogRecord> found, List<AbortedTxn> aborted) {
    for (LogRecord record : log.withoutSkipped(found)) {
      if (record.transactional() && record.marker().isEmpty()) {
        boolean isVisible = aborted.stream().noneMatch(it -> hides(it, record, found));
        require(
            isVisible == log.at(record.offset()).orElseThrow().isVisible(Long.MAX_VALUE),
            "read_committed returns exactly the committed transactions",
            () -> "%s has offset %d with %s".formatted(this, record.offset(), aborted));
      }
    }
  }

  private static boolean hides(AbortedTxn aborted, LogRecord record, List<LogRecord> response) {
    return aborted.producerId() == record.producerId()
        && aborted.firstOffset() <= record.offset()
        && response.stream()
            .filter(it -> it.producerId() == record.producerId())
            .filter(it -> it.offset() >= aborted.firstOffset() && it.offset() < record.offset())
            .noneMatch(it -> it.marker().filter(marker -> !marker.commit()).isPresent());
  }

  /** Checks a lookup of the timestamp of a record that was committed before. */
  void checkLookup(LogRecord wanted, LocateOutcome.Found found) {
    long limit = found.offset() < 0 ? wanted.offset() + 1 : found.offset();
    boolean skips =
        log.all(Math.min(firstKept(), limit), limit).stream()
            .filter(it -> !isGivenUp(it.offset()))
            .anyMatch(it -> it.marker().isEmpty() && it.timestampMs() >= wanted.timestampMs());
    boolean matches =
        found.offset() < 0
            || log.at(found.offset())
                .filter(it -> it.record.timestampMs() >= wanted.timestampMs())
                .isPresent();
    require(
        matches && !skips,
        "a lookup by time finds the first record",
        () -> "%s returns %s for %s".formatted(this, found, wanted));
  }

  @Override
  public String toString() {
    return topic + "-" + id.index();
  }
}
