package io.dure.runtime.host;

import io.dure.base.DiskException;
import io.dure.log.AppendInfo;
import io.dure.log.FlushTicket;
import io.dure.log.PartitionLog;
import io.dure.log.format.BatchSpan;
import io.dure.runtime.storage.PartitionFolders;
import io.dure.runtime.storage.RecentRecords;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A log with group commit: everything written while one flush is under way becomes durable with the
 * next one. At most one flush is under way. Accessed only from the log's event loop, except for the
 * flush itself.
 */
public final class GroupCommitLog implements JournaledLogs.Log {
  /** Target size of the records in one message to a follower. A larger batch is sent whole. */
  public static final int PUSH_BYTES = 1 << 20;

  /**
   * Generous bound of the bytes that a produce request for one partition has besides its batches.
   */
  private static final int FRAME_SLACK_BYTES = 512;

  /** Records that are acknowledged from memory are flushed after this time. */
  private static final long LATEST_FLUSH_MS = 1_000;

  /** Records whose flush may wait are flushed once they are so many bytes. */
  private static final int MOST_UNFLUSHED_BYTES = 16 << 20;

  private final LoopContext context;
  private final String folder;
  private final PartitionLog log;
  private final Consumer<FlushTicket> onFlushed;
  private final Consumer<DiskException> onFailed;

  /** Absent while no follower needs records from memory. */
  private Optional<RecentRecords> tail = Optional.empty();

  private FlushDelay delay = FlushDelay.NONE;
  private boolean dirty;

  /** Whether what is dirty waits for the next flush, which then follows at once. */
  private boolean urgent;

  /** Since when something has been dirty without being urgent; -1: unknown. */
  private long delayedSinceMs = -1;

  private long delayedBytes;
  private long flushedGeneration = -1;
  private boolean flushing;
  private int working;
  private boolean compacting;
  private boolean markDurable;
  private boolean abandoned;

  /** How {@link #close} leaves the files, unless it flushes them. */
  private Optional<Runnable> closing = Optional.empty();

  private List<Runnable> afterFlush = List.of();
  private Optional<Runnable> whenClosed = Optional.empty();

  /**
   * @param onFailed called when a flush has failed. Records that are not known to be durable must
   *     not count as durable afterwards. A full disk stops the node instead
   */
  public GroupCommitLog(
      LoopContext context,
      String folder,
      PartitionLog log,
      Consumer<FlushTicket> onFlushed,
      Consumer<DiskException> onFailed) {
    this.context = context;
    this.folder = folder;
    this.log = log;
    this.onFlushed = onFlushed;
    this.onFailed = onFailed;
    log.readTimeFrom(context.clock()::nowMs);
  }

  public PartitionLog log() {
    return log;
  }

  /** Sets who decides whether records may wait for a later flush. */
  public void delayFlushes(FlushDelay wanted) {
    delay = wanted;
  }

  /** The log's folder within the data folder. */
  public String folder() {
    return folder;
  }

  /**
   * @param copied whether the log has followers; the newest records are kept in memory for them
   */
  public AppendInfo appendAsLeader(ByteBuffer batches, int epoch, boolean copied) {
    long wallMs = context.clock().plausibleWallMs();
    AppendInfo info = log.appendAsLeader(copied ? alone(batches) : batches, epoch, wallMs);
    if (copied) {
      if (tail.isEmpty()) {
        tail = Optional.of(new RecentRecords(context.tailBytes()));
      }
      tail.get().add(info.records());
    } else {
      dropRecentRecords();
    }
    context.diskSpace().wrote(info.records().sizeBytes());
    appended(info.records());
    return info;
  }

  /**
   * Copies the batches if they are a small part of the request's buffer. Kept as a part of it, they
   * would keep all of it in memory.
   */
  @SuppressWarnings("ByteBufferBackingArray") // only its length counts
  public static ByteBuffer alone(ByteBuffer batches) {
    int size = batches.remaining();
    if (!batches.hasArray() || batches.array().length <= 4L * size + FRAME_SLACK_BYTES) {
      return batches;
    }
    return ByteBuffer.allocate(size).put(batches.duplicate()).flip();
  }

  public void append(BatchSpan records) {
    log.append(records);
    context.diskSpace().wrote(records.sizeBytes());
    appended(records);
  }

