package io.dure.runtime.durability;

import io.dure.log.PartitionLog;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.BatchSpan;
import io.dure.log.format.EpochHistory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Appends the batches of journal entries that a log is missing, in few large writes. */
final class JournalReplay {
  private static final int WRITE_BYTES = 256 << 10;

  private final PartitionLog log;
  private final int maxEpoch;

  /** Consecutive batches of one epoch that are not appended yet. */
  private final List<ByteBuffer> pending = new ArrayList<>();

  private int pendingBytes;
  private long end;
  private int epoch;

  JournalReplay(PartitionLog log, int maxEpoch) {
    this.log = log;
    this.maxEpoch = maxEpoch;
    this.end = log.endOffset();
    this.epoch = log.history().lastEpoch();
  }

  /** Appends entries up to the first that does not fit. Returns whether all of them did. */
  boolean appendAll(Stream<ByteBuffer> entries) {
    boolean isComplete = entries.allMatch(this::add);
    appendPending();
    return isComplete;
  }

  /** Appends the entries that fit, and skips the others. */
  void appendFitting(Stream<ByteBuffer> entries) {
    entries.forEachOrdered(this::add);
    appendPending();
  }

  /** Returns false if the batches do not continue the log, or their epoch is too high. */
  private boolean add(ByteBuffer batches) {
    for (int at = 0; at < batches.limit(); at += (int) BatchFormat.sizeBytes(batches, at)) {
      int batchEpoch = BatchFormat.leaderEpoch(batches, at);
      int size = (int) BatchFormat.sizeBytes(batches, at);
      if (BatchFormat.endOffset(batches, at) <= end) {
        continue;
      }
      if (BatchFormat.baseOffset(batches, at) != end
          || batchEpoch < epoch
          || batchEpoch > maxEpoch) {
        return false;
      }
      if (batchEpoch != epoch
          || pendingBytes + size > Math.min(WRITE_BYTES, log.settings().segmentBytes())) {
        appendPending();
      }
      pending.add(batches.slice(at, size));
      pendingBytes += size;
      end = BatchFormat.endOffset(batches, at);
      epoch = batchEpoch;
    }
    return true;
  }

  private void appendPending() {
    if (pending.isEmpty()) {
      return;
    }
    ByteBuffer joined = ByteBuffer.allocate(pendingBytes);
    pending.forEach(joined::put);
    long from = log.endOffset();
    log.append(
        new BatchSpan(joined.flip(), from, end, List.of(new EpochHistory.Entry(epoch, from))));
    pending.clear();
    pendingBytes = 0;
  }
}
