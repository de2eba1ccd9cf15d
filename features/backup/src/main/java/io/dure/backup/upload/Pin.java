package io.dure.backup.upload;

import io.dure.log.LogView;
import io.dure.rpc.BackupRequest;
import io.dure.runtime.partition.api.BackupLog;
import java.util.Optional;

/**
 * A partition's records as of the start of a cut.
 *
 * <p>A leader gives up a pin that keeps deleted files on a nearly full disk, which fails the
 * attempt instead of the producers.
 *
 * @param isCompacted see {@link BackupLog#mayHaveCompacted}
 */
record Pin(int epoch, LogView view, double bytesPerOffset, boolean isCompacted) {
  static Pin of(BackupLog log) {
    LogView view = log.view();
    view.pin();
    long offsets = Math.max(1, log.highWatermark() - view.start());
    return new Pin(
        log.epoch(), view, (double) log.sizeBytes() / offsets, log.mayHaveCompacted(view));
  }

  BackupRequest.Range rangeTo(long end) {
    return new BackupRequest.Range(
        view.start(), end, view.history(epoch, end).epochAt(end - 1), isCompacted);
  }

  /** Estimates the size of a range of offsets. */
  long bytesBetween(long from, long end) {
    return (long) (Math.max(0, end - Math.max(from, view.start())) * bytesPerOffset);
  }

  /** Unpins a view whose files the disk has no space for. Returns whether it has. */
  boolean yieldDisk(BackupLog log) {
    boolean isNeeded = log.isNearlyFull() && view.keepsFiles();
    if (isNeeded) {
      view.unpin();
    }
    return isNeeded;
  }

  /** Returns the view, unless it has been unpinned or the log has had another leader since. */
  Optional<LogView> viewIn(BackupLog log) {
    return Optional.of(view).filter(it -> log.epoch() == epoch && it.isPinned());
  }
}
