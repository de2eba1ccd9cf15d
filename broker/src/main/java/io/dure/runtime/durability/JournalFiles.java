package io.dure.runtime.durability;

import io.dure.base.Disk;
import io.dure.runtime.durability.JournalGroup.Entry;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The files of the {@link Journal}. They are used in turn, each again once no log needs it.
 *
 * <p>Only the journal's running task calls the methods that write. The monitor guards the list and
 * what logs need of each file, which the event loops change; it is not held during a write.
 */
final class JournalFiles {
  private static final String NAME = "journal.";
  private static final int FILES = 4;
  private static final int EMPTY_GROUP_BYTES = JournalGroup.blockBytes(0);

  /**
   * A file may take its usual size once for each so many logs, up to {@link #MOST_GROWTH} times.
   */
  static final int LOGS_PER_FILE = 500;

  private static final int MOST_GROWTH = 8;

  /** Each file takes at most this part (1/n) of the free disk space. */
  private static final int SPACE_SHARE = 64;

  /** On a small disk, the first file may take so much all the same. */
  private static final long LEAST_FILE_BYTES = 1 << 20;

  private final Disk disk;
  private final long fileBytes;
  private final List<JournalFile> files;
  private final GroupBuffers buffers = new GroupBuffers();
  private volatile int newest;
  private volatile int wanted;
  private volatile boolean begun;

  /**
   * @param fileBytes the usual size of a file
   */
  JournalFiles(Disk disk, long fileBytes, JournalRecovery found) {
    this.disk = disk;
    this.fileBytes = fileBytes;
    this.files = new ArrayList<>(found.files());
    this.newest = found.newest();
  }

  static boolean isFile(String name) {
    return name.startsWith(NAME) && name.length() == NAME.length() + 1;
  }

  /** Half of a share, so that further files may follow when some of the space is used. */
  static long mostFileBytes(Disk disk) {
    return Math.max(LEAST_FILE_BYTES, disk.usableBytes() / SPACE_SHARE / 2);
  }

  /** The number of the newest file. */
  int newest() {
    return newest;
  }

  /** See {@link Journal#wanted}. */
  int wanted() {
    return wanted;
  }

  /** Whether this process has begun a file. */
  boolean hasBegun() {
    return begun;
  }

  // ---- what logs need ----

  /** Tells each file what a log does not need any more. */
  synchronized void release(Consumer<JournalFile> change) {
    files.forEach(change);
  }

  synchronized boolean hasFree() {
    return files.stream().anyMatch(this::isFree);
  }

  private boolean isFree(JournalFile file) {
    return file.number() != newest && !file.isNeeded();
  }

  /** Whether no log needs a file, and they take more space than one that is unused. */
  synchronized boolean mayShrink() {
    return files.stream().noneMatch(JournalFile::isNeeded)
        && (files.size() != 1 || files.getFirst().isUsed());
  }

  private synchronized void need(JournalFile file, List<Entry> entries) {
    entries.forEach(entry -> file.need(entry.partition(), entry.end()));
  }

  private synchronized Set<Integer> neededFiles() {
    Set<Integer> needed = new HashSet<>();
    for (JournalFile file : files) {
      if (file.isNeeded()) {
        needed.add(file.number());
      }
    }
    return needed;
  }

  // ---- writing ----

  /**
   * Writes the entries durably to the newest file. Returns false if it is full and no other is
   * free.
   *
   * @param size an upper bound of the bytes in the file
   */
  boolean write(List<Entry> entries, int size) {
    if (!makeRoom(current(), size) && !beginNext()) {
      return false;
    }
    JournalFile file = current();
    // Already now, as a log may tell that it is flushed before this returns.
    need(file, entries);
    file.write(entries, neededFiles(), false, disk.bootId(), buffers.next(size));
    wanted = file.number() - (file.usedBytes() > fileBytes / 4 ? 1 : 2);
    return true;
  }

  /**
   * Whether the file takes {@code size} more bytes. A full file costs a flush of each log that
   * needs it, so it may grow with their number: the flushes for each byte then stay the same.
   */
  private boolean makeRoom(JournalFile file, int size) {
    if (file.fits(size)) {
      return true;
    }
    int times;
    synchronized (this) {
      times = Math.clamp(Math.ceilDiv(file.logs(), LOGS_PER_FILE), 1, MOST_GROWTH);
    }
    file.limit(Math.min(times * fileBytes, disk.usableBytes() / SPACE_SHARE));
    return file.fits(size);
  }

  private void writeEmpty(JournalFile file, boolean ends) {
    file.write(List.of(), neededFiles(), ends, disk.bootId(), buffers.next(EMPTY_GROUP_BYTES));
  }

  private JournalFile current() {
    return newestFile().orElseThrow();
  }

  private synchronized Optional<JournalFile> newestFile() {
    for (JournalFile file : files) {
      if (file.number() == newest && newest > 0) {
        return Optional.of(file);
      }
    }
    return Optional.empty();
  }

  // ---- the next file ----

  /** The last process may have ended while it began the newest file. To be called first. */
  void endPrevious() {
    files.stream()
        .filter(file -> file.number() > 0 && !file.ended())
        .forEach(JournalFile::writeLastAgain);
    files.stream()
        .filter(file -> file.number() == newest - 1 && !file.ended())
        .findFirst()
        .ifPresent(file -> writeEmpty(file, true));
  }

  /**
   * Begins the next file, if one is free or may be added. The order makes a power cut in between
   * harmless: first the current file says that the one to be written again is not needed, then that
   * one begins anew, and at last the current one ends.
   */
  boolean beginNext() {
    Optional<JournalFile> free = takeFree();
    if (free.isEmpty() && !mayAdd()) {
      return false;
    }
    Optional<JournalFile> before = newestFile();
    before.ifPresent(file -> writeEmpty(file, false));
    JournalFile next =
        free.orElseGet(() -> new JournalFile(disk.openForBlocks(newName()), fileBytes));
    int number = newest + 1;
    next.limit(fileBytes);
    next.begin(number, neededFiles(), disk.bootId(), buffers.next(EMPTY_GROUP_BYTES));
    disk.flushFolder("");
    before.ifPresent(file -> writeEmpty(file, true));
    synchronized (this) {
      files.add(next);
      newest = number;
    }
    begun = true;
    return true;
  }

  private synchronized Optional<JournalFile> takeFree() {
    Optional<JournalFile> free = files.stream().filter(this::isFree).findFirst();
    free.ifPresent(files::remove);
    return free;
  }

  /**
   * A process that begins while logs need what the last one has written may have more files. So a
   * mark never has a greater number than the newest file.
   */
  private synchronized boolean mayAdd() {
    int most = begun ? FILES : JournalGroup.MOST_FILES;
    return files.isEmpty()
        || (files.size() < most && disk.usableBytes() / SPACE_SHARE >= fileBytes);
  }

  private String newName() {
    int number = 0;
    while (disk.exists(NAME + number)) {
      number++;
    }
    return NAME + number;
  }

  // ---- freeing space ----

  /** Leaves one new file, and those that logs need. */
  void shrink() {
    writeEmpty(current(), false);
    deleteFree();
    if (beginNext()) {
      deleteFree();
    }
  }

  private void deleteFree() {
    for (Optional<JournalFile> free = takeFree(); free.isPresent(); free = takeFree()) {
      free.get().delete(disk);
    }
  }

  synchronized void deleteAll() {
    files.forEach(file -> file.delete(disk));
    files.clear();
  }

  synchronized void close() {
    files.forEach(JournalFile::close);
  }
}
