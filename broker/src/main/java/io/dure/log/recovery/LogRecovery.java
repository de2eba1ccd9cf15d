package io.dure.log.recovery;

import io.dure.base.Check;
import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.base.Identity;
import io.dure.log.compaction.SegmentWriter;
import io.dure.log.format.BatchCheck;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.EpochHistory;
import io.dure.log.producer.AbortedReplay;
import io.dure.log.producer.ProducerReplay;
import io.dure.log.producer.ProducerSnapshots;
import io.dure.log.producer.ProducerTable;
import io.dure.log.segment.AbortedIndex;
import io.dure.log.segment.DurableTruncation;
import io.dure.log.segment.IndexVerification;
import io.dure.log.segment.RecoveryPoint;
import io.dure.log.segment.Segment;
import io.dure.log.settings.LogSettings;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Restores a log from its folder after any kind of stop. Nothing below the recovery point is read.
 * Past it every batch is read and verified. The first one that is torn, corrupt or out of place
 * ends the log, and what follows is durably removed before anything can be appended there.
 *
 * <p>If a power cut does not explain what was found, or something below the recovery point is
 * missing, the log is damaged: it is marked as incomplete, and what cannot be read is set aside.
 */
public final class LogRecovery {
  private static final int CHUNK_BYTES = 1 << 20;

  private final Disk disk;
  private final String folder;
  private final LogSettings settings;
  private final RecoveryPointFiles recoveryPointFiles;
  private final ProducerSnapshots snapshots;
  private final DamageQuarantine damageQuarantine;
  private final List<Segment> segments = new ArrayList<>();
  private final List<Segment> leftovers = new ArrayList<>(0);
  private EpochHistory history = EpochHistory.EMPTY;
  private ProducerTable producers = new ProducerTable();
  private long checkpointEnd;
  private long scannedBytes;
  private final long leastEnd;
  private final EpochCheck epochCheck;
  private boolean damaged;

  /**
   * @param leastEnd everything below (exclusive) was durable, as the caller knows
   * @param adoptedEpoch the newest epoch that the replica is known to have adopted, or -1
   */
  public LogRecovery(
      Disk disk,
      String folder,
      LogSettings settings,
      RecoveryPointFiles recoveryPointFiles,
      long leastEnd,
      int adoptedEpoch) {
    this.disk = disk;
    this.folder = folder;
    this.settings = settings;
    this.recoveryPointFiles = recoveryPointFiles;
    this.snapshots = new ProducerSnapshots(disk, folder);
    this.damageQuarantine = new DamageQuarantine(disk, folder);
    this.leastEnd = leastEnd;
    this.epochCheck = new EpochCheck(new EpochFile(disk, folder), adoptedEpoch);
  }

  /**
   * The restored log.
   *
   * @param leftovers segments before the log's start. They may be deleted once the recovery point
   *     that does not list them is durable; so far it may be only in the page cache.
   * @param recoveryPoint the recovery point from which recovery started; everything below its end
   *     is durable
   * @param scannedBytes how many bytes past it were read
   */
  public record Result(
      List<Segment> segments,
      List<Segment> leftovers,
      EpochHistory history,
      ProducerTable producers,
      RecoveryPoint recoveryPoint,
      long scannedBytes) {}

  public Result run() {
    if (!disk.exists(folder)) {
      disk.makeFolder(folder);
      return startNew();
    }
    Optional<RecoveryPoint> known = recoveryPointFiles.load();
    finishSwaps(known.orElseGet(() -> beforeAll(0)));
    List<Long> bases = segmentBases();
    RecoveryPoint recoveryPoint = believed(known, bases);
    // The log was reset, and the deletion of its old segments may not be durable yet.
    boolean removed = known.isPresent() && !bases.contains(recoveryPoint.last().base());
    recoveryPoint = restored(recoveryPoint, bases);
    long scanned = recoveryPoint.last().base();
    List<Long> later = segmentBases().stream().filter(b -> b > scanned).toList();
    scan(segments.getLast());
    boolean gap = false;
    for (long base : later) {
      if (base == history.end() && !gap) {
        segments.add(Segment.empty(disk, folder, base));
        scan(segments.getLast());
      } else {
        if (damaged || known.isEmpty()) {
          damageQuarantine.file(Segment.name(base));
        }
        Segment.empty(disk, folder, base).delete();
        gap = true;
      }
    }
    removed |= gap;
    // Snapshots past the end describe lost records, and must not be used for those that follow.
    removed |= snapshots.deleteAfter(history.end());
    if (removed) {
      disk.flushFolder(folder);
    }
    return result(recoveryPoint);
  }

