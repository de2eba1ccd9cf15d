package io.dure.backup.admin;

import io.dure.log.format.BatchFormat;
import io.dure.log.segment.LogSlice;
import io.dure.runtime.partition.api.LeaderLog;
import io.dure.runtime.partition.api.LogReading;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Finds the age of the first batch from an offset on, which is 0 only if there is none. A timestamp
 * that is missing or in the future says nothing, so a later batch is used instead.
 */
final class BatchAge implements LogReading.Reader {
  private static final int MAX_UNDATED_BATCHES = 16;

  /** A producer's clock may be ahead by this much. */
  private static final long MAX_CLOCK_SKEW_MS = 60_000;

  private final long wallMs;
  private long next;
  private int undated;
  private Optional<Long> ms = Optional.empty();

  BatchAge(long offset, long wallMs) {
    this.next = offset;
    this.wallMs = wallMs;
  }

  /** Returns empty if the age is unknown. */
  Optional<Long> ms() {
    return ms;
  }

  @Override
  public Optional<ReadOutcome.Loading> proceed(LeaderLog log) {
    next = Math.max(next, log.startOffset());
    while (ms.isEmpty() && next < log.highWatermark() && undated < MAX_UNDATED_BATCHES) {
      switch (log.read(next, 1, Isolation.READ_UNCOMMITTED)) {
        case ReadOutcome.Loading loading -> {
          return Optional.of(loading);
        }
        case ReadOutcome.Found found -> examine(found.slice());
      }
    }
    ms = ms.or(() -> Optional.of(0L).filter(_ -> undated == 0));
    return Optional.empty();
  }

  private void examine(LogSlice slice) {
    next = slice.end();
    if (slice.sizeBytes() == 0) {
      undated = MAX_UNDATED_BATCHES;
    } else if (!slice.isEmptyBatch()) {
      ByteBuffer header = ByteBuffer.allocate(BatchFormat.HEADER_BYTES);
      slice.file().read(slice.position(), header);
      long timeMs = BatchFormat.firstTimestamp(header, 0);
      if (timeMs >= 0 && timeMs <= wallMs + MAX_CLOCK_SKEW_MS) {
        ms = Optional.of(Math.max(1, wallMs - timeMs));
      } else {
        undated++;
      }
    }
  }
}
