package io.dure.log;

import io.dure.base.Check;
import io.dure.base.Disk;
import io.dure.base.DiskFile;
import io.dure.log.files.ReadMemory;
import io.dure.log.format.BatchSpan;
import io.dure.log.format.EpochHistory;
import io.dure.log.format.UnreadableBatch;
import io.dure.log.index.LogFiles;
import io.dure.log.producer.PackedProducers;
import io.dure.log.producer.ProducerReplay;
import io.dure.log.producer.ProducerSnapshots;
import io.dure.log.producer.ProducerTable;
import io.dure.log.recovery.EpochFile;
import io.dure.log.recovery.LogRecovery;
import io.dure.log.segment.AbortedIndex;
import io.dure.log.segment.AbortedTxn;
import io.dure.log.segment.AbortedView;
import io.dure.log.segment.DeletedFiles;
import io.dure.log.segment.LogSlice;
import io.dure.log.segment.Segment;
import io.dure.log.settings.LogSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The in-memory state of a log: its segments, epoch history, producers and derived data. Owned by
 * {@link PartitionLog} and shared with the classes that implement reads, truncation and recovery
 * points. Confined to the log's event loop.
 */
public final class LogState {

  /**
   * The time in milliseconds after which the file of an unused segment is closed. It must exceed
   * the time a reader may take to receive one response, or a slow reader would repeatedly lose its
   * connection at the same records.
   */
  public static final long UNUSED_MS = 180_000;

  /** The same timeout when the process is low on file descriptors. */
  public static final long UNUSED_LOW_DESCRIPTORS_MS = 20_000;

  final LogFiles files;
  final Disk disk;
  final String directory;
  final List<Segment> segments;
  private final PackedProducers producers;
  private final ProducerSnapshots snapshots;

  /** Absent while the log is idle. */
  private Optional<RecentAppends> recent = Optional.empty();

  /** Absent until a large slice is read, and while the log is idle. */
  private Optional<RecentWalks> walks = Optional.empty();

  /** Absent until records are loaded, and while the log is idle. */
  private Optional<LoadedRanges> loads = Optional.empty();

  /** Absent in a log that is used without a broker, whose reads block. */
  Optional<ReadMemory> readMemory = Optional.empty();

  /** A monotonic clock in milliseconds. If it is absent, walks are not reused. */
  private Optional<LongSupplier> time = Optional.empty();

  /**
   * Segments that are no longer in the log. Their files are deleted once a durable recovery point
   * no longer lists them.
   */
  private List<Segment> retired;

  /** Absent if no files are waiting to be closed. */
  private Optional<DeletedFiles> deleted = Optional.empty();

  /** See {@link DamagedRanges}. */
  List<Damage> damages = List.of();

  /** The damaged ranges that no replica has provided. */
  List<Damage> unrepairable = List.of();

  /** The view for which removed segments stay open. */
  Optional<LogView> pinned = Optional.empty();

  /** The search that a load has advanced, for the read that is repeated after it. */
  Optional<AbortedSearch> abortedSearch = Optional.empty();

  /** The result of a load, likewise. */
  Optional<StartProducers> producersAtStart = Optional.empty();

  /** The last search for expired batches within a segment. */
  Optional<ExpiredBatches> expiredBatches = Optional.empty();

  SpacePressure pressure = SpacePressure.NONE;

  private LogSettings settings;
  private EpochHistory history;
  private long flushedEnd;
  private long visibleStart;
  private long cleanedEnd;
  private long generation;
  private long activeSinceMs;
  private long unusedSinceMs = Long.MIN_VALUE;
  private Optional<UnreadableBatch> unreadable = Optional.empty();
  private boolean unreadableReported;

  LogState(LogFiles files, LogSettings settings, LogRecovery.Result found) {
    this.files = files;
    this.disk = files.disk();
    this.directory = files.directory();
    this.settings = settings;
    this.segments = new ArrayList<>(found.segments());
    this.retired = List.copyOf(found.leftovers());
    this.producers = new PackedProducers(found.producers());
    this.history = found.history();
    this.snapshots = found.snapshots();
    this.flushedEnd = found.recoveryPoint().end();
    this.cleanedEnd = found.recoveryPoint().cleanedEnd();
    // A log that was truncated because of corruption may end below its visible start offset.
    this.visibleStart =
        Math.clamp(found.recoveryPoint().visibleStart(), history.start(), history.end());
  }

  ProducerTable producers() {
    return producers.table();
  }

  PackedProducers packedProducers() {
    return producers;
  }

  /** See {@link ProducerTable#firstUnstable}. */
  long firstUnstable() {
    return producers.firstUnstable();
  }

  ProducerSnapshots snapshots() {
    return snapshots;
  }

  EpochFile epochFile() {
    return new EpochFile(disk, directory);
  }

  DamagedRanges damagedRanges() {
    return new DamagedRanges(this);
  }

  void addRecent(BatchSpan span, Segment segment, int position) {
    if (recent.isEmpty()) {
      recent = Optional.of(new RecentAppends(settings.tailBytes()));
    }
    recent.get().add(span, segment, position);
  }

