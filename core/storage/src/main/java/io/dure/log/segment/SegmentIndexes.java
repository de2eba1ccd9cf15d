package io.dure.log.segment;

import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.log.files.Load;
import io.dure.log.index.IndexFile;
import io.dure.log.index.IndexKind;
import io.dure.log.index.IndexPage;
import io.dure.log.index.LogFiles;
import io.dure.log.index.StoredIndex;
import io.dure.log.settings.LogSettings;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Opens, rebuilds and releases the sparse indexes of a segment. Their entries are hints, which are
 * checked against the batches when they are used. The indexes of a segment that can grow are always
 * open, so an append reads nothing. Confined to the log's event loop.
 *
 * <p>After a mismatch, a load rebuilds both indexes, at most once in three minutes.
 *
 * <p>One TiB in segments of 1 GiB has up to 5,120 files. Its indexes take 5 GiB with batches of up
 * to 4 KiB, a quarter of that with 16 KiB, and 34 bytes per aborted transaction. A segment that was
 * read in the last minutes needs about 1 KB of heap outside the budgets. Startup checks the size of
 * each closed segment, but does not read it.
 */
public final class SegmentIndexes {
  /** An index whose last entry is further than this from the end of its segment was cut short. */
  private static final int MAX_UNINDEXED_BYTES = 8 << 20;

  private enum State {
    /** The files have no entries that belong to this segment. */
    NEW,
    /** The files have not been examined. */
    CLOSED,
    OPEN,
    /** The indexes are rebuilt on their next use. */
    STALE,
    /** The indexes were rebuilt so recently that they cannot be the cause of a failed read. */
    REBUILT
  }

  private final Segment segment;
  private State state;
  private Optional<Indexes> open = Optional.empty();

  /** Whether the time index is known to have lost no entries at its end. */
  private boolean hasAllTimes;

  SegmentIndexes(Segment segment, boolean isNew) {
    this.segment = segment;
    this.state = isNew ? State.NEW : State.CLOSED;
    this.hasAllTimes = isNew;
  }

  private LogFiles files() {
    return segment.files();
  }

  public int offsetEntries() {
    return open.isPresent() ? open.get().offsets().count() : 0;
  }

  public int timeEntries() {
    return open.isPresent() ? open.get().times().count() : 0;
  }

  /** Returns whether another entry would exceed the maximum index size. */
  public boolean isFull(LogSettings settings) {
    int offsets = offsetEntries();
    int times = timeEntries();
    return (offsets > 0 && (offsets + 1L) * IndexKind.OFFSETS.entryBytes > settings.indexBytes())
        || (times > 0 && (times + 1L) * IndexKind.TIMES.entryBytes > settings.indexBytes());
  }

  public boolean hasAllTimes() {
    return hasAllTimes;
  }

  Optional<Indexes> ifOpen() {
    return open;
  }

  /** Starts the indexes of a segment that is written under a temporary name. */
  void stage(String staging) {
    open = Optional.of(Indexes.empty(files(), segment.base(), staging));
    state = State.OPEN;
  }

  Indexes forAppend() {
    if (state == State.NEW) {
      stage("");
    }
    return open.orElseThrow();
  }

  /** Returns the indexes for a read, after the loads that they need. */
  Indexes forRead(LogSettings settings) {
    if (state == State.CLOSED) {
      files().loader().require(new Opening(settings));
    }
    if (state == State.STALE) {
      files().loader().require(new Rebuild(settings));
    }
    files().onIndexUsed(this::invalidate);
    return forAppend();
  }

  /** Returns the indexes for a {@link SegmentScan}. */
  public IndexSearch view(LogSettings settings) {
    return forRead(settings).view();
  }

  private boolean invalidate() {
    boolean mayBeWrong = state == State.OPEN;
    state = mayBeWrong ? State.STALE : state;
    return mayBeWrong;
  }

  /** Has the indexes rebuilt on their next use. */
  public void markStale() {
    state = state == State.NEW ? State.NEW : State.STALE;
    segment.onChanged();
  }

  /** Lets a failed read rebuild the indexes again. */
  public void allowRebuild() {
    state = state == State.REBUILT ? State.OPEN : state;
  }

  /** Frees the memory of a closed segment's indexes, which must have been written. */
  void release() {
    open.ifPresent(it -> it.forBoth(IndexFile::release));
    open = Optional.empty();
    state = state == State.STALE ? State.STALE : State.CLOSED;
  }

  /**
   * Opens the indexes of the segment that contains the recovery point, and adds the entries that a
   * power loss has taken.
   *
   * @return the corruption that has left them incomplete
   */
  public Optional<DiskException> recover(RecoveryPoint point, LogSettings settings) {
    if (point.indexEntries() == 0 && point.timeEntries() == 0) {
      return Optional.empty();
    }
    try {
      Indexes found = read(point.indexEntries(), point.timeEntries(), StoredIndex::lastValidPage);
      if (found.lastOffset() < point.end()
          && found.lastPosition() < segment.sizeBytes()
          && found.lastTime().offset() <= point.largest().offset()
          && found.lastTime().timestampMs() <= point.largest().timestampMs()) {
        long complete =
            Math.min(
                found.offsets().count() < point.indexEntries() ? found.lastOffset() : point.end(),
                found.times().count() < point.timeEntries()
                    ? found.lastTime().offset()
                    : point.end());
        if (complete < point.end()) {
          found.truncate(complete + 1);
          extend(found, settings);
        }
        open = Optional.of(found);
        state = State.OPEN;
        return Optional.empty();
      }
    } catch (DiskException e) {
      if (!e.isCorrupt()) {
        throw e;
      }
    }
    var rebuild = new Rebuild(settings);
    files().loader().require(rebuild);
    return rebuild.corruption;
  }

