package io.dure.log;

import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.log.compaction.Compaction;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.BatchSpan;
import io.dure.log.format.EmptyBatch;
import io.dure.log.format.EpochHistory;
import io.dure.log.segment.AbortedTxn;
import io.dure.log.segment.AbortedView;
import io.dure.log.segment.RecoveryPoint;
import io.dure.log.segment.Segment;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Finds damage in the flushed part of a log and repairs it from another replica. Obtained from
 * {@link PartitionLog#repair}. Confined to the log's event loop, except for the blocking tasks that
 * it returns.
 */
public final class LogRepair {
  /**
   * The target size of a response to a replica that is repairing its log. A larger batch is sent in
   * full.
   */
  private static final int AS_WRITTEN_BYTES = 1 << 20;

  private final LogState logState;
  private final LogReader reads;
  private final RecoveryPointManager points;
  private final CompactionPlanner compactions;

  LogRepair(
      LogState logState,
      LogReader reads,
      RecoveryPointManager points,
      CompactionPlanner compactions) {
    this.logState = logState;
    this.reads = reads;
    this.points = points;
    this.compactions = compactions;
  }

  /**
   * Advances the recovery point, which limits what {@link #scrub} verifies, to the log end offset.
   * This happens immediately, or with the next flush if one is in progress or due. Otherwise the
   * recovery point advances only after a large amount of data has been written or the log has been
   * idle.
   *
   * @param flushed whether the entire log is flushed
   */
  public void moveRecoveryPoint(boolean flushed) {
    if (flushed) {
      points.catchUp();
    } else {
      points.requestRecoveryPoint();
    }
  }

  /**
   * Starts verifying the part of the segment containing {@code offset} that is below the recovery
   * point. Returns empty if there is no such part.
   */
  public Optional<SegmentScrub> scrub(long offset) {
    int index = logState.indexOf(offset);
    Segment segment = logState.segments.get(index);
    RecoveryPoint point = points.last();
    boolean whole = segment.base() < point.last().base();
    if (!whole && (segment.base() > point.last().base() || offset >= point.end())) {
      return Optional.empty();
    }
    return Optional.of(
        new SegmentScrub(
            logState,
            segment,
            whole ? segment.sizeBytes() : point.last().sizeBytes(),
            whole ? logState.endOf(index) : point.end(),
            !whole));
  }

  /**
   * Records a damaged range found by a scrub. The range is not returned to readers until it is
   * repaired. Returns false and does nothing if the range is known, or has changed since the scrub.
   */
  public boolean recordDamage(Damage damage) {
    return logState.damagedRanges().add(damage);
  }

  /** Makes reads of the range fail as {@linkplain DiskException#isUnrepairable unrepairable}. */
  public void markUnrepairable(Damage damage) {
    logState.damagedRanges().markUnrepairable(damage);
  }

  public boolean hasUnrepairable() {
    return damages().stream().anyMatch(logState.unrepairable::contains);
  }

  /** Returns the damaged ranges that have not been repaired yet. */
  public List<Damage> damages() {
    return logState.damagedRanges().all();
  }

  /**
   * Returns the damaged ranges of the segment with base offset {@code base}, ordered by position.
   */
  public List<Damage> damagesIn(long base) {
    return damages().stream()
        .filter(damage -> damage.segment() == base)
        .sorted(Comparator.comparingInt(Damage::position))
        .toList();
  }

  /**
   * Reads about 1 MiB of complete batches from {@code from} (inclusive) to at most {@code end}
   * (exclusive), as the leader wrote them. Returns empty if this log has compacted them or no
   * longer contains them.
   *
   * @throws io.dure.base.DiskException if they are also corrupt in this log
   */
  public Optional<BatchSpan> readAsWritten(long from, long end) {
    return containsRange(from, end)
            && logState.segments.get(logState.indexOf(from)).version() == 0
            && hasBatchWithin(from, end)
        ? Optional.of(reads.readSpan(from, AS_WRITTEN_BYTES, end))
        : Optional.empty();
  }

  /**
   * Reads the same range as {@link #readAsWritten}, but includes compacted segments, returning the
   * records that compaction retained.
   */
  public Optional<BatchSpan> readAsCompacted(long from, long end) {
    if (!containsRange(from, end)) {
      return Optional.empty();
    }
    if (hasBatchWithin(from, end)) {
      return Optional.of(reads.readSpan(from, AS_WRITTEN_BYTES, end));
    }
    // The range is inside a single empty batch that extends past the end. Build a batch that stops
    // at the end.
    int epoch = logState.history().epochAt(from);
    return Optional.of(
        new BatchSpan(
            EmptyBatch.of(from, end, epoch),
            from,
            end,
            List.of(new EpochHistory.Entry(epoch, from))));
  }

  /** Returns false if the range is inside a single empty batch that extends past {@code end}. */
  private boolean hasBatchWithin(long from, long end) {
    return reads.locate(from, AS_WRITTEN_BYTES, end).sizeBytes() > 0;
  }

  private boolean containsRange(long from, long end) {
    return from >= logState.history().start() && end <= logState.history().end() && from < end;
  }

  /**
   * Moves the start of the log past the range if all of its records have been deleted. The damage
   * may have prevented the start from moving that far, and no other replica still has these
   * records.
   *
   * @return whether the start of the log's history moved
   */
  public boolean dropIfDeleted(Damage damage) {
    boolean moves =
        logState.damagedRanges().contains(damage)
            && damage.end() > logState.history().start()
            && damage.end() <= logState.visibleStart();
    if (moves) {
      logState.startAt(damage.end(), logState.visibleStart());
    }
    return moves;
  }

  /**
   * Returns the first offset (inclusive) of a damaged range to fetch from another replica. Offsets
   * below the log start offset are not needed.
   */
  public long neededFrom(Damage damage) {
    return Math.clamp(logState.history().start(), damage.from(), damage.end());
  }

  /**
   * Returns another replica's batches, which start at {@link #neededFrom}, preceded by an empty
   * batch of {@code room} bytes that covers the deleted offsets.
   */
  private ByteBuffer withDeleted(Damage damage, ByteBuffer batches, int room) {
    List<EpochHistory.Entry> epochs = logState.history().entries();
    int epoch = epochs.isEmpty() ? 0 : epochs.getFirst().epoch();
    return ByteBuffer.allocate(room + batches.remaining())
        .put(EmptyBatch.of(damage.from(), neededFrom(damage), epoch, room))
        .put(batches.duplicate())
        .flip();
  }

  /**
   * Prepares to repair a damaged range with another replica's batches, which start at {@link
   * #neededFrom}. The returned task writes and flushes them; it blocks and may run on any thread.
   * Call {@link #markRepaired} afterward. Returns empty if the batches do not fill the range
   * exactly or the log has changed.
   */
  public Optional<Runnable> prepareRepair(Damage damage, ByteBuffer batches) {
    int room = damage.sizeBytes() - batches.remaining();
    boolean deleted = neededFrom(damage) > damage.from();
    if (!logState.damagedRanges().contains(damage)
        || (deleted && room < BatchFormat.HEADER_BYTES)) {
      return Optional.empty();
    }
    ByteBuffer bytes = deleted ? withDeleted(damage, batches, room) : batches;
    if (bytes.remaining() != damage.sizeBytes() || !damage.isCoveredBy(bytes, logState.history())) {
      return Optional.empty();
    }
    logState.pinned = logState.pinned.filter(_ -> !deleted); // it may need the deleted records
    DiskFile file = logState.segments.get(logState.indexOf(damage.from())).file();
    return Optional.of(() -> {
      file.write(damage.position(), bytes.duplicate());
      file.flush();
    });
  }

  /**
   * Returns the replacement for a damaged range when its segment is rewritten. The batches start at
   * {@link #neededFrom} and come from another replica, which may have compacted them differently.
   * Returns empty if they do not contain the same offsets and abort markers, or if the log has
   * changed.
   */
  public Optional<SegmentRewrite.Patch> patch(Damage damage, ByteBuffer batches) {
    if (!logState.damagedRanges().contains(damage)) {
      return Optional.empty();
    }
    ByteBuffer bytes =
        neededFrom(damage) > damage.from()
            ? withDeleted(damage, batches, BatchFormat.HEADER_BYTES)
            : batches;
    List<AbortedTxn> aborted = logState.abortedIn(damage.from(), damage.end(), Integer.MAX_VALUE);
    return damage.isCoveredBy(bytes, logState.history())
            && SegmentRewrite.containsAbortMarkers(aborted, damage, bytes)
        ? Optional.of(new SegmentRewrite.Patch(damage, bytes))
        : Optional.empty();
  }

  /**
   * Prepares the batches that stand for damaged ranges of one segment whose records are given up.
   *
   * @param found the patches for the segment's other damaged ranges
   */
  public LostRanges prepareLoss(List<Damage> lost, List<SegmentRewrite.Patch> found) {
    return new LostRanges(logState, lost, found);
  }

  /** Returns whether the segment of a damaged range is closed and below the recovery point. */
  public boolean isRewritable(Damage damage) {
    return damage.segment() < points.lastBase();
  }

  /**
   * Prepares to rewrite a segment without its damaged ranges.
   *
   * @param patches the patches for all damaged ranges of the segment, ordered by position
   * @return empty if the log has changed, or if the segment is not yet closed and below the
   *     recovery point
   */
  public Optional<SegmentRewrite> prepareRewrite(List<SegmentRewrite.Patch> patches) {
    Damage first = patches.getFirst().damage();
    int index = logState.indexOf(first.from());
    Segment segment = logState.segments.get(index);
    boolean isWhole =
        damagesIn(first.segment())
            .equals(patches.stream().map(SegmentRewrite.Patch::damage).toList());
    if (!isWhole || !isRewritable(first)) {
      return Optional.empty();
    }
    var source = new Compaction.Source(segment, logState.endOf(index), segment.sizeBytes());
    AbortedView aborted = logState.verifiedAborted(index);
    return Optional.of(new SegmentRewrite(logState, source, aborted, patches));
  }

  /**
   * Installs the rewritten segment. The change is durable on return. Returns false if the log has
   * changed.
   */
  public boolean replace(SegmentRewrite rewrite) {
    return rewrite.patches().stream()
            .allMatch(patch -> logState.damagedRanges().contains(patch.damage()))
        && compactions.swap(rewrite.group(), rewrite.written());
  }

  /** Marks the range as repaired, which makes it readable again. */
  public void markRepaired(Damage damage) {
    if (neededFrom(damage) > damage.from() && logState.damagedRanges().contains(damage)) {
      // A single empty batch has replaced the deleted batches, which index entries may still
      // reference.
      logState.segments.get(logState.indexOf(damage.from())).indexes().markStale();
    }
    logState.damagedRanges().markRepaired(damage);
  }
}
