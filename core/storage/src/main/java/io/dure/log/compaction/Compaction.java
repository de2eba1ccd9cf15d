package io.dure.log.compaction;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.log.PartitionLog;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.BatchRecords;
import io.dure.log.format.EmptyBatch;
import io.dure.log.format.EpochHistory;
import io.dure.log.format.UnreadableBatch;
import io.dure.log.producer.RememberedBatches;
import io.dure.log.producer.TransactionScan;
import io.dure.log.segment.AbortedTxn;
import io.dure.log.segment.BatchReader;
import io.dure.log.segment.Segment;
import io.dure.log.settings.LogSettings;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.record.internal.Record;

/**
 * A single compaction of a log. It finds the last offset of each key in the segments that were
 * never cleaned, and then rewrites all segments from the log's start up to there, merging small
 * ones. Created by {@link PartitionLog#beginCompaction}. {@link #work} blocks briefly on each call
 * and may run on any thread, but not concurrently. When a segment is ready, the log's event loop
 * installs it with {@link PartitionLog#swap}.
 *
 * <pre>
 *   Finding keys ─▶ Writing a group ─▶ Ready ── swap ─▶ Writing the next … ─▶ Done
 * </pre>
 *
 * <p>All source segments are closed, flushed and committed, so they are never truncated.
 */
public final class Compaction {
  /** The number of bytes read by one call to {@link #work}. */
  private static final int STEP_BYTES = 1 << 20;

  /**
   * The maximum number of keys tracked at a time. If there are more, the compaction stops early and
   * the next compaction continues.
   */
  public static final int MAX_KEYS = 700_000;

  /** Returns the number of keys whose table uses at most about 5% of the heap. */
  public static int maxKeys(long heapBytes) {
    return Math.clamp(heapBytes / 1_400, 1, MAX_KEYS);
  }

  /** A source segment as of the start of the compaction. */
  public record Source(Segment segment, DiskFile file, long end, int sizeBytes) {
    public long base() {
      return segment.base();
    }
  }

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
   * @param purgeLimit tombstones and markers are removed only below this offset (exclusive)
   */
  public record Start(
      Disk disk,
      String directory,
      LogSettings settings,
      List<Source> sources,
      long cleanedEnd,
      EpochHistory history,
      List<AbortedTxn> aborted,
      Map<Long, RememberedBatches> producers,
      long wallMs,
      int maxKeys,
      long purgeLimit) {}