  /**
   * The recovery point to start from. If something that it calls durable is missing, this is a
   * lower one, at the base of the first incomplete segment, so that everything from there on is
   * scanned.
   */
  private RecoveryPoint believed(Optional<RecoveryPoint> known, List<Long> bases) {
    if (known.isEmpty()) {
      long first = bases.isEmpty() ? 0 : bases.getFirst();
      if (!recoveryPointFiles.areDamaged() && (first == 0 || leastEnd == 0)) {
        return beforeAll(0); // a new log, in which nothing need be durable
      }
      return lowered(beforeAll(first), "its recovery points are missing or damaged");
    }
    RecoveryPoint recoveryPoint = known.get();
    for (RecoveryPoint.Extent extent : recoveryPoint.segments()) {
      if (!bases.contains(extent.base()) && !mayBeUnfinishedReset(recoveryPoint)) {
        // Also if it was empty then: records may have been acknowledged in it since.
        return lowered(
            recoveryPoint.before(extent.base()), Segment.name(extent.base()) + " is missing");
      }
      long size = bases.contains(extent.base()) ? sizeOf(extent.base()) : 0;
      // A compacted segment has no zeros written ahead: a longer file is the one that it replaces.
      boolean other = extent.version() > 0 && size != extent.sizeBytes();
      if (size < extent.sizeBytes() || other) {
        return lowered(
            recoveryPoint.before(extent.base()),
            "%s has %d bytes, but %d bytes of it were durable (recovery point at offset %d)"
                .formatted(
                    Segment.name(extent.base()), size, extent.sizeBytes(), recoveryPoint.end()));
      }
    }
    return recoveryPoint;
  }

  /**
   * A reset writes its recovery point before it makes the segment. It has finished if the log is
   * known to have been durable up to its new start.
   */
  private boolean mayBeUnfinishedReset(RecoveryPoint recoveryPoint) {
    RecoveryPoint.Extent last = recoveryPoint.last();
    return recoveryPoint.segments().size() == 1
        && last.sizeBytes() == 0
        && leastEnd < Math.max(1, last.base());
  }

  private long sizeOf(long base) {
    try (DiskFile file = disk.open(folder + "/" + Segment.name(base))) {
      return file.size();
    }
  }

  private RecoveryPoint lowered(RecoveryPoint lower, String reason) {
    damaged(reason);
    recoveryPointFiles.writeBothThrough(lower);
    return lower;
  }

  private void damaged(String reason) {
    damaged = true;
    damageQuarantine.markThrough(reason);
  }

  /** Lists no files, as hundreds of partitions may be created at once. */
  private Result startNew() {
    RecoveryPoint start = beforeAll(0);
    restore(start, List.of());
    scan(segments.getLast());
    return result(start);
  }

  private Result result(RecoveryPoint recoveryPoint) {
    segments.forEach(Segment::closeFile);
    return new Result(segments, leftovers, history, producers, recoveryPoint, scannedBytes);
  }

  /**
   * Finishes interrupted compactions: a compacted segment that the recovery point lists is put in
   * its place; any other is deleted.
   */
  private void finishSwaps(RecoveryPoint recoveryPoint) {
    for (String name : NumberedFiles.list(disk, folder)) {
      if (name.endsWith(SegmentWriter.SWAP)) {
        String[] parts = name.split("\\.");
        long base = Long.parseLong(parts[0]);
        int version = Integer.parseInt(parts[2]);
        if (recoveryPoint.segments().stream()
            .anyMatch(s -> s.base() == base && s.version() == version)) {
          Segment.finishTakeOver(disk, folder + "/" + Segment.name(base), folder + "/" + name);
          continue;
        }
        if (recoveryPointFiles.areDamaged()) {
          damageQuarantine.file(name); // the log may need it: no recovery point tells
        }
      }
      if (name.endsWith(SegmentWriter.SWAP) || name.endsWith(SegmentWriter.CLEANED)) {
        disk.delete(folder + "/" + name);
      }
    }
  }

  private List<Long> segmentBases() {
    return disk.list(folder).stream()
        .filter(n -> n.endsWith(".log"))
        .map(n -> Long.valueOf(n.substring(0, n.length() - 4)))
        .toList();
  }

