package io.dure.log.compaction;

import java.util.Arrays;

/**
 * A set of offsets that are added in any order and then tested in ascending order, in bounded
 * memory. Confined to one thread at a time.
 */
final class SupersededOffsets implements AutoCloseable {
  private final SortedRuns sorted;
  private final int runRows;
  private long[] unsorted = new long[0];
  private int count;

  SupersededOffsets(Compaction.Start start) {
    this.sorted = new SortedRuns(start.disk(), start.directory() + "/superseded", 1);
    this.runRows = start.limits().maxKeys();
  }

  void add(long offset) {
    if (count == unsorted.length) {
      endRun();
      unsorted = new long[runRows];
    }
    unsorted[count++] = offset;
  }

  private void endRun() {
    Arrays.sort(unsorted, 0, count);
    for (int i = 0; i < count; i++) {
      sorted.add(unsorted[i]);
    }
    unsorted = new long[0];
    count = 0;
  }

  /** Returns the test for the offset of a record. No offset may be added afterwards. */
  Superseded test() {
    endRun();
    SortedRuns.Merge offsets = sorted.merge();
    return offset -> {
      while (offsets.hasRow() && offsets.get(0) < offset) {
        offsets.advance();
      }
      return offsets.hasRow() && offsets.get(0) == offset;
    };
  }

  @Override
  public void close() {
    sorted.close();
  }
}