  public void truncateTo(long end) {
    dropRecentRecords();
    delay.beforeCut();
    log.truncateTo(end);
    written();
  }

  /**
   * Moves the start of the log for readers. It becomes durable soon, see {@link
   * PartitionLog#moveStart}.
   */
  public void moveStart(long start) {
    log.moveStart(start);
    written();
  }

  /** Flushes the start of the log. After a restart it is unknown whether it is durable. */
  public void makeStartDurable() {
    log.makeStartDurable();
    if (log.startIsPending()) {
      written();
    }
  }

  /**
   * @param producers see {@link PartitionLog#producersAtStart}
   */
  public void resetTo(long start, ByteBuffer producers) {
    dropRecentRecords();
    delay.beforeCut();
    log.resetTo(start, producers);
    written();
  }

  /**
   * Whole batches from {@code from} (inclusive), at least one, which end at or before {@code upTo}.
   * Empty if they are not in memory and {@code alsoFromFile} is false.
   */
  public Optional<BatchSpan> readForPush(long from, long upTo, boolean alsoFromFile) {
    return readForPush(from, upTo, alsoFromFile, PUSH_BYTES);
  }

  /** As {@link #readForPush(long, long, boolean)}, with about {@code maxBytes} at most. */
  public Optional<BatchSpan> readForPush(long from, long upTo, boolean alsoFromFile, int maxBytes) {
    Optional<BatchSpan> kept = tail.flatMap(recent -> recent.read(from, maxBytes, upTo));
    return kept.isPresent() || !alsoFromFile
        ? kept
        : Optional.of(log.readSpan(from, maxBytes, upTo));
  }

  /** Drops the records in memory, because no follower needs them soon. */
  public void dropRecentRecords() {
    tail.ifPresent(RecentRecords::clear);
    tail = Optional.empty();
  }

  /** Drops the records before {@code end} from memory, because they were sent to all followers. */
  public void dropRecentRecords(long end) {
    tail.ifPresent(recent -> recent.dropBefore(end));
  }

  public boolean isIdle() {
    return !dirty && !flushing;
  }

  /** To be called after opening: flushes recovered records that are not known to be durable. */
  public void flushWhatIsNot() {
    if (log.needsFlush()) {
      written();
    }
  }

  /** Runs {@code task} while no flush is under way: now, or right after the current flush. */
  public void whenNotFlushing(Runnable task) {
    if (flushing) {
      afterFlush = Stream.concat(afterFlush.stream(), Stream.of(task)).toList();
    } else {
      task.run();
    }
  }

  private void appended(BatchSpan records) {
    delayedBytes += records.sizeBytes();
    if (delay.appended(records) && delayedBytes < MOST_UNFLUSHED_BYTES) {
      if (!dirty && !log.settings().acknowledgesUnflushed()) {
        context.journaledLogs().add(this);
      }
      dirty = true;
    } else {
      written();
    }
  }

  /** Has everything that waits flushed with the next flush. */
  public void flushSoon() {
    if (dirty && !isClosing()) {
      written();
    }
  }

  private void written() {
    dirty = true;
    if (!urgent) {
      urgent = true;
      if (!flushing) {
        context.loop().atTurnEnd(this::flush);
      }
    }
  }

  /** Whether every cut of the log so far is known to be durable. */
  public boolean isShapeFlushed() {
    return flushedGeneration == log.generation();
  }

  private void flush() {
    if (urgent && !flushing && !isClosing()) {
      beginFlush(() -> {});
    }
  }

  @Override
  public void flush(Runnable done) {
    if (flushing) {
      flushSoon();
      context.loop().execute(done);
    } else {
      beginFlush(done);
    }
  }

  private void beginFlush(Runnable then) {
    context.journaledLogs().remove(this);
    urgent = false;
    dirty = false;
    delayedSinceMs = -1;
    delayedBytes = 0;
    flushing = true;
    FlushTicket ticket = log.beginFlush();
    Runnable work = markDurable ? ticket::run : () -> runFirst(ticket);
    markDurable = true;
    var attempt = new LogFileTask(work, DiskException::isFull);
    Runnable done =
        () -> {
          attempt.failure().ifPresentOrElse(this::failed, () -> flushed(ticket));
          then.run();
        };
    if (folder.equals(PartitionFolders.METADATA)) {
      context.flushes().submitFirst(attempt, context.loop(), done);
    } else {
      context.flushes().submit(attempt, context.loop(), done);
    }
  }