  /**
   * Indicates that a source batch cannot be read. This fails only the compaction, whereas a failed
   * write or flush takes the log offline.
   */
  private static final class Unreadable extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Unreadable(DiskException cause) {
      super(cause.getMessage(), cause);
    }
  }

  private final Start start;
  private final KeyOffsets keys;
  private final TransactionScan seenForKeys;
  private final List<Source> dirty = new ArrayList<>();
  private List<Group> groups = List.of();
  private long keysEnd;
  private boolean keysFound;
  private int sourceAt;
  private int groupAt;
  private Optional<BatchReader> reader = Optional.empty();
  private Optional<CompactionFilter> filter = Optional.empty();
  private Optional<SegmentWriter> writer = Optional.empty();
  private boolean ready;
  private boolean changed;
  private boolean done;
  private Optional<String> failure = Optional.empty();

  /** Base offset of the segment that is being read. */
  private long reading;

  private Optional<UnreadableBatch> unreadable = Optional.empty();

  /**
   * The keys of the current batch. They are all ignored if any of its records cannot be decoded.
   */
  private final List<KeyOffsets.Entry> notedKeys = new ArrayList<>();

  public Compaction(Start start) {
    this.start = start;
    this.keys = new KeyOffsets(start.maxKeys());
    this.seenForKeys = new TransactionScan(start.aborted());
    for (Source source : start.sources()) {
      if (source.end() > start.cleanedEnd()) {
        dirty.add(source);
      }
    }
    this.keysEnd = start.sources().getLast().end();
  }

  /**
   * Performs a bounded amount of work, blocking on disk I/O. Must not be called while {@link
   * #isReady} is true.
   */
  public void work() {
    try {
      if (keysFound) {
        write();
      } else {
        findKeys();
      }
    } catch (Unreadable e) {
      failure = Optional.of(String.valueOf(e.getMessage()));
      done = true;
    }
  }

  /** Returns whether a segment is waiting to be installed by the log. */
  public boolean isReady() {
    return ready;
  }

  public boolean isDone() {
    return done;
  }

  /**
   * Returns the reason a source segment could not be read, if the compaction failed. Segments that
   * have not been replaced yet are unchanged.
   */
  public Optional<String> failure() {
    return failure;
  }

  /** Returns the base offset of the segment that could not be read, if the compaction failed. */
  public long failedSegment() {
    return reading;
  }

  /**
   * Returns the first dirty batch whose records cannot be decoded. Such batches are retained
   * unchanged.
   */
  public Optional<UnreadableBatch> unreadable() {
    return unreadable;
  }

  /** Returns whether all groups have been processed. */
  public boolean isComplete() {
    return keysFound && groupAt == groups.size();
  }

  /** Returns the offset (exclusive) up to which the log is clean once the compaction completes. */
  public long end() {
    return keysEnd;
  }

  /**
   * Returns the offset (exclusive) below which tombstones and markers may have been removed from
   * the segments written so far, or 0 if none were removed.
   */
  public long purgedEnd() {
    return filter.filter(CompactionFilter::hasPurged).isPresent() ? start.purgeLimit() : 0;
  }

  // ---- keys ----

  private void findKeys() {
    int budget = STEP_BYTES;
    while (budget > 0 && sourceAt < dirty.size()) {
      Source source = dirty.get(sourceAt);
      BatchReader batches = readerOf(source);
      while (budget > 0 && batches.hasMore()) {
        ByteBuffer batch = nextOf(batches);
        budget -= batch.remaining();
        if (keys.isFull()) {
          keysEnd = BatchFormat.baseOffset(batch, 0);
          sourceAt = dirty.size();
          reader = Optional.empty();
          break;
        }
        if (BatchFormat.endOffset(batch, 0) > start.cleanedEnd()) {
          noteKeys(batch);
        }
      }
      if (reader.isPresent() && !batches.hasMore()) {
        sourceAt++;
        reader = Optional.empty();
      }
    }
    if (sourceAt >= dirty.size()) {
      keysFound = true;
      sourceAt = 0;
      groups = grouped();
      done = groups.isEmpty();
      filter =
          Optional.of(
              new CompactionFilter(
                  keys,
                  keysEnd,
                  start.purgeLimit(),
                  new TransactionScan(start.aborted()),
                  start.producers(),
                  start.wallMs(),
                  start.settings().compactionSettings().tombstoneMs()));
    }
  }

  private void noteKeys(ByteBuffer batch) {
    long lastOffset = BatchFormat.endOffset(batch, 0) - 1;
    long producer = BatchFormat.producerId(batch, 0);
    if (BatchFormat.isControl(batch, 0)) {
      seenForKeys.onMarkerRead(lastOffset, producer);
    } else if (!seenForKeys.onBatchRead(
        lastOffset, producer, BatchFormat.isTransactional(batch, 0))) {
      notedKeys.clear();
      Optional<String> flaw =
          BatchRecords.read(batch, 0, BatchRecords.Extent.WHOLE_RECORDS, this::noteKey);
      if (flaw.isEmpty()) {
        notedKeys.forEach(keys::put);
      } else if (unreadable.isEmpty()) {
        unreadable = Optional.of(new UnreadableBatch(BatchFormat.baseOffset(batch, 0), flaw.get()));
      }
    }
  }

  private boolean noteKey(Record record) {
    if (record.hasKey()) {
      notedKeys.add(keys.entry(record.key(), record.offset()));
    }
    return true;
  }

  private static ByteBuffer nextOf(BatchReader batches) {
    try {
      return batches.next();
    } catch (DiskException e) {
      throw new Unreadable(e);
    }
  }

  private BatchReader readerOf(Source source) {
    reading = source.base();
    if (reader.isEmpty()) {
      reader =
          Optional.of(
              new BatchReader(
                  source.file(), 0, source.sizeBytes(), source.base(), start.history()));
    }
    return reader.get();
  }

  /** Groups adjacent segments that fit into a single segment. */
  private List<Group> grouped() {
    List<Group> found = new ArrayList<>();
    List<Source> group = new ArrayList<>();
    long bytes = 0;
    for (Source source : start.sources()) {
      if (source.base() >= keysEnd) {
        break;
      }
      boolean fits =
          bytes + source.sizeBytes() <= start.settings().segmentBytes()
              && (group.isEmpty() || source.end() - group.getFirst().base() <= Integer.MAX_VALUE);
      if (!group.isEmpty() && !fits) {
        found.add(new Group(List.copyOf(group)));
        group.clear();
        bytes = 0;
      }
      group.add(source);
      bytes += source.sizeBytes();
    }
    if (!group.isEmpty()) {
      found.add(new Group(List.copyOf(group)));
    }
    return List.copyOf(found);
  }

  // ---- writing ----

  private void write() {
    Group group = groups.get(groupAt);
    if (writer.isEmpty()) {
      writer =
          Optional.of(new SegmentWriter(start.disk(), start.directory(), group, start.settings()));
      changed = group.sources().size() > 1;
    }
    SegmentWriter to = writer.get();
    int budget = STEP_BYTES;
    while (budget > 0 && sourceAt < group.sources().size()) {
      BatchReader batches = readerOf(group.sources().get(sourceAt));
      while (budget > 0 && batches.hasMore()) {
        ByteBuffer batch = nextOf(batches);
        budget -= batch.remaining();
        ByteBuffer left = filter.orElseThrow().apply(batch);
        changed |= !left.equals(batch) && !EmptyBatch.is(batch, 0);
        to.append(batch, left);
      }
      if (!batches.hasMore()) {
        sourceAt++;
        reader = Optional.empty();
      }
    }
    if (sourceAt == group.sources().size()) {
      if (changed) {
        to.finish();
        ready = true;
      } else {
        to.abandon();
        nextGroup();
      }
    }
  }

  public Group group() {
    return groups.get(groupAt);
  }

  /** Returns the segment that replaces {@link #group}. */
  public SegmentWriter written() {
    return writer.orElseThrow();
  }

  /** Called after the log has installed the compacted segment. */
  public void swapped() {
    ready = false;
    nextGroup();
  }

  /** Aborts the compaction because the log no longer contains the source segments or is closing. */
  public void abandon() {
    writer.ifPresent(SegmentWriter::abandon);
    ready = false;
    done = true;
  }

  private void nextGroup() {
    writer = Optional.empty();
    sourceAt = 0;
    groupAt++;
    done = groupAt == groups.size();
  }
}
