package io.dure.backup.format;

import io.dure.backup.store.BackupException;
import io.dure.backup.store.BucketReader;
import io.dure.base.PartitionId;
import io.dure.log.format.BatchCheck;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.EmptyBatch;
import io.dure.log.format.EpochHistory;
import io.dure.log.segment.AbortedTxn;
import io.dure.model.Chunk;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * A position in a series of chunks, which is read up to the end of {@code last}. Immutable, so that
 * a task that has timed out cannot disturb its successor.
 *
 * @param history the epochs according to {@code last}
 */
public record ChunkReader(
    BucketReader bucket,
    PartitionId partition,
    Chunk last,
    EpochHistory history,
    Chunk chunk,
    ChunkFooter footer) {
  /** Only overlapping chunks precede the one that a listing is for. */
  private static final int FIRST_PAGE = 8;

  /**
   * Verified batches.
   *
   * @param from the base offset of the first
   * @param reader the position from which to continue
   */
  public record Batches(ByteBuffer bytes, long from, long end, ChunkReader reader) {
    /** Omits the batches that begin at or after this offset, which must exceed {@code from}. */
    public Batches upTo(long limit) {
      int at = 0;
      while (limit < end && at < bytes.limit() && BatchFormat.baseOffset(bytes, at) < limit) {
        at += sizeAt(at);
      }
      return limit >= end || at == bytes.limit()
          ? this
          : new Batches(bytes.slice(0, at), from, BatchFormat.baseOffset(bytes, at), reader);
    }

    private int sizeAt(int at) {
      return (int) BatchFormat.sizeBytes(bytes, at);
    }

    public long maxTimestampMs() {
      long maxMs = -1;
      for (int at = 0; at < bytes.limit(); at += sizeAt(at)) {
        maxMs = Math.max(maxMs, BatchFormat.maxTimestamp(bytes, at));
      }
      return maxMs;
    }

    /** Reads the footers up to the first that was written after these transactions had ended. */
    public List<AbortedTxn> aborted() {
      Set<AbortedTxn> all = new LinkedHashSet<>(reader.footer.aborted());
      for (ChunkReader it = reader;
          it.footer.lastStable() < end && it.chunk.end() < it.last.end(); ) {
        it = it.at(it.chunk.end());
        all.addAll(it.footer.aborted());
      }
      return all.stream()
          .filter(it -> it.firstOffset() < end)
          .sorted(Comparator.comparingLong(AbortedTxn::firstOffset))
          .toList();
    }
  }

  /** A block of a chunk, with the offset after it. */
  public record Part(long end, int sizeBytes, long maxTimestampMs) {}

  public static ChunkReader open(BucketReader bucket, PartitionId partition, Chunk last) {
    ChunkFooter footer = ChunkFooter.read(bucket, partition, last);
    return new ChunkReader(bucket, partition, last, footer.series().history(), last, footer);
  }

  /** Returns the position in the chunk that contains the offset. */
  public ChunkReader at(long offset) {
    if (contains(chunk, offset)) {
      return this;
    }
    Chunk found = contains(last, offset) ? last : find(offset);
    return new ChunkReader(
        bucket, partition, last, history, found, ChunkFooter.read(bucket, partition, found));
  }

  private static boolean contains(Chunk chunk, long offset) {
    return chunk.from() <= offset && offset < chunk.end();
  }

  private Chunk find(long offset) {
    long nextFrom = last.from();
    String after = Keys.before(partition, last.series(), offset);
    for (int limit = FIRST_PAGE; ; limit = BucketReader.PAGE) {
      List<BucketReader.Entry> page =
          bucket.list(Keys.ofSeries(partition, last.series()), after, limit);
      for (Chunk each : valid(page)) {
        if (contains(each, offset)) {
          return each;
        }
        nextFrom = Math.min(nextFrom, each.from());
      }
      if (page.size() < limit) {
        String lastOffset = Keys.before(partition, last.series(), nextFrom - 1);
        throw new BackupException(
            BackupException.Kind.DAMAGE,
            "The object %s_* is missing, and with it the offsets from %d to %d."
                .formatted(bucket.urlOf(lastOffset), offset, nextFrom - 1));
      }
      after = page.getLast().key();
    }
  }

  /** Returns the next offset at which a chunk starts or ends, to continue after damage. */
  public long boundaryAfter(long offset) {
    String after = Keys.before(partition, last.series(), offset);
    return valid(bucket.list(Keys.ofSeries(partition, last.series()), after, BucketReader.PAGE))
        .stream()
        .mapToLong(it -> it.from() > offset ? it.from() : it.end())
        .reduce(last.end(), Math::min);
  }

  /**
   * Omits the chunks of another history, and those that end later, because compaction may have
   * removed records from them that {@code last} still needs.
   */
  private List<Chunk> valid(List<BucketReader.Entry> page) {
    return page.stream()
        .flatMap(it -> Keys.chunk(it.key()).stream())
        .map(Keys.ChunkKey::chunk)
        .filter(it -> it.end() <= last.end() && history.epochAt(it.end() - 1) == it.epoch())
        .toList();
  }

  /**
   * Reads from the batch that contains the offset, which must be below the end. Returns whole
   * blocks: the first, and as many as fit into {@code maxBytes}.
   */
  public Batches read(long offset, int maxBytes) {
    return at(offset).readBlocks(offset, maxBytes);
  }

  private int indexOf(long offset) {
    int index = 0;
    while (index + 1 < footer.blocks().size()
        && footer.blocks().get(index + 1).offset() <= offset) {
      index++;
    }
    return index;
  }

  /** Describes the block with this offset, which must be in the current chunk. */
  public Part blockAt(long offset) {
    List<ChunkFooter.Block> blocks = footer.blocks();
    int i = indexOf(offset);
    long end = i + 1 < blocks.size() ? blocks.get(i + 1).offset() : chunk.end();
    return new Part(end, positionOf(i + 1) - positionOf(i), blocks.get(i).maxTimestampMs());
  }

  /** Skips the chunks whose records are all older, by their keys. Stops at a missing chunk. */
  public long skipOlder(long offset, long timestampMs) {
    long next = offset;
    for (long before = -1; before < next && next < last.end(); ) {
      before = next;
      String after = Keys.before(partition, last.series(), next);
      for (Chunk it :
          valid(bucket.list(Keys.ofSeries(partition, last.series()), after, BucketReader.PAGE))) {
        next = contains(it, next) && it.maxTimestampMs() < timestampMs ? it.end() : next;
      }
    }
    return next;
  }

  private Batches readBlocks(long offset, int maxBytes) {
    List<ChunkFooter.Block> blocks = footer.blocks();
    int first = indexOf(offset);
    int end = first + 1;
    while (end < blocks.size() && positionOf(end + 1) - positionOf(first) <= maxBytes) {
      end++;
    }
    if (positionOf(first) < 0
        || positionOf(end) <= positionOf(first)
        || positionOf(end) > footer.batchBytes()) {
      throw BackupException.damaged(bucket.urlOf(key()), "its index is invalid");
    }
    ByteBuffer bytes = bucket.get(key(), positionOf(first), positionOf(end) - positionOf(first));
    long next = blocks.get(first).offset();
    int wantedAt = 0;
    for (int at = 0; at < bytes.limit(); at += (int) BatchFormat.sizeBytes(bytes, at)) {
      next = verify(bytes, at, next, offset);
      wantedAt = next <= offset ? at + (int) BatchFormat.sizeBytes(bytes, at) : wantedAt;
    }
    if (next != (end < blocks.size() ? blocks.get(end).offset() : chunk.end())) {
      throw BackupException.damaged(bucket.urlOf(key()), "its batches end at offset " + next);
    }
    return new Batches(
        bytes.slice(wantedAt, bytes.limit() - wantedAt),
        BatchFormat.baseOffset(bytes, wantedAt),
        next,
        this);
  }

  /** Checks a batch, shortens an empty one to start at {@code wanted}, and returns its end. */
  private long verify(ByteBuffer bytes, int at, long expected, long wanted) {
    boolean isEmpty = bytes.limit() - at >= BatchFormat.HEADER_BYTES && EmptyBatch.is(bytes, at);
    long base =
        isEmpty && at == 0 ? Math.min(expected, BatchFormat.baseOffset(bytes, at)) : expected;
    String flaw = BatchCheck.flaw(bytes, at, bytes.limit() - at, base, footer.series().history());
    if (!flaw.isEmpty()) {
      throw BackupException.damaged(bucket.urlOf(key()), flaw);
    }
    long end = BatchFormat.endOffset(bytes, at);
    if (isEmpty && base < wanted && wanted < end) {
      EmptyBatch.startAt(bytes, at, wanted);
    }
    return end;
  }

  private int positionOf(int block) {
    return block < footer.blocks().size()
        ? footer.blocks().get(block).position()
        : footer.batchBytes();
  }

  private String key() {
    return Keys.ofChunk(partition, chunk);
  }
}
