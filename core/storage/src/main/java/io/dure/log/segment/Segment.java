package io.dure.log.segment;

import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.log.format.BatchFormat;
import io.dure.log.index.IndexFile;
import io.dure.log.index.IndexKind;
import io.dure.log.index.LogFiles;
import io.dure.log.settings.LogSettings;
import java.nio.ByteBuffer;
import java.util.ArrayList;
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
 *
 * <p>A segment is extended with aligned chunks of zeros, up to 64 KiB. Linux stores a chunk in one
 * folio, which halves the cost of writing it, and a flush that overwrites blocks costs half as much
 * as one that extends the file. Larger chunks and {@code fallocate} slow down the page cache.
 * Direct writes are large enough to need no zeros.
 */
public final class Segment {
  public static final TimedOffset NO_TIME = new TimedOffset(-1, -1);

  private static final String LOG = ".log";

  private static final ByteBuffer ZEROS =
      ByteBuffer.allocateDirect(LogSettings.MAX_CHUNK_BYTES).asReadOnlyBuffer();

  private final LogFiles files;
  private final long base;
  private Optional<DiskFile> file = Optional.empty();

  /** The view of the open file through which it is accessed while appends bypass the page cache. */
  private Optional<BufferedTail> tail = Optional.empty();

  private boolean used;
  private final int version;
  private int sizeBytes;
  private long allocatedBytes;
  private int chunkBytes = LogSettings.MIN_CHUNK_BYTES;
  private int lastIndexedAt;
  private int changes;
  private boolean isClosed;

  /** The suffix of the index files while a compaction writes them. */
  private String staging = "";

  private final SegmentIndexes indexes;
  private final SegmentSummary summary;

  private AbortedIndex.Checksum abortedSum;
  private Optional<AbortedIndex> aborted = Optional.empty();
  private final ReadCheck readCheck;

  private Segment(LogFiles files, RecoveryPoint.Extent extent, long firstMs, boolean isClosed) {
    this.files = files;
    this.base = extent.base();
    this.version = extent.version();
    this.sizeBytes = extent.sizeBytes();
    this.allocatedBytes = sizeBytes;
    this.lastIndexedAt = sizeBytes;
    this.isClosed = isClosed;
    this.abortedSum = extent.aborted();
    this.readCheck = new ReadCheck(sizeBytes);
    this.indexes = new SegmentIndexes(this, !isClosed);
    this.summary =
        new SegmentSummary(this, firstMs, sizeBytes == 0 ? Optional.of(NO_TIME) : extent.largest());
  }

  /** Creates a closed segment from its entry in a recovery point. */
  public static Segment closed(LogFiles files, RecoveryPoint.Extent extent) {
    return new Segment(files, extent, -1, true);
  }

  /**
   * Creates the segment that contains the recovery point, sized up to the recovery point. The
   * caller must {@linkplain SegmentIndexes#recover recover its indexes}.
   */
  public static Segment at(LogFiles files, RecoveryPoint point) {
    return new Segment(
        files,
        point.last().withLargest(Optional.of(point.largest())),
        point.firstTimestamp(),
        false);
  }

  /**
   * Creates an empty segment for a compaction to write. Its file has a temporary name until {@link
   * #swapIn}.
   */
  public Segment successor(int version) {
    var segment =
        new Segment(
            files,
            new RecoveryPoint.Extent(
                base, 0, AbortedIndex.Checksum.NONE, version, Optional.empty()),
            -1,
            false);
    segment.staging = "." + version + LogFiles.STAGED;
    segment.indexes.stage(segment.staging);
    return segment;
  }

  /** Deletes the index files of a {@link #successor} that will not be installed. */
  public void discardStaged() {
    if (!staging.isEmpty()) {
      openIndexes().forEach(IndexFile::discard);
    }
  }

  /**
   * Replaces the old segment's file with the compacted file. The old indexes are removed first, so
   * that they are never mistaken for the new segment's.
   */
  public void swapIn(String from) {
    indexPaths().forEach(files.remover()::remove);
    files.disk().flushDirectory(files.directory());
    // The rename would free the blocks of a file that is not open.
    Optional<DiskFile> replaced = files.disk().openExisting(path());
    try {
      files.disk().rename(from, path());
    } finally {
      replaced.ifPresent(files.remover()::close);
    }
    openIndexes().forEach(IndexFile::install);
    staging = "";
    allocatedBytes = sizeBytes;
  }

  public static Segment empty(LogFiles files, long base) {
    return new Segment(files, new RecoveryPoint.Extent(base, 0), -1, false);
  }

  public static String name(long base) {
    return LogFiles.nameOf(base, LOG);
  }

