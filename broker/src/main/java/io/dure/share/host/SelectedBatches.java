package io.dure.share.host;

import io.dure.base.Identity;
import io.dure.log.segment.LogSlice;
import io.dure.runtime.partition.api.LeaderLog;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.share.core.Selection;
import io.dure.share.host.BatchIterator.Batch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Fills a selection, and collects the batches that contain its records. */
final class SelectedBatches {
  private SelectedBatches() {}

  /**
   * Returns the batches, with adjacent ones merged into one slice.
   *
   * @param maxBytes the limit for all batches, which the first may exceed
   */
  static List<LogSlice> fill(Selection selection, LeaderLog log, int maxBytes) {
    var batches = new BatchIterator(log, Isolation.READ_UNCOMMITTED);
    List<LogSlice> slices = new ArrayList<>();
    long bytes = 0;
    for (OptionalLong next = selection.nextOffset();
        next.isPresent();
        next = selection.nextOffset()) {
      Optional<Batch> batch = batches.seek(next.getAsLong());
      if (batch.isEmpty() || (bytes > 0 && bytes + batch.get().slice().sizeBytes() > maxBytes)) {
        break;
      }
      LogSlice slice = batch.get().slice();
      if (selection.take(batch.get().records() == 0 ? slice.end() : slice.from(), slice.end())) {
        bytes += slice.sizeBytes();
        append(slices, slice);
      }
    }
    return slices;
  }

  /** Returns whether the log has {@code minBytes} from the first record of the selection on. */
  static boolean hasBytes(Selection selection, LeaderLog log, int minBytes) {
    long offset = selection.nextOffset().orElse(log.highWatermark());
    for (long bytes = 0; bytes < minBytes; ) {
      LogSlice slice =
          log.read(offset, (int) (minBytes - bytes), Isolation.READ_UNCOMMITTED).slice();
      if (slice.sizeBytes() == 0) {
        return false;
      }
      bytes += slice.sizeBytes();
      offset = slice.end();
    }
    return true;
  }

  private static void append(List<LogSlice> slices, LogSlice next) {
    LogSlice last = slices.isEmpty() ? null : slices.getLast();
    if (last != null
        && Identity.same(last.file(), next.file())
        && last.position() + last.sizeBytes() == next.position()) {
      int sizeBytes = last.sizeBytes() + next.sizeBytes();
      slices.set(
          slices.size() - 1,
          new LogSlice(last.file(), last.position(), sizeBytes, last.from(), next.end()));
    } else {
      slices.add(next);
    }
  }
}
