package io.dure.log.recovery;

import io.dure.base.Disk;
import io.dure.base.DiskFile;
import io.dure.log.segment.RecoveryPoint;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The two files that hold a log's recovery points; the newer valid one counts. One of them is known
 * to be durable and is not touched. The other is overwritten, at first without a flush, since
 * losing it only makes a recovery longer. Once it has been flushed, the files change roles. Before
 * a log is cut below its recovery point, a lower one must be written with {@link
 * #writeBothThrough}.
 *
 * <pre>
 *   Written ── flush taken by a ticket ─▶ Flushing (no writes) ── ticket ran ─▶ durable; the other is written next
 * </pre>
 */
public final class RecoveryPointFiles {
  private static final String NAME = "recovery-checkpoint-";
  private static final long NONE = -1;

  private final Disk disk;
  private final String folder;
  private int scratch;
  private long inScratch = NONE;
  private boolean flushWanted;
  private boolean flushing;
  private boolean foundInDoubt;

  public RecoveryPointFiles(Disk disk, String folder) {
    this.disk = disk;
    this.folder = folder;
  }

  /**
   * Loads the newest recovery point. It may exist only in the page cache, so it must be flushed
   * before the other file is overwritten. It is also written again: if its flush failed in an
   * earlier process, the system may take it for written. That changes no byte, so a power cut
   * meanwhile does no harm.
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
      flushWanted = true;
      foundInDoubt = true;
    }
    return newest;
  }

  /**
   * Whether the recovery point that {@link #load} found has not been flushed since. After a power
   * cut the other file may then be the newer one, with a recovery point that is too high, from
   * before a cut that failed.
   */
  public boolean doubtsFound() {
    return foundInDoubt;
  }

  /** Whether both files are unreadable. As one of them was durable, that is damage. */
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

  /** Whether a recovery point may be written now; otherwise wait for the next flush. */
  public boolean mayWrite() {
    return !flushWanted && !flushing;
  }

  /** Writes without flushing. */
  public void write(RecoveryPoint recoveryPoint) {
    writeScratch(recoveryPoint).close();
  }

  public void wantFlush() {
    flushWanted = true;
  }

  public boolean wantsFlush() {
    return flushWanted;
  }

  /**
   * Returns the file to flush. Its folder must be flushed, too; then {@link #flushed} must be
   * called.
   */
  public DiskFile beginFlush() {
    flushWanted = false;
    flushing = true;
    return disk.open(name(scratch));
  }

  /** The sequence number of the recovery point that is being flushed. */
  public long flushingSequence() {
    return inScratch;
  }

  /**
   * Records a successful flush. Returns whether it has made the recovery point with this number
   * durable.
   */
  public boolean flushed(long sequence) {
    if (flushing && inScratch == sequence) {
      flushing = false;
      foundInDoubt = false;
      scratch = 1 - scratch;
      inScratch = NONE;
      return true;
    }
    return false;
  }

  /** Writes a recovery point, and blocks until it is durable. */
  public void writeThrough(RecoveryPoint recoveryPoint) {
    if (!mayWrite()) {
      try (DiskFile file = disk.open(name(scratch))) {
        file.flush();
      }
      disk.flushFolder(folder);
      scratch = 1 - scratch;
      flushWanted = false;
      flushing = false;
      foundInDoubt = false;
    }
    try (DiskFile file = writeScratch(recoveryPoint)) {
      file.flush();
    }
    disk.flushFolder(folder);
    scratch = 1 - scratch;
    inScratch = NONE;
  }

  /**
   * As {@link #writeThrough}, to both files: if one is damaged later, the other must not describe
   * records that were cut or deleted.
   */
  public void writeBothThrough(RecoveryPoint recoveryPoint) {
    writeThrough(recoveryPoint);
    writeThrough(recoveryPoint);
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
    return folder + "/" + NAME + slot;
  }
}
