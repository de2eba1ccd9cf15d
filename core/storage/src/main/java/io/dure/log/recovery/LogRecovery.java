package io.dure.log.recovery;

import io.dure.base.Check;
import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.base.Identity;
import io.dure.log.compaction.SegmentWriter;
import io.dure.log.files.FileRemover;
import io.dure.log.format.BatchCheck;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.EpochHistory;
import io.dure.log.index.LogFiles;
import io.dure.log.producer.ProducerReplay;
import io.dure.log.producer.ProducerSnapshots;
import io.dure.log.producer.ProducerTable;
import io.dure.log.segment.DurableTruncation;
import io.dure.log.segment.RecoveryPoint;
import io.dure.log.segment.Segment;
import io.dure.log.settings.LogSettings;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Recovers a log from its directory after a clean or unclean shutdown. Data below the recovery
 * point is not verified. Every batch past it is read and verified. The log ends at the first batch
 * that is torn, corrupt or out of sequence, and the remaining data is durably removed before any
 * append.
 *
 * <p>If a power loss cannot explain the state of the log, or data below the recovery point is
 * missing, the log is damaged: it is marked as incomplete and the unreadable data is quarantined.
 *
 * <p>Recovery also reads the last byte before the recovery point, because an append to a block that
 * the device cannot read would fail. Such a file is copied, and its lost records are repaired like
 * corrupt ones.
 */
public final class LogRecovery {
  private static final int CHUNK_BYTES = 1 << 20;

  private final LogFiles files;
  private final Disk disk;
  private final String directory;
  private final LogSettings settings;
  private final RecoveryPointFiles recoveryPointFiles;
  private final ProducerSnapshots snapshots;
  private final DamageQuarantine damageQuarantine;
  private final List<Segment> segments = new ArrayList<>();
  private final List<Segment> leftovers = new ArrayList<>(0);
  private EpochHistory history = EpochHistory.EMPTY;
  private ProducerTable producers = new ProducerTable();

  private final long minEnd;
  private final EpochCheck epochCheck;
  private boolean damaged;

  /**
   * @param minEnd the offset (exclusive) up to which the caller knows that the log was durable
   * @param adoptedEpoch the latest epoch that the replica is known to have adopted, or -1
   */
  public LogRecovery(
      LogFiles files,
      LogSettings settings,
      RecoveryPointFiles recoveryPointFiles,
      long minEnd,
      int adoptedEpoch) {
    this.files = files;
    this.disk = files.disk();
    this.directory = files.directory();
    this.settings = settings;
    this.recoveryPointFiles = recoveryPointFiles;
    this.snapshots = new ProducerSnapshots(files);
    this.damageQuarantine = new DamageQuarantine(disk, directory);
    this.minEnd = minEnd;
    this.epochCheck = new EpochCheck(new EpochFile(disk, directory), adoptedEpoch);
  }

  /**
   * The recovered log.
   *
   * @param leftovers segments below the log start offset. They may be deleted once the recovery
   *     point that omits them is durable; it may currently be only in the page cache.
   * @param recoveryPoint the recovery point from which recovery started; all data below its end is
   *     durable
   */
  public record Result(
      List<Segment> segments,
      List<Segment> leftovers,
      EpochHistory history,
      ProducerTable producers,
      ProducerSnapshots snapshots,
      RecoveryPoint recoveryPoint) {}

  public Result run() {
    if (!disk.exists(directory)) {
      disk.createDirectory(directory);
      return startNew();
    }
    Optional<RecoveryPoint> known = recoveryPointFiles.load();
    finishSwaps(known.orElseGet(() -> initialRecoveryPoint(0)));
    SortedSet<Long> bases = segmentBases();
    RecoveryPoint recoveryPoint = selectRecoveryPoint(known, bases);
    // The log was reset, and the deletion of its old segments may not be durable yet.
    boolean removed = known.isPresent() && !bases.contains(recoveryPoint.last().base());
    recoveryPoint = restoreOrLower(recoveryPoint, bases);
    long scanned = recoveryPoint.last().base();
    List<Long> later = segmentBases().stream().filter(b -> b > scanned).toList();
    scan(segments.getLast());
    boolean gap = false;
    for (long base : later) {
      if (base == history.end() && !gap) {
        segments.getLast().finish(settings);
        segments.getLast().closeFile();
        segments.getLast().onClosed();
        segments.add(Segment.empty(files, base));
        scan(segments.getLast());
      } else {
        if (damaged || known.isEmpty()) {
          damageQuarantine.file(Segment.name(base));
        }
        Segment.empty(files, base).delete();
        gap = true;
      }
    }
    removed |= gap;
    // Snapshots past the end describe lost records and must not be applied to new records.
    removed |= snapshots.deleteAfter(history.end());
    if (removed) {
      disk.flushDirectory(directory);
    }
    return result(recoveryPoint);
  }

