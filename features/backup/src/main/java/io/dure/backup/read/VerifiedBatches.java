package io.dure.backup.read;

import io.dure.backup.format.ChunkFooter;
import io.dure.backup.store.BackupException;
import io.dure.base.DiskFile;
import io.dure.log.format.BatchCheck;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.EmptyBatch;
import io.dure.log.format.EpochHistory;
import io.dure.log.segment.BatchCursor;
import io.dure.log.segment.LogSlice;
import io.dure.metadata.backup.RemoteRange;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** The positions of consecutive batches of a chunk that have been checked. */
final class VerifiedBatches {
  private static final int INDEX_BYTES = 4 << 10;

  private final long[] offsets;
  private final int[] positions;
  private int entries;
  private int limit;
  private long end;
  private long maxTimestampMs = -1;
  private boolean hasEmptyBatches;
  private boolean hasUndatedRecords;

  private VerifiedBatches(int sizeBytes) {
    offsets = new long[sizeBytes / INDEX_BYTES + 1];
    positions = new int[offsets.length];
  }

  /**
   * Checks the batches from the one that contains {@code from}, and omits those that begin at or
   * after {@code end}. The result also ends before a damaged batch, unless that is the first.
   *
   * @param bytes has the range at its position. An empty batch is shortened to begin at {@code
   *     from}
   * @param isRestored whether the leader epochs are replaced
   */
  static VerifiedBatches of(
      ByteBuffer bytes,
      SeriesCursor.Opened chunk,
      ChunkFooter.Range range,
      long from,
      long end,
      boolean isRestored) {
    var result = new VerifiedBatches(range.sizeBytes());
    EpochHistory history = chunk.footer().series().history();
    long next = range.from();
    for (int at = bytes.position(); next < end; at += (int) BatchFormat.sizeBytes(bytes, at)) {
      String flaw = flaw(bytes, at, next, at == bytes.position(), history, range.end());
      if (!flaw.isEmpty() && result.entries == 0) {
        throw BackupException.damaged(chunk.stored().url(), flaw);
      } else if (!flaw.isEmpty()) {
        break;
      }
      next = BatchFormat.endOffset(bytes, at);
      if (next > from) {
        if (EmptyBatch.is(bytes, at) && BatchFormat.baseOffset(bytes, at) < from) {
          EmptyBatch.startAt(bytes, at, from);
        }
        if (isRestored) {
          BatchFormat.stamp(
              bytes, at, BatchFormat.baseOffset(bytes, at), RemoteRange.Span.RESTORED_EPOCH);
        }
        result.add(bytes, at);
      }
    }
    return result;
  }

  /** Describes a single batch that is known to be intact. */
  static VerifiedBatches of(ByteBuffer batch) {
    var result = new VerifiedBatches(batch.limit());
    result.add(batch, 0);
    return result;
  }

  private static String flaw(
      ByteBuffer bytes, int at, long expected, boolean isFirst, EpochHistory history, long end) {
    int room = bytes.limit() - at;
    // Compaction may have merged the offsets before the chunk into its first batch.
    boolean isMerged = isFirst && room >= BatchFormat.HEADER_BYTES && EmptyBatch.is(bytes, at);
    long base = isMerged ? Math.min(expected, BatchFormat.baseOffset(bytes, at)) : expected;
    String flaw = BatchCheck.flaw(bytes, at, room, base, history);
    if (!flaw.isEmpty()) {
      return flaw;
    }
    // The checksum does not cover the base offset of such a batch, so only its end confirms it.
    long next = BatchFormat.endOffset(bytes, at);
    int after = at + (int) BatchFormat.sizeBytes(bytes, at);
    boolean isConfirmed =
        after == bytes.limit()
            ? next == end
            : next < end
                && (!isMerged
                    || (bytes.limit() - after >= Long.BYTES && bytes.getLong(after) == next));
    return isConfirmed && next > expected ? "" : "a batch ends at offset " + next;
  }

  private void add(ByteBuffer bytes, int at) {
    if (entries == 0 || at - positions[entries - 1] >= INDEX_BYTES) {
      offsets[entries] = BatchFormat.baseOffset(bytes, at);
      positions[entries++] = at;
    }
    limit = at + (int) BatchFormat.sizeBytes(bytes, at);
    end = BatchFormat.endOffset(bytes, at);
    maxTimestampMs = Math.max(maxTimestampMs, BatchFormat.maxTimestamp(bytes, at));
    hasEmptyBatches |= BatchFormat.count(bytes, at) == 0;
    hasUndatedRecords |=
        BatchFormat.count(bytes, at) > 0 && BatchFormat.maxTimestamp(bytes, at) < 0;
  }

  int position() {
    return positions[0];
  }

  int limit() {
    return limit;
  }

  long from() {
    return offsets[0];
  }

  long end() {
    return end;
  }

  long maxTimestampMs(long undatedMs) {
    return hasUndatedRecords ? Math.max(maxTimestampMs, undatedMs) : maxTimestampMs;
  }

  /** Returns the batch that contains this offset, and as many more as fit. Reads only headers. */
  LogSlice slice(DiskFile file, long offset, int maxBytes) {
    BatchCursor first =
        cursorAt(file, floor(Arrays.binarySearch(offsets, 0, entries, offset))).seek(offset);
    int start = (int) first.position();
    long from = first.baseOffset();
    if (limit - start <= maxBytes) {
      return new LogSlice(file, start, limit - start, from, end, hasEmptyBatches);
    }
    int entry = floor(Arrays.binarySearch(positions, 0, entries, start + Math.max(0, maxBytes)));
    boolean skips = positions[entry] > start;
    long stop = skips ? positions[entry] : first.nextPosition();
    long stopOffset = skips ? offsets[entry] : first.endOffset();
    BatchCursor rest = skips ? cursorAt(file, entry) : first;
    while (rest.next() && rest.nextPosition() - start <= maxBytes) {
      stop = rest.nextPosition();
      stopOffset = rest.endOffset();
    }
    return new LogSlice(file, start, (int) (stop - start), from, stopOffset, hasEmptyBatches);
  }

  private static int floor(int found) {
    return found >= 0 ? found : Math.max(0, -found - 2);
  }

  private BatchCursor cursorAt(DiskFile file, int entry) {
    return new BatchCursor(file, positions[entry], limit, offsets[entry]);
  }
}
