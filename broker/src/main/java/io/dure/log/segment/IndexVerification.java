package io.dure.log.segment;

import io.dure.base.DiskException;
import java.util.List;
import java.util.function.Supplier;

/**
 * Repeats a failed read with rebuilt indexes. Index files are not flushed with every batch, so an
 * outdated index may be the cause rather than a damaged segment.
 */
public final class IndexVerification {
  private IndexVerification() {}

  public static <T> T reading(List<Segment> segments, Supplier<T> read) {
    try {
      return read.get();
    } catch (DiskException doubtful) {
      if (doubtful.passes()) {
        throw doubtful; // no data was read, so no index can be the cause
      }
      boolean again = false;
      for (Segment segment : segments) {
        again |= segment.distrustIndexes();
      }
      if (again) {
        return read.get();
      }
      throw doubtful;
    }
  }
}
