package io.dure.runtime.durability;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.runtime.durability.JournalGroup.Entry;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The files of the {@link Journal}. They are used in rotation, and a file is reused once no log
 * needs it.
 *
 * <p>Only the journal's running task calls the methods that write. The monitor guards the file list
 * and each file's dependent logs, which the event loops modify; it is not held during a write.
 *
 * <ul>
 *   <li>Every group of entries lists the files still needed, and every sector identifies its group,
 *       so recovery can distinguish a torn write from corruption or a missing file.
 *   <li>A missing journal is not recreated while a mark refers to it, so every startup detects the
 *       loss.
 *   <li>After a failure, no file that is not sealed is written again. The journal continues in a
 *       new file once no log needs them, so recovery never depends on what the failure has left.
 * </ul>
 *
 * <p>The four files are reused, so that a flush need not extend them. Each holds 32 MiB for every
 * 250 logs, up to 256 MiB.
 */
final class JournalFiles {
  private static final String NAME = "journal.";
  private static final String REPLACEMENT = NAME + "next";
  private static final int FILES = 4;
  private static final int EMPTY_GROUP_BYTES = JournalGroup.blockBytes(0);

  /**
   * A file may grow by its normal size for every this many logs, up to {@link #MAX_GROWTH} times
   * that size.
   */
  static final int LOGS_PER_FILE = 250;

  private static final int MAX_GROWTH = 8;

  /**
   * A restart keeps the position of each entry, which must fit into the smallest budget of indexes.
   */
  static final int MAX_ENTRIES_PER_FILE = 400_000;

  /** Each file uses at most this fraction (1/n) of the free disk space. */
  private static final int SPACE_SHARE = 64;

  /** The size allowed for the first file even on a small disk. */
  private static final long MIN_FILE_BYTES = 1 << 20;

  private final Disk disk;
  private final long fileBytes;
  private final List<JournalFile> files;
  private final GroupBuffers buffers = new GroupBuffers();
  private volatile int newest;
  private volatile double filled;
  private long affordableBytes;
  private int entriesInNewest;
  private volatile boolean begun;

  /** The name of a file whose start has failed, and which is not among the {@link #files}. */
  private Optional<String> unfinished = Optional.empty();

  /** Whether the newest file replaces those of a failure, which have not been deleted yet. */
  private boolean isReplacing;

  /**
   * Creates the file set.
   *
   * @param fileBytes the normal size of a file
   */
  JournalFiles(Disk disk, long fileBytes, JournalRecovery found) {
    this.disk = disk;
    this.fileBytes = fileBytes;
    this.files = new ArrayList<>(found.files());
    this.newest = found.newest();
  }

  /** Each crash during {@link #replaceUnsealed} can leave one file more than the usual limit. */
  static boolean isFile(String name) {
    return name.matches("journal\\.[0-9]{1,2}");
  }

  /**
   * Returns half of a file's share of the free space, so that more files can be added after some of
   * the space is used.
   */
  static long mostFileBytes(Disk disk) {
    return Math.max(MIN_FILE_BYTES, disk.usableBytes() / SPACE_SHARE / 2);
  }

  /** Returns the number of the newest file. */
  int newest() {
    return newest;
  }

  /** See {@link Journal#filledFiles}. */
  double filled() {
    return filled;
  }

  /** Returns true if this process has started a file. */
  boolean hasBegun() {
    return begun;
  }

  // ---- dependent logs ----

  /** Applies a change that releases a log's entries to each file. */
  synchronized void release(Consumer<JournalFile> change) {
    files.forEach(change);
  }

  synchronized boolean hasFree() {
    return files.stream().anyMatch(this::isFree);
  }

  private boolean isFree(JournalFile file) {
    return file.number() != newest && !file.isNeeded();
  }

  /**
   * Returns true if no log needs any file and the files use more space than a single empty file.
   */
  synchronized boolean mayShrink() {
    return files.stream().noneMatch(JournalFile::isNeeded)
        && (files.size() != 1 || files.getFirst().isUsed());
  }

  private synchronized void onWriteStarted(JournalFile file, List<Entry> entries) {
    file.onWriteStarted(entries);
  }

