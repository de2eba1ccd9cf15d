package io.dure.log.compaction;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.log.PartitionLog;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.EpochHistory;
import io.dure.log.format.StoredRecords;
import io.dure.log.format.UnreadableBatch;
import io.dure.log.producer.RememberedBatches;
import io.dure.log.segment.AbortedView;
import io.dure.log.segment.Segment;
import io.dure.log.settings.LogSettings;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A single compaction of a log. It finds the superseded records ({@link KeySearch}), and then
 * rewrites each segment that changes, merging small ones ({@link GroupRewrite}). Created by {@link
 * PartitionLog#beginCompaction}. {@link #work} blocks briefly on each call and may run on any
 * thread, but not concurrently. When a segment is ready, the log's event loop installs it with
 * {@link PartitionLog#swap}.
 *
 * <pre>
 *   Finding keys ─▶ Writing a group ─▶ Ready ── swap ─▶ Writing the next … ─▶ Done
 * </pre>
 *
 * <p>All source segments are closed, flushed and committed, so they are never truncated.
 */
public final class Compaction {
  /** The cost of one call to {@link #work}. The unit is the cost of reading one byte. */
  static final long STEP_COST = 16 << 20;

  /** The cost of decoding or sorting one record. */
  static final long RECORD_COST = 128;

  private static final int MIN_RECORD_BYTES = 7;

  /** A source segment as of the start of the compaction. */
  public record Source(Segment segment, long end, int sizeBytes) {
    public long base() {
      return segment.base();
    }
  }

  /**
   * The aborted transactions of a segment as of the start of the compaction.
   *
   * @param changes the value of {@link Segment#changes} at that time
   */
  public record Aborted(Segment segment, long changes, AbortedView view) {}

  /** Adjacent segments that are merged into one. */
  public record Group(List<Source> sources) {
    long base() {
      return sources.getFirst().base();
    }

    public long end() {
      return sources.getLast().end();
    }
  }

  /**
   * The state of the log at the start of the compaction.
   *
   * @param startOffset the log start offset
   * @param aborted the indexes of aborted transactions, from the first source to the end of the log
   * @param purgeLimit tombstones and markers are removed only below this offset (exclusive)
   */
  public record Start(
      Disk disk,
      String directory,
      LogSettings settings,
      List<Source> sources,
      long startOffset,
      long cleanedEnd,
      EpochHistory history,
      List<Aborted> aborted,
      Map<Long, RememberedBatches> producers,
      long wallMs,
      CompactionLimits limits,
      long purgeLimit) {
    /** Returns whether the tombstones or the marker of a batch have expired on all replicas. */
    boolean mayPurge(ByteBuffer batch) {
      return BatchFormat.hasDeleteHorizon(batch, 0)
          && BatchFormat.baseTimestamp(batch, 0) <= wallMs
          && BatchFormat.endOffset(batch, 0) <= purgeLimit;
    }
  }

  private final Start start;
  private final AbortedTransactions aborted;
  private final StoredRecords records = new StoredRecords();
  private final KeySearch search;

  /** The sources that have been neither replaced, found unchanged nor deleted. */
  private final ArrayDeque<Source> remaining;

  private long firstBase;
  private Optional<CompactionFilter> filter = Optional.empty();
  private Optional<GroupRewrite> rewrite = Optional.empty();
  private boolean ready;
  private boolean stopped;
  private Optional<SourceReader.Unreadable> failure = Optional.empty();

  public Compaction(Start start) {
    this.start = start;
    this.aborted = new AbortedTransactions(start);
    this.search = new KeySearch(start, aborted, records);
    this.remaining = new ArrayDeque<>(start.sources());
  }

  /** Returns a batch's number of records, limited to the number that can be decoded. */
  static int recordsOf(ByteBuffer batch) {
    long bytes =
        BatchFormat.codec(batch, 0) == 0 ? batch.remaining() : StoredRecords.maxBytes(batch, 0);
    return (int) Math.clamp(BatchFormat.count(batch, 0), 0L, bytes / MIN_RECORD_BYTES);
  }

  static long costOf(ByteBuffer batch) {
    return batch.remaining() + recordsOf(batch) * RECORD_COST;
  }

  /**
   * Performs a bounded amount of work, blocking on disk I/O. Must not be called while {@link
   * #isReady} is true.
   *
   * @throws DiskException if a new or temporary file fails; for a source, see {@link #failure}
   */
  public void work() {
    try {
      if (search.isDone()) {
        write();
      } else {
        search();
      }
    } catch (SourceReader.Unreadable e) {
      failure = Optional.of(e);
    }
  }

  private void search() {
    for (long cost = 0; cost < STEP_COST && !search.isDone() && !isDone(); ) {
      cost += aborted.isLoaded() ? search.advance(firstBase) : aborted.load();
      cost += records.takeDecompressedBytes();
    }
  }

  private void write() {
    if (filter.isEmpty()) {
      abandonRewrite();
      filter =
          Optional.of(new CompactionFilter(start, records, search.result(), end(), aborted.scan()));
    }
    if (rewrite.isEmpty()) {
      rewrite = Optional.of(new GroupRewrite(start, nextGroup(), filter.get()));
    }
    GroupRewrite current = rewrite.get();
    for (long cost = 0; cost < STEP_COST && current.hasMore(); ) {
      cost += current.advance() + records.takeDecompressedBytes();
    }
    if (current.hasMore()) {
      return;
    }
    if (current.writer().isPresent()) {
      written().finish();
      ready = true;
    } else {
      endGroup();
    }
  }

  /** Returns the next adjacent segments that fit into a single one. */
  private Group nextGroup() {
    List<Source> group = new ArrayList<>();
    long bytes = 0;
    for (Source source : remaining) {
      bytes += source.sizeBytes();
      boolean fits =
          bytes <= start.settings().segmentBytes()
              && source.end() - remaining.element().base() <= Integer.MAX_VALUE;
      if (!group.isEmpty() && (!fits || source.base() >= end())) {
        break;
      }
      group.add(source);
    }
    return new Group(List.copyOf(group));
  }

  /**
   * Continues without the segments that the log has deleted from its start, as if the compaction
   * had begun afterwards. Otherwise retention could keep a long compaction from ever completing.
   *
   * @param base the base offset of the log's first segment
   */
  public void skipTo(long base) {
    firstBase = base;
    failure = failure.filter(it -> it.segment >= base);
    while (!remaining.isEmpty() && remaining.element().end() <= base) {
      remaining.remove();
      filter = Optional.empty(); // it would miss the markers in the skipped batches
      ready = false;
    }
  }

  /** Returns the last source, unless it has been processed or deleted. */
  public Optional<Source> lastSource() {
    return Optional.ofNullable(remaining.peekLast());
  }

  /** Returns whether a segment is waiting to be installed by the log. */
  public boolean isReady() {
    return ready;
  }

  /** Returns whether the compaction has ended. It must then be {@linkplain #close closed}. */
  public boolean isDone() {
    return stopped || failure.isPresent() || corruptIndex().isPresent() || isComplete();
  }

  /**
   * Returns the reason a source segment could not be read, if the compaction failed. Segments that
   * have not been replaced yet are unchanged.
   */
  public Optional<String> failure() {
    return failure.map(it -> String.valueOf(it.getMessage()));
  }

  /** Returns the base offset of the segment that could not be read, if the compaction failed. */
  public long failedSegment() {
    return failure.orElseThrow().segment;
  }

  /**
   * Returns the first batch that was retained because its records cannot be decoded or rewritten.
   * No tombstone after it was purged.
   */
  public Optional<UnreadableBatch> unreadable() {
    return filter.flatMap(CompactionFilter::unreadable);
  }

  /** Returns the index that has ended the compaction, because it is corrupt or has changed. */
  public Optional<Aborted> corruptIndex() {
    return aborted.corrupt();
  }

  /** Returns whether all groups have been processed. */
  public boolean isComplete() {
    return remaining.isEmpty() || remaining.element().base() >= end();
  }

  /** Returns the offset (exclusive) up to which the log is clean once the compaction completes. */
  public long end() {
    return search.end();
  }

  /**
   * Returns the offset (exclusive) below which tombstones and markers may have been removed from
   * the segment that is ready, or 0 if none were removed.
   */
  public long purgedEnd() {
    return filter.filter(CompactionFilter::hasPurged).isPresent() ? start.purgeLimit() : 0;
  }

  public Group group() {
    return rewrite.orElseThrow().group();
  }

  /** Returns the segment that replaces {@link #group}. */
  public SegmentWriter written() {
    return rewrite.flatMap(GroupRewrite::writer).orElseThrow();
  }

  /** Moves on to the next group. A segment that was ready belongs to the log from now on. */
  public void endGroup() {
    group().sources().forEach(_ -> remaining.remove());
    rewrite = Optional.empty();
    ready = false;
  }

  /** Ends the compaction, because the log no longer contains its sources. */
  public void stop() {
    stopped = true;
    ready = false;
    failure = Optional.empty();
  }

  /** Deletes the temporary files and any unfinished segment. Blocks while the device frees them. */
  public void close() {
    stopped = true;
    ready = false;
    try (aborted;
        records;
        search) {
      abandonRewrite();
    }
  }

  private void abandonRewrite() {
    Optional<GroupRewrite> unfinished = rewrite;
    rewrite = Optional.empty();
    unfinished.ifPresent(GroupRewrite::abandon);
  }
}
