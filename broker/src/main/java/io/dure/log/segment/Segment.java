package io.dure.log.segment;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.log.format.BatchFormat;
import io.dure.log.settings.LogSettings;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * One segment: a file of batches with its indexes. Only the last segment of a log grows. The file
 * is opened when needed and closed when it was not used for a while. The file of a deleted segment
 * stays open for readers that still hold it.
 *
 * <p>Invariant: {@code sizeBytes} is the end of the last whole batch; after it the file has only
 * zeros written ahead.
 */
public final class Segment {
  public static final TimedOffset NO_TIME = new TimedOffset(-1, -1);

  private static final int NAME_DIGITS = 20;
  private static final String LOG = ".log";

  private static final ByteBuffer ZEROS =
      ByteBuffer.allocateDirect(LogSettings.LARGEST_CHUNK_BYTES).asReadOnlyBuffer();

  /** Where the indexes in memory come from. */
  private enum IndexOrigin {
    BATCHES,
    FILES,
    /** They may not match the batches, and are rebuilt when they are next needed. */
    STALE
  }

  private final Disk disk;
  private final String folder;
  private final long base;
  private Optional<DiskFile> file = Optional.empty();
  private boolean used;
  private int version;
  private int sizeBytes;
  private long allocatedBytes;
  private int chunkBytes = LogSettings.LEAST_CHUNK_BYTES;
  private Optional<Indexes> indexes = Optional.empty();
  private IndexFiles.Trust trust;
  private IndexOrigin indexOrigin = IndexOrigin.BATCHES;
  private int lastIndexedAt;
  private long firstTimestamp = -1;
  private TimedOffset largest = NO_TIME;
  private AbortedIndex.Checksum abortedSum = AbortedIndex.Checksum.NONE;
  private Optional<AbortedIndex> aborted = Optional.empty();
  private final ReadCheck readCheck;

  private Segment(Disk disk, String folder, long base, int sizeBytes, IndexFiles.Trust trust) {
    this.disk = disk;
    this.folder = folder;
    this.base = base;
    this.sizeBytes = sizeBytes;
    this.allocatedBytes = sizeBytes;
    this.trust = trust;
    this.readCheck = new ReadCheck(sizeBytes);
  }

  /** A closed segment, as a recovery point lists it. */
  public static Segment closed(Disk disk, String folder, RecoveryPoint.Extent extent) {
    var segment =
        new Segment(disk, folder, extent.base(), extent.sizeBytes(), IndexFiles.Trust.ALL);
    segment.abortedSum = extent.aborted();
    segment.version = extent.version();
    return segment;
  }

