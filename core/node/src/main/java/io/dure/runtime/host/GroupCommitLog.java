package io.dure.runtime.host;

import io.dure.durability.DurabilityEvent;
import io.dure.log.AppendInfo;
import io.dure.log.AppendOrigin;
import io.dure.log.PartitionLog;
import io.dure.log.format.BatchSpan;
import io.dure.runtime.durability.DurabilityHost;
import io.dure.runtime.durability.OpenedLog;
import io.dure.runtime.storage.RecentRecords;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * The log of a replica together with its {@link DurabilityHost}. All changes go through this class
 * so that they become durable. It also caches the newest records for followers, and closes the log
 * once no disk I/O is in progress. Accessed only from the log's event loop.
 *
 * <p>A log closes in phases, which overlap for all logs on the flush threads: one flush of the
 * records, an unflushed recovery point, and one flush that removes its mark. The shutdown fails
 * only if the disk completes nothing for 8 s.
 */
public final class GroupCommitLog {
  /** Target size of the records in one message to a follower. A larger batch is sent whole. */
  public static final int PUSH_BYTES = 1 << 20;

  /**
   * A generous bound on the overhead, in bytes, of a single-partition produce request beyond its
   * batches.
   */
  private static final int FRAME_OVERHEAD_BYTES = 512;

  private static final int LARGE_REQUEST_BYTES = 4 << 20;

  private static final int MIN_EARLY_ROLL_BYTES = 2 << 20;

  private final LoopContext context;
  private final String directory;
  private final PartitionLog log;
  private final DurabilityHost durability;

  /** Empty while no follower needs records from memory. */
  private Optional<RecentRecords> tail = Optional.empty();

  /** Exists only while the log is read, because most replicas are idle. */
  private @Nullable DeviceLoads loads;

  private int working;
  private boolean compacting;
  private boolean abandoned;

  /** The action with which {@link #close} closes the files instead of flushing them. */
  private Optional<Runnable> closing = Optional.empty();

  /** The remaining steps of {@link #close}. Each waits for the disk I/O of the one before. */
  private Optional<Queue<Runnable>> closeSteps = Optional.empty();

  public GroupCommitLog(LoopContext context, OpenedLog opened, DurabilityHost.Owner owner) {
    this.context = context;
    this.directory = opened.directory();
    this.log = opened.log();
    this.durability = new DurabilityHost(context.durability(), opened, owner);
    log.setClock(context.clock()::nowMs);
    log.setReadMemory(context.readMemory());
    log.files().useCache(context.indexes());
  }

  public PartitionLog log() {
    return log;
  }

  public DurabilityHost durability() {
    return durability;
  }

  /** Returns the log's directory within the data directory. */
  public String directory() {
    return directory;
  }

  /**
   * Appends batches as the leader.
   *
   * @param hasFollowers whether the log has followers, for which the newest records are cached
   */
  public AppendInfo appendAsLeader(
      ByteBuffer batches, int epoch, boolean hasFollowers, AppendOrigin origin) {
    long wallMs = context.clock().plausibleWallMs();
    // The newest batch of a partition is cached even over budget, so copying would double the
    // memory of a large request. Followers read these batches from the file instead.
    boolean kept = hasFollowers && !(context.tailBytes().isExceeded() && isInLargeRequest(batches));
    AppendInfo info =
        log.appendAsLeader(kept ? copyIfSmallSlice(batches) : batches, epoch, wallMs, origin);
    if (kept) {
      if (tail.isEmpty()) {
        tail = Optional.of(new RecentRecords(context.tailBytes()));
      }
      tail.get().add(info.records());
    } else {
      dropRecentRecords();
    }
    context.diskSpace().wrote(info.records().sizeBytes());
    durability.onAppended(info.records(), true);
    return info;
  }

  @SuppressWarnings("ByteBufferBackingArray") // only the array length is used
  private static boolean isInLargeRequest(ByteBuffer batches) {
    return batches.hasArray() && batches.array().length > LARGE_REQUEST_BYTES;
  }

  /**
   * Copies the batches if they are a small slice of the request buffer. Retaining the slice would
   * keep the entire buffer in memory.
   */
  @SuppressWarnings("ByteBufferBackingArray") // only the array length is used
  public static ByteBuffer copyIfSmallSlice(ByteBuffer batches) {
    int size = batches.remaining();
    if (!batches.hasArray() || batches.array().length <= 4L * size + FRAME_OVERHEAD_BYTES) {
      return batches;
    }
    return ByteBuffer.allocate(size).put(batches.duplicate()).flip();
  }

  public void append(BatchSpan records) {
    log.append(records);
    context.diskSpace().wrote(records.sizeBytes());
    durability.onAppended(records, false);
  }

  public void truncateTo(long end) {
    dropRecentRecords();
    durability.on(new DurabilityEvent.Truncating(end));
    log.truncateTo(end);
  }

  /**
   * Advances the log start offset for readers. It becomes durable asynchronously, see {@link
   * PartitionLog#moveStart}.
   */
  public void moveStart(long start) {
    if (start == log.endOffset()) {
      rollIfActive(start - 1); // or the deleted records would stay on the disk of an idle replica
    }
    log.moveStart(start);
    written();
  }

  /** Flushes the log start offset, which is not known to be durable after a restart. */
  public void makeStartDurable() {
    log.makeStartDurable();
    if (log.isRecoveryPointDue()) {
      written();
    }
  }

