package io.dure.log;

import io.dure.base.DiskFile;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.StoredRecords;
import io.dure.log.format.UnreadableBatch;
import io.dure.log.segment.BatchCursor;
import io.dure.log.segment.Segment;
import io.dure.log.segment.TimedOffset;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Finds a record by its timestamp within a batch. If the records cannot be decoded or are all
 * older, the maximum timestamp in the header is used.
 */
final class BatchTimes {
  private final long start;
  private Optional<UnreadableBatch> unreadable = Optional.empty();

  /**
   * @param start the log start offset
   */
  BatchTimes(long start) {
    this.start = start;
  }

  /** Returns the first batch that could not be decoded. */
  Optional<UnreadableBatch> unreadable() {
    return unreadable;
  }

  /** Returns whether compaction has removed all records of the batch. */
  static boolean isEmpty(BatchCursor cursor) {
    return BatchFormat.count(cursor.header(), cursor.headerAt()) == 0;
  }

  /**
   * Returns the first record of a batch with at least the given timestamp, which the header
   * indicates is present. Returns empty if that record is below the log start offset.
   */
  Optional<TimedOffset> firstOf(DiskFile file, BatchCursor cursor, long timestampMs) {
    var newest = new Newest(timestampMs);
    boolean whole = read(file, cursor, newest);
    return newest.reachedTarget()
        ? Optional.of(newest.found)
        : whole && cursor.baseOffset() < start
            ? Optional.empty()
            : Optional.of(byHeader(cursor, newest));
  }

  /** Returns the first record with the largest timestamp at or after the log start offset. */
  TimedOffset newestRetained(DiskFile file, BatchCursor cursor) {
    var newest = new Newest(Long.MAX_VALUE);
    return read(file, cursor, newest) ? newest.found : byHeader(cursor, newest);
  }

  /**
   * Returns the earliest offset that could match, so that a reader that starts there misses no
   * records.
   */
  private TimedOffset byHeader(BatchCursor cursor, Newest newest) {
    long offset = Math.clamp(newest.next, cursor.baseOffset(), cursor.endOffset() - 1);
    return new TimedOffset(Math.max(start, offset), cursor.maxTimestamp());
  }

  /**
   * Tracks the newest record at or after the log start offset, until a record reaches the target
   * timestamp.
   */
  private final class Newest {
    private final long targetMs;
    private TimedOffset found = Segment.NO_TIME;
    private long next;

    private Newest(long targetMs) {
      this.targetMs = targetMs;
    }

    private boolean add(long offset, long timestampMs) {
      next = offset + 1;
      if (offset >= start && (found.offset() < 0 || timestampMs > found.timestampMs())) {
        found = new TimedOffset(offset, timestampMs);
      }
      return !reachedTarget();
    }

    private boolean reachedTarget() {
      return found.offset() >= 0 && found.timestampMs() >= targetMs;
    }
  }

  /** Returns whether the records could be decoded. */
  private boolean read(DiskFile file, BatchCursor cursor, Newest newest) {
    ByteBuffer bytes = ByteBuffer.allocate((int) (cursor.nextPosition() - cursor.position()));
    file.read(cursor.position(), bytes);
    bytes.flip();
    if (!BatchFormat.crcMatches(bytes, 0, bytes.limit())) {
      throw BatchCursor.corrupt(
          file,
          cursor.position(),
          "the checksum of the batch at offset " + cursor.baseOffset() + " does not match");
    }
    Optional<String> flaw;
    try (var records = new StoredRecords()) {
      flaw = records.scan(bytes, (_, offset, timestampMs, _, _) -> newest.add(offset, timestampMs));
    }
    flaw.ifPresent(why ->
        unreadable =
            unreadable.or(() -> Optional.of(new UnreadableBatch(cursor.baseOffset(), why))));
    return flaw.isEmpty();
  }
}
