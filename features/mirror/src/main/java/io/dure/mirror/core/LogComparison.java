package io.dure.mirror.core;

import io.dure.log.format.BatchFormat;
import io.dure.log.format.ControlBatch;
import io.dure.log.format.LogRecord;
import io.dure.log.format.RecordWalk;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Compares a copy with its source, one range of offsets at a time. Batches must be equal except for
 * their leader epochs. In a compacted topic, each side may have removed different records, so the
 * records that both have must be equal, and so must the last value of each key.
 */
public final class LogComparison {
  /** The records of a batch are decoded only up to this number. */
  private static final int MAX_RECORDS = 200_000;

  /** The decoded size after which a call returns, so that other work is not delayed for long. */
  private static final long MAX_DECODED_BYTES = 16 << 20;

  /** A transaction that one side reports as aborted. */
  public record Aborted(long producerId, long firstOffset) {}

  /**
   * The batches that one side returns for the current position.
   *
   * @param batches the last batch may be incomplete
   * @param aborted required only for compacted topics
   */
  public record Side(ByteBuffer batches, List<Aborted> aborted) {}

  private record Batch(ByteBuffer bytes, boolean aborted) {}

  /** A record of a compacted topic. The key is absent from a record that no key supersedes. */
  private record Digest(Optional<Long> key, boolean tombstone, long content) {}

  private final boolean compacted;
  private final UnmatchedKeys unmatched;
  private long position;

  /** Batches that start before this offset have been compared. */
  private long comparedBases;

  private long records;
  private long bytes;
  private long decodedBytes;

  /**
   * @param maxKeys the number of keys to track; beyond it, only a sample of the keys is compared
   */
  public LogComparison(long from, boolean compacted, int maxKeys) {
    this.position = from;
    this.compacted = compacted;
    this.unmatched = new UnmatchedKeys(maxKeys);
  }

  /** Returns the end (exclusive) of the offsets that have been compared or skipped. */
  public long position() {
    return position;
  }

  public long records() {
    return records;
  }

  public long bytes() {
    return bytes;
  }

  public UnmatchedKeys unmatched() {
    return unmatched;
  }

  /** Skips deleted offsets. Every record seen so far has been deleted with them. */
  public void skipTo(long offset) {
    if (offset > position) {
      position = offset;
      unmatched.clear();
    }
  }

  /** Advances as far as both sides reach, up to {@code end}. Returns the first difference. */
  public Optional<String> compare(Side source, Side copy, long end) {
    var sourceBatches = new TreeMap<Long, Batch>();
    var copyBatches = new TreeMap<Long, Batch>();
    long limit = Math.min(end, Math.min(index(source, sourceBatches), index(copy, copyBatches)));
    if (limit < 0) {
      return Optional.of("A batch at or after offset %d is corrupt.".formatted(position));
    } else if (limit <= position) {
      return Optional.empty(); // a batch that starts before the position may be on one side only
    }
    var bases = new TreeSet<>(sourceBatches.headMap(limit).keySet());
    bases.addAll(copyBatches.headMap(limit).keySet());
    decodedBytes = 0;
    for (long base : bases.tailSet(comparedBases)) {
      if (decodedBytes > MAX_DECODED_BYTES) {
        limit = base;
        break;
      }
      Optional<String> difference =
          compare(
              base,
              Optional.ofNullable(sourceBatches.get(base)),
              Optional.ofNullable(copyBatches.get(base)));
      if (difference.isPresent()) {
        return difference;
      }
      comparedBases = base + 1;
    }
    position = Math.max(position, limit);
    return Optional.empty();
  }

  /** Collects the batches that have records. Returns the end of the last, or -1 for a flaw. */
  private long index(Side side, Map<Long, Batch> byBase) {
    ByteBuffer batches = side.batches();
    var upcoming = new PriorityQueue<>(Comparator.comparingLong(Aborted::firstOffset));
    upcoming.addAll(side.aborted());
    Set<Long> aborting = new HashSet<>();
    long end = position;
    for (int at = batches.position(); !SourceBatches.isCut(batches, at); ) {
      if (SourceBatches.flaw(batches, at, end).isPresent()) {
        return -1;
      }
      ByteBuffer batch = batches.slice(at, (int) BatchFormat.sizeBytes(batches, at));
      at += batch.remaining();
      end = BatchFormat.endOffset(batch, 0);
      while (!upcoming.isEmpty() && upcoming.element().firstOffset() < end) {
        aborting.add(upcoming.remove().producerId());
      }
      long producer = BatchFormat.producerId(batch, 0);
      if (BatchFormat.isControl(batch, 0)) {
        aborting.remove(producer);
      }
      if (BatchFormat.count(batch, 0) > 0 && end > position) {
        boolean aborted = BatchFormat.isTransactional(batch, 0) && aborting.contains(producer);
        byBase.put(BatchFormat.baseOffset(batch, 0), new Batch(batch, aborted));
      }
    }
    return end;
  }

