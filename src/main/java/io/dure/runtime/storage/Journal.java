package io.dure.runtime.storage;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.PartitionId;
import io.dure.runtime.loop.FlushQueue;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.settings.JournalSettings;
import io.dure.runtime.storage.JournalGroup.Entry;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes small appends of many logs durable with one flush: it keeps a second copy of the newest
 * records until their logs are flushed. It is read only after the machine has lost its memory.
 *
 * <p>A log may rely on the journal while a durable {@link UnflushedMark} in its folder says so. The
 * mark has a number of its own, and only entries with this number count. So a log that is cut takes
 * another mark, and what was written for it before does not return.
 *
 * <p>The files are used in turn, each again once no log needs it. While none is free, entries are
 * refused, and their logs have to be flushed. Callable from all event loops; only the running task
 * of the {@link FlushQueue} writes, and there is at most one.
 */
public final class Journal {
  private static final Logger LOG = LoggerFactory.getLogger(Journal.class);
  private static final String NAME = "journal.";
  private static final int FILES = 4;
  private static final int GROUP_BYTES = 1 << 20;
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

  /**
   * @param done gets the number of the file that has the entry, or nothing if it was refused
   */
  private record Waiting(Entry entry, Executor owner, Consumer<OptionalInt> done) {}

  private final Disk disk;
  private final FlushQueue flushes;
  private final JournalSettings settings;
  private final JournalRecovery recovery;
  private final ReentrantLock lock = new ReentrantLock();

  // Guarded by the lock.
  // Bounded, because a log has only the appends of one turn here.
  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
  private final List<JournalFile> files = new ArrayList<>();
  private boolean scheduled;
  private boolean underWay;
  private boolean closed;
  private boolean used;
  private long marks;

  /** The number of the newest file. */
  private volatile int newest;

  /** See {@link #wanted()}. */
  private volatile int wanted;

  /** Whether entries are refused, because no file is free or the disk has failed. */
  private volatile boolean refuses;

  // Accessed only by the running task.
  private final GroupBuffers buffers = new GroupBuffers();
  private List<Waiting> writing = List.of();
  private OptionalInt written = OptionalInt.empty();

  /** Whether a file was missing or damaged at the start. It is until no log has a mark. */
  private volatile boolean damaged;

  /** Whether nothing is written any more, because the disk has failed. */
  private volatile boolean broken;

  /** Whether this process has begun a file. */
  private volatile boolean begun;

  private Journal(
      Disk disk, FlushQueue flushes, JournalSettings settings, JournalRecovery recovery) {
    this.disk = disk;
    this.flushes = flushes;
    this.settings = settings;
    this.recovery = recovery;
    this.files.addAll(recovery.files());
    this.newest = recovery.newest();
    this.marks = JournalGroup.number(newest + 1, 0);
    this.damaged = recovery.isDamaged();
    this.refuses = true;
  }

  /** Opens the journal: reads what earlier processes left, and begins a new file. Blocks. */
  public static Journal open(Disk disk, FlushQueue flushes, JournalSettings wanted) {
    // Half of a share, so that further files may follow when some of the space is used.
    long share = Math.max(LEAST_FILE_BYTES, disk.usableBytes() / SPACE_SHARE / 2);
    JournalSettings settings = wanted.withFileBytes(Math.min(wanted.fileBytes(), share));
    JournalRecovery found =
        UnreadableFileRewrite.opening(disk, () -> new JournalRecovery(disk, settings.fileBytes()));
    var journal = new Journal(disk, flushes, settings, found);
    if (!journal.damaged) {
      journal.runOrBreak(() -> {
        journal.endPrevious();
        journal.refuses = !journal.beginNext();
      });
    }
    return journal;
  }

  static boolean isFile(String name) {
    return name.startsWith(NAME) && name.length() == NAME.length() + 1;
  }

  // ---- after a start ----

  /** The last process may have ended while it began the newest file. */
  private void endPrevious() {
    files.stream()
        .filter(file -> file.number() > 0 && !file.ended())
        .forEach(JournalFile::writeLastAgain);
    files.stream()
        .filter(file -> file.number() == newest - 1 && !file.ended())
        .findFirst()
        .ifPresent(file -> writeEmpty(file, true));
  }

  /**
   * The batches that were written with a mark in a former memory of the machine, in their order,
   * each read when it is wanted. Empty if some of them may be missing.
   */
  public Optional<Stream<ByteBuffer>> recovered(PartitionId partition, long mark) {
    return recovery.batches(partition, mark);
  }

  // ---- marks ----

  /** A number for a log that is going to rely on the journal. */
  public long newMark() {
    lock.lock();
    try {
      return marks++;
    } finally {
      lock.unlock();
    }
  }

  /** Whether entries are taken now. */
  public boolean isOpen() {
    return !refuses;
  }