  /** Indexes the batches after the last entry. */
  private void extend(Indexes indexes, LogSettings settings) {
    BatchCursor cursor =
        indexes.search().cursorBefore(Long.MAX_VALUE, segment.file(), segment.sizeBytes());
    TimedOffset largest = indexes.lastTime();
    while (cursor.next()) {
      largest = indexes.addStored(cursor, largest, settings);
    }
  }

  /** Reads the ends of both files. May run on any thread. */
  private Indexes read(int offsets, int times, Function<StoredIndex, IndexPage> last) {
    return new Indexes(
        segment.base(), read(IndexKind.OFFSETS, offsets, last), read(IndexKind.TIMES, times, last));
  }

  private IndexFile read(IndexKind kind, int count, Function<StoredIndex, IndexPage> last) {
    String path = files().pathOf(segment.base(), kind.suffix);
    if (!files().disk().exists(path)) {
      return new IndexFile(files(), kind, segment.base(), "", 0);
    }
    try (StoredIndex file = StoredIndex.open(files().disk(), kind, path, count)) {
      return IndexFile.after(files(), kind, segment.base(), last.apply(file));
    }
  }

  /** Examines the files of a closed segment. */
  private final class Opening implements Load {
    private final int changes = segment.changes();
    private final LogSettings settings;
    private Optional<Indexes> found = Optional.empty();

    Opening(LogSettings settings) {
      this.settings = settings;
    }

    @Override
    public Object key() {
      return List.of(segment, changes, Opening.class);
    }

    @Override
    public boolean step() {
      try {
        found = Optional.of(read(StoredIndex.ALL, StoredIndex.ALL, StoredIndex::lastPage));
      } catch (DiskException e) {
        if (!e.isCorrupt()) {
          throw e;
        }
      }
      return true;
    }

    @Override
    public void complete() {
      if (state == State.CLOSED && changes == segment.changes()) {
        open = found.filter(this::isPlausible);
        state = open.isPresent() ? State.OPEN : State.STALE;
        hasAllTimes = segment.summary().knownLargest().isPresent();
      }
    }

    private boolean isPlausible(Indexes indexes) {
      long unindexed = (long) segment.sizeBytes() - indexes.lastPosition();
      return unindexed > 0
          && unindexed - settings.indexIntervalBytes()
              <= (indexes.offsets().count() == 0
                  ? LogSettings.MAX_CHUNK_BYTES
                  : MAX_UNINDEXED_BYTES)
          && segment.summary().knownLargest().map(indexes.lastTime()::equals).orElse(true);
    }
  }

  /**
   * Writes new indexes from the batches. If these are corrupt, the current indexes are kept, so
   * that the rest of the segment stays usable. Without any, reads of the rest start earlier.
   */
  private final class Rebuild extends SegmentScan {
    private final LogSettings settings;
    private final Indexes built = Indexes.empty(files(), segment.base(), files().nextStaging());
    private TimedOffset largest = Segment.NO_TIME;
    private Optional<DiskException> corruption = Optional.empty();

    Rebuild(LogSettings settings) {
      super(SegmentIndexes.this.segment, Rebuild.class);
      this.settings = settings;
    }

    @Override
    protected boolean visit(BatchCursor batch, DiskFile file) {
      largest = built.addStored(batch, largest, settings);
      return true;
    }

    @Override
    public boolean step() {
      try {
        return super.step();
      } catch (DiskException e) {
        onFailure(e);
        return true;
      }
    }

    @Override
    public Optional<String> repairs() {
      return Optional.of("the indexes of " + files().pathOf(segment.base(), ".log"));
    }

    private void onFailure(DiskException e) {
      if (!e.isCorrupt()) {
        built.forBoth(IndexFile::discard);
        throw e;
      }
      corruption = Optional.of(e);
    }

    @Override
    public void complete() {
      if (isCurrent()) {
        apply();
      } else {
        built.forBoth(IndexFile::discard);
      }
    }

    @Override
    protected void apply() {
      built.addTime(largest);
      if (corruption.isEmpty() && segment.sizeBytes() > sizeBytes) {
        try {
          extend(built, settings);
        } catch (DiskException e) {
          onFailure(e);
        }
      }
      if (corruption.isPresent() && open.isPresent()) {
        built.forBoth(IndexFile::discard);
      } else {
        built.forBoth(IndexFile::install);
        built.forBoth(it -> it.writeIfDue(0));
        release();
        open = Optional.of(built);
        hasAllTimes = corruption.isEmpty();
      }
      state = State.REBUILT;
      segment.onChanged();
    }
  }
}