  private synchronized void onWriteEnded(JournalFile file, boolean isDurable) {
    file.onWriteEnded(isDurable);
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
   * Writes the entries durably to the newest file. Returns false if it is full and no other file is
   * free.
   *
   * @param size an upper bound on the size in the file, in bytes
   */
  boolean write(List<Entry> entries, int size) {
    long limitBytes = limitBytes();
    current().limit(limitBytes);
    boolean fits = current().fits(size) && entriesInNewest < MAX_ENTRIES_PER_FILE;
    if (!fits && !beginNext()) {
      return false;
    }
    JournalFile file = current();
    // Register first, because a log may report a flush before this method returns.
    onWriteStarted(file, entries);
    boolean isDurable = false;
    try {
      file.write(entries, neededFiles(), false, disk.bootId(), buffers.next(size));
      isDurable = true;
    } finally {
      onWriteEnded(file, isDurable);
    }
    entriesInNewest += entries.size();
    filled =
        filled()
            + Math.max((double) size / limitBytes, (double) entries.size() / MAX_ENTRIES_PER_FILE);
    return true;
  }

  /**
   * Returns the size of a full file. Its reuse requires a flush of each log that needs it, so it
   * grows with the number of logs to keep the flushes per byte constant.
   */
  private synchronized long limitBytes() {
    int logs = 0;
    for (JournalFile file : files) {
      logs = Math.max(logs, file.logs());
    }
    int times = Math.min(Math.ceilDiv(logs, LOGS_PER_FILE), MAX_GROWTH);
    return Math.max(fileBytes, Math.min(times * fileBytes, affordableBytes));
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

  /**
   * Seals the previous file, because the last process may have exited while starting the newest
   * file. The seal of the two files before the newest may have failed, and be only in the page
   * cache. Must be called first.
   */
  void endPrevious() {
    files.stream()
        .filter(file -> file.number() > 0 && (!file.ended() || file.number() >= newest - 2))
        .forEach(JournalFile::rewriteLastGroup);
    files.stream()
        .filter(file -> file.number() == newest - 1 && !file.ended())
        .findFirst()
        .ifPresent(file -> writeEmpty(file, true));
  }

  /**
   * Starts the next file if one is free or may be added. The order of the steps is safe against
   * power loss: first the current file records that the file to be reused is not needed, then that
   * file is restarted, and finally the current file is sealed.
   */
  boolean beginNext() {
    Optional<JournalFile> free = findFree();
    if (free.isEmpty() && !mayAdd()) {
      return false;
    }
    Optional<JournalFile> before = newestFile();
    before.ifPresent(file -> writeEmpty(file, false));
    begin(free);
    before.ifPresent(file -> writeEmpty(file, true));
    return true;
  }

  /** Makes a free file, or else a new one, the newest. Durable on return. */
  private void begin(Optional<JournalFile> free) {
    free.ifPresent(this::remove);
    String name = free.map(JournalFile::name).orElseGet(this::newName);
    unfinished = Optional.of(name);
    JournalFile next = free.orElseGet(() -> new JournalFile(disk.open(name), fileBytes));
    int number = newest + 1;
    try {
      next.limit(fileBytes);
      affordableBytes = disk.usableBytes() / SPACE_SHARE;
      next.begin(number, neededFiles(), disk.bootId(), buffers.next(EMPTY_GROUP_BYTES));
      disk.flushDirectory("");
    } catch (DiskException e) {
      next.close();
      throw e;
    }
    unfinished = Optional.empty();
    onBegun(next);
  }

  private synchronized void onBegun(JournalFile next) {
    files.add(next);
    newest = next.number();
    entriesInNewest = 0;
    begun = true;
  }

  /**
   * Continues in a new file after a failure. Returns false while a log needs a file that is not
   * sealed. May be repeated after it has failed itself.
   *
   * <p>The steps are safe against power loss. The new file has the next number and does not list
   * the unsealed files as needed, so recovery ignores them as soon as it exists. Only then are they
   * deleted, and entries are accepted only when that is durable.
   *
   * <p>No unsealed file ever has two successors, because release 0.5.0 would list it as needed
   * without sealing it, and then consider the journal corrupt.
   */
  boolean replaceUnsealed() {
    if (!isReplacing) {
      if (needsUnsealed()) {
        return false;
      }
      if (unfinished.isPresent()) {
        disk.delete(unfinished.get());
        disk.flushDirectory("");
      }
      Optional<JournalFile> previous = findUnsealedPrevious();
      delete(file -> file.number() < newest - 1 && !file.ended());
      disk.flushDirectory("");
      previous.ifPresentOrElse(this::beginInPlaceOf, () -> begin(Optional.empty()));
      isReplacing = true;
    }
    delete(file -> file.number() != newest && !file.ended());
    disk.flushDirectory("");
    isReplacing = false;
    return true;
  }

  private synchronized Optional<JournalFile> findUnsealedPrevious() {
    return files.stream().filter(file -> file.number() == newest - 1 && !file.ended()).findFirst();
  }

  /**
   * Replaces a file with the next one atomically, because the newest may still list it as needed.
   * Durable on return, and may be repeated after a failure.
   */
  private void beginInPlaceOf(JournalFile obsolete) {
    String name = obsolete.name();
    disk.delete(REPLACEMENT);
    var replacement = new JournalFile(disk.open(REPLACEMENT), fileBytes);
    try {
      replacement.begin(newest + 1, neededFiles(), disk.bootId(), buffers.next(EMPTY_GROUP_BYTES));
    } finally {
      replacement.close();
    }
    disk.rename(REPLACEMENT, name);
    disk.flushDirectory("");
    JournalFile next = JournalFile.read(disk.open(name), fileBytes, (_, _, _) -> {});
    if (next.damaged() || next.number() != newest + 1) {
      next.close();
      throw new DiskException("cannot read the new file " + name);
    }
    obsolete.close();
    remove(obsolete);
    onBegun(next);
  }

  private synchronized boolean needsUnsealed() {
    return files.stream().anyMatch(file -> !file.ended() && file.isNeeded());
  }

  private synchronized Optional<JournalFile> findFree() {
    return files.stream().filter(this::isFree).findFirst();
  }

  private synchronized void remove(JournalFile file) {
    files.remove(file);
  }

  /**
   * Returns true if a file may be added. A process that starts while logs still need the previous
   * process's entries may use more files, so that a mark never has a higher number than the newest
   * file.
   */
  private synchronized boolean mayAdd() {
    int most = begun ? FILES : JournalGroup.MAX_FILES;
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

  /** Deletes all files except one new file and the files that logs need. */
  void shrink() {
    writeEmpty(current(), false);
    deleteFree();
    if (beginNext()) {
      deleteFree();
    }
  }

  private void deleteFree() {
    delete(this::isFree);
  }

  void deleteAll() {
    delete(_ -> true);
  }

  /** A file whose deletion fails stays in the list, so that a later attempt finds it. */
  private void delete(Predicate<JournalFile> which) {
    List<JournalFile> obsolete;
    synchronized (this) {
      obsolete = files.stream().filter(which).toList();
    }
    for (JournalFile file : obsolete) {
      file.delete(disk);
      remove(file);
    }
  }

  synchronized void close() {
    files.forEach(JournalFile::close);
  }
}
