package io.dure.rpc;

import io.dure.base.PartitionId;
import io.dure.codec.Tag;
import java.util.List;
import java.util.stream.Stream;

/**
 * The logs of a broker for which a compaction is due or running, as of the last check.
 *
 * @param dirtyBytes the size of their segments that wait for compaction
 * @param delayMs the longest time for which one of them has been due
 * @param withoutSpace the number of them for whose compaction the disk has too little space
 * @param failed the number of them that wait for another attempt after a disk error
 * @param retained the first batches of any logs that compaction retains unchanged
 */
public record CompactionBacklog(
    int logs,
    long dirtyBytes,
    long delayMs,
    int withoutSpace,
    int failed,
    @Tag(0) List<Retained> retained) {
  private static final int MAX_RETAINED = 10;

  public static final CompactionBacklog NONE = new CompactionBacklog(0, 0, 0, 0, 0, List.of());

  /** A batch that cannot be decoded, and keeps the later tombstones of its log. */
  public record Retained(PartitionId partition, long offset) {}

  public static CompactionBacklog of(Retained batch) {
    return new CompactionBacklog(0, 0, 0, 0, 0, List.of(batch));
  }

  public CompactionBacklog plus(CompactionBacklog other) {
    return new CompactionBacklog(
        logs + other.logs,
        dirtyBytes + other.dirtyBytes,
        Math.max(delayMs, other.delayMs),
        withoutSpace + other.withoutSpace,
        failed + other.failed,
        Stream.concat(retained.stream(), other.retained.stream()).limit(MAX_RETAINED).toList());
  }
}