  /** The segment that holds the recovery point, up to the recovery point. */
  public static Segment at(Disk disk, String folder, RecoveryPoint recoveryPoint) {
    var segment =
        new Segment(
            disk,
            folder,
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
   * An empty segment for a compaction to write. Its file has another name until {@link #takeOver}.
   */
  public static Segment compacted(Disk disk, String folder, long base, int version) {
    var segment = new Segment(disk, folder, base, 0, IndexFiles.Trust.EMPTY);
    segment.version = version;
    // The index files on disk belong to the segment that this one will replace.
    segment.indexes = Optional.of(Indexes.empty(base));
    segment.aborted = Optional.of(AbortedIndex.of(List.of()));
    return segment;
  }

  /** Replaces the old segment's file by the compacted one, which stays open. */
  public void takeOver(String from, DiskFile open) {
    finishTakeOver(disk, path(LOG), from);
    file = Optional.of(open);
    allocatedBytes = sizeBytes;
  }

  /** Deletes the old indexes first, so that they are never taken for those of the new segment. */
  public static void finishTakeOver(Disk disk, String path, String from) {
    new IndexFiles(disk, path.substring(0, path.length() - LOG.length())).delete();
    disk.flushFolder(path.substring(0, path.lastIndexOf('/')));
    disk.rename(from, path);
  }

  public static Segment empty(Disk disk, String folder, long base) {
    return new Segment(disk, folder, base, 0, IndexFiles.Trust.EMPTY);
  }

  public static String name(long base) {
    return name(base, LOG);
  }

  private static String name(long base, String ending) {
    String digits = Long.toString(base);
    return "0".repeat(NAME_DIGITS - digits.length()) + digits + ending;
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

  /** How often the segment was compacted. */
  public int version() {
    return version;
  }

  public long firstTimestamp() {
    return firstTimestamp;
  }

  /** As {@link #firstTimestamp}, but reads it from the file if it is not known yet. */
  public long foundFirstTimestamp() {
    if (firstTimestamp < 0 && sizeBytes > 0) {
      BatchCursor cursor = cursorAt(0, base);
      while (firstTimestamp < 0 && cursor.next()) {
        firstTimestamp = cursor.maxTimestamp();
      }
    }
    return firstTimestamp;
  }

  public int offsetEntries() {
    return indexes.map(i -> i.offsets().count()).orElse(trust.offsetEntries());
  }

  public int timeEntries() {
    return indexes.map(i -> i.times().count()).orElse(trust.timeEntries());
  }

  public DiskFile file() {
    if (file.isEmpty()) {
      file = Optional.of(disk.open(path(LOG)));
    }
    used = true;
    return file.get();
  }

  /** Whether the file was asked for since the last call. */
  public boolean takeUsed() {
    boolean since = used;
    used = false;
    return since;
  }

  /** Must only be called when no reader can hold a slice of the file. */
  public void closeFile() {
    file.ifPresent(DiskFile::close);
    file = Optional.empty();
  }

  /** Writes batches at the end and indexes them; {@code bytes} keeps its position. */
  public void append(ByteBuffer bytes, LogSettings settings) {
    long dataEnd = (long) sizeBytes + bytes.remaining();
    if (dataEnd > allocatedBytes) {
      growPast(dataEnd, settings);
    }
    file().write(sizeBytes, bytes.duplicate());
    int at = bytes.position();
    while (at < bytes.limit()) {
      noteBatch(bytes, at, settings);
      at += (int) BatchFormat.sizeBytes(bytes, at);
    }
  }

  /**
   * Writes the chunk in which the data will end as zeros. Linux then gives the chunk one piece of
   * the page cache (a large folio) instead of one for each few pages, which halves the cost of
   * writing and flushing it. And a flush that need not grow the file takes half as long.
   */
  private void growPast(long dataEnd, LogSettings settings) {
    long chunkEnd = Math.ceilDiv(dataEnd, chunkBytes) * chunkBytes;
    long start = Math.max(allocatedBytes, chunkEnd - chunkBytes);
    long end = Math.min(chunkEnd, settings.segmentBytes());
    if (end > dataEnd) {
      file().write(start, ZEROS.slice(0, (int) (end - start)));
    }
    allocatedBytes = Math.max(end, dataEnd);
    chunkBytes = Math.min(chunkBytes * 2, LogSettings.LARGEST_CHUNK_BYTES);
  }

  /** Adds a batch at the end of the segment to its size and indexes; also used by recovery. */
  public void noteBatch(ByteBuffer bytes, int at, LogSettings settings) {
    long lastOffset = BatchFormat.endOffset(bytes, at) - 1;
    long maxTimestamp = BatchFormat.maxTimestamp(bytes, at);
    if (firstTimestamp < 0) {
      firstTimestamp = maxTimestamp;
    }
    if (maxTimestamp > largest.timestampMs()) {
      largest = new TimedOffset(lastOffset, maxTimestamp);
    }
    if (sizeBytes - lastIndexedAt > settings.indexIntervalBytes()) {
      Indexes both = indexes(settings);
      both.offsets().add(lastOffset, sizeBytes);
      both.times().add(largest);
      lastIndexedAt = sizeBytes;
    }
    sizeBytes += (int) BatchFormat.sizeBytes(bytes, at);
  }

  /** The file was allocated up to {@code bytes}, and has no data after that. */
  public void allocated(long bytes) {
    allocatedBytes = bytes;
  }

  /** Extends the file of a new segment to its full size. */
  public void preallocate(LogSettings settings) {
    file().resize(settings.segmentBytes());
    allocatedBytes = settings.segmentBytes();
  }

  /** Whether another entry would make an index larger than allowed. */
  public boolean indexIsFull(LogSettings settings) {
    int offsets = offsetEntries();
    int times = timeEntries();
    return (offsets > 0 && (offsets + 1L) * OffsetIndex.ENTRY_BYTES > settings.indexBytes())
        || (times > 0 && (times + 1L) * TimeIndex.ENTRY_BYTES > settings.indexBytes());
  }

  /** Tracks which parts of the segment must be verified before readers get them. */
  public ReadCheck readCheck() {
    return readCheck;
  }

  boolean hasSpare() {
    return allocatedBytes > sizeBytes;
  }

  /** Removes the zeros written ahead. */
  public void trim() {
    if (hasSpare()) {
      file().resize(sizeBytes);
      allocatedBytes = sizeBytes;
    }
    chunkBytes = LogSettings.LEAST_CHUNK_BYTES;
  }

  /**
   * The transactions aborted in this segment; empty if the index file does not match its checksum,
   * and they must be found again from the batches.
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

  /** False if no transaction was aborted in this segment. */
  public boolean mayHaveAborted() {
    return aborted.map(a -> a.sum().count()).orElse(abortedSum.count()) > 0;
  }

  /**
   * Cuts the indexes at {@code offset}, which starts at {@code position}; {@link #cutFile} must
   * follow before anything is appended.
   */
  public void cutIndexes(long offset, int position, LogSettings settings) {
    Indexes both = indexes(settings);
    both.offsets().cut(offset);
    both.times().cut(offset);
    aborted.ifPresent(a -> a.cut(offset));
    sizeBytes = position;
    readCheck.cutTo(position);
    firstTimestamp = position == 0 ? -1 : firstTimestamp;
    largest = largestBelow(offset, settings);
    lastIndexedAt = indexes(settings).offsets().lastPosition();
  }

  /** Cuts the files to the remaining size; durable on return. */
  public void cutFile() {
    writeIndexes();
    for (DiskFile index : openIndexFiles()) {
      index.flush();
      index.close();
    }
    DurableTruncation.through(file(), sizeBytes);
    allocatedBytes = sizeBytes;
  }

  private TimedOffset largestBelow(long endOffset, LogSettings settings) {
    return IndexVerification.reading(
        List.of(this), () -> indexes(settings).largestBelow(endOffset, file(), sizeBytes));
  }

  /**
   * The largest batch timestamp among batches that end at or before {@code endOffset}, with the
   * last offset of the first batch that has it; timestamp -1 when there is none.
   */
  public TimedOffset largest(long endOffset, long segmentEnd, LogSettings settings) {
    if (endOffset < segmentEnd) {
      return largestBelow(endOffset, settings);
    }
    if (largest.timestampMs() < 0 && sizeBytes > 0) {
      largest = largestBelow(segmentEnd, settings);
    }
    return largest;
  }

  /** The position from which to scan for the batch that holds {@code offset}. */
  public int positionBefore(long offset, LogSettings settings) {
    return sizeBytes <= settings.indexIntervalBytes()
        ? 0
        : indexes(settings).offsets().positionBefore(offset);
  }

  /** A cursor that starts at or before the batch that holds {@code offset}. */
  public BatchCursor cursorBefore(long offset, LogSettings settings) {
    return offset <= base || sizeBytes <= settings.indexIntervalBytes()
        ? cursorAt(0, base)
        : indexes(settings).offsets().cursorBefore(offset, file(), sizeBytes);
  }

  /**
   * A cursor that starts at a batch whose base offset is known from another source than the file.
   */
  public BatchCursor cursorAt(int position, long baseOffset) {
    return new BatchCursor(file(), position, sizeBytes, baseOffset);
  }

  /** No batch before the one with this offset has a timestamp at or after {@code timestampMs}. */
  public long offsetBefore(long timestampMs, LogSettings settings) {
    return indexes(settings).times().offsetBefore(timestampMs);
  }

  /**
   * Loads the indexes, or rebuilds them.
   *
   * @throws DiskException if damage prevents both
   */
  public void needIndexes(LogSettings settings) {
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
   * Keeps the present indexes if the batches are damaged, so that the rest of the segment stays
   * usable. A wrong entry does no harm, as each is compared with its batch when it is used.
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
   * Has indexes that were loaded from their files rebuilt when they are next needed. Returns
   * whether there were any.
   */
  boolean distrustIndexes() {
    boolean doubtful = indexes.isPresent() && indexOrigin == IndexOrigin.FILES;
    if (doubtful) {
      markIndexesStale();
    }
    return doubtful;
  }

  /** Has the indexes in memory rebuilt when they are next needed. */
  public void markIndexesStale() {
    indexOrigin = IndexOrigin.STALE;
  }

  /** Brings the index files up to date, unflushed. */
  public void writeIndexes() {
    indexes.ifPresent(both -> indexFiles().write(both));
    aborted.ifPresent(index -> indexFiles().write(index));
  }

  /**
   * Completes a full segment: adds the largest timestamp to the time index, and removes the zeros
   * written ahead.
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
    indexes.ifPresent(
        both -> trust = IndexFiles.Trust.exactly(both.offsets().count(), both.times().count()));
    aborted.ifPresent(index -> abortedSum = index.sum());
    indexes = Optional.empty();
    aborted = Optional.empty();
  }

  public boolean hasLoadedIndexes() {
    return indexes.isPresent();
  }

  /** Deletes the files. An open one stays readable until it is closed. */
  public void delete() {
    disk.delete(path(LOG));
    indexFiles().delete();
  }

  /** Hands over the open file, if there is one; the caller has to close it. */
  public Optional<DiskFile> release() {
    Optional<DiskFile> open = file;
    file = Optional.empty();
    return open;
  }

  /** Made when needed, as a broker may have thousands of idle segments. */
  private IndexFiles indexFiles() {
    return new IndexFiles(disk, path(""));
  }

  private String path(String ending) {
    return folder + "/" + name(base, ending);
  }
}
