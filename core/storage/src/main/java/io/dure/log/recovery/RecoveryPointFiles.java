package io.dure.log.recovery;

import io.dure.base.Disk;
import io.dure.base.DiskFile;
import io.dure.log.segment.RecoveryPoint;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The two files that hold a log's recovery points; the newer valid file is used. One of them is
 * known to be durable and is not modified. The other is overwritten, at first without a flush,
 * since losing it only makes a recovery longer. Once it has been flushed, the files swap roles.
 * Before a log is truncated below its recovery point, a lower one must be written with {@link
 * #writeBothSync}.
 *
 * <pre>
 *   Written ── flush taken by a ticket ─▶ Flushing (no writes) ── ticket ran ─▶ durable; the other is written next
 * </pre>
 */
public final class RecoveryPointFiles {
  public static final String NAME = "recovery-checkpoint-";
  private static final long NONE = -1;

  private final Disk disk;
  private final String directory;
  private int scratch;
  private long inScratch = NONE;
  private boolean flushRequested;
  private boolean flushing;
  private boolean loadedPointUnflushed;

  public RecoveryPointFiles(Disk disk, String directory) {
    this.disk = disk;
    this.directory = directory;
  }

  /**
   * Loads the latest recovery point. It may exist only in the page cache, so it must be flushed
   * before the other file is overwritten. It is also rewritten, because if its flush failed in an
   * earlier process, the operating system may consider its pages clean. The content is identical,
   * so a power loss during the rewrite is harmless.
   */
  Optional<RecoveryPoint> load() {
    Optional<RecoveryPoint> zero = read(name(0));
    Optional<RecoveryPoint> one = read(name(1));
    boolean first =
        one.isEmpty() || (zero.isPresent() && zero.get().sequence() > one.get().sequence());
    Optional<RecoveryPoint> newest = first ? zero : one;
    if (newest.isPresent()) {
      scratch = first ? 0 : 1;
      write(newest.get());
      flushRequested = true;
      loadedPointUnflushed = true;
    }
    return newest;
  }

  /**
   * Returns whether the recovery point found by {@link #load} has not been flushed since. In that
   * case, after a power loss, the other file may be the newer one and contain a recovery point that
   * is too high because it predates a failed truncation.
   */
  public boolean isLoadedPointUnflushed() {
    return loadedPointUnflushed;
  }

  /**
   * Returns whether both files are unreadable. This indicates corruption, because one of them was
   * durable.
   */
  boolean areDamaged() {
    return disk.exists(name(0))
        && disk.exists(name(1))
        && read(name(0)).isEmpty()
        && read(name(1)).isEmpty();
  }

  private Optional<RecoveryPoint> read(String name) {
    if (!disk.exists(name)) {
      return Optional.empty();
    }
    try (DiskFile file = disk.open(name)) {
      ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
      file.read(0, bytes);
      return RecoveryPoint.decode(bytes.array());
    }
  }

  /**
   * Returns whether a recovery point may be written now. If not, the caller must wait for the next
   * flush.
   */
  public boolean mayWrite() {
    return !flushRequested && !flushing;
  }

  /** Writes without flushing. */
  public void write(RecoveryPoint recoveryPoint) {
    writeScratch(recoveryPoint).close();
  }

  public void requestFlush() {
    flushRequested = true;
  }

  public boolean isFlushRequested() {
    return flushRequested;
  }

  /**
   * Returns the name of the file to flush. The caller must also flush its directory and then call
   * {@link #flushed}.
   */
  public String beginFlush() {
    flushRequested = false;
    flushing = true;
    return name(scratch);
  }

  /** Returns the sequence number of the recovery point that is being flushed. */
  public long flushingSequence() {
    return inScratch;
  }

  /**
   * Records a successful flush. Returns whether it made the recovery point with this sequence
   * number durable.
   */
  public boolean flushed(long sequence) {
    if (flushing && inScratch == sequence) {
      flushing = false;
      loadedPointUnflushed = false;
      scratch = 1 - scratch;
      inScratch = NONE;
      return true;
    }
    return false;
  }

  /** Writes a recovery point, and blocks until it is durable. */
  public void writeSync(RecoveryPoint recoveryPoint) {
    if (!mayWrite()) {
      try (DiskFile file = disk.open(name(scratch))) {
        file.flush();
      }
      disk.flushDirectory(directory);
      scratch = 1 - scratch;
      flushRequested = false;
      flushing = false;
      loadedPointUnflushed = false;
    }
    try (DiskFile file = writeScratch(recoveryPoint)) {
      file.flush();
    }
    disk.flushDirectory(directory);
    scratch = 1 - scratch;
    inScratch = NONE;
  }

  /**
   * Like {@link #writeSync}, but writes both files, so that if one is corrupted later, the other
   * does not describe truncated or deleted records.
   */
  public void writeBothSync(RecoveryPoint recoveryPoint) {
    writeSync(recoveryPoint);
    writeSync(recoveryPoint);
  }

  private DiskFile writeScratch(RecoveryPoint recoveryPoint) {
    byte[] bytes = recoveryPoint.encode();
    DiskFile file = disk.open(name(scratch));
    file.write(0, ByteBuffer.wrap(bytes));
    if (file.size() > bytes.length) {
      file.resize(bytes.length);
    }
    inScratch = recoveryPoint.sequence();
    return file;
  }

  private String name(int slot) {
    return directory + "/" + NAME + slot;
  }
}
