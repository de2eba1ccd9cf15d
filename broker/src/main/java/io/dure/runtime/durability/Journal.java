package io.dure.runtime.durability;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.PartitionId;
import io.dure.runtime.durability.JournalGroup.Entry;
import io.dure.runtime.loop.FlushQueue;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.settings.JournalSettings;
import io.dure.runtime.storage.UnreadableFileRewrite;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes small appends of many logs durable with one flush: it keeps a second copy of the newest
 * records until their logs are flushed. It is replayed after every unclean stop.
 *
 * <p>A log may rely on the journal while a durable {@link UnflushedMark} in its folder says so. The
 * mark has a number of its own, and only entries with this number count. So a log that is cut takes
 * another mark, and what was written for it before does not return.
 *
 * <p>While none of the {@link JournalFiles} is free, entries are refused, and their logs have to be
 * flushed. Callable from all event loops; only the running task of the {@link FlushQueue} writes,
 * and there is at most one.
 */
public final class Journal {
  private static final Logger LOG = LoggerFactory.getLogger(Journal.class);
  private static final int GROUP_BYTES = 1 << 20;

  /**
   * @param done gets the number of the file that has the entry, or nothing if it was refused
   */
  private record Waiting(Entry entry, Executor owner, Consumer<OptionalInt> done) {}

  private final Disk disk;
  private final FlushQueue flushes;
  private final JournalFiles files;
  private final JournalRecovery recovery;
  private final ReentrantLock lock = new ReentrantLock();

  // Guarded by the lock.
  // Bounded, because a log has only the appends of one turn here.
  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
  private boolean scheduled;
  private boolean underWay;
  private boolean closed;
  private boolean used;
  private long marks;

  /** Whether entries are refused, because no file is free or the disk has failed. */
  private volatile boolean refuses;

  // Accessed only by the running task.
  private List<Waiting> writing = List.of();
  private OptionalInt written = OptionalInt.empty();

  /** Whether a file was missing or damaged at the start. It is until no log has a mark. */
  private volatile boolean damaged;

  /** Whether nothing is written any more, because the disk has failed. */
  private volatile boolean broken;

  private Journal(Disk disk, FlushQueue flushes, long fileBytes, JournalRecovery recovery) {
    this.disk = disk;
    this.flushes = flushes;
    this.recovery = recovery;
    this.files = new JournalFiles(disk, fileBytes, recovery);
    this.marks = JournalGroup.number(recovery.newest() + 1, 0);
    this.damaged = recovery.isDamaged();
    this.refuses = true;
  }

  /** Opens the journal: reads what earlier processes left, and begins a new file. Blocks. */
  public static Journal open(Disk disk, FlushQueue flushes, JournalSettings settings) {
    long fileBytes = Math.min(settings.fileBytes(), JournalFiles.mostFileBytes(disk));
    JournalRecovery found =
        UnreadableFileRewrite.opening(disk, () -> new JournalRecovery(disk, fileBytes));
    var journal = new Journal(disk, flushes, fileBytes, found);
    if (!journal.damaged) {
      journal.runOrBreak(() -> {
        journal.files.endPrevious();
        journal.refuses = !journal.files.beginNext();
      });
    }
    return journal;
  }

  /**
   * The entries that earlier processes wrote with a mark and that end after {@code logEnd}, in
   * order, each read on demand. Empty if some of them may be missing.
   */
  public Optional<Stream<ByteBuffer>> recovered(PartitionId partition, long mark, long logEnd) {
    return recovery.batches(partition, mark, logEnd);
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
    return files.newest();
  }

  /**
   * Logs that need a file up to this number should be flushed now, so that the next file is free in
   * time. That is the one before the newest, once the newest has a quarter of its usual size.
   */
  public int wanted() {
    return files.wanted();
  }

  /** Everything before {@code end} is flushed in the partition's log. */
  public void flushed(PartitionId partition, long end) {
    recovery.forget(partition); // its file may be reused from now on
    release(file -> file.flushed(partition, end));
  }

  /** The partition's log does not rely on the journal any more, and has no mark. */
  public void forget(PartitionId partition) {
    flushed(partition, Long.MAX_VALUE);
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
      files.release(change);
      boolean free = refuses && !broken && !damaged && files.hasFree();
      boolean begun = files.hasBegun();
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
      change(() -> refuses = !files.beginNext());
    }
  }

  /** Has the running task change the files. */
  private void change(Runnable work) {
    flushes.submitFirst(() -> runOrBreak(work), Runnable::run, this::answer);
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

  private void write(List<Entry> entries, int size) {
    if (files.write(entries, size)) {
      written = OptionalInt.of(files.newest());
    } else {
      refuses = true;
    }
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
        files.close();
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
      used = false;
      if (underWay || closed || broken || (!damaged && !(idle && files.mayShrink()))) {
        return;
      }
      underWay = true;
      writing = List.of();
    } finally {
      lock.unlock();
    }
    change(damaged ? this::beginAnew : files::shrink);
  }

  private void beginAnew() {
    if (UnflushedMark.folders(disk).findAny().isPresent()) {
      return;
    }
    files.deleteAll();
    damaged = false;
    refuses = !files.beginNext();
  }

  /** Closes the files. No log may rely on the journal any more. */
  public void close() {
    lock.lock();
    try {
      closed = true;
      if (!underWay) {
        files.close();
      }
    } finally {
      lock.unlock();
    }
  }
}
