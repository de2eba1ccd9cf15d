package io.dure.sim;

import io.dure.base.DiskException;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * The state that the open files of a {@link SimDisk} share: the process that owns them, the
 * injected failures, and the counters of writes and flushes. Single-threaded.
 */
final class SimFileSystem {
  private final SimDirectories names;
  private int incarnation;
  private int segmentFlushFailedIn = -1;
  private long capacityBytes = Long.MAX_VALUE;
  private Optional<String> broken = Optional.empty();
  private int flushesUntilFailure = -1;
  private String flushFailsBelow = "";
  private long flushes;
  private long flushedBytes;
  private long writes;
  LongSupplier wallMs = () -> 0;
  DiskCost.Meter meter = (_, _, _) -> {};

  /** The number of descriptors of each open file. */
  private final Map<SimInode, Integer> descriptors = new HashMap<>();

  /** The open files that have lost their names. */
  private final Set<SimInode> unlinked = new HashSet<>();

  SimFileSystem(SimDirectories names) {
    this.names = names;
  }

  /** Returns the number of the process that uses the disk. */
  int incarnation() {
    return incarnation;
  }

  /** Ends the process, which invalidates its open files. */
  void endProcess() {
    incarnation++;
    meter.count(DiskCost.DESCRIPTORS, "", -descriptors.values().stream().mapToLong(it -> it).sum());
    meter.count(DiskCost.USED_BYTES, "", -unlinked.stream().mapToLong(SimInode::size).sum());
    descriptors.clear();
    unlinked.clear();
  }

  // ---- writes ----

  void failWrites(String path) {
    broken = Optional.of(path);
  }

  void checkWorks(String name) {
    if (broken.filter(name::startsWith).isPresent()) {
      throw new DiskException(name + ": input/output error: simulated");
    }
  }

  void capacity(long bytes) {
    capacityBytes = bytes;
  }

  long totalBytes() {
    return capacityBytes;
  }

  long usableBytes() {
    return capacityBytes == Long.MAX_VALUE ? capacityBytes : capacityBytes - names.usedBytes();
  }

  /** Fails if the disk has no space for a file to grow by {@code bytes}. */
  void checkSpace(String name, long bytes) {
    if (bytes > usableBytes()) {
      throw new DiskException(
          name + ": no space left on the simulated disk",
          new IOException("No space left on device"),
          DiskException.Kind.FULL);
    }
  }

  void countWrite() {
    writes++;
  }

  long writes() {
    return writes;
  }

  // ---- flushes ----

  /**
   * Makes one flush below {@code path} fail after {@code more} successful ones, or none if
   * negative.
   */
  void failFlush(String path, int more) {
    flushesUntilFailure = more;
    flushFailsBelow = path;
  }

  void withoutFlushFailures(Runnable check) {
    int before = flushesUntilFailure;
    flushesUntilFailure = -1;
    check.run();
    flushesUntilFailure = before;
  }

  /** Counts a flush of a file or directory, and throws if that flush is to fail. */
  void countFlush(String what) {
    flushes++;
    countOperation(what);
    if (what.startsWith(flushFailsBelow)
        && flushesUntilFailure >= 0
        && flushesUntilFailure-- == 0) {
      if (what.endsWith(".log")) {
        segmentFlushFailedIn = incarnation;
      }
      throw new DiskException("flush of " + what + " failed: simulated");
    }
  }

  boolean hasFailedSegmentFlush() {
    return segmentFlushFailedIn == incarnation;
  }

  void countFlushedBytes(long bytes) {
    flushedBytes += bytes;
  }

  long flushes() {
    return flushes;
  }

  long flushedBytes() {
    return flushedBytes;
  }

  // ---- costs ----

  void countOperation(String name) {
    meter.count(DiskCost.OPERATIONS, name, 1);
  }

  void onOpened(String name, SimInode inode) {
    countOperation(name);
    meter.count(DiskCost.DESCRIPTORS, name, 1);
    descriptors.merge(inode, 1, Integer::sum);
  }

  void onClosed(String name, SimInode inode) {
    meter.count(DiskCost.DESCRIPTORS, name, -1);
    descriptors.merge(inode, -1, Integer::sum);
    if (descriptors.remove(inode, 0) && unlinked.remove(inode)) {
      onResized(name, -inode.size());
    }
  }

  void onUnlinked(String name, SimInode inode) {
    if (descriptors.containsKey(inode)) {
      unlinked.add(inode);
    } else {
      onResized(name, -inode.size());
    }
  }

  void onResized(String name, long addedBytes) {
    meter.count(DiskCost.USED_BYTES, name, addedBytes);
    if (addedBytes < 0) {
      meter.count(DiskCost.FREED_BYTES, name, -addedBytes);
    }
  }
}