  public RecoveryPoint.Extent extent() {
    return new RecoveryPoint.Extent(
        base,
        sizeBytes,
        aborted.map(AbortedIndex::sum).orElse(abortedSum),
        version,
        summary.knownLargest());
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

  public SegmentIndexes indexes() {
    return indexes;
  }

  public SegmentSummary summary() {
    return summary;
  }

  LogFiles files() {
    return files;
  }

  /**
   * Returns a number that changes when what another thread has read from the files may be outdated.
   */
  public int changes() {
    return changes;
  }

  public void onChanged() {
    changes++;
  }

  /** Opens the file for a reader on any thread, which must close it. */
  public DiskFile openSeparately() {
    return files
        .disk()
        .openExisting(path())
        .orElseThrow(() -> DiskException.corrupt(path() + " is missing"));
  }

  public DiskFile file() {
    if (file.isEmpty()) {
      file = Optional.of(files.disk().open(path()));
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
    tail.ifPresentOrElse(BufferedTail::close, () -> file.ifPresent(DiskFile::close));
    tail = Optional.empty();
    file = Optional.empty();
  }

  /** Applies {@link DiskFile#checkAppendable} to the batches and the aborted transactions. */
  public void checkAppendable() {
    if (sizeBytes > 0) {
      DiskFile.checkAppendable(file(), sizeBytes);
    }
    if (mayHaveAborted()) {
      aborted().file().checkAppendable();
    }
  }

  /** Writes batches at the end and indexes them; {@code bytes} keeps its position. */
  public void append(ByteBuffer bytes, LogSettings settings) {
    used = true;
    if (tail.isPresent() && tail.get().append(sizeBytes, bytes)) {
      readCheck.onDirectAppend(sizeBytes + bytes.remaining());
    } else {
      endBuffering();
      long dataEnd = (long) sizeBytes + bytes.remaining();
      if (dataEnd > allocatedBytes) {
        growPast(dataEnd, settings);
      }
      file().write(sizeBytes, bytes.duplicate());
    }
    int at = bytes.position();
    while (at < bytes.limit()) {
      index(bytes, at, settings);
      at += (int) BatchFormat.sizeBytes(bytes, at);
    }
    writeIndexesIfDue(settings);
  }

  /** Holds later appends in this process, unless the source has no memory for them. */
  public void beginBuffering(BufferedTail.Source source) {
    if (tail.isEmpty()) {
      tail = source.begin(file(), sizeBytes);
    }
  }

  public boolean isBuffering() {
    return tail.isPresent();
  }

  /**
   * Moves the appends that exist only in this process to the page cache, where later ones also go.
   */
  public void endBuffering() {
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
    index(bytes, at, settings);
    writeIndexesIfDue(settings);
  }

  private void index(ByteBuffer bytes, int at, LogSettings settings) {
    long lastOffset = BatchFormat.endOffset(bytes, at) - 1;
    TimedOffset largest = summary.add(lastOffset, BatchFormat.maxTimestamp(bytes, at));
    if (sizeBytes - lastIndexedAt > settings.indexIntervalBytes()) {
      indexes.forAppend().add(lastOffset, sizeBytes, largest);
      lastIndexedAt = sizeBytes;
    }
    sizeBytes += (int) BatchFormat.sizeBytes(bytes, at);
  }

  private void writeIndexesIfDue(LogSettings settings) {
    indexes.ifOpen().ifPresent(it -> it.writeIfDue(settings));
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

  /** See {@link ReadCheck#advanceTime}. */
  public void advanceTime(long nowMs) {
    readCheck.advanceTime(nowMs, sizeBytes);
  }

  public ReadCheck readCheck() {
    return readCheck;
  }

  /** Returns whether a range is in the tail cache or trusted, and so needs no verification. */
  public boolean isTrusted(long from, long to) {
    long end = Math.min(to, readCheck.trustedFrom());
    return from >= end || (file() instanceof TailCachedFile it && it.holds(from, end - from));
  }

  /** Returns false if no range {@linkplain #isTrusted is trusted}. Opens no file. */
  public boolean mayBeTrusted() {
    return readCheck.trustedFrom() < sizeBytes
        || tail.isPresent()
        || file.filter(TailCachedFile.class::isInstance).isPresent();
  }

  boolean hasSpare() {
    return allocatedBytes > sizeBytes;
  }

  /** Removes the preallocated space. */
  public void trim() {
    endBuffering();
    if (hasSpare()) {
      file().resize(sizeBytes);
      allocatedBytes = sizeBytes;
    }
    chunkBytes = LogSettings.MIN_CHUNK_BYTES;
  }

  /** Returns the transactions whose abort marker is in this segment. Reads nothing. */
  public AbortedIndex aborted() {
    if (aborted.isEmpty()) {
      aborted = Optional.of(new AbortedIndex(files, base, staging, abortedSum));
    }
    return aborted.get();
  }

  /** Installs a {@linkplain AbortedIndex#staged staged} index. */
  public void replaceAborted(AbortedIndex rebuilt) {
    rebuilt.file().install();
    rebuilt.file().writeIfDue(0);
    aborted().file().release();
    aborted = Optional.of(rebuilt);
    onChanged();
  }

  /**
   * Drops the transactions whose marker is at or past {@code end}. {@link #truncateFile} shortens
   * the file.
   */
  public void truncateAborted(long end) {
    abortedSum = aborted().sumBelow(end);
    aborted().file().release();
    aborted = Optional.of(new AbortedIndex(files, base, staging, abortedSum));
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
    endBuffering();
    Indexes both =
        files.readWithIndexRetry(() -> {
          Indexes all = indexes.forRead(settings);
          all.truncate(offset);
          return all;
        });
    onChanged();
    isClosed = false;
    sizeBytes = position;
    readCheck.truncateTo(position);
    lastIndexedAt = both.lastPosition();
    summary.truncate(offset, settings);
  }

  /** Truncates the files to the remaining size. Durable on return. */
  public void truncateFile() {
    writeIndexes();
    for (DiskFile index :
        indexPaths().flatMap(it -> files.disk().openExisting(it).stream()).toList()) {
      index.flush();
      index.close();
    }
    DurableTruncation.truncateSync(file(), sizeBytes);
    allocatedBytes = sizeBytes;
  }

  /** Returns a batch at or before the batch that contains {@code offset}. */
  public BatchStart startBefore(long offset, LogSettings settings) {
    return offset <= base || sizeBytes <= settings.indexIntervalBytes()
        ? BatchStart.of(0, base)
        : indexes.forRead(settings).search().startBefore(offset);
  }

  /** Returns where to end a load from {@code offset}, preferably between two batches. */
  public long endOfLoad(long offset, long wantedEnd, LogSettings settings) {
    return wantedEnd >= sizeBytes || sizeBytes <= settings.indexIntervalBytes()
        ? sizeBytes
        : indexes.forRead(settings).search().endOfLoad(offset, wantedEnd);
  }

  /** Returns a cursor that starts at or before the batch that contains {@code offset}. */
  public BatchCursor cursorBefore(long offset, LogSettings settings) {
    return cursorAt(startBefore(offset, settings));
  }

  public BatchCursor cursorAt(BatchStart start) {
    return BatchCursor.at(file(), start, sizeBytes);
  }

  /**
   * Returns a cursor that starts at a batch whose base offset is known independently of the file.
   */
  public BatchCursor cursorAt(int position, long baseOffset) {
    return new BatchCursor(file(), position, sizeBytes, baseOffset);
  }

  /** Updates the index files without flushing. */
  public void writeIndexes() {
    openIndexes().forEach(IndexFile::write);
  }

  private List<IndexFile> openIndexes() {
    List<IndexFile> open = new ArrayList<>(3);
    indexes.ifOpen().ifPresent(it -> it.forBoth(open::add));
    aborted.ifPresent(it -> open.add(it.file()));
    return open;
  }

  /**
   * Completes a full segment: adds the largest timestamp to the time index and removes the
   * preallocated space.
   */
  public void finish(LogSettings settings) {
    if (sizeBytes > 0) {
      indexes.forAppend().addTime(summary.largest(settings));
    }
    writeIndexes();
    trim();
  }

  /** Records that a {@linkplain #finish finished} segment has a successor in the log. */
  public void onClosed() {
    isClosed = true;
    releaseIndexesIfUnused();
  }

  /** Frees the memory of the indexes if the segment is closed, and no reader has its file open. */
  public void releaseIndexesIfUnused() {
    if (isClosed && file.isEmpty() && openIndexes().stream().allMatch(it -> it.unwritten() == 0)) {
      indexes.release();
      abortedSum = extent().aborted();
      aborted.ifPresent(it -> it.file().release());
      aborted = aborted.filter(AbortedIndex::isStale);
    }
  }

  /** Deletes the files. An open file stays readable until it is closed. */
  public void delete() {
    onChanged();
    endBuffering();
    paths().forEach(files.remover()::remove);
  }

  /**
   * Returns the names of all files. The records are last, because recovery finds leftovers by them.
   * Callable from any thread.
   */
  public Stream<String> paths() {
    return Stream.concat(indexPaths(), Stream.of(path()));
  }

  /** Releases the open file, if any. The caller must close it. */
  public Optional<DiskFile> release() {
    endBuffering();
    Optional<DiskFile> open = file;
    file = Optional.empty();
    return open;
  }

  /** Returns the names of the index files, which need not exist. */
  public Stream<String> indexPaths() {
    return Stream.of(IndexKind.values()).map(kind -> files.pathOf(base, kind.suffix));
  }

  public String path() {
    return files.pathOf(base, LOG);
  }
}
