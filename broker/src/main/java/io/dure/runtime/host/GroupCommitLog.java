package io.dure.runtime.host;

import io.dure.durability.DurabilityEvent;
import io.dure.log.AppendInfo;
import io.dure.log.PartitionLog;
import io.dure.log.format.BatchSpan;
import io.dure.runtime.durability.DurabilityHost;
import io.dure.runtime.durability.OpenedLog;
import io.dure.runtime.storage.RecentRecords;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The log of a replica together with its {@link DurabilityHost}: every change goes through this
 * class, so that it becomes durable. It also keeps the newest records for followers, and closes the
 * log when no disk work is in progress. Accessed only from the log's event loop.
 */
public final class GroupCommitLog {
  /** Target size of the records in one message to a follower. A larger batch is sent whole. */
  public static final int PUSH_BYTES = 1 << 20;

  /**
   * Generous bound of the bytes that a produce request for one partition has besides its batches.
   */
  private static final int FRAME_SLACK_BYTES = 512;

  private static final int LARGE_REQUEST_BYTES = 4 << 20;

  private final LoopContext context;
  private final String folder;
  private final PartitionLog log;
  private final DurabilityHost durability;

  /** Absent while no follower needs records from memory. */
  private Optional<RecentRecords> tail = Optional.empty();

  private int working;
  private boolean compacting;
  private boolean abandoned;

  /** How {@link #close} leaves the files, unless it flushes them. */
  private Optional<Runnable> closing = Optional.empty();

  private Optional<Runnable> whenClosed = Optional.empty();

  public GroupCommitLog(LoopContext context, OpenedLog opened, DurabilityHost.Owner owner) {
    this.context = context;
    this.folder = opened.folder();
    this.log = opened.log();
    this.durability = new DurabilityHost(context.durability(), opened, owner);
    log.readTimeFrom(context.clock()::nowMs);
  }

  public PartitionLog log() {
    return log;
  }

  public DurabilityHost durability() {
    return durability;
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
    // The newest batch of a partition is kept even beyond the budget, so the copies would double
    // a large request. Followers get these batches from the file instead.
    boolean kept = copied && !(context.tailBytes().isOver() && isInLargeRequest(batches));
    AppendInfo info = log.appendAsLeader(kept ? alone(batches) : batches, epoch, wallMs);
    if (kept) {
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

  @SuppressWarnings("ByteBufferBackingArray") // only its length counts
  private static boolean isInLargeRequest(ByteBuffer batches) {
    return batches.hasArray() && batches.array().length > LARGE_REQUEST_BYTES;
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
    durability.on(new DurabilityEvent.Truncating(end));
    log.truncateTo(end);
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
    durability.on(new DurabilityEvent.Truncating(start));
    log.resetTo(start, producers);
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
    return durability.isIdle();
  }

  /** To be called after opening: flushes recovered records that are not known to be durable. */
  public void flushWhatIsNot() {
    if (log.needsFlush()) {
      written();
    }
  }

  private void appended(BatchSpan records) {
    durability.on(new DurabilityEvent.Appended(records));
  }

  private void written() {
    durability.on(new DurabilityEvent.Changed());
  }

  /**
   * Stops using the log for good, because the disk failed under it. Its files stay open, because a
   * flush of them may be under way.
   */
  public void abandon() {
    abandoned = true;
    context.states().onLogFailed();
    durability.stop(() -> {});
    dropRecentRecords();
  }

  /**
   * Closes the log when no flush or other work is under way, then runs {@code then}. No other
   * method may be called afterwards.
   */
  public void close(Runnable then) {
    dropRecentRecords();
    if (abandoned) {
      then.run();
      return;
    }
    whenClosed = Optional.of(then);
    durability.stop(this::closeIfFree);
    closeIfFree();
  }

  /** Lets {@link #close} leave the files as they are, because the log is to be deleted. */
  public void writeNoMore() {
    closing = Optional.of(log::closeAsItIs);
  }

  /** Lets {@link #close} prepare the recovery of a log that is damaged at {@code offset}. */
  public void recoverFrom(long offset, String damage) {
    closing = Optional.of(() -> log.closeForRecovery(offset, damage));
  }

  private void closeWhole() {
    log.close();
    durability.onClosed();
  }

  private void closeIfFree() {
    if (!durability.isWorking() && working == 0 && !abandoned && whenClosed.isPresent()) {
      if (durability.hasFlushFailed()) {
        writeNoMore();
      }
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
    durability.onTick(nowMs);
    if (!durability.isWorking() && !compacting && !isClosing()) {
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
