package io.dure.log.segment;

import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.EpochHistory;
import io.dure.log.settings.LogSettings;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A log segment: a file of batches and its indexes. Only the last segment of a log grows. The file
 * is opened on demand and closed after a period of inactivity. The file of a deleted segment stays
 * open for readers that still hold it.
 *
 * <p>Invariant: {@code sizeBytes} is the end of the last complete batch; the rest of the file
 * contains only preallocated zeros.
 */
public final class Segment {
  public static final TimedOffset NO_TIME = new TimedOffset(-1, -1);

  private static final int NAME_DIGITS = 20;
  private static final String LOG = ".log";

  private static final ByteBuffer ZEROS =
      ByteBuffer.allocateDirect(LogSettings.MAX_CHUNK_BYTES).asReadOnlyBuffer();

  /** The source of the in-memory indexes. */
  private enum IndexOrigin {
    BATCHES,
    FILES,
    /** The indexes may not match the batches and are rebuilt on next use. */
    STALE
  }

  private final LogFiles files;
  private final long base;
  private Optional<DiskFile> file = Optional.empty();

  /** The view of the open file through which it is accessed while appends bypass the page cache. */
  private Optional<DirectTail> tail = Optional.empty();

  private boolean used;
  private int version;
  private int sizeBytes;
  private long allocatedBytes;
  private int chunkBytes = LogSettings.MIN_CHUNK_BYTES;
  private Optional<Indexes> indexes = Optional.empty();
  private IndexFiles.Trust trust;
  private IndexOrigin indexOrigin = IndexOrigin.BATCHES;
  private int lastIndexedAt;
  private long firstTimestamp = -1;
  private TimedOffset largest = NO_TIME;

  /** False for a segment that was closed before the start, until its batches have been read. */
  private boolean isLargestKnown = true;

  private AbortedIndex.Checksum abortedSum = AbortedIndex.Checksum.NONE;
  private Optional<AbortedIndex> aborted = Optional.empty();
  private final ReadCheck readCheck;

  private Segment(LogFiles files, long base, int sizeBytes, IndexFiles.Trust trust) {
    this.files = files;
    this.base = base;
    this.sizeBytes = sizeBytes;
    this.allocatedBytes = sizeBytes;
    this.trust = trust;
    this.readCheck = new ReadCheck(sizeBytes);
  }

  /** Creates a closed segment from its entry in a recovery point. */
  public static Segment closed(LogFiles files, RecoveryPoint.Extent extent) {
    var segment = new Segment(files, extent.base(), extent.sizeBytes(), IndexFiles.Trust.ALL);
    segment.abortedSum = extent.aborted();
    segment.version = extent.version();
    segment.isLargestKnown = false;
    return segment;
  }

  /** Creates the segment that contains the recovery point, sized up to the recovery point. */
  public static Segment at(LogFiles files, RecoveryPoint recoveryPoint) {
    var segment =
        new Segment(
            files,
            recoveryPoint.last().base(),
            recoveryPoint.last().sizeBytes(),
            IndexFiles.Trust.exactly(recoveryPoint.indexEntries(), recoveryPoint.timeEntries()));
    segment.firstTimestamp = recoveryPoint.firstTimestamp();
    segment.largest = recoveryPoint.largest();
    segment.lastIndexedAt = segment.sizeBytes;
    segment.abortedSum = recoveryPoint.last().aborted();
    segment.version = recoveryPoint.last().version();
    return segment;
  }

  /**
   * Creates an empty segment for a compaction to write. Its file has a temporary name until {@link
   * #swapIn}.
   */
  public Segment successor(int version) {
    var segment = new Segment(files, base, 0, IndexFiles.Trust.EMPTY);
    segment.version = version;
    // The index files on disk belong to the segment that this one will replace.
    segment.indexes = Optional.of(Indexes.empty(base));
    segment.aborted = Optional.of(AbortedIndex.of(List.of()));
    return segment;
  }

  /**
   * Replaces the old segment's file with the compacted file. The old indexes are removed first, so
   * that they are never mistaken for the new segment's.
   */
  public void swapIn(String from) {
    indexFiles().paths().forEach(files.remover()::remove);
    files.disk().flushDirectory(files.directory());
    // The rename would free the blocks of a file that is not open.
    Optional<DiskFile> replaced = files.disk().openExisting(path(LOG));
    try {
      files.disk().rename(from, path(LOG));
    } finally {
      replaced.ifPresent(files.remover()::close);
    }
    allocatedBytes = sizeBytes;
  }

  public static Segment empty(LogFiles files, long base) {
    return new Segment(files, base, 0, IndexFiles.Trust.EMPTY);
  }

  public static String name(long base) {
    return name(base, LOG);
  }

  private static String name(long base, String suffix) {
    String digits = Long.toString(base);
    return "0".repeat(NAME_DIGITS - digits.length()) + digits + suffix;
  }

