package io.dure.rpc;

/**
 * The logs of a broker for which a compaction is due or running, as of the last check.
 *
 * @param dirtyBytes the size of their segments that wait for compaction
 * @param delayMs the longest time for which one of them has been due
 * @param withoutSpace the number of them for whose compaction the disk has too little space
 * @param failed the number of them that wait for another attempt after a disk error
 */
public record CompactionBacklog(
    int logs, long dirtyBytes, long delayMs, int withoutSpace, int failed) {
  public static final CompactionBacklog NONE = new CompactionBacklog(0, 0, 0, 0, 0);

  public CompactionBacklog plus(CompactionBacklog other) {
    return new CompactionBacklog(
        logs + other.logs,
        dirtyBytes + other.dirtyBytes,
        Math.max(delayMs, other.delayMs),
        withoutSpace + other.withoutSpace,
        failed + other.failed);
  }
}
