package io.dure.backup.read;

import io.dure.base.DiskFile;
import io.dure.log.segment.AbortedTxn;
import io.dure.log.segment.LogSlice;
import io.dure.metadata.backup.TimeSection;
import java.util.ArrayList;
import java.util.List;

/**
 * Verified batches in a scratch file, which stays readable until the piece is closed. Any thread
 * may read them.
 */
public final class Piece {
  private final Downloads.Download download;
  private final DiskFile file;
  private final VerifiedBatches batches;
  private final Outcomes outcomes;
  private final boolean endsChunk;

  Piece(
      Downloads.Download download,
      DiskFile file,
      VerifiedBatches batches,
      Outcomes outcomes,
      boolean endsChunk) {
    this.download = download;
    this.file = file;
    this.batches = batches;
    this.outcomes = outcomes;
    this.endsChunk = endsChunk;
  }

  /** Returns the base offset of the first batch, which may precede the requested offset. */
  public long from() {
    return batches.from();
  }

  /** Returns the offset after the last batch. */
  public long end() {
    return batches.end();
  }

  public int sizeBytes() {
    return batches.limit() - batches.position();
  }

  /** Returns the largest timestamp, or -1. A record without one counts with {@code undatedMs}. */
  public long maxTimestampMs(long undatedMs) {
    return batches.maxTimestampMs(undatedMs);
  }

  /** Returns the piece as an entry of an index. */
  public TimeSection section() {
    return new TimeSection(end(), maxTimestampMs(-1), endsChunk ? 1 : 0);
  }

  /** Returns the aborted transactions that may have records here, by their first offsets. */
  public List<AbortedTxn> aborted() {
    return outcomes.aborted();
  }

  /**
   * Returns an offset below which every transaction had ended when a chunk of the series was
   * written. It is below {@link #end} only if a transaction is open at the end of the series.
   */
  public long lastStable() {
    return outcomes.lastStable();
  }

  public DiskFile file() {
    return file;
  }

  /** Returns the batch that contains this offset, and as many more as fit. */
  public LogSlice slice(long offset, int maxBytes) {
    return batches.slice(file, offset, maxBytes);
  }

  /** Divides the batches from the one with this offset on, as {@link #slice} does. */
  public List<LogSlice> slices(long offset, int maxBytes) {
    List<LogSlice> slices = new ArrayList<>();
    for (long next = offset; next < end(); next = slices.getLast().end()) {
      slices.add(slice(next, maxBytes));
    }
    return slices;
  }

  /** Deletes the file and releases its budget. Must be called on the home event loop. */
  public void close() {
    download.release();
  }
}
