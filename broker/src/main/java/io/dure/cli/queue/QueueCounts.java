package io.dure.cli.queue;

import static io.dure.base.Json.object;

import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.rpc.QueueReport;
import io.dure.rpc.ShareStatus;
import io.dure.rpc.ShareSummary;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The records of one or more share-partitions by state.
 *
 * @param lag the offsets that are not completed, which is the sum of the next five counts
 * @param archiving the records whose dead letters are not committed yet
 * @param dead the total number of records that were rejected or reached the delivery limit
 * @param deleted the total number of offsets that were deleted before they were completed
 */
record QueueCounts(
    long lag,
    long waiting,
    long inFlight,
    long delayed,
    long blocked,
    long archiving,
    long dead,
    long deleted) {

  static final QueueCounts ZERO = new QueueCounts(0, 0, 0, 0, 0, 0, 0, 0);
  static final List<String> COLUMNS = List.of("WAITING", "IN FLIGHT", "DELAYED", "BLOCKED", "DEAD");

  /** Returns the counts, or empty if the partition has no start offset or no responsive leader. */
  static Optional<QueueCounts> of(QueueReport.Partition partition) {
    return partition.lag().flatMap(lag -> partition.status().map(status -> of(lag, status)));
  }

  private static QueueCounts of(long lag, ShareStatus status) {
    ShareSummary summary = status.summary();
    long waiting =
        lag - status.inFlight() - summary.delayed() - status.blocked() - summary.archiving();
    return new QueueCounts(
        lag,
        Math.max(0, waiting),
        status.inFlight(),
        summary.delayed(),
        status.blocked(),
        summary.archiving(),
        summary.failed(),
        summary.deleted());
  }

  QueueCounts plus(QueueCounts other) {
    return new QueueCounts(
        lag + other.lag,
        waiting + other.waiting,
        inFlight + other.inFlight,
        delayed + other.delayed,
        blocked + other.blocked,
        archiving + other.archiving,
        dead + other.dead,
        deleted + other.deleted);
  }

  /** Returns the cells for {@link #COLUMNS}. */
  static List<Cell> cells(Optional<QueueCounts> counts) {
    return counts
        .map(it ->
            List.of(
                Cell.of(it.waiting),
                Cell.of(it.inFlight),
                Cell.of(it.delayed),
                Cell.of(it.blocked),
                new Cell(String.valueOf(it.dead), it.dead > 0 ? Style.WARN : Style.PLAIN)))
        .orElseGet(() -> COLUMNS.stream().map(_ -> new Cell("-", Style.DIM)).toList());
  }

  static Map<String, Object> asMap(Optional<QueueCounts> counts) {
    return object(
        "lag", counts.map(QueueCounts::lag),
        "waiting", counts.map(QueueCounts::waiting),
        "inFlight", counts.map(QueueCounts::inFlight),
        "delayed", counts.map(QueueCounts::delayed),
        "blocked", counts.map(QueueCounts::blocked),
        "archiving", counts.map(QueueCounts::archiving),
        "dead", counts.map(QueueCounts::dead),
        "deleted", counts.map(QueueCounts::deleted));
  }
}
