package io.dure.runtime.storage;

import io.dure.base.Disk;
import io.dure.base.DiskReserve;
import io.dure.model.DiskReport;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which writes a node's disk still accepts. Below the reserve, produced records are
 * rejected; below half of the reserve, records replicated from other leaders are rejected too. The
 * remaining space is for the metadata, coordinator records and work that frees space. Each kind of
 * write resumes once free space is 25% above the threshold at which it stopped.
 *
 * <p>Both kinds are also rejected while the node is using its reserved file descriptors, because a
 * record may require a new segment and a replica that cannot write goes offline.
 *
 * <p>Between file system queries the guard subtracts the bytes reported to it. Thread-safe.
 *
 * <p>Heartbeats report whether a broker rejects records, and the controller then prefers any other
 * replica as the leader, without the usual delay. A broker that shuts down still hands over to a
 * full disk, which can serve reads.
 */
public final class DiskSpaceGuard {
  private static final Logger LOG = LoggerFactory.getLogger(DiskSpaceGuard.class);

  /** The minimum number of free space checks while an amount equal to the reserve is written. */
  private static final int CHECKS_PER_RESERVE = 16;

  /**
   * The number of consecutive checks that must find the file descriptor reserve complete, which
   * takes a few seconds.
   */
  static final int DESCRIPTOR_RECOVERY_CHECKS = 25;

  private final Disk disk;
  private final LongSupplier unwrittenBytes;
  private final long reserve;

  /**
   * False for a file system that reports no size, such as ramfs. Such a file system is never
   * considered full.
   */
  private final boolean sized;

  private final AtomicLong freeBytes = new AtomicLong();
  private long claimedBytes;
  private final long copyFloor;
  private volatile Optional<DiskReport> report = Optional.empty();
  private volatile long refreshBelow;
  private volatile boolean low;
  private volatile boolean isMeasured;
  private volatile boolean belowHalf;
  private volatile boolean outOfFiles;
  private final AtomicInteger descriptorChecksPassed = new AtomicInteger();

  /**
   * Creates the guard.
   *
   * @param configuredReserve the reserve in bytes; if negative, it is derived from the volume size
   * @param unwrittenBytes returns the appended bytes that the file system has not received yet
   */
  public DiskSpaceGuard(Disk disk, long configuredReserve, LongSupplier unwrittenBytes) {
    this.disk = disk;
    this.unwrittenBytes = unwrittenBytes;
    long totalBytes = disk.totalBytes();
    this.sized = totalBytes > 0;
    this.reserve = DiskReserve.of(configuredReserve, totalBytes);
    this.copyFloor = reserve + DiskReserve.copyMargin(reserve, totalBytes) / 2;
    refreshFreeSpace();
  }

  /**
   * Reads the free space. Must be called periodically, because other programs also write to the
   * disk.
   */
  public void refreshFreeSpace() {
    checkDescriptors();
    // In this order, bytes that are written in between count twice rather than not at all.
    long unwritten = unwrittenBytes.getAsLong();
    long now = sized ? Math.max(0, disk.usableBytes() - unwritten) : Long.MAX_VALUE;
    freeBytes.set(now);
    // A query that fails returns 0 for both the free space and the size.
    long totalBytes = disk.totalBytes();
    boolean succeeded = now > 0 || totalBytes > 0;
    if (sized && totalBytes > 0) {
      report =
          totalBytes == Long.MAX_VALUE
              ? Optional.empty()
              : Optional.of(new DiskReport(disk.volumeId(), totalBytes, now, reserve));
    }
    if (!succeeded) {
      isMeasured = false;
    }
    // Without a reserve, nothing depends on the exact value between two calls.
    refreshBelow = reserve == 0 ? Long.MIN_VALUE : now - reserve / CHECKS_PER_RESERVE;
    belowHalf = isBelow(now, reserve / 2, belowHalf);
    boolean below = isBelow(now, reserve, low);
    if (below && !low) {
      rejectRecords(now);
    } else if (low && !below) {
      low = false;
      LOG.warn("disk space is available again ({} bytes free); accepting records", now);
    }
    isMeasured = succeeded;
  }

  private void checkDescriptors() {
    if (!disk.canOpenFiles()) {
      descriptorChecksPassed.set(0);
      checkOutOfFiles();
    } else if (outOfFiles
        && descriptorChecksPassed.incrementAndGet() >= DESCRIPTOR_RECOVERY_CHECKS) {
      outOfFiles = false;
      LOG.warn("file descriptors are available again; accepting records");
    }
  }

  private boolean checkOutOfFiles() {
    if (!outOfFiles && !disk.canOpenFiles()) {
      outOfFiles = true;
      LOG.warn(
          "this process has reached its limit of open files and connections; records are"
              + " rejected until some are closed; raise the open file limit (ulimit -n) or lower"
              + " max.connections");
    }
    return outOfFiles;
  }

  private void rejectRecords(long now) {
    low = true;
    LOG.warn(
        "the disk is nearly full: {} bytes are free and {} are reserved; produce requests are"
            + " rejected until space is available",
        now,
        reserve);
  }

  private static boolean isBelow(long now, long mark, boolean already) {
    return now < (already ? DiskReserve.resumeThreshold(mark) : mark);
  }

  /** Subtracts written bytes before the file system reports them. */
  public void wrote(long bytes) {
    if (freeBytes.addAndGet(-bytes) < refreshBelow) {
      refreshFreeSpace();
    }
  }

  /**
   * Returns true if a successful query shows a lack of space. Only this justifies deleting data.
   */
  public boolean isNearlyFull() {
    return low && isMeasured;
  }

  /** Returns the last successful reading; empty for a file system without a size. */
  public Optional<DiskReport> report() {
    return report;
  }

  /**
   * Returns true if {@code bytes} may be written for a new replica, which stops before producers.
   */
  public boolean acceptsCopy(long bytes) {
    if (freeBytes.get() - bytes < refreshBelow) {
      refreshFreeSpace(); // another program may have written since the last query
    }
    return !isLow() && freeBytes.get() - bytes >= copyFloor;
  }

  /** Returns true if produced records are being rejected. */
  public boolean isLow() {
    return low || outOfFiles;
  }

  /**
   * Returns true if {@code bytes} of produced records may be written. Otherwise marks the disk as
   * low on space.
   */
  public boolean acceptsRecords(long bytes) {
    if (low || checkOutOfFiles()) {
      return false;
    }
    long now = freeBytes.get();
    boolean taken = now - bytes >= reserve;
    if (!taken) {
      rejectRecords(now);
    }
    return taken;
  }

  /**
   * Returns true if {@code bytes} may be written for replication from another leader, or for work
   * that frees space later.
   */
  public boolean acceptsReplication(long bytes) {
    return !belowHalf && !checkOutOfFiles() && freeBytes.get() - bytes >= reserve / 2;
  }

  /**
   * Returns whether the reserve would remain after all claims and {@code bytes} more were written.
   */
  public synchronized boolean hasRoomFor(long bytes) {
    return !isLow() && freeBytes.get() - claimedBytes - bytes >= reserve;
  }

  /**
   * Claims space for work that frees it again. Only a sole claim may reach into the reserve, so
   * that a full disk can still be compacted.
   */
  public synchronized boolean tryClaim(long bytes) {
    boolean fits = hasRoomFor(bytes) || (claimedBytes == 0 && acceptsReplication(bytes));
    if (fits) {
      claimedBytes += bytes;
    }
    return fits;
  }

  public synchronized void releaseClaim(long bytes) {
    claimedBytes -= bytes;
  }
}
