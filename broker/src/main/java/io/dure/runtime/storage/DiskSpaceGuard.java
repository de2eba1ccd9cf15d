package io.dure.runtime.storage;

import io.dure.base.Disk;
import io.dure.base.DiskReserve;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides what may still be written to a node's disk. Below the reserve, producers' records are
 * refused; below half of it, records of other leaders are refused, too. The rest is for the
 * metadata, the coordinators' records, and for work that frees space. Each kind of write resumes
 * when there is a quarter more space than where it stopped.
 *
 * <p>Both are refused as well while the node uses its reserved file descriptors: a record may need
 * a new segment, and a replica that cannot write is out of use.
 *
 * <p>Between two requests to the file system the guard subtracts the bytes that it is told of. Safe
 * to use from all threads.
 */
public final class DiskSpaceGuard {
  private static final Logger LOG = LoggerFactory.getLogger(DiskSpaceGuard.class);

  /** The free space is read at least so often while the size of the reserve is written. */
  private static final int LOOKS = 16;

  /**
   * The reserve of file descriptors must be found complete so many times in a row, which takes some
   * seconds.
   */
  static final int LOOKS_WITH_FILES = 25;

  private final Disk disk;
  private final long reserve;

  /** False for a file system that reports no size, such as ramfs. It never counts as full. */
  private final boolean sized;

  private final AtomicLong freeBytes = new AtomicLong();
  private volatile long refreshBelow;
  private volatile boolean low;
  private volatile boolean belowHalf;
  private volatile boolean outOfFiles;
  private final AtomicInteger looksWithFiles = new AtomicInteger();

  /**
   * @param wanted the reserve in bytes; negative: by the size of the volume
   */
  public DiskSpaceGuard(Disk disk, long wanted) {
    this.disk = disk;
    long totalBytes = disk.totalBytes();
    this.sized = totalBytes > 0;
    this.reserve = DiskReserve.of(wanted, totalBytes);
    refreshFreeSpace();
  }

  /**
   * Reads the free space. To be called periodically, because other programs write to the disk, too.
   */
  public void refreshFreeSpace() {
    countFiles();
    long now = sized ? disk.usableBytes() : Long.MAX_VALUE;
    freeBytes.set(now);
    // Without a reserve nothing depends on the exact value between two calls.
    refreshBelow = reserve == 0 ? Long.MIN_VALUE : now - reserve / LOOKS;
    belowHalf = isBelow(now, reserve / 2, belowHalf);
    boolean below = isBelow(now, reserve, low);
    if (below && !low) {
      refuseRecords(now);
    } else if (low && !below) {
      low = false;
      LOG.warn("the disk has room again: {} bytes; records are taken", now);
    }
  }

  private void countFiles() {
    if (!disk.canOpenFiles()) {
      looksWithFiles.set(0);
      isShortOfFiles();
    } else if (outOfFiles && looksWithFiles.incrementAndGet() >= LOOKS_WITH_FILES) {
      outOfFiles = false;
      LOG.warn("there are file descriptors again; records are taken");
    }
  }

  private boolean isShortOfFiles() {
    if (!outOfFiles && !disk.canOpenFiles()) {
      outOfFiles = true;
      LOG.warn(
          "this process has as many files and connections open as it may; records are refused until"
              + " some are closed; raise the limit of open files (ulimit -n), or lower"
              + " max.connections");
    }
    return outOfFiles;
  }

  private void refuseRecords(long now) {
    low = true;
    LOG.warn(
        "the disk is nearly full: {} bytes are left, {} are kept in reserve; producers' records are"
            + " refused until there is room again",
        now,
        reserve);
  }

  private static boolean isBelow(long now, long mark, boolean already) {
    return now < (already ? DiskReserve.enoughAgain(mark) : mark);
  }

  /** Subtracts bytes that were written, before the file system reports them. */
  public void wrote(long bytes) {
    if (freeBytes.addAndGet(-bytes) < refreshBelow) {
      refreshFreeSpace();
    }
  }

  /** Whether producers' records are refused. */
  public boolean isLow() {
    return low || outOfFiles;
  }

  /**
   * Whether {@code bytes} of a producer may be written. If not, the disk counts as low from now on.
   */
  public boolean acceptsRecords(long bytes) {
    if (low || isShortOfFiles()) {
      return false;
    }
    long now = freeBytes.get();
    boolean taken = now - bytes >= reserve;
    if (!taken) {
      refuseRecords(now);
    }
    return taken;
  }

  /** Whether {@code bytes} may be written that another node leads, or that free space later. */
  public boolean acceptsReplication(long bytes) {
    return !belowHalf && !isShortOfFiles() && freeBytes.get() - bytes >= reserve / 2;
  }
}
