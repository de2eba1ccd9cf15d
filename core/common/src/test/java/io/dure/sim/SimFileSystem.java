package io.dure.sim;

import io.dure.base.DiskException;
import java.io.IOException;
import java.util.Optional;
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
  private boolean cachesOnlyReads;
  LongSupplier wallMs = () -> 0;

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

  // ---- the page cache ----

  void cacheOnlyReads() {
    cachesOnlyReads = true;
  }

  boolean cachesOnlyReads() {
    return cachesOnlyReads;
  }
}