  /** The number of the newest file. */
  public int newest() {
    return newest;
  }

  /**
   * Logs that need a file up to this number should be flushed now, so that the next file is free in
   * time. That is the one before the newest, once the newest has a quarter of its usual size.
   */
  public int wanted() {
    return wanted;
  }

  /** Everything before {@code end} is flushed in the partition's log. */
  public void flushed(PartitionId partition, long end) {
    release(file -> file.flushed(partition, end));
  }

  /** The partition's log does not rely on the journal any more, and has no mark. */
  public void forget(PartitionId partition) {
    forgetIf(partition::equals);
  }

  /** As {@link #forget}, for all partitions that are {@code gone}. */
  public void forgetIf(Predicate<PartitionId> gone) {
    release(file -> file.forgetIf(gone));
    recovery.forgetIf(gone);
  }

  private void release(Consumer<JournalFile> change) {
    boolean begins;
    lock.lock();
    try {
      files.forEach(change);
      boolean free = refuses && !broken && !damaged && files.stream().anyMatch(this::isFree);
      begins = free && !begun && !underWay && !closed;
      if (begins) {
        underWay = true;
        writing = List.of();
      }
      refuses &= !free || !begun;
    } finally {
      lock.unlock();
    }
    if (begins) {
      change(() -> refuses = !beginNext());
    }
  }

  /** Has the running task change the files. */
  private void change(Runnable work) {
    flushes.submitFirst(() -> runOrBreak(work), Runnable::run, this::answer);
  }

  private boolean isFree(JournalFile file) {
    return file.number() != newest && !file.isNeeded();
  }

  // ---- writing ----

  /**
   * Writes batches that were appended to a partition's log.
   *
   * @param mark the log's mark, which is durable
   * @param end the end of the log behind them (exclusive)
   * @param loop the caller's
   * @param done gets the number of the file that has them when that is durable; empty if they were
   *     refused, and the log has to be flushed
   */
  public void add(
      PartitionId partition,
      long mark,
      long end,
      List<ByteBuffer> batches,
      Loop loop,
      Consumer<OptionalInt> done) {
    boolean submits;
    lock.lock();
    try {
      if (closed) {
        return;
      }
      used = true;
      waiting.add(new Waiting(new Entry(partition, mark, end, batches), loop, done));
      submits = !scheduled && !underWay;
      scheduled |= submits;
    } finally {
      lock.unlock();
    }
    if (submits) {
      // So that one group has what the loop appends in this turn.
      loop.atTurnEnd(this::submit);
    }
  }

  private void submit() {
    lock.lock();
    try {
      scheduled = false;
      if (underWay || waiting.isEmpty() || closed) {
        return;
      }
      underWay = true;
    } finally {
      lock.unlock();
    }
    flushes.submitFirst(this::write, Runnable::run, this::answer);
  }

  /** Writes the waiting entries. Runs where it may block. */
  private void write() {
    int bytes = 0;
    List<Entry> entries = new ArrayList<>();
    writing = new ArrayList<>();
    written = OptionalInt.empty();
    lock.lock();
    try {
      while (!waiting.isEmpty() && bytes < GROUP_BYTES) {
        Waiting next = waiting.remove();
        writing.add(next);
        entries.add(next.entry());
        bytes += next.entry().sizeBytes();
      }
    } finally {
      lock.unlock();
    }
    if (!broken && !damaged && !writing.isEmpty()) {
      int size = JournalGroup.blockBytes(bytes);
      runOrBreak(() -> write(entries, size));
    }
  }

  /**
   * What a failed flush has written is unknown. So nothing is written behind it, and all logs are
   * flushed instead.
   */
  private void runOrBreak(Runnable work) {
    try {
      work.run();
    } catch (DiskException e) {
      broken = true;
      refuses = true;
      LOG.warn("the journal is not used any more, and every log is flushed: {}", e.getMessage());
    }
  }

  /**
   * @param size an upper bound of the bytes in the file
   */
  private void write(List<Entry> entries, int size) {
    if (!makeRoom(current(), size) && !beginNext()) {
      refuses = true;
      return;
    }
    JournalFile file = current();
    lock.lock();
    try {
      // Already now, as a log may tell that it is flushed before this returns.
      entries.forEach(entry -> file.need(entry.partition(), entry.end()));
    } finally {
      lock.unlock();
    }
    file.write(entries, neededFiles(), false, disk.cacheId(), buffers.next(size));
    written = OptionalInt.of(file.number());
    wanted = file.number() - (file.usedBytes() > settings.fileBytes() / 4 ? 1 : 2);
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
    lock.lock();
    try {
      times = Math.clamp(Math.ceilDiv(file.logs(), LOGS_PER_FILE), 1, MOST_GROWTH);
    } finally {
      lock.unlock();
    }
    file.limit(Math.min(times * settings.fileBytes(), disk.usableBytes() / SPACE_SHARE));
    return file.fits(size);
  }

