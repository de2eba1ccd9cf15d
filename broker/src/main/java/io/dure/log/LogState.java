package io.dure.log;

import io.dure.base.Check;
import io.dure.base.Disk;
import io.dure.base.DiskFile;
import io.dure.log.format.BatchSpan;
import io.dure.log.format.EpochHistory;
import io.dure.log.format.UnreadableBatch;
import io.dure.log.producer.AbortedReplay;
import io.dure.log.producer.EvictableProducers;
import io.dure.log.producer.PackedProducers;
import io.dure.log.producer.ProducerReplay;
import io.dure.log.producer.ProducerSnapshots;
import io.dure.log.producer.ProducerTable;
import io.dure.log.recovery.EpochFile;
import io.dure.log.recovery.LogRecovery;
import io.dure.log.segment.AbortedIndex;
import io.dure.log.segment.AbortedTxn;
import io.dure.log.segment.DeletedFiles;
import io.dure.log.segment.IndexVerification;
import io.dure.log.segment.LogSlice;
import io.dure.log.segment.Segment;
import io.dure.log.settings.LogSettings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The in-memory state of one log: its segments, epoch history and producers, and data derived from
 * them. {@link PartitionLog} owns it; the classes for reading, truncation and recovery points work
 * on it. Confined to the log's event loop.
 */
public final class LogState {
  private static final int LOADED_SEGMENTS = 4;

  /**
   * The file of a segment that was not used for at least this many milliseconds is closed. Longer
   * than a reader may take over one response: a slower reader would lose its connection at the same
   * records again and again.
   */
  public static final long UNUSED_MS = 180_000;

  /** The same limit while file descriptors are running short. */
  public static final long UNUSED_WHEN_SHORT_MS = 20_000;

  final Disk disk;
  final String folder;
  final List<Segment> segments;
  private final PackedProducers producers;

  /** Absent while the log rests. */
  private Optional<RecentAppends> recent = Optional.empty();

  /** Absent until a large slice is read, and while the log rests. */
  private Optional<RecentWalks> walks = Optional.empty();

  /** Monotonic milliseconds. Without them no walk is reused. */
  private Optional<LongSupplier> time = Optional.empty();

  /**
   * Segments that are no longer in the log. Their files are deleted once a durable recovery point
   * no longer lists them.
   */
  private List<Segment> retired;

  /** Absent while there are none. */
  private Optional<DeletedFiles> deleted = Optional.empty();

  /** See {@link DamagedStretches}. */
  List<Damage> damages = List.of();

  private LogSettings settings;
  private EpochHistory history;
  private long flushedEnd;
  private long visibleStart;
  private long cleanedEnd;
  private long generation;
  private long unusedSinceMs = Long.MIN_VALUE;
  private Optional<UnreadableBatch> unreadable = Optional.empty();
  private boolean unreadableTold;

  LogState(Disk disk, String folder, LogSettings settings, LogRecovery.Result found) {
    this.disk = disk;
    this.folder = folder;
    this.settings = settings;
    this.segments = new ArrayList<>(found.segments());
    this.retired = List.copyOf(found.leftovers());
    this.producers = new PackedProducers(found.producers());
    this.history = found.history();
    this.flushedEnd = found.recoveryPoint().end();
    this.cleanedEnd = found.recoveryPoint().cleanedEnd();
    // A log that was cut because of damage may end below its visible start.
    this.visibleStart =
        Math.clamp(found.recoveryPoint().visibleStart(), history.start(), history.end());
  }

  ProducerTable producers() {
    return producers.table();
  }

  EvictableProducers evictableProducers() {
    return producers;
  }

  /** See {@link ProducerTable#firstUnstable}. */
  long firstUnstable() {
    return producers.firstUnstable();
  }

  ProducerSnapshots snapshots() {
    return new ProducerSnapshots(disk, folder);
  }

  EpochFile epochFile() {
    return new EpochFile(disk, folder);
  }

  DamagedStretches damagedStretches() {
    return new DamagedStretches(this);
  }

  void addRecent(BatchSpan span, Segment segment, int position) {
    if (recent.isEmpty()) {
      recent = Optional.of(new RecentAppends(settings.tailBytes()));
    }
    recent.get().add(span, segment, position);
  }

  /** The recent append that starts exactly at {@code offset}. */
  Optional<RecentAppends.Entry> recentAt(long offset) {
    return recent.flatMap(appends -> appends.startingAt(offset));
  }

