package io.dure.log;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.StoredFile;
import io.dure.log.compression.Decompressor;
import io.dure.log.format.BatchCheck;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.EpochHistory;
import io.dure.log.segment.Segment;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Verifies the durable part of a segment, batch by batch. Created by {@link LogRepair#scrub} on the
 * log's event loop. {@link #work} and {@link #close} block and may be called on any thread, but not
 * concurrently. If the segment is compacted or deleted during the scrub, {@link
 * LogRepair#recordDamage} ignores the findings.
 */
public final class SegmentScrub implements AutoCloseable {
  private static final int CHUNK_BYTES = 1 << 20;

  /** The unit in which devices report read errors. */
  private static final int BLOCK_BYTES = 4096;

  /** Decoding this many bytes counts as reading one, which limits the CPU time of a scrub. */
  private static final int DECODED_PER_READ_BYTE = 4;

  private final Disk disk;
  private final String path;
  private final long base;
  private final int version;
  private final int sizeBytes;
  private final long end;
  private final boolean last;
  private final EpochHistory history;
  private final long generation;
  private Optional<StoredFile> file = Optional.empty();
  private ByteBuffer chunk = ByteBuffer.allocate(0);
  private final Decompressor decompressor = new Decompressor();
  private Optional<ContentCheck> content = Optional.empty();
  private long decodedBytes;
  private long next;
  private int position;
  private boolean done;

  /**
   * @param sizeBytes the number of durable bytes in the segment
   * @param end the offset (exclusive) at which these bytes end
   * @param last whether this is the last segment that can currently be verified
   */
  SegmentScrub(LogState log, Segment segment, int sizeBytes, long end, boolean last) {
    this.disk = log.disk;
    this.path = log.directory + "/" + Segment.name(segment.base());
    this.base = segment.base();
    this.version = segment.version();
    this.sizeBytes = sizeBytes;
    this.end = end;
    this.last = last;
    this.history = log.history();
    this.generation = log.generation();
    this.next = base;
  }

  /** Returns the offset (exclusive) up to which this scrub verifies the log. */
  public long end() {
    return end;
  }

  /** Returns whether this is the last segment that can currently be verified. */
  public boolean isLast() {
    return last;
  }

  public boolean isDone() {
    return done;
  }

  /** Returns the number of bytes verified so far. */
  public int readBytes() {
    return position;
  }

  /** Returns the bytes verified so far, or more if they were expensive to decode. */
  public long workBytes() {
    return Math.max(position, decodedBytes / DECODED_PER_READ_BYTE);
  }

  /** Passes the intact batches to {@code check}. Called before {@link #work}. */
  public void checkContent(ContentCheck check) {
    content = Optional.of(check);
  }

  /**
   * Verifies about 1 MiB. A damaged range is reported once and then skipped.
   *
   * @throws DiskException if the file cannot be opened
   */
  public Optional<Damage> work() {
    if (file.isEmpty()) {
      file = disk.openStored(path);
    }
    if (file.isEmpty() || position >= sizeBytes) {
      done = true;
      return Optional.empty();
    }
    long until = workBytes() + CHUNK_BYTES;
    while (position < sizeBytes && workBytes() < until) {
      String flaw = flawOfNext();
      if (!flaw.isEmpty()) {
        return Optional.of(damage(flaw));
      }
    }
    done = position >= sizeBytes;
    return Optional.empty();
  }

  /**
   * Verifies the next batch and advances past it. Returns a description of the problem, or an empty
   * string if the batch is valid.
   */
  private String flawOfNext() {
    if (chunk.remaining() < BatchFormat.HEADER_BYTES) {
      chunk = read(position, CHUNK_BYTES);
    }
    long room = (long) sizeBytes - position;
    if (chunk.remaining() >= BatchFormat.HEADER_BYTES
        && BatchFormat.flaw(chunk, chunk.position(), room).isEmpty()) {
      int size = (int) BatchFormat.sizeBytes(chunk, chunk.position());
      if (chunk.remaining() < size) {
        chunk = read(position, Math.max(size, CHUNK_BYTES));
      }
    }
    int at = chunk.position();
    String flaw = BatchCheck.flaw(chunk, at, room, next, history);
    if (flaw.isEmpty()) {
      flaw = BatchCheck.paddingFlaw(chunk, at, history.start());
    }
    if (flaw.isEmpty()) {
      int size = (int) BatchFormat.sizeBytes(chunk, at);
      if (content.isPresent()) {
        decodedBytes += content.get().check(chunk, at, decompressor);
      }
      next = BatchFormat.endOffset(chunk, at);
      position += size;
      chunk.position(at + size);
    }
    return flaw;
  }

  /**
   * Returns the damaged range from the current position to the next intact batch, which may start
   * at any byte.
   */
  private Damage damage(String flaw) {
    int from = position;
    long firstLost = next;
    int at = from + 1;
    chunk = read(from, CHUNK_BYTES);
    int chunkAt = from;
    while (at + BatchFormat.HEADER_BYTES <= sizeBytes) {
      if (at + BatchFormat.HEADER_BYTES > chunkAt + chunk.limit()) {
        chunk = read(at, CHUNK_BYTES);
        chunkAt = at;
        if (chunk.limit() < BatchFormat.HEADER_BYTES) {
          break;
        }
      }
      if (isBatch(at - chunkAt, at)) {
        position = at;
        next = BatchFormat.baseOffset(chunk, at - chunkAt);
        chunk = ByteBuffer.allocate(0);
        return new Damage(base, version, generation, from, at - from, firstLost, next, flaw);
      }
      at++;
    }
    position = sizeBytes;
    next = end;
    done = true;
    return new Damage(base, version, generation, from, sizeBytes - from, firstLost, end, flaw);
  }

  private boolean isBatch(int inChunk, int at) {
    if (BatchFormat.magic(chunk, inChunk) != 2
        || BatchFormat.baseOffset(chunk, inChunk) <= next
        || BatchFormat.baseOffset(chunk, inChunk) >= end
        || BatchFormat.endOffset(chunk, inChunk) > end
        || !BatchFormat.flaw(chunk, inChunk, (long) sizeBytes - at).isEmpty()) {
      return false;
    }
    int size = (int) BatchFormat.sizeBytes(chunk, inChunk);
    ByteBuffer batch =
        inChunk + size <= chunk.limit() ? chunk.slice(inChunk, size) : read(at, size);
    return BatchCheck.flaw(batch, 0, size, BatchFormat.baseOffset(chunk, inChunk), history)
            .isEmpty()
        && beginsAt(at + size, BatchFormat.endOffset(chunk, inChunk));
  }

  /**
   * Returns whether {@code offset} starts at this position. A batch that follows a damaged range
   * has no valid predecessor, so only its successor can confirm its base offset.
   */
  private boolean beginsAt(int at, long offset) {
    if (at == sizeBytes) {
      return offset == end;
    }
    ByteBuffer following = read(at, Long.BYTES);
    return following.limit() == Long.BYTES && BatchFormat.baseOffset(following, 0) == offset;
  }

  /**
   * Reads part of the file. Unreadable blocks are filled with zeros, so that their batches fail
   * verification.
   */
  private ByteBuffer read(int from, int most) {
    ByteBuffer bytes = ByteBuffer.allocate(Math.min(most, sizeBytes - from));
    StoredFile stored = file.orElseThrow();
    try {
      stored.read(from, bytes);
      return bytes.flip();
    } catch (DiskException rejected) {
      if (rejected.isTransient()) {
        throw rejected;
      }
      bytes.clear();
    }
    while (bytes.hasRemaining()) {
      int at = bytes.position();
      int size = Math.min(bytes.remaining(), BLOCK_BYTES - (from + at) % BLOCK_BYTES);
      ByteBuffer block = ByteBuffer.allocate(size);
      try {
        stored.read(from + at, block);
      } catch (DiskException rejected) {
        block.clear();
      }
      bytes.put(at, block.array(), 0, size).position(at + size);
    }
    return bytes.flip();
  }

  @Override
  public void close() {
    decompressor.close();
    file.ifPresent(StoredFile::close);
    file = Optional.empty();
    chunk = ByteBuffer.allocate(0);
    done = true;
  }
}