  public RecoveryPoint.Extent extent() {
    return new RecoveryPoint.Extent(
        base, sizeBytes, aborted.map(AbortedIndex::sum).orElse(abortedSum), version);
  }

  public long base() {
    return base;
  }

  public int sizeBytes() {
    return sizeBytes;
  }

  /** Returns the number of times the segment has been compacted. */
  public int version() {
    return version;
  }

  public long firstTimestamp() {
    return firstTimestamp;
  }

  /** Like {@link #firstTimestamp}, but reads the timestamp from the file if it is not known yet. */
  public long loadFirstTimestamp() {
    if (firstTimestamp < 0 && sizeBytes > 0) {
      BatchCursor cursor = cursorAt(0, base);
      while (firstTimestamp < 0 && cursor.next()) {
        firstTimestamp = cursor.maxTimestamp();
      }
    }
    return firstTimestamp;
  }

  public int offsetEntries() {
    return indexes.map(i -> i.offsets().entries.count()).orElse(trust.offsetEntries());
  }

  public int timeEntries() {
    return indexes.map(i -> i.times().entries.count()).orElse(trust.timeEntries());
  }

  public DiskFile file() {
    if (file.isEmpty()) {
      file = Optional.of(files.disk().open(path(LOG)));
    }
    used = true;
    return tail.isPresent() ? tail.get() : file.get();
  }

  /** Returns whether the file has been accessed since the last call. */
  public boolean getAndClearUsed() {
    boolean since = used;
    used = false;
    return since;
  }

  /** Must only be called when no reader can hold a slice of the file. */
  public void closeFile() {
    tail.ifPresentOrElse(DirectTail::close, () -> file.ifPresent(DiskFile::close));
    tail = Optional.empty();
    file = Optional.empty();
  }

  /** Writes batches at the end and indexes them; {@code bytes} keeps its position. */
  public void append(ByteBuffer bytes, LogSettings settings) {
    used = true;
    if (tail.isPresent() && tail.get().append(sizeBytes, bytes)) {
      readCheck.onDirectAppend(sizeBytes + bytes.remaining());
    } else {
      endDirect();
      long dataEnd = (long) sizeBytes + bytes.remaining();
      if (dataEnd > allocatedBytes) {
        growPast(dataEnd, settings);
      }
      file().write(sizeBytes, bytes.duplicate());
    }
    int at = bytes.position();
    while (at < bytes.limit()) {
      noteBatch(bytes, at, settings);
      at += (int) BatchFormat.sizeBytes(bytes, at);
    }
  }

  /** Makes appends bypass the page cache, unless the source has no memory for them. */
  public void beginDirect(DirectTail.Source source) {
    if (tail.isEmpty()) {
      tail = source.begin(file(), sizeBytes);
    }
  }

  public boolean isDirect() {
    return tail.isPresent();
  }

  /**
   * Moves the appends that exist only in this process to the page cache, where later ones also go.
   */
  public void endDirect() {
    if (tail.isPresent()) {
      file = Optional.of(tail.get().stop());
      tail = Optional.empty();
      allocatedBytes = file().size();
    }
  }

  /**
   * Fills the chunk in which the data will end with zeros. Linux then allocates a single large
   * folio in the page cache for the chunk instead of one for every few pages, which halves the cost
   * of writing and flushing it. A flush that does not extend the file also takes half as long.
   */
  private void growPast(long dataEnd, LogSettings settings) {
    long chunkEnd = Math.ceilDiv(dataEnd, chunkBytes) * chunkBytes;
    long start = Math.max(allocatedBytes, chunkEnd - chunkBytes);
    long end = Math.min(chunkEnd, settings.segmentBytes());
    if (end > dataEnd) {
      file().write(start, ZEROS.slice(0, (int) (end - start)));
    }
    allocatedBytes = Math.max(end, dataEnd);
    chunkBytes = Math.min(chunkBytes * 2, LogSettings.MAX_CHUNK_BYTES);
  }

  /** Adds a batch at the end of the segment to its size and indexes; also used by recovery. */
  public void noteBatch(ByteBuffer bytes, int at, LogSettings settings) {
    long lastOffset = BatchFormat.endOffset(bytes, at) - 1;
    long maxTimestamp = BatchFormat.maxTimestamp(bytes, at);
    firstTimestamp = firstTimestamp < 0 ? maxTimestamp : firstTimestamp;
    if (maxTimestamp > largest.timestampMs()) {
      largest = new TimedOffset(lastOffset, maxTimestamp);
    }
    if (sizeBytes - lastIndexedAt > settings.indexIntervalBytes()) {
      indexes = Optional.of(Indexes.orEmpty(base, () -> indexes(settings)));
      indexes.get().offsets().add(lastOffset, sizeBytes);
      indexes.get().times().add(largest);
      lastIndexedAt = sizeBytes;
    }
    sizeBytes += (int) BatchFormat.sizeBytes(bytes, at);
  }