  private void writeEmpty(JournalFile file, boolean ends) {
    file.write(List.of(), neededFiles(), ends, disk.cacheId(), buffers.next(EMPTY_GROUP_BYTES));
  }

  private Set<Integer> neededFiles() {
    lock.lock();
    try {
      Set<Integer> needed = new HashSet<>();
      for (JournalFile file : files) {
        if (file.isNeeded()) {
          needed.add(file.number());
        }
      }
      return needed;
    } finally {
      lock.unlock();
    }
  }

  private JournalFile current() {
    return newestFile().orElseThrow();
  }

  private Optional<JournalFile> newestFile() {
    lock.lock();
    try {
      for (JournalFile file : files) {
        if (file.number() == newest && newest > 0) {
          return Optional.of(file);
        }
      }
      return Optional.empty();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Begins the next file, if one is free or may be added. The order makes a power cut in between
   * harmless: first the current file says that the one to be written again is not needed, then that
   * one begins anew, and at last the current one ends.
   */
  private boolean beginNext() {
    Optional<JournalFile> free = takeFree();
    if (free.isEmpty() && !mayAdd()) {
      return false;
    }
    Optional<JournalFile> before = newestFile();
    before.ifPresent(file -> writeEmpty(file, false));
    JournalFile next =
        free.orElseGet(() -> new JournalFile(disk.openForBlocks(newName()), settings.fileBytes()));
    int number = newest + 1;
    next.limit(settings.fileBytes());
    next.begin(number, neededFiles(), disk.cacheId(), buffers.next(EMPTY_GROUP_BYTES));
    disk.flushFolder("");
    before.ifPresent(file -> writeEmpty(file, true));
    lock.lock();
    try {
      files.add(next);
      newest = number;
    } finally {
      lock.unlock();
    }
    begun = true;
    return true;
  }

  private Optional<JournalFile> takeFree() {
    lock.lock();
    try {
      Optional<JournalFile> free = files.stream().filter(this::isFree).findFirst();
      free.ifPresent(files::remove);
      return free;
    } finally {
      lock.unlock();
    }
  }

  /**
   * A process that begins while logs need what the last one has written may have more files. So a
   * mark never has a greater number than the newest file.
   */
  private boolean mayAdd() {
    lock.lock();
    try {
      int most = begun ? FILES : JournalGroup.MOST_FILES;
      return files.isEmpty()
          || (files.size() < most && disk.usableBytes() / SPACE_SHARE >= settings.fileBytes());
    } finally {
      lock.unlock();
    }
  }

  private String newName() {
    int number = 0;
    while (disk.exists(NAME + number)) {
      number++;
    }
    return NAME + number;
  }

  private void answer() {
    Map<Executor, List<Waiting>> byOwner = new LinkedHashMap<>();
    writing.forEach(
        each -> byOwner.computeIfAbsent(each.owner(), _ -> new ArrayList<>()).add(each));
    OptionalInt outcome = written;
    boolean more;
    lock.lock();
    try {
      more = !waiting.isEmpty() && !closed;
      underWay = more;
      if (closed) {
        files.forEach(JournalFile::close);
      }
    } finally {
      lock.unlock();
    }
    byOwner.forEach(
        (owner, all) -> owner.execute(() -> all.forEach(each -> each.done().accept(outcome))));
    if (more) {
      flushes.submitFirst(this::write, Runnable::run, this::answer);
    }
  }

  // ---- rest ----

  /**
   * To be called now and then. If nothing was written since the last call and no log needs the
   * journal, frees the space of its files. A damaged journal begins anew once no log relies on it.
   */
  public void rest() {
    lock.lock();
    try {
      boolean idle = !used && waiting.isEmpty();
      boolean free = files.stream().noneMatch(JournalFile::isNeeded);
      boolean small = files.size() == 1 && !files.getFirst().isUsed();
      used = false;
      if (underWay || closed || broken || (!damaged && (!idle || !free || small))) {
        return;
      }
      underWay = true;
      writing = List.of();
    } finally {
      lock.unlock();
    }
    change(damaged ? this::beginAnew : this::shrink);
  }

  private void shrink() {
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

  private void beginAnew() {
    if (UnflushedMark.folders(disk).findAny().isPresent()) {
      return;
    }
    lock.lock();
    try {
      files.forEach(file -> file.delete(disk));
      files.clear();
    } finally {
      lock.unlock();
    }
    damaged = false;
    refuses = !beginNext();
  }

  /** Closes the files. No log may rely on the journal any more. */
  public void close() {
    lock.lock();
    try {
      closed = true;
      if (!underWay) {
        files.forEach(JournalFile::close);
      }
    } finally {
      lock.unlock();
    }
  }
}
