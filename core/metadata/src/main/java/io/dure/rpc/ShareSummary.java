package io.dure.rpc;

import io.dure.codec.Tag;
import java.util.Optional;

/**
 * The progress of a share-partition. A record is <em>pending</em> if it is below {@code end} and is
 * neither acknowledged nor archived. The pending records are listed in {@link SharePage}s.
 *
 * @param start the offset of the first pending record, or {@code end} if there is none
 * @param end the offset (exclusive) up to which the leader has scanned the log
 * @param pending the number of pending records
 * @param delayed the pending records that wait for a retry or for their delivery time
 * @param archiving the pending records whose dead letters are not committed yet
 * @param nextDueMs the wall-clock time at which the next delayed record is due
 * @param failed the total number of records that were rejected or archived at the delivery limit
 * @param deleted the total number of offsets that were deleted from the log before they were
 *     acknowledged or archived
 * @param dead the records in the log that have failed and have not been redriven, as far as known
 * @param deadFrom the offset from which every dead record is known, even if it has been deleted;
 *     empty if none is
 * @param incomplete the dead letters since the last reset that lack part of their record, or were
 *     omitted to end a cycle. Stored only together with {@code deadFrom}
 */
public record ShareSummary(
    long start,
    long end,
    int pending,
    int delayed,
    int archiving,
    Optional<Long> nextDueMs,
    long failed,
    long deleted,
    @Tag(0) int dead,
    @Tag(1) Optional<Long> deadFrom,
    @Tag(2) long incomplete) {

  /** Creates a summary without knowledge of dead records. */
  public ShareSummary(
      long start,
      long end,
      int pending,
      int delayed,
      int archiving,
      Optional<Long> nextDueMs,
      long failed,
      long deleted) {
    this(
        start,
        end,
        pending,
        delayed,
        archiving,
        nextDueMs,
        failed,
        deleted,
        0,
        Optional.empty(),
        0);
  }

  public ShareSummary withDead(int count, long from, long incomplete) {
    return new ShareSummary(
        start,
        end,
        pending,
        delayed,
        archiving,
        nextDueMs,
        failed,
        deleted,
        count,
        Optional.of(from),
        incomplete);
  }

  /** Returns the state of a share-partition that starts at {@code offset}. */
  public static ShareSummary at(long offset) {
    return new ShareSummary(offset, offset, 0, 0, 0, Optional.empty(), 0, 0);
  }

  /** Returns this summary for a log that ends at {@code logEnd}, without updating the counts. */
  public ShareSummary truncatedTo(long logEnd) {
    return new ShareSummary(
        Math.min(start, logEnd),
        Math.min(end, logEnd),
        pending,
        delayed,
        archiving,
        nextDueMs,
        failed,
        deleted,
        dead,
        deadFrom.map(it -> Math.min(it, logEnd)),
        incomplete);
  }

  /** Returns the number of offsets below {@code logEnd} that are pending or not scanned yet. */
  public long lag(long logEnd) {
    return pending + Math.max(0, logEnd - end);
  }
}