  private void failed(DiskException why) {
    if (whenClosed.isPresent()) {
      flushing = false;
      context.states().onLogFailed();
      writeNoMore();
      closeIfFree();
    } else if (!abandoned) {
      onFailed.accept(why);
    }
  }

  /**
   * Stops using the log for good, because the disk failed under it. Its files stay open, because a
   * flush of them may be under way.
   */
  public void abandon() {
    abandoned = true;
    context.states().onLogFailed();
    context.journaledLogs().remove(this);
    dropRecentRecords();
    afterFlush = List.of();
  }

  /**
   * The first flush. It also makes the file durable that names the folder's topic: without that
   * file the next start would take the records for those of a deleted topic.
   */
  private void runFirst(FlushTicket ticket) {
    PartitionFolders.makeMarkDurable(context.disk(), folder);
    ticket.run();
  }

  private void flushed(FlushTicket ticket) {
    flushing = false;
    if (isClosing()) {
      closeIfFree();
      return;
    }
    log.flushed(ticket);
    flushedGeneration = ticket.generation();
    if (log.startIsPending()) {
      dirty = true;
      urgent = true;
    }
    onFlushed.accept(ticket);
    while (!afterFlush.isEmpty()) {
      Runnable task = afterFlush.getFirst();
      afterFlush = List.copyOf(afterFlush.subList(1, afterFlush.size()));
      task.run();
    }
    flush();
  }

  /**
   * Closes the log when no flush or other work is under way, then runs {@code then}. No other
   * method may be called afterwards.
   */
  public void close(Runnable then) {
    context.journaledLogs().remove(this);
    dropRecentRecords();
    if (abandoned) {
      then.run();
      return;
    }
    whenClosed = Optional.of(then);
    closeIfFree();
  }

  /**
   * Lets {@link #close} leave the files as they are. The log is to be deleted, or a flush has
   * failed. In the latter case another flush could succeed without having written the same data.
   */
  public void writeNoMore() {
    closing = Optional.of(log::closeAsItIs);
  }

  /** Lets {@link #close} prepare the recovery of a log that is damaged at {@code offset}. */
  public void recoverFrom(long offset, String damage) {
    closing = Optional.of(() -> log.closeForRecovery(offset, damage));
  }

  private void closeWhole() {
    log.close();
    delay.closed();
  }

  private void closeIfFree() {
    if (!flushing && working == 0 && !abandoned && whenClosed.isPresent()) {
      closing.orElse(this::closeWhole).run();
      whenClosed.get().run();
    }
  }

  public boolean isClosing() {
    return abandoned || whenClosed.isPresent();
  }

  /**
   * Registers background work on the log's files, which delays {@link #close}. Returns false if the
   * log is closing already.
   */
  public boolean beginWork() {
    if (isClosing()) {
      return false;
    }
    working++;
    return true;
  }

  public void endWork() {
    working--;
    closeIfFree();
  }

  /** Frees the disk space of deleted segments, and flushes what has waited for long enough. */
  public void onTick(long nowMs) {
    if (dirty && !urgent && !isClosing()) {
      if (delayedSinceMs < 0) {
        delayedSinceMs = nowMs;
      }
      boolean late = nowMs >= delayedSinceMs + LATEST_FLUSH_MS;
      if ((late && log.settings().acknowledgesUnflushed()) || !delay.mayGoOn()) {
        written();
      }
    }
    if (!flushing && !compacting && !isClosing()) {
      log.closeDeleted(nowMs);
    }
  }

  /** Tells whether a compaction is under way, also between its pieces of work. */
  public void compacting(boolean underWay) {
    compacting = underWay;
  }

  public boolean isCompacting() {
    return compacting;
  }

  /** Starts a new segment if the active one holds {@code offset}. */
  public void rollIfActive(long offset) {
    if (!isClosing() && log.rollIfActive(offset)) {
      written();
    }
  }

  /** Starts a new segment if the active one has reached its maximum age. */
  public void rollIfOld(long wallMs) {
    if (!isClosing() && log.rollIfOld(wallMs)) {
      written();
    }
  }
}
