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
 * One compaction of one log. It finds the last offset of each key in the segments that were never
 * cleaned, and then rewrites all segments from the log's start up to there, merging small ones.
 * Created by {@link PartitionLog#beginCompaction}. {@link #work} blocks for a moment at a time and
 * may run on any thread, one at a time. When a segment is ready, the log's event loop installs it
 * with {@link PartitionLog#swap}.
 *
 * <pre>
 *   Finding keys ─▶ Writing a group ─▶ Ready ── swap ─▶ Writing the next … ─▶ Done
 * </pre>
 *
 * <p>All source segments are closed, flushed and committed, so none of them is ever cut.
 */
public final class Compaction {
  /** How many bytes one call of {@link #work} reads. */
  private static final int TURN_BYTES = 1 << 20;

  /**
   * The most keys remembered at a time. With more, the compaction ends early and the next one goes
   * on.
   */
  public static final int MOST_KEYS = 700_000;

  /** The number of keys whose table takes at most about 5 % of the heap. */
  public static int maxKeys(long heapBytes) {
    return Math.clamp(heapBytes / 1_400, 1, MOST_KEYS);
  }

  /** A segment to be read, as it was when the compaction began. */
  public record Source(Segment segment, DiskFile file, long end, int sizeBytes) {
    public long base() {
      return segment.base();
    }
  }

  /** Neighbouring segments that are merged into one. */
  public record Group(List<Source> sources) {
    long base() {
      return sources.getFirst().base();
    }

    public long end() {
      return sources.getLast().end();
    }
  }

  /**
   * The state of the log when the compaction began.
   *
   * @param purgeLimit tombstones and markers are removed only below this offset (exclusive)
   */
  public record Start(
      Disk disk,
      String folder,
      LogSettings settings,
      List<Source> sources,
      long cleanedEnd,
      EpochHistory history,
      List<AbortedTxn> aborted,
      Map<Long, RememberedBatches> producers,
      long wallMs,
      int mostKeys,
      long purgeLimit) {}

  /**
   * A source batch cannot be read. This ends only the compaction, while a failed write or flush
   * puts the log out of use.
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

  /** Of the batch that is being read. None count if some of its records cannot be unpacked. */
  private final List<KeyOffsets.Entry> notedKeys = new ArrayList<>();

  public Compaction(Start start) {
    this.start = start;
    this.keys = new KeyOffsets(start.mostKeys());
    this.seenForKeys = new TransactionScan(start.aborted());
    for (Source source : start.sources()) {
      if (source.end() > start.cleanedEnd()) {
        dirty.add(source);
      }
    }
    this.keysEnd = start.sources().getLast().end();
  }

  /**
   * Does a bounded part of the work; blocks for the disk. Must not be called while {@link
   * #isReady}.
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

  /** Whether a segment waits to be installed by the log. */
  public boolean isReady() {
    return ready;
  }

  public boolean isDone() {
    return done;
  }

  /**
   * Why a source could not be read, if the compaction failed. Segments not yet replaced stay as
   * they are.
   */
  public Optional<String> failure() {
    return failure;
  }

  /** The base offset of the segment that could not be read, if the compaction failed. */
  public long failedIn() {
    return reading;
  }

  /**
   * The first batch not cleaned before whose records cannot be unpacked. Such batches are kept as
   * they are.
   */
  public Optional<UnreadableBatch> unreadable() {
    return unreadable;
  }

  /** Whether all groups have been processed. */
  public boolean isComplete() {
    return keysFound && groupAt == groups.size();
  }

  /** The log is clean below this offset (exclusive) once the compaction is complete. */
  public long end() {
    return keysEnd;
  }

  /**
   * The segments written so far may lack tombstones and markers below this offset (exclusive); 0 if
   * none was removed.
   */
  public long purgedEnd() {
    return filter.filter(CompactionFilter::hasPurged).isPresent() ? start.purgeLimit() : 0;
  }

  // ---- keys ----

  private void findKeys() {
    int budget = TURN_BYTES;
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
      seenForKeys.endsNothing(lastOffset, producer);
    } else if (!seenForKeys.isAborted(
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

  /** Groups neighbouring segments that fit into one. */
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
          Optional.of(new SegmentWriter(start.disk(), start.folder(), group, start.settings()));
      changed = group.sources().size() > 1;
    }
    SegmentWriter to = writer.get();
    int budget = TURN_BYTES;
    while (budget > 0 && sourceAt < group.sources().size()) {
      BatchReader batches = readerOf(group.sources().get(sourceAt));
      while (budget > 0 && batches.hasMore()) {
        ByteBuffer batch = nextOf(batches);
        budget -= batch.remaining();
        ByteBuffer left = filter.orElseThrow().apply(batch);
        changed |= !left.equals(batch) && !EmptyBatch.is(batch, 0);
        to.take(batch, left);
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

  /** The segment that replaces {@link #group}. */
  public SegmentWriter written() {
    return writer.orElseThrow();
  }

  /** The log has installed the segment that was ready. */
  public void swapped() {
    ready = false;
    nextGroup();
  }

  /** Gives up, because the log no longer holds the sources or is being closed. */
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