  /** The recovery point of a log that has not written one yet. */
  private static RecoveryPoint beforeAll(long start) {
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
   * Loads what the recovery point describes. If records before it turn out to be damaged, the
   * recovery point is lowered by one segment at a time until the scan covers them.
   */
  private RecoveryPoint restored(RecoveryPoint known, List<Long> bases) {
    try {
      restore(known, bases);
      if (goesOn(segments.getLast())) {
        segments.getLast().needIndexes(settings);
      }
      return known;
    } catch (DiskException e) {
      Optional<RecoveryPoint.Extent> last =
          known.segments().reversed().stream().filter(s -> s.sizeBytes() > 0).findFirst();
      if (!e.isCorrupt() || e.unreadable().isPresent() || last.isEmpty()) {
        throw e; // the content of the records is not the cause
      }
      segments.forEach(Segment::closeFile);
      segments.clear();
      leftovers.clear();
      RecoveryPoint lower =
          lowered(known.before(last.get().base()), String.valueOf(e.getMessage()));
      return restored(lower, segmentBases());
    }
  }

  /** Whether data follows that must be scanned, and so added to the indexes. */
  private static boolean goesOn(Segment segment) {
    ByteBuffer next = read(segment.file(), segment.sizeBytes(), BatchFormat.HEADER_BYTES);
    while (next.hasRemaining()) {
      if (next.get() != 0) {
        return true;
      }
    }
    return false;
  }

  private void restore(RecoveryPoint recoveryPoint, List<Long> bases) {
    history = recoveryPoint.history();
    checkpointEnd = recoveryPoint.end();
    List<RecoveryPoint.Extent> flushed = recoveryPoint.segments();
    for (long base : bases) {
      if (base < flushed.getFirst().base()) {
        leftovers.add(Segment.empty(disk, folder, base));
      } else if (base < recoveryPoint.last().base()
          && flushed.stream().noneMatch(s -> s.base() == base)) {
        if (isCompacted(base, flushed)) {
          Segment.empty(disk, folder, base).delete();
          continue;
        }
        damageQuarantine.file(
            Segment.name(base)); // not part of the log, which has all its segments
      }
    }
    for (RecoveryPoint.Extent extent : flushed) {
      boolean last = Identity.same(extent, recoveryPoint.last());
      Segment segment =
          last ? Segment.at(disk, folder, recoveryPoint) : Segment.closed(disk, folder, extent);
      segments.add(segment);
    }
    if (recoveryPoint.producers() > 0) {
      producers =
          IndexVerification.reading(
              segments,
              () -> new ProducerReplay(snapshots, segments, settings).until(recoveryPoint.end()));
    }
  }

  /** Whether compaction has merged the segment into the one before it. */
  private static boolean isCompacted(long base, List<RecoveryPoint.Extent> segments) {
    int version = 0;
    for (RecoveryPoint.Extent segment : segments) {
      version = segment.base() < base ? segment.version() : version;
    }
    return version > 0;
  }

  /** Reads the rest of a segment, and cuts it at the first batch that is not valid. */
  private void scan(Segment segment) {
    DiskFile file = segment.file();
    long fileBytes = file.size();
    ByteBuffer chunk = ByteBuffer.allocate(0);
    int at = 0;
    EpochCheck.Verdict verdict = EpochCheck.Verdict.VALID;
    while (segment.sizeBytes() < fileBytes) {
      if (chunk.limit() - at < BatchFormat.HEADER_BYTES) {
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
      writeAgain(file, segment.sizeBytes(), chunk.slice(at, size));
      segment.noteBatch(chunk, at, settings);
      history =
          history.append(BatchFormat.leaderEpoch(chunk, at), BatchFormat.endOffset(chunk, at));
      producers.apply(chunk, at).ifPresent(aborted -> abortedOf(segment).add(aborted));
      scannedBytes += size;
      at += size;
    }
    long end = segment.sizeBytes();
    boolean isDamaged =
        switch (verdict) {
          case DAMAGED -> true;
          case UNCONFIRMED -> false;
          case VALID ->
              end < fileBytes
                  && hasNonZero(file, end, fileBytes)
                  && !TornWrite.explains(file, end, history.end());
        };
    if (isDamaged) {
      damaged(
          "%s is damaged at byte %d, offset %d"
              .formatted(Segment.name(segment.base()), end, history.end()));
      damageQuarantine.tail(Segment.name(segment.base()), file, end);
    }
    cutTail(segment, file, fileBytes);
  }

  /**
   * Writes a batch again that may exist only in the page cache. If a flush failed before the stop,
   * the system may take it for written, and the next flush would succeed without writing it.
   */
  private static void writeAgain(DiskFile file, long position, ByteBuffer batch) {
    file.write(position, batch);
  }

  /** The segment's index as of the recovery point, and what was scanned past it so far. */
  private AbortedIndex abortedOf(Segment segment) {
    var replay = new ProducerReplay(snapshots, segments, settings);
    return IndexVerification.reading(
        segments, () -> AbortedReplay.indexOf(segment, replay, checkpointEnd));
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

  /** The epoch of the batch at {@code position}; empty if its header is missing or torn. */
  private static OptionalInt epochAt(DiskFile file, long position, long baseOffset) {
    ByteBuffer header = read(file, position, BatchFormat.HEADER_BYTES);
    return header.limit() == BatchFormat.HEADER_BYTES
            && BatchCheck.headerFlaw(header, 0, file.size() - position, baseOffset).isEmpty()
        ? OptionalInt.of(BatchFormat.leaderEpoch(header, 0))
        : OptionalInt.empty();
  }

  /**
   * Zeros written ahead may be removed without a flush. Anything else must be durably gone before
   * new records are appended there.
   */
  private static void cutTail(Segment segment, DiskFile file, long fileBytes) {
    long end = segment.sizeBytes();
    segment.allocated(end);
    if (end < fileBytes) {
      if (hasNonZero(file, end, fileBytes)) {
        DurableTruncation.through(file, end);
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
    Check.that(bytes <= Integer.MAX_VALUE, "chunk of %d bytes (at %d)", bytes, position);
    ByteBuffer chunk = ByteBuffer.allocate((int) bytes);
    file.read(position, chunk);
    return chunk.flip();
  }
}
