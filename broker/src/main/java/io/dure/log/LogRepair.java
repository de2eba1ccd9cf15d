package io.dure.log;

import io.dure.base.DiskFile;
import io.dure.log.compaction.Compaction;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.BatchSpan;
import io.dure.log.format.EmptyBatch;
import io.dure.log.format.EpochHistory;
import io.dure.log.segment.AbortedIndex;
import io.dure.log.segment.RecoveryPoint;
import io.dure.log.segment.Segment;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Finds damage in the flushed part of a log and repairs it from another replica. Obtained from
 * {@link PartitionLog#repair}. Confined to the log's event loop, except the blocking tasks that it
 * returns.
 */
public final class LogRepair {
  /**
   * Target size of one response to a replica that repairs its log; a larger batch is sent whole.
   */
  private static final int AS_WRITTEN_BYTES = 1 << 20;

  private final LogState body;
  private final LogReader reads;
  private final RecoveryPointManager points;
  private final CompactionPlanner compactions;

  LogRepair(
      LogState body, LogReader reads, RecoveryPointManager points, CompactionPlanner compactions) {
    this.body = body;
    this.reads = reads;
    this.points = points;
    this.compactions = compactions;
  }

  /**
   * Has the recovery point, up to which {@link #scrub} verifies, reach the end of the log: now, or
   * with the next flush if one is under way or due. By itself it moves only when much was written,
   * or nothing for a while.
   *
   * @param flushed whether everything is flushed
   */
  public void moveRecoveryPoint(boolean flushed) {
    if (flushed) {
      points.catchUp();
    } else {
      points.want();
    }
  }

  /**
   * Starts to verify the segment that holds {@code offset}, as far as it lies below the recovery
   * point; empty if none of it does.
   */
  public Optional<SegmentScrub> scrub(long offset) {
    int index = body.indexOf(offset);
    Segment segment = body.segments.get(index);
    RecoveryPoint point = points.last();
    boolean whole = segment.base() < point.last().base();
    if (!whole && (segment.base() > point.last().base() || offset >= point.end())) {
      return Optional.empty();
    }
    return Optional.of(
        new SegmentScrub(
            body,
            segment,
            whole ? segment.sizeBytes() : point.last().sizeBytes(),
            whole ? body.endOf(index) : point.end(),
            !whole));
  }

  /**
   * Records a damaged stretch that a scrub has found. Readers do not get it until it is repaired.
   * Returns false, and does nothing, if the log has changed there since.
   */
  public boolean noteDamage(Damage damage) {
    return body.damagedStretches().add(damage);
  }

  /** Damaged stretches that are not repaired yet. */
  public List<Damage> damages() {
    return body.damagedStretches().all();
  }

  /** The damaged stretches of one segment, which begins at {@code base}; by their positions. */
  public List<Damage> damagesIn(long base) {
    return damages().stream()
        .filter(damage -> damage.segment() == base)
        .sorted(Comparator.comparingInt(Damage::position))
        .toList();
  }

  /**
   * Reads whole batches from {@code from} (inclusive) to at most {@code end} (exclusive), about 1
   * MiB, as the leader wrote them. Empty if this log has compacted them or no longer holds them.
   *
   * @throws io.dure.base.DiskException if they are damaged here, too
   */
  public Optional<BatchSpan> asWritten(long from, long end) {
    return holds(from, end)
            && body.segments.get(body.indexOf(from)).version() == 0
            && hasBatchWithin(from, end)
        ? Optional.of(reads.readSpan(from, AS_WRITTEN_BYTES, end))
        : Optional.empty();
  }

  /**
   * Reads the same range as {@link #asWritten}, also from compacted segments, with the records that
   * compaction has kept.
   */
  public Optional<BatchSpan> asCompacted(long from, long end) {
    if (!holds(from, end)) {
      return Optional.empty();
    }
    if (hasBatchWithin(from, end)) {
      return Optional.of(reads.readSpan(from, AS_WRITTEN_BYTES, end));
    }
    // The range lies in one empty batch that continues past the end. Build one that stops there.
    int epoch = body.history().epochAt(from);
    return Optional.of(
        new BatchSpan(
            EmptyBatch.of(from, end, epoch),
            from,
            end,
            List.of(new EpochHistory.Entry(epoch, from))));
  }

  /** False if the range lies within one empty batch that continues past {@code end}. */
  private boolean hasBatchWithin(long from, long end) {
    return reads.locate(from, AS_WRITTEN_BYTES, end).sizeBytes() > 0;
  }

  private boolean holds(long from, long end) {
    return from >= body.history().start() && end <= body.history().end() && from < end;
  }

  /**
   * Has the log's first batch follow the stretch, if all its records are deleted. Damage may have
   * kept the start from moving that far, and no other replica has these records any more.
   *
   * @return whether the start of the log's history has moved
   */
  public boolean dropIfDeleted(Damage damage) {
    boolean moves =
        body.damagedStretches().contains(damage)
            && damage.end() > body.history().start()
            && damage.end() <= body.visibleStart();
    if (moves) {
      body.startAt(damage.end(), body.visibleStart());
    }
    return moves;
  }

  /**
   * The first offset (inclusive) of a damaged stretch to fetch from another replica. Offsets below
   * the log's start are not needed.
   */
  public long neededFrom(Damage damage) {
    return Math.clamp(body.history().start(), damage.from(), damage.end());
  }

  /**
   * Another replica's batches from {@link #neededFrom} on, after an empty batch of {@code room}
   * bytes for the deleted offsets.
   */
  private ByteBuffer withDeleted(Damage damage, ByteBuffer batches, int room) {
    List<EpochHistory.Entry> epochs = body.history().entries();
    int epoch = epochs.isEmpty() ? 0 : epochs.getFirst().epoch();
    return ByteBuffer.allocate(room + batches.remaining())
        .put(EmptyBatch.of(damage.from(), neededFrom(damage), epoch, room))
        .put(batches.duplicate())
        .flip();
  }

  /**
   * Prepares the repair of a damaged stretch with another replica's batches, which begin at {@link
   * #neededFrom}. The returned task writes and flushes them; it blocks and may run on any thread.
   * Call {@link #mended} after it. Empty if the batches do not fill the stretch exactly, or the log
   * has changed.
   */
  public Optional<Runnable> mending(Damage damage, ByteBuffer batches) {
    int room = damage.sizeBytes() - batches.remaining();
    boolean deleted = neededFrom(damage) > damage.from();
    if (!body.damagedStretches().contains(damage) || (deleted && room < BatchFormat.HEADER_BYTES)) {
      return Optional.empty();
    }
    ByteBuffer bytes = deleted ? withDeleted(damage, batches, room) : batches;
    if (bytes.remaining() != damage.sizeBytes() || !damage.isCoveredBy(bytes, body.history())) {
      return Optional.empty();
    }
    DiskFile file = body.segments.get(body.indexOf(damage.from())).file();
    return Optional.of(() -> {
      file.write(damage.position(), bytes.duplicate());
      file.flush();
    });
  }

  /**
   * What takes the place of a damaged stretch when its segment is rewritten: batches that another
   * replica may have compacted differently, from {@link #neededFrom} on. Empty if they do not hold
   * the same offsets and abort markers, or the log has changed.
   */
  public Optional<SegmentRewrite.Patch> patch(Damage damage, ByteBuffer batches) {
    if (!body.damagedStretches().contains(damage)) {
      return Optional.empty();
    }
    ByteBuffer bytes =
        neededFrom(damage) > damage.from()
            ? withDeleted(damage, batches, BatchFormat.HEADER_BYTES)
            : batches;
    int index = body.indexOf(damage.from());
    AbortedIndex aborted = body.reading(() -> body.aborted(index));
    return damage.isCoveredBy(bytes, body.history())
            && SegmentRewrite.endsAborted(aborted, damage, bytes)
        ? Optional.of(new SegmentRewrite.Patch(damage, bytes))
        : Optional.empty();
  }

  /**
   * Prepares a segment without damage.
   *
   * @param patches for all damaged stretches of the segment, by their positions
   * @return empty if the log has changed, or while the segment is not closed below the recovery
   *     point
   */
  public Optional<SegmentRewrite> rewriting(List<SegmentRewrite.Patch> patches) {
    Damage first = patches.getFirst().damage();
    int index = body.indexOf(first.from());
    Segment segment = body.segments.get(index);
    boolean isWhole =
        damagesIn(first.segment())
            .equals(patches.stream().map(SegmentRewrite.Patch::damage).toList());
    if (!isWhole || segment.base() >= points.lastBase()) {
      return Optional.empty();
    }
    var source =
        new Compaction.Source(segment, segment.file(), body.endOf(index), segment.sizeBytes());
    AbortedIndex aborted = body.reading(() -> body.aborted(index));
    return Optional.of(new SegmentRewrite(body, source, aborted, patches));
  }

  /**
   * Puts the rewritten segment in place; durable on return. Returns false if the log has changed.
   */
  public boolean replace(SegmentRewrite rewrite) {
    return rewrite.patches().stream()
            .allMatch(patch -> body.damagedStretches().contains(patch.damage()))
        && compactions.swap(rewrite.group(), rewrite.written());
  }

  /** Marks the stretch as repaired: readers get it again. */
  public void mended(Damage damage) {
    if (neededFrom(damage) > damage.from() && body.damagedStretches().contains(damage)) {
      // One empty batch has replaced the deleted ones, at which index entries may point.
      body.segments.get(body.indexOf(damage.from())).markIndexesStale();
    }
    body.damagedStretches().mended(damage);
  }
}
