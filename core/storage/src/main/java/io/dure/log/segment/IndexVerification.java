package io.dure.log.segment;

import io.dure.base.DiskException;
import java.util.List;
import java.util.function.Supplier;

/**
 * Retries a failed read with rebuilt indexes. Index files are not flushed with every batch, so the
 * cause may be a stale index rather than a corrupt segment.
 */
public final class IndexVerification {
  private IndexVerification() {}

  public static <T> T readWithIndexRetry(List<Segment> segments, Supplier<T> read) {
    try {
      return read.get();
    } catch (DiskException failure) {
      if (failure.isTransient()) {
        throw failure; // no data was read, so no index can be the cause
      }
      boolean again = false;
      for (Segment segment : segments) {
        again |= segment.invalidateLoadedIndexes();
      }
      if (again) {
        return read.get();
      }
      throw failure;
    }
  }
}