  /** Records that the file is allocated up to {@code bytes} and has no data beyond that. */
  public void allocated(long bytes) {
    allocatedBytes = bytes;
  }

  /** Extends the file of a new segment to its full size. */
  public void preallocate(LogSettings settings) {
    file().resize(settings.segmentBytes());
    allocatedBytes = settings.segmentBytes();
  }

  /** Returns whether another entry would exceed the maximum index size. */
  public boolean isIndexFull(LogSettings settings) {
    int offsets = offsetEntries();
    int times = timeEntries();
    return (offsets > 0 && (offsets + 1L) * OffsetIndex.ENTRY_BYTES > settings.indexBytes())
        || (times > 0 && (times + 1L) * TimeIndex.ENTRY_BYTES > settings.indexBytes());
  }

  /** See {@link ReadCheck#verify}. */
  public void verify(LogSlice slice, EpochHistory history) {
    readCheck.verify(slice, history);
  }

  boolean hasSpare() {
    return allocatedBytes > sizeBytes;
  }

  /** Removes the preallocated space. */
  public void trim() {
    endDirect();
    if (hasSpare()) {
      file().resize(sizeBytes);
      allocatedBytes = sizeBytes;
    }
    chunkBytes = LogSettings.MIN_CHUNK_BYTES;
  }

  /**
   * Returns the transactions aborted in this segment, or empty if the index file does not match its
   * checksum and must be rebuilt from the batches.
   */
  public Optional<AbortedIndex> aborted() {
    if (aborted.isEmpty() && abortedSum.count() == 0) {
      // Ignore what an earlier process may have left in the file.
      aborted = Optional.of(AbortedIndex.of(List.of()));
    } else if (aborted.isEmpty()) {
      aborted = indexFiles().loadAborted(abortedSum);
    }
    return aborted;
  }

  public void aborted(AbortedIndex found) {
    aborted = Optional.of(found);
  }

  /** Returns false if no transaction was aborted in this segment. */
  public boolean mayHaveAborted() {
    return aborted.map(a -> a.sum().count()).orElse(abortedSum.count()) > 0;
  }

  /**
   * Truncates the indexes at {@code offset}, which starts at {@code position}. {@link
   * #truncateFile} must be called before the next append.
   */
  public void truncateIndexes(long offset, int position, LogSettings settings) {
    endDirect();
    Indexes both = indexes(settings);
    both.offsets().truncate(offset);
    both.times().truncate(offset);
    aborted.ifPresent(a -> a.truncateTo(offset));
    sizeBytes = position;
    readCheck.truncateTo(position);
    firstTimestamp = position == 0 ? -1 : firstTimestamp;
    largest = largestBelow(offset, settings);
    isLargestKnown = true;
    lastIndexedAt = indexes(settings).offsets().lastPosition();
  }

  /** Truncates the files to the remaining size. Durable on return. */
  public void truncateFile() {
    writeIndexes();
    for (DiskFile index : openIndexFiles()) {
      index.flush();
      index.close();
    }
    DurableTruncation.truncateSync(file(), sizeBytes);
    allocatedBytes = sizeBytes;
  }

  private TimedOffset largestBelow(long endOffset, LogSettings settings) {
    return IndexVerification.readWithIndexRetry(
        List.of(this), () -> indexes(settings).largestBelow(endOffset, file(), sizeBytes));
  }

  /**
   * Returns the largest timestamp among batches that end at or before {@code endOffset}, with the
   * last offset of the first batch that has it. The timestamp is -1 if there is no such batch.
   */
  public TimedOffset largest(long endOffset, long segmentEnd, LogSettings settings) {
    if (endOffset < segmentEnd) {
      return largestBelow(endOffset, settings);
    }
    if (!isLargestKnown && sizeBytes > 0) {
      largest = largestBelow(segmentEnd, settings);
      isLargestKnown = true;
    }
    return largest;
  }

  /** Returns the position from which to scan for the batch that contains {@code offset}. */
  public int positionBefore(long offset, LogSettings settings) {
    return sizeBytes <= settings.indexIntervalBytes()
        ? 0
        : indexes(settings).offsets().positionBefore(offset);
  }

  /** Returns the range that a read from {@code offset} covers, unless all of it is in memory. */
  public Optional<UncachedRange> uncached(long offset, int maxBytes, LogSettings settings) {
    int from = offset <= base ? 0 : positionBefore(offset, settings);
    int count = (int) Math.min(sizeBytes - from, (long) maxBytes + settings.indexIntervalBytes());
    return file().isCached(from, count)
        ? Optional.empty()
        : Optional.of(new UncachedRange(file(), from, count));
  }

