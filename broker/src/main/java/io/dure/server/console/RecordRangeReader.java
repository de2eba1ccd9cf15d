package io.dure.server.console;

import io.dure.base.DiskException;
import io.dure.console.records.LocalRecordReader.Entry;
import io.dure.console.records.LocalRecordReader.Look;
import io.dure.log.format.RecordWalk;
import io.dure.log.segment.LogSlice;
import io.dure.rpc.PartitionPage.Stretch;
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
 * Reads the first or the last records of an offset range of a partition, for the console. Used
 * once, by one thread, which blocks.
 */
final class RecordRangeReader {
  private static final int LEAST_BYTES = 64 << 10;
  private static final int MOST_BYTES = 1 << 20;

  /** Read size for each wanted record. If records are larger, fewer are returned. */
  private static final int RECORD_BYTES = 4 << 10;

  private static final int WIDEN_FACTOR = 8;

  private final Function<ReadRequest, Optional<ReadOutcome>> partition;
  private final Stretch stretch;
  private final int most;
  private final int maxBytes;
  private final Consumer<Entry> reader;
  private Look failure = new Look.NotLed();

  /**
   * @param partition reads from the partition; empty if its event loop does not answer
   */
  RecordRangeReader(
      Function<ReadRequest, Optional<ReadOutcome>> partition,
      Stretch stretch,
      int most,
      Consumer<Entry> reader) {
    this.partition = partition;
    this.stretch = stretch;
    this.most = most;
    this.maxBytes = (int) Math.clamp((long) most * RECORD_BYTES, LEAST_BYTES, MOST_BYTES);
    this.reader = reader;
  }

  Look atStart() {
    return read(stretch.from()) instanceof Found found
        ? show(found, new Stretch(stretch.from(), end(found.slice())), most)
        : failure;
  }

  /** An empty slice means that the rest of the range has no records. */
  private long end(LogSlice slice) {
    return slice.sizeBytes() == 0 ? stretch.to() : Math.min(stretch.to(), slice.end());
  }

  /**
   * Reads the last records. A read starts at a given offset and goes forward, so this tries an
   * offset before the end from which the records may fit, and one nearer to the end if they do not.
   * If compaction has left no records there, it tries offsets further and further before the end.
   */
  Look atEnd() {
    long end = stretch.to(); // no records from here on
    long tooFar = stretch.from(); // a read from before this offset may not reach the end
    long from = Math.max(tooFar, end - most);
    while (read(from) instanceof Found found) {
      LogSlice slice = found.slice();
      if (slice.sizeBytes() == 0 || slice.isEmptyBatch() || slice.from() >= end) {
        if (from == stretch.from()) {
          return new Look.Seen(stretch, 0, true);
        }
        end = from;
        if (tooFar == end) {
          tooFar = stretch.from();
          from = Math.max(tooFar, end - most);
        } else if (tooFar > stretch.from()) {
          from = tooFar + (end - tooFar) / 2;
        } else {
          from = Math.max(tooFar, end - WIDEN_FACTOR * (stretch.to() - end));
        }
      } else if (slice.end() >= end || from == end - 1) {
        // The batch that holds `from` is decompressed as a whole, so its earlier records can be
        // shown, too.
        long first = Math.clamp(slice.from(), stretch.from(), from);
        return show(found, new Stretch(first, stretch.to()), Integer.MAX_VALUE);
      } else {
        tooFar = slice.end();
        long fits = (slice.end() - from) * 3 / 4;
        from = Math.clamp(end - fits, tooFar + (end - tooFar) / 2, end - 1);
      }
    }
    return failure;
  }

  /** Reads committed records; behind the last stable offset, those of open transactions. */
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
            .orElse(new ReadOutcome.Refused(WireError.REQUEST_TIMED_OUT, Optional.empty(), -1, -1));
    if (outcome instanceof ReadOutcome.Refused refused
        && refused.error() == WireError.KAFKA_STORAGE_ERROR) {
      failure = new Look.Damaged();
    }
    return outcome;
  }

  private Look show(Found found, Stretch part, int most) {
    LogSlice slice = found.slice();
    ByteBuffer bytes = ByteBuffer.allocate(slice.sizeBytes());
    try {
      if (slice.sizeBytes() > 0) {
        slice.file().read(slice.position(), bytes);
      }
    } catch (DiskException e) {
      return new Look.Damaged();
    }
    var shown = new ShownRecords(part, most, found, reader);
    RecordWalk.walk(bytes.flip(), part.from(), shown);
    return new Look.Seen(shown.seen(), slice.sizeBytes(), shown.isWhole());
  }
}