  /**
   * Empties the log and restarts it at {@code start}.
   *
   * @param producers see {@link PartitionLog#producersAtStart}
   */
  public void resetTo(long start, ByteBuffer producers) {
    dropRecentRecords();
    durability.on(new DurabilityEvent.Truncating(start));
    log.resetTo(start, producers);
  }

  /**
   * Returns at least one complete batch from {@code from} (inclusive), ending at or before {@code
   * upTo}. Empty if the batches are not in memory and {@code alsoFromFile} is false.
   */
  public Optional<BatchSpan> readForPush(long from, long upTo, boolean alsoFromFile) {
    return readForPush(from, upTo, alsoFromFile, PUSH_BYTES);
  }

  /** Like {@link #readForPush(long, long, boolean)}, but limited to about {@code maxBytes}. */
  public Optional<BatchSpan> readForPush(long from, long upTo, boolean alsoFromFile, int maxBytes) {
    Optional<BatchSpan> kept = tail.flatMap(recent -> recent.read(from, maxBytes, upTo));
    return kept.isPresent() || !alsoFromFile
        ? kept
        : Optional.of(log.readSpan(from, maxBytes, upTo));
  }

  /** Returns the means to read this log without waiting for the device on the event loop. */
  public DeviceLoads loads() {
    if (loads == null) {
      loads = new DeviceLoads(context, this);
    }
    return loads;
  }

  /** Drops the cached records, because no follower will need them soon. */
  public void dropRecentRecords() {
    tail.ifPresent(RecentRecords::clear);
    tail = Optional.empty();
  }

  /** Drops the cached records below {@code end}, because they were sent to all followers. */
  public void dropRecentRecords(long end) {
    tail.ifPresent(recent -> recent.dropBefore(end));
  }

  public boolean isIdle() {
    return durability.isIdle();
  }

  /** Flushes recovered records that are not known to be durable. Must be called after opening. */
  public void flushRecovered() {
    if (log.needsFlush() || log.isRecoveryPointDue()) {
      written();
    }
  }

  private void written() {
    durability.on(new DurabilityEvent.Changed());
  }

  /**
   * Permanently stops using the log after a disk failure. Its files stay open, because a flush may
   * be in progress.
   */
  public void abandon() {
    abandoned = true;
    log.files().remover().stop();
    context.states().onLogFailed();
    durability.stop(() -> {});
    dropRecentRecords();
  }

  /**
   * Closes the log once no flush or other work is in progress, then runs {@code then}. No other
   * method may be called afterwards.
   */
  public void close(Runnable then) {
    dropRecentRecords();
    if (abandoned) {
      then.run();
      return;
    }
    closeSteps =
        Optional.of(new ArrayDeque<>(List.of(this::flushForClose, this::closeFiles, then)));
    durability.stop(this::closeIfIdle);
    closeIfIdle();
  }

  /** Makes {@link #close} leave the files unchanged, because the log will be deleted. */
  public void skipFlushOnClose() {
    closing = Optional.of(log::closeWithoutFlush);
  }

  /**
   * Makes {@link #close} prepare the recovery of a log that is corrupt from about {@code offset}.
   */
  public void recoverFrom(long offset, String damage) {
    closing = Optional.of(() -> log.closeForRecovery(offset, damage));
  }

  private void flushForClose() {
    if (closing.isEmpty() && !durability.hasFlushFailed()) {
      durability.flushForClose();
    }
  }

  private void closeFiles() {
    if (durability.hasFlushFailed()) {
      skipFlushOnClose();
    }
    closing.orElse(this::closeCleanly).run();
  }

  private void closeCleanly() {
    log.close();
    durability.onClosed();
  }

  private void closeIfIdle() {
    while (!durability.isWorking()
        && working == 0
        && !abandoned
        && closeSteps.filter(steps -> !steps.isEmpty()).isPresent()) {
      closeSteps.get().remove().run();
    }
  }

  public boolean isClosing() {
    return abandoned || closeSteps.isPresent();
  }

  /**
   * Registers background work on the log's files, which delays {@link #close}. Returns false if the
   * log is already closing.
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
    closeIfIdle();
  }

  /** Frees the disk space of deleted segments, and starts any flush that is due. */
  public void onTick(long nowMs) {
    durability.onTick(nowMs);
    if (loads != null && loads.isIdle()) {
      loads = null;
    }
    if (!durability.isWorking() && !isClosing()) {
      log.takeExpiredFiles(nowMs).forEach(log.files().remover()::close);
    }
  }

  /** Sets whether a compaction is in progress, including the pauses between its steps. */
  public void compacting(boolean inProgress) {
    compacting = inProgress;
  }

  public boolean isCompacting() {
    return compacting;
  }

  /** Rolls a new segment if the active segment contains {@code offset}. */
  public void rollIfActive(long offset) {
    if (!isClosing() && log.rollIfActive(offset)) {
      written();
    }
  }

  /** Rolls a new segment if the active segment has reached its maximum age. */
  public void rollIfOld(long wallMs) {
    if (!isClosing() && log.rollIfOld(wallMs)) {
      written();
    }
  }

  /**
   * Rolls a new segment if the active one has doubled the log. Compaction then keeps the log, which
   * a coordinator replays in full, within about twice its live records.
   */
  public void rollIfDoubled() {
    if (log.activeBytes() >= Math.max(MIN_EARLY_ROLL_BYTES, log.sizeBytes() - log.activeBytes())) {
      rollIfActive(log.endOffset() - 1);
    }
  }
}
