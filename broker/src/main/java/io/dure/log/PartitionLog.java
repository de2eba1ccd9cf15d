package io.dure.log;

import io.dure.base.Disk;
import io.dure.log.compaction.Compaction;
import io.dure.log.format.BatchSpan;
import io.dure.log.format.EpochHistory;
import io.dure.log.format.UnreadableBatch;
import io.dure.log.producer.EvictableProducers;
import io.dure.log.producer.ProducedBatches;
import io.dure.log.producer.ProducerState;
import io.dure.log.producer.ProducerTable;
import io.dure.log.recovery.DamageQuarantine;
import io.dure.log.recovery.LogRecovery;
import io.dure.log.recovery.RecoveryPointFiles;
import io.dure.log.segment.AbortedTxn;
import io.dure.log.segment.LogSlice;
import io.dure.log.segment.Segment;
import io.dure.log.segment.TimedOffset;
import io.dure.log.settings.LogSettings;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The log of one partition: record batches in segments, their leader epochs and their producers.
 * Confined to the partition's event loop, except {@link FlushTicket#run}.
 *
 * <p>Appends write to the page cache; {@link #beginFlush} and {@link #flushed} make them durable.
 * Cuts ({@link #truncateTo}, {@link #resetTo}) block until they are durable, because new records
 * will reuse the offsets: if a power cut undid the cut, old and new records could stand side by
 * side.
 *
 * <p>Invariants: neither {@code startOffset} nor {@code flushedEnd} is above {@code endOffset};
 * segments are contiguous; after any stop, {@link #open} finds a prefix of what was appended that
 * holds at least everything below {@code flushedEnd}.
 */
public final class PartitionLog implements AutoCloseable {
  private static final long RAREST_EXPIRY_MS = 600_000;
  private static final long MOST_FREQUENT_EXPIRY_MS = 1_000;

  private static final int UNKNOWN_EPOCH = -1;

  private final LogState body;
  private final RecoveryPointManager points;
  private final PurgeGuard purgeGuard;
  private final EpochRecorder epochRecorder;
  private long nextExpiryMs;
  private Optional<String> lacks;

  private PartitionLog(LogState body, RecoveryPointManager points, Optional<String> lacks) {
    this.body = body;
    this.lacks = lacks;
    this.points = points;
    this.epochRecorder = new EpochRecorder(body, points);
    this.purgeGuard = new PurgeGuard(body, points);
  }

  // These have no state. They are made when needed, as a broker may have thousands of idle logs.

  private LogAppender appends() {
    return new LogAppender(body, points, epochRecorder);
  }

  private LogReader reads() {
    return new LogReader(body);
  }

  private LogTruncation cuts() {
    return new LogTruncation(body, reads(), points);
  }

  private LogRetention retention() {
    return new LogRetention(body);
  }

  private CompactionPlanner compactions() {
    return new CompactionPlanner(body, points);
  }

  /**
   * Opens the log in {@code folder}, creating it if there is none. Reads only what was written
   * after the last recovery point, and cuts torn writes there. A damaged log ends where the damage
   * begins, see {@link #lacks}.
   */
  public static PartitionLog open(Disk disk, String folder, LogSettings settings) {
    return open(disk, folder, settings, 0, UNKNOWN_EPOCH);
  }

  /**
   * Opens the log, given what the caller knows of its earlier state.
   *
   * @param leastEnd everything below (exclusive) was durable. It tells missing files from files
   *     that were never written. The caller compares it with the end of the log, after it has
   *     replayed the journal
   * @param lastEpoch the newest epoch that this replica is known to have adopted, or -1. It must
   *     not be below an epoch that was passed to {@link #onEpochAdopted}
   */
  public static PartitionLog open(
      Disk disk, String folder, LogSettings settings, long leastEnd, int lastEpoch) {
    var recoveryPointFiles = new RecoveryPointFiles(disk, folder);
    var found =
        new LogRecovery(disk, folder, settings, recoveryPointFiles, leastEnd, lastEpoch).run();
    var body = new LogState(disk, folder, settings, found);
    var log =
        new PartitionLog(
            body,
            new RecoveryPointManager(body, recoveryPointFiles, found),
            new DamageQuarantine(disk, folder).reason());
    log.onEpochAdopted(lastEpoch);
    log.epochRecorder.onOpened(found.recoveryPoint().end());
    return log;
  }

  /**
   * Why the log may hold less than was durable in it, as text for operators; empty if nothing is
   * known to be missing. It stays set, also over restarts, until {@link #markComplete} is called.
   */
  public Optional<String> lacks() {
    return lacks;
  }

  /** Records why the log is incomplete, unless it has a reason already. Durable on return. */
  public void markIncomplete(String reason) {
    if (lacks.isEmpty()) {
      new DamageQuarantine(body.disk, body.folder).markThrough(reason);
      lacks = Optional.of(reason);
    }
  }

  /** Marks the log as complete, once all missing records have been copied. Durable on return. */
  public void markComplete() {
    if (lacks.isPresent()) {
      new DamageQuarantine(body.disk, body.folder).clear();
      lacks = Optional.empty();
    }
  }

  public EpochHistory history() {
    return body.history();
  }

  /**
   * The first offset that readers get (inclusive). Batches are kept whole, so the log itself, see
   * {@link #history}, may start a little before.
   */
  public long startOffset() {
    return body.visibleStart();
  }

  /** The start offset that survives a power cut, and the loss of one recovery point. */
  public long durableStart() {
    return points.durableStart();
  }

  /** Applies other settings from now on. */
  public void settings(LogSettings next) {
    nextExpiryMs = 0;
    body.settings(next);
  }

  public LogSettings settings() {
    return body.settings();
  }

  /** The offset after the last record (exclusive). */
  public long endOffset() {
    return body.history().end();
  }

  /**
   * Everything below (exclusive) is durable. After {@link #open} this may be less than was durable
   * in fact.
   */
  public long flushedEnd() {
    return body.flushedEnd();
  }

  /** Blocks until all records are durable. {@link #flushedEnd} stays as it is. */
  public void flushRecords() {
    points.flushRecords();
  }

  public boolean needsFlush() {
    return body.flushedEnd() < body.history().end();
  }

  /**
   * Counts the cuts since the log was opened, from 0. A flush that began in an older generation
   * does not move {@link #flushedEnd}.
   */
  public long generation() {
    return body.generation();
  }

  public ProducerTable producers() {
    return body.producers();
  }

  public EvictableProducers evictableProducers() {
    return body.evictableProducers();
  }

  /** See {@link ProducerTable#firstUnstable}. */
  public long firstUnstable() {
    return body.firstUnstable();
  }

  /** The state of each producer that has not expired by {@code wallMs}. */
  public List<ProducerState> producerStates(long wallMs) {
    expireProducers(wallMs);
    return body.producers().states();
  }

  private void expireProducers(long wallMs) {
    long expiryMs = body.settings().producerExpiryMs();
    body.producers().expire(wallMs, expiryMs);
    nextExpiryMs = wallMs + Math.clamp(expiryMs / 10, MOST_FREQUENT_EXPIRY_MS, RAREST_EXPIRY_MS);
  }

  /** Bytes of all segments, without zeros written ahead. */
  public long sizeBytes() {
    long sum = 0;
    for (Segment segment : body.segments) {
      sum += segment.sizeBytes();
    }
    return sum;
  }

  /** How many bytes a restart would have to read. */
  public long bytesSinceCheckpoint() {
    return points.bytesSince();
  }

  // ---- append ----

  /**
   * Notes that the replica has durably adopted {@code epoch}. The first append of a later epoch
   * blocks for a flush of the epoch file.
   */
  public void onEpochAdopted(int epoch) {
    epochRecorder.onAdopted(epoch);
  }

  /**
   * Appends producers' batches that have passed {@link ProducedBatches#check} and {@link
   * ProducerTable#check}. Their base offsets and epochs are written in place, so the buffer must be
   * writable and belongs to the log from now on.
   *
   * @param epoch the epoch this replica leads; not below that of the last record
   * @param wallMs milliseconds since 1970, for records that carry the time of their append
   */
  public AppendInfo appendAsLeader(ByteBuffer batches, int epoch, long wallMs) {
    if (wallMs >= nextExpiryMs) {
      expireProducers(wallMs);
    }
    return appends().appendAsLeader(batches, epoch, wallMs);
  }

  /** Appends a leader's batches unchanged. They must begin where this log ends. */
  public void append(BatchSpan span) {
    appends().append(span);
  }

  // ---- flush ----

  /**
   * Begins a flush of everything appended so far. Tickets must be run in the order in which they
   * were taken.
   */
  public FlushTicket beginFlush() {
    return points.beginFlush();
  }

  /** Records that {@code ticket} has run successfully. */
  public void flushed(FlushTicket ticket) {
    points.flushed(ticket);
  }

  // ---- read ----

  /**
   * Provides monotonic time in milliseconds, with which a large read that is repeated at once need
   * not verify the same headers again.
   */
  public void readTimeFrom(LongSupplier nowMs) {
    body.time(nowMs);
  }

  /**
   * Reads whole batches from the one that holds {@code offset}: the first however large it is, then
   * as many as fit {@code maxBytes}, all ending at or before {@code endExclusive}; empty if there
   * is none. The base offset, length and leader epoch of each batch are verified.
   *
   * @throws io.dure.base.DiskException if a batch is corrupt
   */
  public LogSlice read(long offset, int maxBytes, long endExclusive) {
    return reads().read(offset, maxBytes, endExclusive);
  }

  /**
   * As {@link #read}, but skips batches that compaction has emptied: an empty batch is returned
   * only if no record follows below {@code endExclusive}.
   */
  public LogSlice readRecords(long offset, int maxBytes, long endExclusive) {
    return reads().readRecords(offset, maxBytes, endExclusive);
  }

  /**
   * As {@link #read}, but copies the bytes to the heap and verifies their checksums. {@code offset}
   * must be the start of a batch, or lie within an empty batch, which is then shortened to start
   * there.
   *
   * @throws io.dure.base.DiskException if a batch is corrupt
   */
  public BatchSpan readSpan(long offset, int maxBytes, long endExclusive) {
    return reads().readSpan(offset, maxBytes, endExclusive);
  }

  /**
   * The first record below {@code endExclusive} with a timestamp at or after {@code timestampMs}.
   */
  public Optional<TimedOffset> firstAtOrAfter(long timestampMs, long endExclusive) {
    return reads().firstAtOrAfter(timestampMs, endExclusive);
  }

  /**
   * The aborted transactions that a reader of {@code from} (inclusive) to {@code end} (exclusive)
   * has to skip, ordered by first offset.
   */
  public List<AbortedTxn> abortedIn(long from, long end) {
    return body.reading(() -> body.abortedIn(from, end));
  }

  /** The first record with the largest timestamp of all below {@code endExclusive}. */
  public Optional<TimedOffset> maxTimestamp(long endExclusive) {
    return reads().maxTimestamp(endExclusive);
  }

  /**
   * The first batch whose records a lookup by time could not unpack, for the operator; present only
   * once.
   */
  public Optional<UnreadableBatch> takeUnreadable() {
    return body.takeUnreadable();
  }

  // ---- cut ----

  /**
   * Cuts the log so that it ends at {@code end}, a batch boundary at or after the start. Durable on
   * return.
   */
  public void truncateTo(long end) {
    if (end < endOffset()) {
      epochRecorder.onTruncated();
    }
    cuts().truncateTo(end);
  }

  /** Drops the whole log; the next record has offset {@code start}. Durable on return. */
  public void resetTo(long start) {
    resetTo(start, ByteBuffer.allocate(0));
  }

  /**
   * Drops the whole log and takes over the producer state of another log.
   *
   * @param start the offset of the next record
   * @param producers result of the other log's {@link #producersAtStart}, if that log starts at
   *     {@code start}; may be empty
   */
  public void resetTo(long start, ByteBuffer producers) {
    purgeGuard.onReset();
    epochRecorder.onTruncated();
    cuts().resetTo(start, producers);
  }

  /**
   * The encoded producer state as of the log's start, for a replica that begins there; empty if
   * there were no producers. What damaged batches said of producers is left out: nobody may have
   * another copy of batches before the start.
   */
  public ByteBuffer producersAtStart() {
    return purgeGuard.withoutPurgedTransactions(cuts().producersAtStart());
  }

  /**
   * Deletes the records before {@code offset}, which a snapshot replaces, and the segments that
   * hold nothing else. Durable on return.
   */
  public void advanceStart(long offset) {
    cuts().advanceStart(offset);
  }

  /**
   * Hides the records before {@code offset}, which may lie within a batch (retention,
   * DeleteRecords). Returns at once: the next flushes make this durable and free the disk space,
   * see {@link #startIsPending}.
   */
  public void moveStart(long offset) {
    cuts().moveStart(offset);
  }

  /** Asks for the flushes that bring {@link #durableStart} up to {@link #startOffset}. */
  public void makeStartDurable() {
    points.startMoved();
  }

  /** Whether a flush is due because the start has moved, even if nothing was appended. */
  public boolean startIsPending() {
    return points.startIsPending();
  }

  // ---- age ----

  /**
   * Where the log should start according to its retention settings. Only records below {@code
   * committed} (exclusive) expire. If the whole active segment has expired, it is closed first.
   */
  public long keptFrom(long committed, long wallMs) {
    long kept = retention().keptFrom(committed, wallMs);
    if (kept == body.history().end() && body.active().sizeBytes() > 0) {
      appends().roll();
    }
    return kept;
  }

  /**
   * Closes the active segment if its first batch is old enough for that; returns whether it did.
   */
  public boolean rollIfOld(long wallMs) {
    boolean old = body.active().sizeBytes() > 0 && retention().isOld(body.active(), wallMs);
    if (old) {
      appends().roll();
    }
    return old;
  }

  /** Closes the active segment if it holds {@code offset}; returns whether it did. */
  public boolean rollIfActive(long offset) {
    boolean active = body.active().sizeBytes() > 0 && body.active().base() <= offset;
    if (active) {
      appends().roll();
    }
    return active;
  }

  // ---- compaction ----

  /**
   * How urgent a compaction is, given that everything below {@code committed} (exclusive) is
   * committed: 0 if none is due; larger values first.
   */
  public double worthCompacting(long committed, long wallMs) {
    return compactions().worth(committed, wallMs);
  }

  /**
   * Begins a compaction of everything that may be compacted, if there is any; at most one at a
   * time. For a log without other replicas.
   */
  public Optional<Compaction> beginCompaction(long committed, long wallMs) {
    return beginCompaction(committed, wallMs, Compaction.MOST_KEYS, Long.MAX_VALUE);
  }

  /**
   * As {@link #beginCompaction(long, long)}, but remembers at most {@code mostKeys} keys. The next
   * compaction goes on with the rest.
   *
   * @param cleanedByOthers the lowest {@link #cleanedEnd} of the other replicas; tombstones and
   *     markers from this offset on are kept
   */
  public Optional<Compaction> beginCompaction(
      long committed, long wallMs, int mostKeys, long cleanedByOthers) {
    return compactions().begin(committed, wallMs, mostKeys, purgeGuard.limit(cleanedByOthers));
  }

  /** Keeps replicas consistent when compaction removes tombstones and transaction markers. */
  public PurgeGuard purgeGuard() {
    return purgeGuard;
  }

  /**
   * Installs the compacted segment that is ready; durable on return. Returns false, and ends the
   * compaction, if the log no longer holds the segments that it replaces.
   */
  public boolean swap(Compaction compaction) {
    return compactions().swap(compaction);
  }

  /** Records the end of a compaction. */
  public void compacted(Compaction compaction) {
    compactions().finished(compaction);
  }

  /** Everything below (exclusive) was compacted. */
  public long cleanedEnd() {
    return body.cleanedEnd();
  }

  /**
   * The end (exclusive) of the last segment that was compacted, even if the compaction of others
   * with it did not end before the process did. Its batches may span offsets of several former
   * ones.
   */
  public long lastCompactedEnd() {
    for (int i = body.segments.size() - 1; i >= 0; i--) {
      if (body.segments.get(i).version() > 0) {
        return Math.max(body.endOf(i), body.cleanedEnd());
      }
    }
    return body.cleanedEnd();
  }

  // ---- damage ----

  /** Detection and repair of damage. */
  public LogRepair repair() {
    return new LogRepair(body, reads(), points, compactions());
  }

  // ---- rest ----

  /**
   * Called when the log has been idle for long: frees preallocated disk space and memory, and moves
   * the recovery point to the end if everything is flushed. Appends may continue.
   */
  public void releaseIdleResources() {
    if (!body.settings().preallocate()) {
      body.active().trim();
    }
    points.catchUp();
    body.rest();
  }

  /**
   * Closes the files of segments that were deleted a while ago, which frees their disk space, and
   * of segments that were not used for long. Must not be called during a flush or a compaction, as
   * these may hold the files.
   */
  public void closeDeleted(long nowMs) {
    body.closeUnused(nowMs);
    body.closeDeleted(nowMs);
  }

  /** Flushes everything, so that the next {@link #open} reads nothing, and closes the files. */
  @Override
  public void close() {
    body.active().trim();
    points.finishThrough();
    closeAsItIs();
  }

  /**
   * Closes the log so that the next {@link #open} reads the segment that holds {@code offset} and
   * what follows, finds what is damaged there, and sets it aside.
   */
  public void closeForRecovery(long offset, String damage) {
    new DamageQuarantine(body.disk, body.folder).markThrough(damage);
    points.distrustFrom(body.segments.get(body.indexOf(offset)).base());
    closeAsItIs();
  }

  /**
   * Closes the files without writing anything: the next {@link #open} finds them as after a crash.
   */
  public void closeAsItIs() {
    body.closeAll();
  }
}