  /** Returns a cursor that starts at or before the batch that contains {@code offset}. */
  public BatchCursor cursorBefore(long offset, LogSettings settings) {
    return offset <= base || sizeBytes <= settings.indexIntervalBytes()
        ? cursorAt(0, base)
        : indexes(settings).offsets().cursorBefore(offset, file(), sizeBytes);
  }

  /**
   * Returns a cursor that starts at a batch whose base offset is known independently of the file.
   */
  public BatchCursor cursorAt(int position, long baseOffset) {
    return new BatchCursor(file(), position, sizeBytes, baseOffset);
  }

  /**
   * Returns an offset such that no earlier batch has a timestamp at or after {@code timestampMs}.
   */
  public long offsetBefore(long timestampMs, LogSettings settings) {
    return indexes(settings).times().offsetBefore(timestampMs);
  }

  /**
   * Loads or rebuilds the indexes.
   *
   * @throws DiskException if corruption prevents both
   */
  public void loadIndexes(LogSettings settings) {
    indexes(settings);
  }

  private Indexes indexes(LogSettings settings) {
    if (indexes.isEmpty()) {
      Optional<Indexes> loaded = indexFiles().load(base, sizeBytes, trust, settings);
      indexOrigin = loaded.isPresent() ? IndexOrigin.FILES : IndexOrigin.BATCHES;
      indexes = loaded.or(() -> Optional.of(Indexes.rebuilt(base, file(), sizeBytes, settings)));
    } else if (indexOrigin == IndexOrigin.STALE) {
      rebuildIndexes(settings);
    }
    return indexes.orElseThrow();
  }

  /**
   * Rebuilds the indexes. If the batches are corrupt, the current indexes are kept so that the rest
   * of the segment stays usable. An incorrect entry is harmless, because each entry is checked
   * against its batch when it is used.
   */
  private void rebuildIndexes(LogSettings settings) {
    try {
      indexes = Optional.of(Indexes.rebuilt(base, file(), sizeBytes, settings));
      indexOrigin = IndexOrigin.BATCHES;
    } catch (DiskException e) {
      if (!e.isCorrupt()) {
        throw e;
      }
      indexOrigin = IndexOrigin.FILES;
    }
  }

  /**
   * Marks indexes that were loaded from files to be rebuilt on next use. Returns whether there were
   * any.
   */
  boolean invalidateLoadedIndexes() {
    boolean doubtful = indexes.isPresent() && indexOrigin == IndexOrigin.FILES;
    if (doubtful) {
      markIndexesStale();
    }
    return doubtful;
  }

  /** Marks the in-memory indexes to be rebuilt on next use. */
  public void markIndexesStale() {
    indexOrigin = IndexOrigin.STALE;
  }

  /** Updates the index files without flushing. */
  public void writeIndexes() {
    indexes.ifPresent(both -> indexFiles().write(both));
    aborted.ifPresent(index -> indexFiles().write(index));
  }

  /**
   * Completes a full segment: adds the largest timestamp to the time index and removes the
   * preallocated space.
   */
  public void finish(LogSettings settings) {
    if (sizeBytes > 0) {
      indexes(settings).times().add(largest(Long.MAX_VALUE, Long.MAX_VALUE, settings));
    }
    writeIndexes();
    trim();
  }

  /** Opens the files that must be flushed for the indexes to be durable. */
  public List<DiskFile> openIndexFiles() {
    return indexFiles().open();
  }

  /** Frees the memory of the indexes; they are loaded again when needed. */
  public void unloadIndexes() {
    writeIndexes();
    indexes.ifPresent(both ->
        trust =
            IndexFiles.Trust.exactly(both.offsets().entries.count(), both.times().entries.count()));
    aborted.ifPresent(index -> abortedSum = index.sum());
    indexes = Optional.empty();
    aborted = Optional.empty();
  }

  public boolean hasLoadedIndexes() {
    return indexes.isPresent();
  }

  /** Deletes the files. An open file stays readable until it is closed. */
  public void delete() {
    endDirect();
    paths().forEach(files.remover()::remove);
  }

  /**
   * Returns the names of all files. The records are last, because recovery finds leftovers by them.
   * Callable from any thread.
   */
  public Stream<String> paths() {
    return Stream.concat(indexFiles().paths(), Stream.of(path(LOG)));
  }

  /** Releases the open file, if any. The caller must close it. */
  public Optional<DiskFile> release() {
    endDirect();
    Optional<DiskFile> open = file;
    file = Optional.empty();
    return open;
  }

  /** Created on demand, because a broker may have thousands of idle segments. */
  private IndexFiles indexFiles() {
    return new IndexFiles(files.disk(), path(""));
  }

  private String path(String suffix) {
    return files.directory() + "/" + name(base, suffix);
  }
}