  private Optional<String> compare(long base, Optional<Batch> source, Optional<Batch> copy) {
    boolean onBoth = source.isPresent() && copy.isPresent();
    ByteBuffer any = source.or(() -> copy).orElseThrow().bytes();
    if (onBoth && source.get().aborted() != copy.get().aborted()) {
      return Optional.of(
          "The transaction at offset %d is aborted on one side only.".formatted(base));
    }
    bytes += any.remaining();
    if (onBoth && content(source.get()).equals(content(copy.get()))) {
      if (!BatchFormat.isControl(any, 0)) {
        records += BatchFormat.count(any, 0);
        if (!unmatched.isEmpty() && !source.get().aborted()) {
          digests(source)
              .ifPresent(all -> all.values().forEach(it -> it.key().ifPresent(unmatched::onBoth)));
        }
      }
      return Optional.empty();
    }
    if (!compacted) {
      return Optional.of(
          onBoth
              ? "The batches at offset %d differ.".formatted(base)
              : "Only the %s has a batch at offset %d."
                  .formatted(source.isPresent() ? "source" : "copy", base));
    }
    if (BatchFormat.isControl(any, 0)) {
      return !onBoth
              || (BatchFormat.isControl(copy.get().bytes(), 0)
                  && ControlBatch.marker(any, 0).equals(ControlBatch.marker(copy.get().bytes(), 0)))
          ? Optional.empty()
          : Optional.of("The transaction markers at offset %d differ.".formatted(base));
    }
    return compareRecords(base, source, copy);
  }

  private static ByteBuffer content(Batch batch) {
    return batch.bytes().duplicate().position(BatchFormat.COVERED_FROM);
  }

  private Optional<String> compareRecords(long base, Optional<Batch> source, Optional<Batch> copy) {
    Optional<Map<Long, Digest>> ofSource = digests(source);
    Optional<Map<Long, Digest>> ofCopy = digests(copy);
    if (ofSource.isEmpty() || ofCopy.isEmpty()) {
      return Optional.of(
          "The batches at offset %d differ, and their records cannot be decoded.".formatted(base));
    }
    boolean aborted = source.or(() -> copy).orElseThrow().aborted();
    var offsets = new TreeSet<>(ofSource.get().keySet());
    offsets.addAll(ofCopy.get().keySet());
    for (long offset : offsets.tailSet(position)) {
      Digest inSource = ofSource.get().get(offset);
      Digest inCopy = ofCopy.get().get(offset);
      Digest any = Objects.requireNonNull(inSource == null ? inCopy : inSource);
      Optional<Long> key = any.key().filter(_ -> !aborted);
      if (inSource == null || inCopy == null) {
        key.ifPresent(it -> unmatched.onOneSide(it, inSource != null, offset, any.tombstone()));
      } else if (inSource.equals(inCopy)) {
        records++;
        key.ifPresent(unmatched::onBoth);
      } else {
        return Optional.of("The records at offset %d differ.".formatted(offset));
      }
    }
    return Optional.empty();
  }

  /** Returns the records by offset, or empty if they cannot be decoded. */
  private Optional<Map<Long, Digest>> digests(Optional<Batch> batch) {
    Map<Long, Digest> digests = new HashMap<>();
    if (batch.isEmpty()) {
      return Optional.of(digests);
    }
    RecordWalk.walkBounded(
        batch.get().bytes(),
        0,
        new RecordWalk.Reader() {
          @Override
          public boolean record(LogRecord record) {
            decodedBytes += 16 + record.contentBytes();
            digests.put(record.offset(), digest(record));
            return digests.size() < MAX_RECORDS;
          }

          @Override
          public boolean unreadable(long from, long to) {
            return false;
          }
        });
    return Optional.of(digests)
        .filter(it -> it.size() == BatchFormat.count(batch.get().bytes(), 0));
  }

  private static Digest digest(LogRecord record) {
    long content = hash(record.timestampMs(), record.value().orElse(ByteBuffer.allocate(0)));
    for (LogRecord.Header header : record.headers()) {
      content =
          hash(
              content + header.key().hashCode(),
              ByteBuffer.wrap(header.value().orElse(new byte[0])));
    }
    return new Digest(record.key().map(it -> hash(0, it)), record.value().isEmpty(), content);
  }

  private static long hash(long seed, ByteBuffer bytes) {
    long hash = seed + bytes.remaining();
    for (int at = bytes.position(); at < bytes.limit(); at++) {
      hash = Long.rotateLeft((hash ^ (bytes.get(at) & 0xff)) * 0x9E3779B97F4A7C15L, 29);
    }
    return hash;
  }
}