  /**
   * Returns the recovery point to start from. If data that it lists as durable is missing, returns
   * a lower recovery point at the base of the first incomplete segment, so that all subsequent data
   * is scanned.
   */
  private RecoveryPoint selectRecoveryPoint(Optional<RecoveryPoint> known, SortedSet<Long> bases) {
    if (known.isEmpty()) {
      long first = bases.isEmpty() ? 0 : bases.getFirst();
      if (!recoveryPointFiles.areDamaged() && (first == 0 || minEnd == 0)) {
        return initialRecoveryPoint(0); // a new log, which need not have any durable data
      }
      return lowerRecoveryPoint(
          initialRecoveryPoint(first), "its recovery points are missing or corrupt");
    }
    RecoveryPoint recoveryPoint = known.get();
    for (RecoveryPoint.Extent extent : recoveryPoint.segments()) {
      if (!bases.contains(extent.base()) && !mayBeUnfinishedReset(recoveryPoint)) {
        // This applies even if the segment was empty, because records may have been acknowledged in
        // it since.
        return lowerRecoveryPoint(
            recoveryPoint.before(extent.base()), Segment.name(extent.base()) + " is missing");
      }
      long size = bases.contains(extent.base()) ? sizeOf(extent.base()) : 0;
      // A compacted segment has no preallocated space, so a longer file is the segment that it
      // replaces.
      boolean other = extent.version() > 0 && size != extent.sizeBytes();
      if (size < extent.sizeBytes() || other) {
        return lowerRecoveryPoint(
            recoveryPoint.before(extent.base()),
            "%s has %d bytes, but %d bytes were flushed (recovery point at offset %d)"
                .formatted(
                    Segment.name(extent.base()), size, extent.sizeBytes(), recoveryPoint.end()));
      }
    }
    return recoveryPoint;
  }

  /**
   * A reset writes its recovery point before it creates the segment. The reset is complete if the
   * log is known to have been durable up to its new start offset.
   */
  private boolean mayBeUnfinishedReset(RecoveryPoint recoveryPoint) {
    RecoveryPoint.Extent last = recoveryPoint.last();
    return recoveryPoint.segments().size() == 1
        && last.sizeBytes() == 0
        && minEnd < Math.max(1, last.base());
  }

  private long sizeOf(long base) {
    try (DiskFile file = disk.open(directory + "/" + Segment.name(base))) {
      return file.size();
    }
  }

  private RecoveryPoint lowerRecoveryPoint(RecoveryPoint lower, String reason) {
    damaged(reason);
    recoveryPointFiles.writeBothSync(lower);
    return lower;
  }

  private void damaged(String reason) {
    damaged = true;
    damageQuarantine.markSync(reason);
  }

  /** Initializes a new log. Its first append creates the segment file. */
  private Result startNew() {
    RecoveryPoint start = initialRecoveryPoint(0);
    restore(start, new TreeSet<>());
    return result(start);
  }

  private Result result(RecoveryPoint recoveryPoint) {
    segments.forEach(Segment::closeFile);
    return new Result(segments, leftovers, history, producers, snapshots, recoveryPoint);
  }

  /**
   * Completes interrupted compactions. A compacted segment is installed if the recovery point lists
   * it, and deleted otherwise.
   */
  private void finishSwaps(RecoveryPoint recoveryPoint) {
    for (String name : NumberedFiles.list(disk, directory)) {
      if (name.endsWith(SegmentWriter.SWAP)) {
        String[] parts = name.split("\\.");
        long base = Long.parseLong(parts[0]);
        int version = Integer.parseInt(parts[2]);
        if (recoveryPoint.segments().stream()
            .anyMatch(s -> s.base() == base && s.version() == version)) {
          Segment.empty(files, base).swapIn(directory + "/" + name);
          continue;
        }
        if (recoveryPointFiles.areDamaged()) {
          damageQuarantine.file(name); // without a recovery point, the log may still need it
        }
      }
      if (name.endsWith(SegmentWriter.SWAP) || name.endsWith(SegmentWriter.CLEANED)) {
        files.remover().remove(directory + "/" + name);
      } else if (name.endsWith(FileRemover.HIDDEN)) {
        files.remover().removeLater(Stream.of(directory + "/" + name));
      }
    }
  }