  /** Returns the recent append that starts exactly at {@code offset}. */
  Optional<RecentAppends.Entry> recentAt(long offset) {
    return recent.flatMap(appends -> appends.startingAt(offset));
  }

  LoadedRanges loads(ReadMemory memory) {
    if (loads.isEmpty()) {
      loads = Optional.of(new LoadedRanges(this, memory));
    }
    return loads.get();
  }

  /** Discards the results of all loads, including those in progress. */
  void forgetLoads() {
    loads = Optional.empty();
  }

  /** Returns the monotonic time, which stands still in a log without a clock. */
  long nowMs() {
    return time.isPresent() ? time.get().getAsLong() : 0;
  }

  /** Returns the source of {@link #nowMs}, which any thread may use. */
  LongSupplier clock() {
    return time.orElse(() -> 0);
  }

  void time(LongSupplier nowMs) {
    time = Optional.of(nowMs);
    onActiveBegun();
  }

  /** Called when the active segment receives its first batch. */
  void onActiveBegun() {
    time.ifPresent(nowMs -> activeSinceMs = nowMs.getAsLong());
  }

  /** Returns for how long the active segment has had batches since the log was opened. */
  long activeAgeMs() {
    return time.isPresent() ? time.get().getAsLong() - activeSinceMs : 0;
  }

  /** See {@link RecentWalks#find}. */
  Optional<RecentWalks.Walk> recentWalk(Segment segment, long offset, int maxBytes, long end) {
    return walks.flatMap(
        known -> known.find(segment, offset, maxBytes, end, time.orElseThrow().getAsLong()));
  }