  void time(LongSupplier nowMs) {
    time = Optional.of(nowMs);
  }

  /** See {@link RecentWalks#find}. */
  Optional<RecentWalks.Walk> recentWalk(Segment segment, long offset, int maxBytes, long end) {
    return walks.flatMap(
        known -> known.find(segment, offset, maxBytes, end, time.orElseThrow().getAsLong()));
  }

  /**
   * Remembers a slice whose headers were verified, if it is large.
   *
   * @param resumed the walk that verified its first part
   */
  void addWalk(Segment segment, long offset, LogSlice slice, Optional<RecentWalks.Walk> resumed) {
    if (time.isEmpty() || slice.sizeBytes() < RecentWalks.MIN_BYTES) {
      return;
    }
    if (walks.isEmpty()) {
      walks = Optional.of(new RecentWalks());
    }
    long startedMs = resumed.map(RecentWalks.Walk::startedMs).orElseGet(time.get()::getAsLong);
    walks.get().add(new RecentWalks.Walk(segment, offset, slice, startedMs));
  }

  void clearRecent() {
    recent = Optional.empty();
    walks = Optional.empty();
  }

  /** Frees the memory that only appends and reads need. */
  void rest() {
    clearRecent();
    segments.forEach(Segment::unloadIndexes);
    producers.pack();
  }

  LogSettings settings() {
    return settings;
  }

  void settings(LogSettings next) {
    settings = next;
  }

  EpochHistory history() {
    return history;
  }

  void history(EpochHistory next) {
    history = next;
  }

  /**
   * The first offset that readers get (inclusive). It lies within the first batch kept, or at its
   * start.
   */
  long visibleStart() {
    return visibleStart;
  }

  /**
   * Moves the start of the log: the first batch kept begins at {@code batchStart}, and readers
   * start at {@code visible} (inclusive).
   */
  void startAt(long batchStart, long visible) {
    history = history.startAt(batchStart);
    visibleStart = Math.max(visibleStart, visible);
  }

  /** Everything below (exclusive) was compacted. */
  long cleanedEnd() {
    return cleanedEnd;
  }

  void cleanedTo(long end) {
    cleanedEnd = Math.max(cleanedEnd, end);
  }

  /** Everything below (exclusive) is durable. */
  long flushedEnd() {
    return flushedEnd;
  }

  void flushedTo(long end) {
    flushedEnd = Math.max(flushedEnd, end);
  }

  /** The log was cut to {@code end} (exclusive), so no more than that is durable. */
  void cutFlushedTo(long end) {
    flushedEnd = Math.min(flushedEnd, end);
  }

  /** The log restarts empty; its next record has offset {@code start}. */
  void restartedAt(long start) {
    history = EpochHistory.emptyAt(start);
    visibleStart = start;
    cleanedEnd = start;
    flushedEnd = start;
  }

  /** Notes that the records of a batch cannot be unpacked. */
  void unreadable(long offset, String why) {
    if (unreadable.isEmpty()) {
      unreadable = Optional.of(new UnreadableBatch(offset, why));
    }
  }

  /** The first such batch, once. */
  Optional<UnreadableBatch> takeUnreadable() {
    Optional<UnreadableBatch> first = unreadableTold ? Optional.empty() : unreadable;
    unreadableTold |= first.isPresent();
    return first;
  }

  /** How often the log was cut since it was opened. */
  long generation() {
    return generation;
  }

  void nextGeneration() {
    generation++;
  }

  /**
   * Runs a read. If the read finds corruption, runs it again with rebuilt indexes, as an outdated
   * index file may be the cause.
   */
  <T> T reading(Supplier<T> read) {
    return IndexVerification.reading(segments, read);
  }

  /** The transactions whose abort marker is in segment {@code i}. */
  AbortedIndex aborted(int i) {
    return abortedBefore(i, endOf(i));
  }

  /** Adds a transaction whose abort marker was just appended to the active segment. */
  void addAborted(AbortedTxn aborted) {
    reading(() -> abortedBefore(segments.size() - 1, aborted.lastOffset())).add(aborted);
  }

  private AbortedIndex abortedBefore(int i, long end) {
    return AbortedReplay.indexOf(
        segments.get(i), new ProducerReplay(snapshots(), segments, settings), end);
  }