  private SortedSet<Long> segmentBases() {
    return disk.list(directory).stream()
        .filter(n -> n.endsWith(".log"))
        .map(n -> Long.valueOf(n.substring(0, n.length() - 4)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns the initial recovery point for a log that has not written one yet. */
  private static RecoveryPoint initialRecoveryPoint(long start) {
    return new RecoveryPoint(
        0,
        EpochHistory.emptyAt(start),
        start,
        start,
        List.of(new RecoveryPoint.Extent(start, 0)),
        0,
        0,
        -1,
        Segment.NO_TIME,
        0,
        start);
  }

  /**
   * Loads the state that the recovery point describes. If records below it turn out to be corrupt,
   * the recovery point is lowered one segment at a time until the scan covers them.
   */
  private RecoveryPoint restoreOrLower(RecoveryPoint known, SortedSet<Long> bases) {
    try {
      restore(known, bases);
      return known;
    } catch (DiskException e) {
      Optional<RecoveryPoint.Extent> last =
          known.segments().reversed().stream().filter(s -> s.sizeBytes() > 0).findFirst();
      if (!e.isCorrupt() || e.unreadable().isPresent() || last.isEmpty()) {
        throw e; // not caused by corrupt records
      }
      segments.forEach(Segment::closeFile);
      segments.clear();
      leftovers.clear();
      RecoveryPoint lower =
          lowerRecoveryPoint(known.before(last.get().base()), String.valueOf(e.getMessage()));
      return restoreOrLower(lower, segmentBases());
    }
  }

  /** Returns whether more data follows that must be scanned and added to the indexes. */
  private static boolean hasMoreData(Segment segment) {
    ByteBuffer next = read(segment.file(), segment.sizeBytes(), BatchFormat.HEADER_BYTES);
    while (next.hasRemaining()) {
      if (next.get() != 0) {
        return true;
      }
    }
    return false;
  }

  private void restore(RecoveryPoint recoveryPoint, SortedSet<Long> bases) {
    history = recoveryPoint.history();

    List<RecoveryPoint.Extent> flushed = recoveryPoint.segments();
    var versions = new TreeMap<Long, Integer>();
    flushed.forEach(it -> versions.put(it.base(), it.version()));
    for (long base : bases) {
      if (base < flushed.getFirst().base()) {
        leftovers.add(Segment.empty(files, base));
      } else if (base < recoveryPoint.last().base() && !versions.containsKey(base)) {
        if (versions.lowerEntry(base).getValue()
            > 0) { // compaction has merged it into that segment
          Segment.empty(files, base).delete();
          continue;
        }
        damageQuarantine.file(
            Segment.name(base)); // not part of the log, which has all its segments
      }
    }
    for (RecoveryPoint.Extent extent : flushed) {
      boolean last = Identity.same(extent, recoveryPoint.last());
      Segment segment = last ? Segment.at(files, recoveryPoint) : Segment.closed(files, extent);
      segments.add(segment);
    }
    segments.getLast().checkAppendable();
    Optional<DiskException> unindexed =
        segments.getLast().indexes().recover(recoveryPoint, settings);
    if (unindexed.isPresent() && hasMoreData(segments.getLast())) {
      throw unindexed.get();
    }
    if (recoveryPoint.producers() > 0) {
      producers =
          files.readWithIndexRetry(
              () -> new ProducerReplay(snapshots, segments, settings).until(recoveryPoint.end()));
      snapshots.replaceIfLost(recoveryPoint.end(), producers);
    }
  }

  /** Reads the rest of a segment and truncates it at the first invalid batch. */
  private void scan(Segment segment) {
    DiskFile file = segment.file();
    long fileBytes = file.size();
    ByteBuffer chunk = ByteBuffer.allocate(0);
    int at = 0;
    EpochCheck.Verdict verdict = EpochCheck.Verdict.VALID;
    while (segment.sizeBytes() < fileBytes) {
      if (chunk.limit() - at < BatchFormat.HEADER_BYTES) {
        rewrite(segment, chunk, at);
        chunk =
            read(file, segment.sizeBytes(), Math.min(CHUNK_BYTES, fileBytes - segment.sizeBytes()));
        at = 0;
      }
      long room = fileBytes - segment.sizeBytes();
      if (chunk.limit() < BatchFormat.HEADER_BYTES || !headerFits(chunk, at, room)) {
        break;
      }
      int size = (int) BatchFormat.sizeBytes(chunk, at);
      if (chunk.limit() - at < size) {
        rewrite(segment, chunk, at);
        chunk = read(file, segment.sizeBytes(), Math.min(Math.max(CHUNK_BYTES, size), room));
        at = 0;
      }
      if (!BatchFormat.crcMatches(chunk, at, size)) {
        break;
      }
      verdict = checkEpoch(chunk, at, file, segment.sizeBytes() + size);
      if (verdict != EpochCheck.Verdict.VALID) {
        break;
      }
      segment.noteBatch(chunk, at, settings);
      history =
          history.append(BatchFormat.leaderEpoch(chunk, at), BatchFormat.endOffset(chunk, at));
      producers.apply(chunk, at).ifPresent(aborted -> segment.aborted().add(aborted));
      at += size;
    }
    rewrite(segment, chunk, at);
    long end = segment.sizeBytes();
    boolean hasRemains = hasNonZero(file, end, fileBytes);
    boolean isDamaged =
        switch (verdict) {
          case DAMAGED -> true;
          case UNCONFIRMED -> false;
          case VALID -> hasRemains && !TornWrite.isTornWrite(file, end, history.end());
        };
    if (isDamaged) {
      damaged(
          "%s is damaged at byte %d, offset %d"
              .formatted(Segment.name(segment.base()), end, history.end()));
      damageQuarantine.quarantineTail(Segment.name(segment.base()), file, end);
    }
    truncateTail(segment, file, fileBytes, hasRemains);
  }

  /**
   * Rewrites the verified batches at the start of a chunk, which may exist only in the page cache.
   * If a flush failed before the shutdown, the operating system may consider the pages clean, and
   * the next flush would succeed without writing them.
   */
  private static void rewrite(Segment segment, ByteBuffer chunk, int verifiedBytes) {
    if (verifiedBytes > 0) {
      segment.file().write(segment.sizeBytes() - verifiedBytes, chunk.slice(0, verifiedBytes));
    }
  }

  private boolean headerFits(ByteBuffer chunk, int at, long room) {
    return BatchCheck.headerFlaw(chunk, at, room, history.end()).isEmpty();
  }

  /**
   * @param nextAt the position of the next batch in the file
   */
  private EpochCheck.Verdict checkEpoch(ByteBuffer chunk, int at, DiskFile file, long nextAt) {
    long nextOffset = BatchFormat.endOffset(chunk, at);
    return epochCheck.check(
        new EpochCheck.Batch(
            history.end(),
            BatchFormat.leaderEpoch(chunk, at),
            history.lastEpoch(),
            () -> epochAt(file, nextAt, nextOffset)));
  }

  /**
   * Returns the epoch of the batch at {@code position}, or empty if its header is missing or torn.
   */
  private static OptionalInt epochAt(DiskFile file, long position, long baseOffset) {
    ByteBuffer header = read(file, position, BatchFormat.HEADER_BYTES);
    return header.limit() == BatchFormat.HEADER_BYTES
            && BatchCheck.headerFlaw(header, 0, file.size() - position, baseOffset).isEmpty()
        ? OptionalInt.of(BatchFormat.leaderEpoch(header, 0))
        : OptionalInt.empty();
  }

  /**
   * Truncates the file after the last valid batch. Preallocated zeros may be removed without a
   * flush; any other data must be removed durably before new records are appended.
   */
  private static void truncateTail(
      Segment segment, DiskFile file, long fileBytes, boolean hasRemains) {
    long end = segment.sizeBytes();
    segment.allocated(end);
    if (end < fileBytes) {
      if (hasRemains) {
        DurableTruncation.truncateSync(file, end);
      } else {
        file.resize(end);
      }
    }
  }

  private static boolean hasNonZero(DiskFile file, long start, long end) {
    for (long position = start; position < end; ) {
      ByteBuffer chunk = read(file, position, Math.min(64 << 10, end - position));
      if (!chunk.hasRemaining()) {
        return false;
      }
      position += chunk.remaining();
      while (chunk.remaining() >= 8) {
        if (chunk.getLong() != 0) {
          return true;
        }
      }
      while (chunk.hasRemaining()) {
        if (chunk.get() != 0) {
          return true;
        }
      }
    }
    return false;
  }

  private static ByteBuffer read(DiskFile file, long position, long bytes) {
    Check.that(
        bytes <= Integer.MAX_VALUE,
        "read of %d bytes at position %d is too large",
        bytes,
        position);
    ByteBuffer chunk = ByteBuffer.allocate((int) bytes);
    file.read(position, chunk);
    return chunk.flip();
  }
}
