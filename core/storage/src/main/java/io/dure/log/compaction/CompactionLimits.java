package io.dure.log.compaction;

/**
 * The limits of one compaction, which bound its memory and its temporary files.
 *
 * @param maxKeys the number of keys in memory; more keys are sorted in a temporary file
 * @param roundRecords the number of records whose keys are sorted at a time; a log with more is
 *     read in several rounds
 * @param passRecords the number of dirty records after which a compaction that sorts leaves the
 *     rest to the next one
 */
public record CompactionLimits(int maxKeys, long roundRecords, long passRecords) {
  /** A slot and a third in {@link KeyOffsets}, half as much while that grows, and an offset. */
  private static final int HEAP_BYTES_PER_KEY = 56;

  private static final int FILE_BYTES_PER_KEY = 24;
  private static final int FILE_BYTES_PER_OFFSET = 2;
  private static final long MIN_BYTES = 1 << 20;
  private static final long MAX_HEAP_BYTES = 64 << 20;

  /** The limits without regard for other users of the heap and the disk. */
  public static final CompactionLimits MAX = of(MAX_HEAP_BYTES, Long.MAX_VALUE);

  /**
   * Returns the limits for about {@code heapBytes} of memory and {@code fileBytes} of temporary
   * files, of which the keys take two thirds.
   */
  public static CompactionLimits of(long heapBytes, long fileBytes) {
    long heap = Math.clamp(heapBytes, MIN_BYTES, MAX_HEAP_BYTES);
    long third = Math.max(fileBytes, MIN_BYTES) / 3;
    int maxKeys = (int) (heap / HEAP_BYTES_PER_KEY);
    // A merge holds one block of each run, in the memory that the table has released.
    long mergeable = maxKeys * (heap * 3 / 4 / SortedRuns.BLOCK_BYTES);
    return new CompactionLimits(
        maxKeys,
        Math.min(mergeable, 2 * third / FILE_BYTES_PER_KEY),
        Math.min(mergeable, third / FILE_BYTES_PER_OFFSET));
  }
}