  /**
   * The aborted transactions that a reader of {@code from} (inclusive) to {@code end} (exclusive)
   * has to skip, ordered by first offset; see {@link AbortedTxn}.
   */
  List<AbortedTxn> abortedIn(long from, long end) {
    List<AbortedTxn> found = new ArrayList<>(0);
    for (int i = indexOf(from); i < segments.size(); i++) {
      if (segments.get(i).mayHaveAborted() && aborted(i).collect(from, end, found)) {
        break;
      }
    }
    found.sort(Comparator.comparingLong(AbortedTxn::firstOffset));
    return found;
  }

  Set<Long> bases() {
    return segments.stream().map(Segment::base).collect(Collectors.toSet());
  }

  Segment active() {
    return segments.getLast();
  }

  int indexOfBase(long base) {
    int i = indexOf(base);
    Check.that(
        segments.get(i).base() == base, "no segment %d (nearest %d)", base, segments.get(i).base());
    return i;
  }

  /** Index of the segment that holds, or would hold, {@code offset}. */
  int indexOf(long offset) {
    for (int i = segments.size() - 1; i > 0; i--) {
      if (segments.get(i).base() <= offset) {
        unloadOthers(i);
        return i;
      }
    }
    return 0;
  }

  /** Keeps the indexes of only a few segments in memory. */
  private void unloadOthers(int used) {
    if (segments.size() > LOADED_SEGMENTS && !segments.get(used).hasLoadedIndexes()) {
      for (int i = 0; i < segments.size() - 1; i++) {
        segments.get(i).unloadIndexes();
      }
    }
  }

  /** Where segment {@code i} ends (exclusive). */
  long endOf(int i) {
    return i + 1 < segments.size() ? segments.get(i + 1).base() : history.end();
  }

  /**
   * Segments that are no longer in the log and have unflushed data. As long as a durable recovery
   * point lists them, what follows them is lost in a power cut if they are not whole.
   */
  List<Segment> unflushedRetired() {
    List<Segment> found = new ArrayList<>(0);
    long end = segments.getFirst().base();
    for (int i = retired.size() - 1; i >= 0 && end > flushedEnd; i--) {
      found.addFirst(retired.get(i));
      end = retired.get(i).base();
    }
    return found;
  }

  /** Removes the first segments from the log. Their files are deleted once that is durable. */
  void retire(int count) {
    List<Segment> first = segments.subList(0, count);
    retired = Stream.concat(retired.stream(), first.stream()).toList();
    first.clear();
  }

  /** Closes a file that no segment uses any more, once its readers have had time to finish. */
  void closeLater(DiskFile file) {
    if (deleted.isEmpty()) {
      deleted = Optional.of(new DeletedFiles());
    }
    deleted.get().add(file);
  }

  /** Closes the files of {@link #closeLater} whose time is over. */
  void closeDeleted(long nowMs) {
    if (deleted.isPresent()) {
      deleted.get().close(nowMs);
      deleted = deleted.filter(files -> !files.isEmpty());
    }
  }

  void closeAll() {
    segments.forEach(Segment::closeFile);
    deleted.ifPresent(DeletedFiles::closeAll);
  }

  /**
   * Closes the files of segments that were not used lately; they are opened again when needed. A
   * segment with unflushed data stays open: the system may report a failed write only to
   * descriptors that were open at that time.
   */
  void closeUnused(long nowMs) {
    boolean due =
        unusedSinceMs == Long.MIN_VALUE
            || nowMs - unusedSinceMs >= UNUSED_MS
            || (nowMs - unusedSinceMs >= UNUSED_WHEN_SHORT_MS && !disk.canOpenFiles());
    if (!due) {
      return;
    }
    unusedSinceMs = nowMs;
    for (int i = 0; i < segments.size(); i++) {
      Segment segment = segments.get(i);
      if (!segment.takeUsed() && endOf(i) <= flushedEnd) {
        segment.release().ifPresent(this::closeLater);
      }
    }
  }

  /**
   * Deletes the segment's files; the caller removes it from the log. An open file is closed later,
   * so that current readers can finish.
   */
  void delete(Segment segment) {
    segment.delete();
    segment.release().ifPresent(this::closeLater);
  }

  /** Deletes the removed segments below {@code base}, where a durable recovery point begins. */
  void deleteRetiredBefore(long base) {
    List<Segment> gone = retired.stream().filter(segment -> segment.base() < base).toList();
    if (!gone.isEmpty()) {
      gone.forEach(this::delete);
      retired = List.copyOf(retired.stream().filter(segment -> segment.base() >= base).toList());
      snapshots().deleteBefore(base);
    }
  }
}
