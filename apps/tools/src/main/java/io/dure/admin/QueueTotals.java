package io.dure.admin;

import io.dure.rpc.QueueReport;
import io.dure.rpc.ShareStatus;
import io.dure.rpc.ShareSummary;
import java.util.List;
import java.util.Optional;

/**
 * The sums over partitions of a share group.
 *
 * @param lag the offsets that are not completed, in the partitions whose lag is known
 * @param waiting the records that can be delivered now, or have not been examined yet
 * @param archiving the records whose dead letters are not committed yet
 * @param failed the total number of records that were rejected or archived at the delivery limit
 * @param dead the records that are dead now; {@code failed} where these are not tracked yet
 * @param deleted the total number of offsets that were deleted before they were completed
 * @param unmeasured the number of partitions whose leader did not respond
 */
public record QueueTotals(
    long lag,
    long waiting,
    long inFlight,
    long delayed,
    long blocked,
    long archiving,
    long failed,
    long dead,
    long deleted,
    int unmeasured) {

  public static final QueueTotals NONE = new QueueTotals(0, 0, 0, 0, 0, 0, 0, 0, 0, 0);

  public static QueueTotals of(List<QueueReport.Partition> partitions) {
    return partitions.stream().map(QueueTotals::of).reduce(NONE, QueueTotals::plus);
  }

  public static QueueTotals of(QueueReport.Partition partition) {
    if (partition.status().isEmpty()) {
      return NONE;
    }
    ShareStatus status = partition.status().get();
    ShareSummary summary = status.summary();
    long lag = partition.lag().orElse(0L);
    long waiting =
        lag - status.inFlight() - summary.delayed() - status.blocked() - summary.archiving();
    return new QueueTotals(
        lag,
        Math.max(0, waiting),
        status.inFlight(),
        summary.delayed(),
        status.blocked(),
        summary.archiving(),
        summary.failed(),
        summary.deadFrom().isPresent() ? summary.dead() : summary.failed(),
        summary.deleted(),
        partition.logEnd().isEmpty() ? 1 : 0);
  }

  /** Returns the age of the oldest waiting record, or empty if it is unknown in any partition. */
  public static Optional<Long> oldestWaitingMs(List<QueueReport.Partition> partitions) {
    return partitions.stream()
        .map(QueueReport.Partition::oldestWaitingMs)
        .reduce(Optional.of(0L), (a, b) -> a.flatMap(x -> b.map(y -> Math.max(x, y))));
  }

  public QueueTotals plusUnmeasured(int partitions) {
    return plus(new QueueTotals(0, 0, 0, 0, 0, 0, 0, 0, 0, partitions));
  }

  private QueueTotals plus(QueueTotals other) {
    return new QueueTotals(
        lag + other.lag,
        waiting + other.waiting,
        inFlight + other.inFlight,
        delayed + other.delayed,
        blocked + other.blocked,
        archiving + other.archiving,
        failed + other.failed,
        dead + other.dead,
        deleted + other.deleted,
        unmeasured + other.unmeasured);
  }
}
