package io.dure.server.console;

import io.dure.base.DiskException;
import io.dure.console.records.LocalRecordReader.Entry;
import io.dure.console.records.LocalRecordReader.ReadResult;
import io.dure.log.format.RecordWalk;
import io.dure.log.segment.LogSlice;
import io.dure.rpc.PartitionPage.Range;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.partition.api.Partitions.ReadOutcome.Found;
import io.dure.runtime.partition.api.Partitions.ReadRequest;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Reads the first or last records in an offset range of a partition, for the console. Each instance
 * is used once, by one thread. Calls block.
 */
final class RecordRangeReader {
  private static final int MIN_BYTES = 64 << 10;
  private static final int MAX_BYTES = 1 << 20;

  /**
   * The number of bytes to read per requested record. If records are larger, fewer are returned.
   */
  private static final int RECORD_BYTES = 4 << 10;

  private static final int WIDEN_FACTOR = 8;

  private final Function<ReadRequest, Optional<ReadOutcome>> partition;
  private final Range range;
  private final int most;
  private final int maxBytes;
  private final Consumer<Entry> reader;
  private ReadResult failure = new ReadResult.NotLeader();

  /**
   * @param partition reads from the partition; returns empty if its event loop does not respond
   */
  RecordRangeReader(
      Function<ReadRequest, Optional<ReadOutcome>> partition,
      Range range,
      int most,
      Consumer<Entry> reader) {
    this.partition = partition;
    this.range = range;
    this.most = most;
    this.maxBytes = (int) Math.clamp((long) most * RECORD_BYTES, MIN_BYTES, MAX_BYTES);
    this.reader = reader;
  }

  ReadResult atStart() {
    return read(range.from()) instanceof Found found
        ? show(found, new Range(range.from(), end(found.slice())), most)
        : failure;
  }

  /**
   * Returns the end of the offsets covered. An empty slice means that the rest of the range has no
   * records.
   */
  private long end(LogSlice slice) {
    return slice.sizeBytes() == 0 ? range.to() : Math.min(range.to(), slice.end());
  }

  /**
   * Reads the last records. Reads only move forward, so this starts at an offset from which the
   * remaining records may fit, and moves closer to the end if they do not. If compaction has left
   * no records there, it tries progressively earlier offsets.
   */
  ReadResult atEnd() {
    long end = range.to(); // there are no records at or after this offset
    long tooFar = range.from(); // a read that starts before this offset may not reach the end
    long from = Math.max(tooFar, end - most);
    while (read(from) instanceof Found found) {
      LogSlice slice = found.slice();
      if (slice.sizeBytes() == 0 || slice.isEmptyBatch() || slice.from() >= end) {
        if (from == range.from()) {
          return new ReadResult.Success(range, 0, true);
        }
        end = from;
        if (tooFar == end) {
          tooFar = range.from();
          from = Math.max(tooFar, end - most);
        } else if (tooFar > range.from()) {
          from = tooFar + (end - tooFar) / 2;
        } else {
          from = Math.max(tooFar, end - WIDEN_FACTOR * (range.to() - end));
        }
      } else if (slice.end() >= end || from == end - 1) {
        // The batch that contains `from` is decompressed as a whole, so its earlier records can
        // also be shown.
        long first = Math.clamp(slice.from(), range.from(), from);
        return show(found, new Range(first, range.to()), Integer.MAX_VALUE);
      } else {
        tooFar = slice.end();
        long fits = (slice.end() - from) * 3 / 4;
        from = Math.clamp(end - fits, tooFar + (end - tooFar) / 2, end - 1);
      }
    }
    return failure;
  }

  /**
   * Reads committed records or, at and beyond the last stable offset, records of open transactions.
   */
  private ReadOutcome read(long offset) {
    ReadOutcome outcome = read(offset, Isolation.READ_COMMITTED);
    return outcome instanceof Found found
            && offset >= found.lastStable()
            && offset < found.highWatermark()
        ? read(offset, Isolation.READ_UNCOMMITTED)
        : outcome;
  }

  private ReadOutcome read(long offset, Isolation isolation) {
    ReadOutcome outcome =
        partition
            .apply(new ReadRequest(offset, maxBytes, -1, -1, isolation))
            .orElse(
                new ReadOutcome.Rejected(WireError.REQUEST_TIMED_OUT, Optional.empty(), -1, -1));
    if (outcome instanceof ReadOutcome.Rejected rejected
        && (rejected.error() == WireError.KAFKA_STORAGE_ERROR
            || rejected.error() == WireError.CORRUPT_MESSAGE)) {
      failure = new ReadResult.Damaged();
    }
    return outcome;
  }

  private ReadResult show(Found found, Range part, int most) {
    LogSlice slice = found.slice();
    ByteBuffer bytes = ByteBuffer.allocate(slice.sizeBytes());
    try {
      if (slice.sizeBytes() > 0) {
        slice.file().read(slice.position(), bytes);
      }
    } catch (DiskException e) {
      return new ReadResult.Damaged();
    }
    var shown = new ShownRecords(part, most, found, reader);
    RecordWalk.walk(bytes.flip(), part.from(), shown);
    return new ReadResult.Success(shown.seen(), slice.sizeBytes(), shown.isComplete());
  }
}
