package io.dure.log;

import io.dure.base.Disk;
import io.dure.base.DiskFile;
import io.dure.log.compaction.Compaction;
import io.dure.log.compaction.CompactionDemand;
import io.dure.log.compaction.CompactionLimits;
import io.dure.log.files.ReadMemory;
import io.dure.log.format.BatchSpan;
import io.dure.log.format.EpochHistory;
import io.dure.log.format.UnreadableBatch;
import io.dure.log.index.LogFiles;
import io.dure.log.producer.EvictableProducers;
import io.dure.log.producer.ProducedBatches;
import io.dure.log.producer.ProducerState;
import io.dure.log.producer.ProducerTable;
import io.dure.log.recovery.DamageQuarantine;
import io.dure.log.recovery.LogRecovery;
import io.dure.log.recovery.RecoveryPointFiles;
import io.dure.log.segment.AbortedTxn;
import io.dure.log.segment.BufferedTail;
import io.dure.log.segment.LogSlice;
import io.dure.log.segment.Segment;
import io.dure.log.settings.LogSettings;
import io.dure.log.settings.Retention;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The log of a partition: record batches in segments, with their leader epochs and producer state.
 * Confined to the partition's event loop, except for {@link #open} and {@link FlushTicket#run}.
 *
 * <p>Appends write to the page cache or to a {@link BufferedTail}; {@link #beginFlush} and {@link
 * #flushed} make them durable. Truncations ({@link #truncateTo}, {@link #resetTo}) block until they
 * are durable, because new records will reuse the offsets: if a power loss undid the truncation,
 * the log could contain a mix of old and new records.
 *
 * <p>Invariants: neither {@code startOffset} nor {@code flushedEnd} exceeds {@code endOffset};
 * segments are contiguous; after any shutdown or crash, {@link #open} recovers a prefix of the
 * appended records that includes everything below {@code flushedEnd}.
 */
public final class PartitionLog implements AutoCloseable {
  private static final int UNKNOWN_EPOCH = -1;

  private final LogState logState;
  private final RecoveryPointManager points;
  private final PurgeGuard purgeGuard;
  private final EpochRecorder epochRecorder;
  private Optional<BufferedTail.Source> direct = Optional.empty();
  private Optional<String> incompleteReason;

  private PartitionLog(
      LogState logState, RecoveryPointManager points, Optional<String> incompleteReason) {
    this.logState = logState;
    this.incompleteReason = incompleteReason;
    this.points = points;
    this.epochRecorder = new EpochRecorder(logState, points);
    this.purgeGuard = new PurgeGuard(logState, points);
  }

  // These helpers are stateless and created on demand, because a broker may have thousands of idle
  // logs.

  private LogAppender appends() {
    return new LogAppender(logState, points, epochRecorder, direct);
  }

  private LogReader reads() {
    return new LogReader(logState);
  }

  private LogTruncation truncation() {
    return new LogTruncation(logState, reads(), points);
  }

  private LogRetention retention() {
    return new LogRetention(logState);
  }

  private CompactionPlanner compactions() {
    return new CompactionPlanner(logState, points);
  }

  /**
   * Opens the log in {@code directory}, creating it if it does not exist. Reads only the data after
   * the last recovery point and truncates torn writes in it. A corrupt log is truncated at the
   * start of the corruption; see {@link #incompleteReason}.
   */
  public static PartitionLog open(Disk disk, String directory, LogSettings settings) {
    return open(LogFiles.standalone(disk, directory), settings, 0, UNKNOWN_EPOCH);
  }

  /**
   * Opens the log using the caller's information about its previous state.
   *
   * @param minEnd the offset (exclusive) up to which the log was durable, used to distinguish
   *     missing files from files that were never written. The caller compares it with the log end
   *     offset after replaying the journal
   * @param lastEpoch the latest epoch that this replica is known to have adopted, or -1. It must
   *     not be lower than any epoch passed to {@link #onEpochAdopted}
   */
  public static PartitionLog open(
      LogFiles files, LogSettings settings, long minEnd, int lastEpoch) {
    Disk disk = files.disk();
    String directory = files.directory();
    var recoveryPointFiles = new RecoveryPointFiles(disk, directory);
    var found = new LogRecovery(files, settings, recoveryPointFiles, minEnd, lastEpoch).run();
    var logState = new LogState(files, settings, found);
    var log =
        new PartitionLog(
            logState,
            new RecoveryPointManager(logState, recoveryPointFiles, found),
            new DamageQuarantine(disk, directory).reason());
    log.onEpochAdopted(lastEpoch);
    log.epochRecorder.onOpened(found.recoveryPoint().end());
    return log;
  }

  /**
   * Returns the reason, for operators, why the log may have lost durable records, or empty if no
   * loss is known. The reason persists across restarts until {@link #markComplete} is called.
   */
  public Optional<String> incompleteReason() {
    return incompleteReason;
  }

  /** Records why the log is incomplete, unless a reason is already recorded. Durable on return. */
  public void markIncomplete(String reason) {
    if (incompleteReason.isEmpty()) {
      new DamageQuarantine(logState.disk, logState.directory).markSync(reason);
      incompleteReason = Optional.of(reason);
    }
  }

  /** Marks the log as complete, once all missing records have been copied. Durable on return. */
  public void markComplete() {
    if (incompleteReason.isPresent()) {
      new DamageQuarantine(logState.disk, logState.directory).clear();
      incompleteReason = Optional.empty();
    }
  }

  public LogFiles files() {
    return logState.files;
  }

  public EpochHistory history() {
    return logState.history();
  }

  /**
   * Returns the first offset visible to readers (inclusive). Batches are retained whole, so the log
   * itself (see {@link #history}) may start slightly earlier.
   */
  public long startOffset() {
    return logState.visibleStart();
  }

  /** Returns the start offset that survives a power loss and the loss of one recovery point. */
  public long durableStart() {
    return points.durableStart();
  }

  /** Applies new settings. */
  public void settings(LogSettings next) {
    logState.settings(next);
  }

  public LogSettings settings() {
    return logState.settings();
  }

  /** Returns the log end offset (exclusive). */
  public long endOffset() {
    return logState.history().end();
  }

  /**
   * Returns the offset (exclusive) up to which the log is durable. After {@link #open}, this may
   * underestimate the durable data.
   */
  public long flushedEnd() {
    return logState.flushedEnd();
  }

  /** Blocks until all records are durable. Does not change {@link #flushedEnd}. */
  public void flushRecords() {
    points.flushRecords();
  }

  public boolean needsFlush() {
    return logState.flushedEnd() < logState.history().end();
  }

  /**
   * Returns the number of truncations since the log was opened. A flush that started in an earlier
   * generation does not advance {@link #flushedEnd}.
   */
  public long generation() {
    return logState.generation();
  }

  public ProducerTable producers() {
    return logState.producers();
  }

  public EvictableProducers evictableProducers() {
    return logState.packedProducers();
  }

  /** See {@link ProducerTable#firstUnstable}. */
  public long firstUnstable() {
    return logState.firstUnstable();
  }

  /** Returns the state of each producer that has not expired. */
  public List<ProducerState> producerStates() {
    logState.packedProducers().expire(settings().producerExpiryMs());
    return logState.producers().states();
  }

  /** Removes the expired producers if a check is due. Every replica calls it on each tick. */
  public void expireProducers() {
    var producers = logState.packedProducers();
    if (producers.beginExpiryCheck(settings().producerExpiryMs()) && producers.entries() > 0) {
      producers.expire(settings().producerExpiryMs());
      points.requestRecoveryPoint(); // a crash renews the producers that wrote after the last one
    }
  }

  /** Returns the total size of all segments in bytes, excluding preallocated space. */
  public long sizeBytes() {
    long sum = 0;
    for (Segment segment : logState.segments) {
      sum += segment.sizeBytes();
    }
    return sum;
  }

  /** Returns the part of {@link #sizeBytes} that is in the active segment. */
  public int activeBytes() {
    return logState.active().sizeBytes();
  }

  /**
   * Returns the part of {@link #sizeBytes} that is below the log start offset, and stays on the
   * disk until the rest of its segment is deleted. Reads the header of the first retained batch.
   */
  public long hiddenBytes() {
    long start = history().start();
    int index = logState.indexOf(start);
    long bytes = 0;
    for (Segment segment : logState.segments.subList(0, index)) {
      bytes += segment.sizeBytes();
    }
    return start == endOffset() ? sizeBytes() : bytes + reads().positionOf(index, start);
  }

  public void setPressure(SpacePressure pressure) {
    logState.pressure = pressure;
    logState.expiredBatches = logState.expiredBatches.filter(_ -> pressure != SpacePressure.NONE);
  }

  /** Returns the number of bytes that recovery would have to read after a restart. */
  public long bytesSinceCheckpoint() {
    return points.bytesSince();
  }

  // ---- append ----

  /**
   * Records that the replica has durably adopted {@code epoch}. The first append in a later epoch
   * blocks while the epoch file is flushed.
   */
  public void onEpochAdopted(int epoch) {
    epochRecorder.onAdopted(epoch);
  }

  /**
   * Appends produced batches that have passed {@link ProducedBatches#check} and {@link
   * ProducerTable#check}. Base offsets and epochs are assigned in place, so the buffer must be
   * writable, and the log takes ownership of it.
   *
   * @param epoch this replica's leader epoch, which must not be lower than the epoch of the last
   *     record
   * @param wallMs the current time in milliseconds since the Unix epoch, used as the log append
   *     time
   */
  public AppendInfo appendAsLeader(ByteBuffer batches, int epoch, long wallMs) {
    return appendAsLeader(batches, epoch, wallMs, AppendOrigin.LOCAL);
  }

  /** Like {@link #appendAsLeader(ByteBuffer, int, long)}. A mirror's batches only get the epoch. */
  public AppendInfo appendAsLeader(
      ByteBuffer batches, int epoch, long wallMs, AppendOrigin origin) {
    return appends().appendAsLeader(batches, epoch, wallMs, origin);
  }

  /** Appends a leader's batches unchanged. They must start at the log end offset. */
  public void append(BatchSpan span) {
    appends().append(span);
  }

  /** Holds later appends in this process whenever {@code source} has memory for them. */
  public void beginBuffering(BufferedTail.Source source) {
    direct = Optional.of(source);
  }

  /** Returns whether the last append went to a {@link BufferedTail}. */
  public boolean isBuffering() {
    return logState.active().isBuffering();
  }

  /** Returns to the page cache. All records survive a process crash when this method returns. */
  public void endBuffering() {
    direct = Optional.empty();
    logState.active().endBuffering();
  }

  /**
   * Starts a flush of all data appended so far. Tickets must be run in the order in which they were
   * created.
   */
  public FlushTicket beginFlush() {
    return points.beginFlush();
  }

  /** Makes the next flush advance the recovery point. */
  public void requestRecoveryPoint() {
    points.requestRecoveryPoint();
  }

  /** Records that {@code ticket} has run successfully. */
  public void flushed(FlushTicket ticket) {
    points.flushed(ticket);
  }

  // ---- read ----

  /**
   * Sets a monotonic millisecond clock, for the age of the active segment. It also allows a large
   * read that is repeated immediately to skip verifying the same headers again.
   */
  public void setClock(LongSupplier nowMs) {
    logState.time(nowMs);
  }

  /**
   * Reads complete batches, starting with the batch that contains {@code offset}. The first batch
   * is returned regardless of its size, followed by as many as fit in {@code maxBytes}. All batches
   * end at or before {@code endExclusive}; the slice is empty if no batch qualifies. The batches
   * are verified; fewer are returned if they have to be loaded and exceed the size of a load.
   *
   * @throws io.dure.base.DiskException if a batch is corrupt
   */
  public LogSlice read(long offset, int maxBytes, long endExclusive) {
    return reads().read(offset, maxBytes, endExclusive);
  }

  /** Lets a deferring {@link #read} end with a load, instead of reading the file itself. */
  public void setReadMemory(ReadMemory memory) {
    logState.readMemory = Optional.of(memory);
  }

  /** Returns whether {@link #read} takes its batches from a load. */
  public boolean isCold(long offset, int maxBytes) {
    return reads().isCold(offset, maxBytes);
  }

  /** Ends a deferring step with the load that {@link #read} needs, if there is one. */
  public void prepareRead(long offset, int maxBytes) {
    if (offset >= history().start() && offset < endOffset()) {
      reads().prepare(offset, maxBytes);
    }
  }

  /**
   * Like {@link #read}, but copies the bytes to the heap and verifies their checksums. {@code
   * offset} must be the start of a batch or fall within an empty batch, which is then shortened to
   * start at that offset.
   *
   * @throws io.dure.base.DiskException if a batch is corrupt
   */
  public BatchSpan readSpan(long offset, int maxBytes, long endExclusive) {
    return reads().readSpan(offset, maxBytes, endExclusive);
  }

  /** Starts a search by timestamp among the records below {@code endExclusive}. */
  public TimeLookup lookup(long endExclusive) {
    return new TimeLookup(logState, endExclusive);
  }

  /**
   * Returns the aborted transactions that a read from {@code from} (inclusive) to {@code end}
   * (exclusive) must skip, ordered by first offset.
   */
  public List<AbortedTxn> abortedIn(long from, long end) {
    return abortedIn(from, end, Integer.MAX_VALUE);
  }

  /**
   * Like {@link #abortedIn(long, long)}, but lowers {@code end} to the offset after the marker of
   * the {@code limit}-th transaction, in the order of the markers.
   */
  public List<AbortedTxn> abortedIn(long from, long end, int limit) {
    return logState.abortedIn(from, end, limit);
  }

  /**
   * Returns the first batch that a timestamp lookup could not decode, so that it can be reported to
   * the operator. It is returned only once.
   */
  public Optional<UnreadableBatch> takeUnreadable() {
    return logState.takeUnreadable();
  }

  public LogView view() {
    return new LogView(logState, purgeGuard.purgedEnd());
  }

  /**
   * Truncates the log to {@code end}, which must be a batch boundary at or after the start of the
   * log. Durable on return.
   */
  public void truncateTo(long end) {
    if (end < endOffset()) {
      epochRecorder.onTruncated();
    }
    truncation().truncateTo(end);
  }

  /** Deletes the entire log; the next record has offset {@code start}. Durable on return. */
  public void resetTo(long start) {
    resetTo(start, ByteBuffer.allocate(0));
  }

  /**
   * Deletes the entire log and adopts the producer state of another log.
   *
   * @param start the offset of the next record
   * @param producers the result of the other log's {@link #producersAtStart}, if that log starts at
   *     {@code start}; may be empty
   */
  public void resetTo(long start, ByteBuffer producers) {
    purgeGuard.onReset();
    epochRecorder.onTruncated();
    truncation().resetTo(start, producers);
  }

  /**
   * Returns the encoded producer state as of the log start offset, for a replica that starts there,
   * or an empty buffer if there were no producers. State from corrupt batches is omitted, because
   * batches below the start offset may not exist on any other replica.
   */
  public ByteBuffer producersAtStart() {
    return purgeGuard.producersAtStart();
  }

  /**
   * Deletes the records before {@code offset}, which a snapshot replaces, and the segments that
   * contain only such records. Durable on return.
   */
  public void advanceStart(long offset) {
    truncation().advanceStart(offset);
  }

  /**
   * Hides the records before {@code offset}, which may be inside a batch (retention,
   * DeleteRecords). Returns immediately; subsequent flushes make the change durable and free the
   * disk space. See {@link #isRecoveryPointDue}.
   */
  public void moveStart(long offset) {
    truncation().moveStart(offset);
  }

  /** Loads the producer snapshot that {@link #moveStart} copies. */
  public void prepareStart(long offset) {
    truncation().prepareStart(offset);
  }

  /** Requests the flushes that advance {@link #durableStart} to {@link #startOffset}. */
  public void makeStartDurable() {
    points.startMoved();
  }

  /**
   * Returns whether a flush is due because the start offset has moved or a segment was rolled, even
   * if nothing was appended.
   */
  public boolean isRecoveryPointDue() {
    return points.isRecoveryPointDue();
  }

  /**
   * Returns the log start offset required by the retention limits. Only records below {@code
   * committed} (exclusive) expire. If the entire active segment has expired, it is rolled first.
   */
  public long retentionStartOffset(Retention limits, long committed, long completed, long wallMs) {
    return rollIfExpired(retention().retentionStartOffset(limits, committed, completed, wallMs));
  }

  /** Like {@link #retentionStartOffset}, for the local limits of a tiered log. */
  public long localStartOffset(Retention limits, long committed, long wallMs) {
    return rollIfExpired(retention().localStartOffset(limits, committed, wallMs));
  }

  private long rollIfExpired(long kept) {
    if (kept == logState.history().end() && logState.active().sizeBytes() > 0) {
      appends().roll();
    }
    return kept;
  }

  /** Rolls the active segment if its first batch is old enough. Returns whether it was rolled. */
  public boolean rollIfOld(long wallMs) {
    boolean old = logState.active().sizeBytes() > 0 && retention().isRollDue(wallMs);
    if (old) {
      appends().roll();
    }
    return old;
  }

  /** Rolls the active segment if it contains {@code offset}. Returns whether it was rolled. */
  public boolean rollIfActive(long offset) {
    boolean active = logState.active().sizeBytes() > 0 && logState.active().base() <= offset;
    if (active) {
      appends().roll();
    }
    return active;
  }

  // ---- compaction ----

  /**
   * Returns the need for compaction, given that all records below {@code committed} (exclusive) are
   * committed.
   */
  public CompactionDemand compactionDemand(long committed, long wallMs) {
    return compactions().demand(committed, wallMs);
  }

  /**
   * Starts a compaction of the cleanable segments within the limits, if there are any. At most one
   * compaction may run at a time.
   *
   * @param cleanedByOthers the lowest {@link #cleanedEnd} of the other replicas; tombstones and
   *     markers at or after this offset are retained
   */
  public Optional<Compaction> beginCompaction(
      long committed, long wallMs, CompactionLimits limits, long cleanedByOthers) {
    return compactions().begin(committed, wallMs, limits, purgeGuard.limit(cleanedByOthers));
  }

  /**
   * Returns the guard that keeps replicas consistent when compaction removes tombstones and
   * transaction markers.
   */
  public PurgeGuard purgeGuard() {
    return purgeGuard;
  }

  /**
   * Installs the compacted segment. Durable on return. Returns false and aborts the compaction if
   * the log no longer contains the segments to be replaced.
   */
  public boolean swap(Compaction compaction) {
    return compactions().swap(compaction);
  }

  /** Tells a compaction, after each of its steps, which of its sources the log has deleted. */
  public void skipDeleted(Compaction compaction) {
    compactions().skipDeleted(compaction);
  }

  /** Records the end of a compaction. */
  public void compacted(Compaction compaction) {
    compactions().finished(compaction);
  }

  /** Returns the offset (exclusive) up to which the log has been compacted. */
  public long cleanedEnd() {
    return logState.cleanedEnd();
  }

  /**
   * Returns the end offset (exclusive) of the last compacted segment, even if the process exited
   * before that compaction completed. Its batches may span the offsets of several original batches.
   */
  public long lastCompactedEnd() {
    for (int i = logState.segments.size() - 1; i >= 0; i--) {
      if (logState.segments.get(i).version() > 0) {
        return Math.max(logState.endOf(i), logState.cleanedEnd());
      }
    }
    return logState.cleanedEnd();
  }

  /** Returns the interface for detecting and repairing damage. */
  public LogRepair repair() {
    return new LogRepair(logState, reads(), points, compactions());
  }

  // ---- idle and close ----

  /**
   * Frees preallocated disk space and memory after the log has been idle for a long time, and
   * advances the recovery point to the end if all data is flushed. Appends may continue afterward.
   */
  public void releaseIdleResources() {
    if (!logState.settings().preallocate()) {
      logState.active().trim();
    }
    points.catchUp();
    logState.releaseMemory();
  }

  /**
   * Returns the files of segments that were deleted some time ago or not used recently, for the
   * caller to close. Must not be called during a flush or compaction, which may use them.
   */
  public List<DiskFile> takeExpiredFiles(long nowMs) {
    logState.closeUnused(nowMs);
    return logState.takeExpiredFiles(nowMs);
  }

  /** Returns whether obsolete files will soon be freed. Those that a view pins do not count. */
  public boolean isFreeingFiles() {
    return logState.isFreeingFiles();
  }

  /**
   * Starts the flush after which {@link #close} normally need not wait for the device. Its recovery
   * point is not flushed, because losing it only lengthens the next recovery.
   *
   * @return empty if no flush is needed
   */
  public Optional<FlushTicket> beginLastFlush() {
    if (!points.isUnfinished()) {
      return Optional.empty();
    }
    points.requestRecoveryPoint();
    return Optional.of(points.beginFlush());
  }

  /** Flushes everything, so that the next {@link #open} reads nothing, and closes the files. */
  @Override
  public void close() {
    logState.active().trim();
    points.finishSync();
    closeWithoutFlush();
  }

  /**
   * Closes the log so that the next {@link #open} scans from the segment that contains {@code
   * offset}, finds the corrupt data and quarantines it.
   */
  public void closeForRecovery(long offset, String damage) {
    new DamageQuarantine(logState.disk, logState.directory).markSync(damage);
    points.invalidateFrom(logState.segments.get(logState.indexOf(offset)).base());
    closeWithoutFlush();
  }

  /**
   * Closes the files without writing anything, so the next {@link #open} recovers as it would after
   * a crash.
   */
  public void closeWithoutFlush() {
    logState.closeAll();
  }
}
