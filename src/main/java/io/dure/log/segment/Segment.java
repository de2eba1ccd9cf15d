package io.dure.log.segment;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.log.format.BatchFormat;
import io.dure.log.settings.LogSettings;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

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
  private static final String ABORTED = ".txnindex";

  private static final ByteBuffer ZEROS =
      ByteBuffer.allocateDirect(LogSettings.LARGEST_CHUNK_BYTES).asReadOnlyBuffer();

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
  private IndexTrust trust;
  private boolean indexesFromFile;
  private int lastIndexedAt;
  private long firstTimestamp = -1;
  private TimedOffset largest = NO_TIME;
  private AbortedIndex.Checksum abortedSum = AbortedIndex.Checksum.NONE;
  private Optional<AbortedIndex> aborted = Optional.empty();
  private final ReadCheck readCheck;

  /** Both indexes of a segment, loaded. */
  private record Indexes(OffsetIndex offsets, TimeIndex times) {}

  /**
   * How far the index files can be trusted when they are loaded.
   *
   * @param exact whether exactly this many entries of a file are valid; otherwise all of them are
   */
  private record IndexTrust(boolean exact, int offsetEntries, int timeEntries) {
    static final IndexTrust ALL = new IndexTrust(false, 0, 0);
    static final IndexTrust EMPTY = new IndexTrust(true, 0, 0);

    static IndexTrust exactly(int offsetEntries, int timeEntries) {
      return offsetEntries == 0 && timeEntries == 0
          ? EMPTY
          : new IndexTrust(true, offsetEntries, timeEntries);
    }
  }

  private Segment(Disk disk, String folder, long base, int sizeBytes, IndexTrust trust) {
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
    var segment = new Segment(disk, folder, extent.base(), extent.sizeBytes(), IndexTrust.ALL);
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
            IndexTrust.exactly(recoveryPoint.indexEntries(), recoveryPoint.timeEntries()));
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
    var segment = new Segment(disk, folder, base, 0, IndexTrust.EMPTY);
    segment.version = version;
    // The index files on disk belong to the segment that this one will replace.
    segment.indexes = Optional.of(new Indexes(new OffsetIndex(base), new TimeIndex(base)));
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
    for (String ending : List.of(".index", ".timeindex", ABORTED)) {
      disk.delete(path.substring(0, path.length() - 4) + ending);
    }
    disk.flushFolder(path.substring(0, path.lastIndexOf('/')));
    disk.rename(from, path);
  }

  public static Segment empty(Disk disk, String folder, long base) {
    return new Segment(disk, folder, base, 0, IndexTrust.EMPTY);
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
      var cursor = new BatchCursor(file(), 0, sizeBytes);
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
    } else if (aborted.isEmpty() && disk.exists(path(ABORTED))) {
      aborted =
          loaded(ABORTED, from -> AbortedIndex.load(from, abortedSum)).flatMap(found -> found);
    }
    return aborted;
  }

  /**
   * Loads an index file. If the device cannot read it, the file is deleted, as its content can be
   * rebuilt, and the result is empty.
   */
  private <T> Optional<T> loaded(String ending, Function<DiskFile, T> loader) {
    try (DiskFile from = disk.open(path(ending))) {
      return Optional.of(loader.apply(from));
    } catch (DiskException e) {
      if (e.unreadable().isEmpty()) {
        throw e;
      }
      disk.delete(path(ending));
      return Optional.empty();
    }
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

  /**
   * The largest timestamp of the batches that end at or before {@code endOffset}. Reads all headers
   * after the last time index entry.
   */
  private TimedOffset largestBelow(long endOffset, LogSettings settings) {
    return IndexVerification.reading(List.of(this), () -> findLargestBelow(endOffset, settings));
  }

  private TimedOffset findLargestBelow(long endOffset, LogSettings settings) {
    Indexes both = indexes(settings);
    TimedOffset best = both.times().lastBelow(endOffset);
    int start = best.timestampMs() < 0 ? 0 : both.offsets().positionBefore(best.offset());
    var cursor = new BatchCursor(file(), start, sizeBytes);
    while (cursor.next() && cursor.endOffset() <= endOffset) {
      if (cursor.maxTimestamp() > best.timestampMs()) {
        best = new TimedOffset(cursor.endOffset() - 1, cursor.maxTimestamp());
      }
    }
    return best;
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

  /** The start of a batch at or before {@code position}. */
  public int batchAtOrBefore(long position, LogSettings settings) {
    return sizeBytes <= settings.indexIntervalBytes()
        ? 0
        : indexes(settings).offsets().batchAtOrBefore(position);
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
      indexes = Optional.of(loadIndexes(settings));
    }
    return indexes.get();
  }

  private Indexes loadIndexes(LogSettings settings) {
    var offsets = new OffsetIndex(base);
    var times = new TimeIndex(base);
    int most = trust.exact() ? trust.offsetEntries() : Integer.MAX_VALUE;
    int mostTimes = trust.exact() ? trust.timeEntries() : Integer.MAX_VALUE;
    int least = trust.exact() ? most : sizeBytes > settings.indexIntervalBytes() ? 1 : 0;
    int leastTimes = trust.exact() ? mostTimes : 0;
    if (trust.exact()) {
      dropBeyond(most, OffsetIndex.ENTRY_BYTES, ".index");
      dropBeyond(mostTimes, TimeIndex.ENTRY_BYTES, ".timeindex");
    }
    boolean loaded =
        load(least, offsets.count(), f -> offsets.load(f, least, most, sizeBytes), ".index")
            && load(
                leastTimes, times.count(), f -> times.load(f, leastTimes, mostTimes), ".timeindex");
    indexesFromFile = loaded;
    return loaded ? new Indexes(offsets, times) : rebuildIndexes(settings);
  }

  /**
   * Discards indexes that were loaded from their files, so that they are rebuilt when next needed.
   * Returns whether there were any.
   */
  boolean distrustIndexes() {
    boolean doubtful = indexes.isPresent() && indexesFromFile;
    if (doubtful) {
      indexes = Optional.empty();
      trust = IndexTrust.exactly(Integer.MAX_VALUE, Integer.MAX_VALUE);
    }
    return doubtful;
  }

  private boolean load(int least, int have, Function<DiskFile, Boolean> loader, String ending) {
    return disk.exists(path(ending)) ? loaded(ending, loader).orElse(false) : least <= have;
  }

  /**
   * Deletes the index entries past the recovery point. They describe batches that may be gone, and
   * must not reappear under a later recovery point.
   */
  private void dropBeyond(int entries, int entryBytes, String ending) {
    if (disk.exists(path(ending))) {
      try (DiskFile index = disk.open(path(ending))) {
        if (index.size() > (long) entries * entryBytes) {
          index.resize((long) entries * entryBytes);
          index.flush();
        }
      }
    }
  }

  /** Rebuilds the indexes from the batches' headers. */
  private Indexes rebuildIndexes(LogSettings settings) {
    var offsets = new OffsetIndex(base);
    var times = new TimeIndex(base);
    TimedOffset best = NO_TIME;
    long indexedAt = 0;
    var cursor = new BatchCursor(file(), 0, sizeBytes);
    while (cursor.next()) {
      if (cursor.maxTimestamp() > best.timestampMs()) {
        best = new TimedOffset(cursor.endOffset() - 1, cursor.maxTimestamp());
      }
      if (cursor.position() - indexedAt > settings.indexIntervalBytes()) {
        offsets.add(cursor.endOffset() - 1, (int) cursor.position());
        times.add(best);
        indexedAt = cursor.position();
      }
    }
    return new Indexes(offsets, times);
  }

  /** Brings the index files up to date, unflushed. */
  public void writeIndexes() {
    indexes
        .filter(both -> both.offsets().isStale() || both.times().isStale())
        .ifPresent(both -> {
          try (DiskFile to = disk.open(path(".index"))) {
            both.offsets().write(to);
          }
          try (DiskFile to = disk.open(path(".timeindex"))) {
            both.times().write(to);
          }
        });
    writeAborted();
  }

  private void writeAborted() {
    boolean stale = aborted.isPresent() && aborted.get().isStale();
    if (stale && (mayHaveAborted() || disk.exists(path(ABORTED)))) {
      try (DiskFile to = disk.open(path(ABORTED))) {
        aborted.get().write(to);
      }
    }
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
    List<DiskFile> files = new ArrayList<>(3);
    for (String ending : List.of(".index", ".timeindex", ABORTED)) {
      if (disk.exists(path(ending))) {
        files.add(disk.open(path(ending)));
      }
    }
    return files;
  }

  /** Frees the memory of the indexes; they are loaded again when needed. */
  public void unloadIndexes() {
    indexes.ifPresent(both -> {
      writeIndexes();
      trust = IndexTrust.exactly(both.offsets().count(), both.times().count());
    });
    indexes = Optional.empty();
    if (aborted.isPresent()) {
      writeAborted();
      abortedSum = aborted.get().sum();
      aborted = Optional.empty();
    }
  }

  public boolean hasLoadedIndexes() {
    return indexes.isPresent();
  }

  /** Deletes the files. An open one stays readable until it is closed. */
  public void delete() {
    disk.delete(path(LOG));
    disk.delete(path(".index"));
    disk.delete(path(".timeindex"));
    disk.delete(path(ABORTED));
  }

  /** Hands over the open file, if there is one; the caller has to close it. */
  public Optional<DiskFile> release() {
    Optional<DiskFile> open = file;
    file = Optional.empty();
    return open;
  }

  private String path(String ending) {
    return folder + "/" + name(base, ending);
  }
}