  /**
   * Caches a slice whose headers have been verified, if it is large.
   *
   * @param resumed the walk that verified the first part of the slice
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
    forgetLoads();
    abortedSearch = Optional.empty();
    producersAtStart = Optional.empty();
  }

  /** Frees the memory that is needed only for appends and reads. */
  void releaseMemory() {
    clearRecent();
    active().writeIndexes();
    producers.pack();
    snapshots.releaseMemory(segments.size());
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
   * Returns the first offset visible to readers (inclusive). It is within, or at the start of, the
   * first retained batch.
   */
  long visibleStart() {
    return visibleStart;
  }

  /**
   * Moves the start of the log. The first retained batch starts at {@code batchStart}, and readers
   * start at {@code visible} (inclusive).
   */
  void startAt(long batchStart, long visible) {
    history = history.startAt(batchStart);
    visibleStart = Math.max(visibleStart, visible);
  }

  /** Returns the offset (exclusive) up to which the log has been compacted. */
  long cleanedEnd() {
    return cleanedEnd;
  }

  void cleanedTo(long end) {
    cleanedEnd = Math.max(cleanedEnd, end);
  }

  /** Returns the offset (exclusive) up to which the log is durable. */
  long flushedEnd() {
    return flushedEnd;
  }

  void flushedTo(long end) {
    flushedEnd = Math.max(flushedEnd, end);
  }

  /** Lowers the flushed offset after the log has been truncated to {@code end} (exclusive). */
  void truncateFlushedTo(long end) {
    flushedEnd = Math.min(flushedEnd, end);
  }

  /** Resets the offsets for an empty log whose next record has offset {@code start}. */
  void restartedAt(long start) {
    history = EpochHistory.emptyAt(start);
    visibleStart = start;
    cleanedEnd = start;
    flushedEnd = start;
  }

  /** Records that a batch cannot be decoded. */
  void unreadable(long offset, String why) {
    if (unreadable.isEmpty()) {
      unreadable = Optional.of(new UnreadableBatch(offset, why));
    }
  }

  /** Returns the first unreadable batch. It is returned only once. */
  Optional<UnreadableBatch> takeUnreadable() {
    Optional<UnreadableBatch> first = unreadableReported ? Optional.empty() : unreadable;
    unreadableReported |= first.isPresent();
    return first;
  }

  /** Returns the number of times the log has been truncated since it was opened. */
  long generation() {
    return generation;
  }

  void nextGeneration() {
    generation++;
    pinned = Optional.empty();
  }

  /**
   * Runs a read. If it finds corruption, retries with rebuilt indexes, because a stale index file
   * may be the cause.
   */
  <T> T readWithIndexRetry(Supplier<T> read) {
    return files.readWithIndexRetry(read);
  }

  /** Returns the transactions whose abort marker is in segment {@code i}. */
  AbortedIndex aborted(int i) {
    Segment segment = segments.get(i);
    if (segment.aborted().isStale()) {
      files.loader().require(new AbortedRebuild(this, i));
    }
    files.onIndexUsed(segment.aborted()::invalidate);
    return segment.aborted();
  }

  /** Returns the aborted transactions of segment {@code i}, after reading all of them once. */
  AbortedView verifiedAborted(int i) {
    return readWithIndexRetry(() -> {
      AbortedView view = aborted(i).view();
      view.scan(0, _ -> true);
      return view;
    });
  }

  /** Returns a replay that reads on the calling thread, and uses the indexes. */
  ProducerReplay replay() {
    return new ProducerReplay(snapshots, segments, settings);
  }

  /**
   * Returns the aborted transactions that a read from {@code from} (inclusive) to {@code end}
   * (exclusive) must skip, ordered by first offset; see {@link AbortedTxn}.
   */
  List<AbortedTxn> abortedIn(long from, long end, int limit) {
    return readWithIndexRetry(() -> AbortedSearch.run(this, from, end, limit));
  }

  Segment active() {
    return segments.getLast();
  }

  int indexOfBase(long base) {
    int i = indexOf(base);
    Check.that(
        segments.get(i).base() == base,
        "no segment has base offset %d (the nearest is %d)",
        base,
        segments.get(i).base());
    return i;
  }

  /** Returns the index of the segment that contains, or would contain, {@code offset}. */
  int indexOf(long offset) {
    int low = 0;
    int high = segments.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (segments.get(middle).base() <= offset) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  /** Returns the end offset (exclusive) of segment {@code i}. */
  long endOf(int i) {
    return i + 1 < segments.size() ? segments.get(i + 1).base() : history.end();
  }

  /**
   * Returns the segments that are no longer in the log but have unflushed data. While a durable
   * recovery point lists them, a power loss that leaves them incomplete also loses all subsequent
   * data.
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

  /**
   * Removes the first segments from the log. Their files are deleted once the removal is durable.
   */
  void retire(int count) {
    pinned.ifPresent(view -> view.onRemoving(0, count));
    List<Segment> first = segments.subList(0, count);
    retired = Stream.concat(retired.stream(), first.stream()).toList();
    first.clear();
  }

  /**
   * Closes a file that is no longer used by any segment, after its readers have had time to finish.
   */
  void closeLater(DiskFile file) {
    if (deleted.isEmpty()) {
      deleted = Optional.of(new DeletedFiles());
    }
    deleted.get().add(file);
  }

  /** Returns the files passed to {@link #closeLater} whose delay has elapsed. */
  List<DiskFile> takeExpiredFiles(long nowMs) {
    if (deleted.isEmpty()) {
      return List.of();
    }
    List<DiskFile> expired = deleted.get().takeExpired(nowMs, this::isPinned);
    deleted = deleted.filter(files -> !files.isEmpty());
    return expired;
  }

  private boolean isPinned(DiskFile file) {
    return pinned.filter(view -> view.keeps(file)).isPresent();
  }

  boolean isFreeingFiles() {
    return !files.remover().isIdle()
        || deleted.filter(it -> it.isDelaying(this::isPinned)).isPresent();
  }

  void closeAll() {
    files.remover().stop();
    files.countSegments(0);
    segments.forEach(Segment::closeFile);
    retired.forEach(Segment::closeFile);
    deleted.ifPresent(it -> it.closeAll(files.remover()::close));
  }

  /**
   * Closes the files of segments that have not been used recently; they are reopened on demand. A
   * segment with unflushed data stays open, because the operating system may report a failed write
   * only to descriptors that were open at the time.
   */
  void closeUnused(long nowMs) {
    files.countSegments(segments.size() - 1);
    boolean due =
        unusedSinceMs == Long.MIN_VALUE
            || nowMs - unusedSinceMs >= UNUSED_MS
            || (nowMs - unusedSinceMs >= UNUSED_LOW_DESCRIPTORS_MS && !disk.canOpenFiles());
    if (!due) {
      return;
    }
    unusedSinceMs = nowMs;
    for (int i = 0; i < segments.size(); i++) {
      Segment segment = segments.get(i);
      if (!segment.getAndClearUsed() && endOf(i) <= flushedEnd) {
        segment.release().ifPresent(this::closeLater);
        segment.releaseIndexesIfUnused();
      }
      segment.indexes().allowRebuild();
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

  /**
   * Like {@link #delete}, without any disk operation, for segments that a durable recovery point
   * omits and that precede its last segment.
   */
  void deleteLater(List<Segment> obsolete) {
    obsolete.forEach(Segment::onChanged);
    obsolete.forEach(segment -> segment.release().ifPresent(this::closeLater));
    files.remover().removeLater(List.copyOf(obsolete).stream().flatMap(Segment::paths));
  }

  /** Deletes all segments of a log that has durably been reset to {@code start}. */
  void deleteAll(long start) {
    List<Segment> all = Stream.concat(retired.stream(), segments.stream()).toList();
    all.stream().filter(it -> it.base() >= start).forEach(this::delete);
    deleteLater(all.stream().filter(it -> it.base() < start).toList());
    retired = List.of();
    segments.clear();
  }

  /**
   * Deletes the removed segments below {@code base}, the first segment of a durable recovery point.
   */
  void deleteRetiredBefore(long base) {
    List<Segment> gone = retired.stream().filter(segment -> segment.base() < base).toList();
    if (!gone.isEmpty()) {
      deleteLater(gone);
      retired = List.copyOf(retired.stream().filter(segment -> segment.base() >= base).toList());
      snapshots().deleteBefore(base);
    }
  }
}
