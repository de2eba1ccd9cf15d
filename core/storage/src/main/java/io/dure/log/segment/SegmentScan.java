package io.dure.log.segment;

import io.dure.base.DiskFile;
import io.dure.log.files.Load;
import java.util.List;
import java.util.Optional;

/**
 * Walks the batch headers of a segment in portions. It holds no descriptor between two of them, and
 * its result is ignored if the segment is truncated, repaired or removed in the meantime.
 */
public abstract class SegmentScan implements Load {
  private static final int STEP_BYTES = 4 << 20;

  protected final Segment segment;

  /** The size of the segment when the scan was created. */
  protected final int sizeBytes;

  private final Object purpose;
  private final int changes;
  private final Optional<DiskFile> bufferedTail;
  private Optional<BatchCursor> paused = Optional.empty();

  /**
   * @param purpose is equal for the scans of a segment that have the same result
   */
  protected SegmentScan(Segment segment, Object purpose) {
    this.segment = segment;
    this.sizeBytes = segment.sizeBytes();
    this.purpose = purpose;
    this.changes = segment.changes();
    this.bufferedTail = segment.isBuffering() ? Optional.of(segment.file()) : Optional.empty();
  }

  /** Returns a cursor before the first batch to visit. */
  protected BatchCursor begin(DiskFile file) {
    return new BatchCursor(file, 0, sizeBytes, segment.base());
  }

  /** Returns whether the scan continues after this batch. */
  protected abstract boolean visit(BatchCursor batch, DiskFile file);

  /**
   * Ends the scan on its thread.
   *
   * @param isExhausted whether the cursor has passed the last batch
   */
  protected void end(BatchCursor cursor, DiskFile file, boolean isExhausted) {}

  /** Gives the result to the log, on its event loop. */
  protected abstract void apply();

  @Override
  public final Object key() {
    return List.of(segment, changes, purpose);
  }

  @Override
  public boolean step() {
    if (bufferedTail.isPresent()) {
      return step(bufferedTail.get());
    }
    try (DiskFile file = segment.openSeparately()) {
      return step(file);
    }
  }

  private boolean step(DiskFile file) {
    BatchCursor cursor = paused.map(it -> it.continuedIn(file)).orElseGet(() -> begin(file));
    long until = cursor.nextPosition() + STEP_BYTES;
    while (cursor.nextPosition() < until) {
      boolean isExhausted = !cursor.next();
      if (isExhausted || !visit(cursor, file)) {
        end(cursor, file, isExhausted);
        return true;
      }
    }
    paused = Optional.of(cursor.continuedIn(NoFile.INSTANCE)); // without its buffers
    return false;
  }

  protected final boolean isCurrent() {
    return changes == segment.changes();
  }

  @Override
  public void complete() {
    if (isCurrent()) {
      apply();
    }
  }
}
