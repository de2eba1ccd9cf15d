package io.dure.share.host;

import io.dure.base.DiskException;
import io.dure.log.format.BatchFormat;
import io.dure.log.segment.AbortedTxn;
import io.dure.log.segment.BatchCursor;
import io.dure.log.segment.LogSlice;
import io.dure.runtime.partition.api.LeaderLog;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the batches of ascending offsets, reading only their headers. Used within one task of the
 * partition's event loop. All methods throw {@link DiskException} if the log cannot be read.
 */
final class BatchIterator {
  /** A read covers this much at first, and twice as much each time that it is used up. */
  private static final int MIN_READ_BYTES = 32 << 10;

  private static final int MAX_READ_BYTES = 1 << 20;

  /** What the log has at an offset. */
  sealed interface Next {}

  /** The offset is at or after the end of the visible log. */
  record End() implements Next {}

  /** The batch is not in memory yet. */
  record Waiting(ReadOutcome.Loading loading) implements Next {}

  /**
   * A batch in the log.
   *
   * @param records the number of records; less than the number of offsets after compaction
   * @param isAborted whether its transaction is aborted; false unless the reader skips those
   */
  record Batch(LogSlice slice, int records, long crc, boolean isMarker, boolean isAborted)
      implements Next {
    ByteBuffer read() {
      ByteBuffer bytes = ByteBuffer.allocate(slice.sizeBytes());
      slice.file().read(slice.position(), bytes);
      if (bytes.hasRemaining()) {
        throw BatchCursor.corrupt(slice.file(), slice.position(), "incomplete batch");
      }
      return bytes.flip();
    }
  }

  private record Read(LogSlice slice, List<AbortedTxn> aborted, BatchCursor cursor) {}

  private final LeaderLog log;
  private final Isolation isolation;
  private @Nullable Read current;
  private int readBytes = MIN_READ_BYTES;

  BatchIterator(LeaderLog log, Isolation isolation) {
    this.log = log;
    this.isolation = isolation;
  }

  /**
   * Looks for the first batch that ends after {@code offset}.
   *
   * @param offset at least the log start offset, and at least the end of the previous batch
   */
  Next at(long offset) {
    Read read = current;
    if (read == null || offset >= read.slice().end()) {
      boolean continues = read != null && offset == read.slice().end();
      readBytes = continues ? Math.min(2 * readBytes, MAX_READ_BYTES) : MIN_READ_BYTES;
      switch (log.read(offset, readBytes, isolation)) {
        case ReadOutcome.Loading loading -> {
          return new Waiting(loading);
        }
        case ReadOutcome.Found found when found.slice().sizeBytes() == 0 -> {
          return new End();
        }
        case ReadOutcome.Found found ->
            read = new Read(found.slice(), found.aborted(), found.slice().cursor());
      }
      current = read;
    }
    BatchCursor cursor = read.cursor().seek(offset);
    var slice =
        new LogSlice(
            read.slice().file(),
            cursor.position(),
            (int) (cursor.nextPosition() - cursor.position()),
            cursor.baseOffset(),
            cursor.endOffset());
    int records = cursor.records();
    boolean isMarker = BatchFormat.isControl(cursor.header(), cursor.headerAt());
    long crc = BatchFormat.crcOf(cursor.header(), cursor.headerAt());
    return new Batch(slice, records, crc, isMarker, !isMarker && isAborted(cursor, read.aborted()));
  }

  private static boolean isAborted(BatchCursor cursor, List<AbortedTxn> aborted) {
    ByteBuffer header = cursor.header();
    int at = cursor.headerAt();
    return BatchFormat.isTransactional(header, at)
        && aborted.stream()
            .anyMatch(txn ->
                txn.producerId() == BatchFormat.producerId(header, at)
                    && txn.firstOffset() <= cursor.baseOffset()
                    && txn.lastOffset() > cursor.baseOffset());
  }
}
