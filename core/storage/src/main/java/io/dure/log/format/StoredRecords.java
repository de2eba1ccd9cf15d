package io.dure.log.format;

import io.dure.log.compression.Decompressor;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Optional;

/**
 * Scans and rewrites stored batches without holding their records, so the memory does not depend on
 * their decompressed size. For threads that may block. Not thread-safe.
 *
 * <p>A batch is decoded up to 2 GiB, or 32 times its size.
 */
public final class StoredRecords implements AutoCloseable {
  /**
   * No uncompressed batch is larger. The limit of a produced batch depends on its compressed size,
   * which recompression and compaction can reduce, so it does not suffice for stored ones.
   */
  private static final long MAX_BYTES = Integer.MAX_VALUE;

  /** Receives the records, whose offsets ascend within the batch. */
  public interface Reader {
    /** Returns whether to continue. */
    boolean record(int index, long offset, long timestampMs, boolean hasKey, boolean hasValue);

    /** See {@link RecordScanner.Visitor#beginKey}. */
    default ByteSink beginKey() {
      return ByteSink.DISCARD;
    }
  }

  private final Decompressor decompressor = new Decompressor();
  private final RecordScanner scanner = new RecordScanner(decompressor);
  private long decompressedBytes;

  /** Returns the size that the records of the stored batch at {@code at} may expand to. */
  public static long maxBytes(ByteBuffer batches, int at) {
    return Math.max(MAX_BYTES, RecordScanner.maxProducedBytes(batches, at));
  }

  /**
   * Passes the records of a batch to {@code reader} until it returns false. Returns the reason the
   * remaining records cannot be decoded, if any.
   *
   * @param batch a single batch that starts at index 0
   */
  public Optional<String> scan(ByteBuffer batch, Reader reader) {
    if (BatchFormat.count(batch, 0) == 0) {
      return Optional.empty();
    }
    var visitor = new InOrder(batch, reader);
    Optional<RecordScanner.Flaw> flaw =
        scanner.scan(batch, 0, Integer.MAX_VALUE, maxBytes(batch, 0), visitor);
    countDecompressed(batch);
    return flaw.map(RecordScanner.Flaw::text).or(() -> visitor.misplaced);
  }

  /** See {@link BatchRewrite#of}. */
  public Optional<ByteBuffer> rewrite(ByteBuffer batch, BitSet retained, long deleteHorizonMs) {
    Optional<ByteBuffer> result = BatchRewrite.of(batch, retained, deleteHorizonMs, decompressor);
    countDecompressed(batch);
    return result;
  }

  private void countDecompressed(ByteBuffer batch) {
    decompressedBytes += BatchFormat.codec(batch, 0) == 0 ? 0 : decompressor.decodedBytes();
  }

  /** Returns the number of bytes that have been decompressed since the last call. */
  public long takeDecompressedBytes() {
    long bytes = decompressedBytes;
    decompressedBytes = 0;
    return bytes;
  }

  @Override
  public void close() {
    decompressor.close();
  }

  private static final class InOrder implements RecordScanner.Visitor {
    private final ByteBuffer batch;
    private final Reader reader;
    private Optional<String> misplaced = Optional.empty();
    private int previousDelta = -1;

    InOrder(ByteBuffer batch, Reader reader) {
      this.batch = batch;
      this.reader = reader;
    }

    @Override
    public ByteSink beginKey() {
      return reader.beginKey();
    }

    @Override
    public boolean record(
        int index, int offsetDelta, long timestampMs, boolean hasKey, boolean hasValue) {
      long offset = BatchFormat.baseOffset(batch, 0) + offsetDelta;
      if (offsetDelta <= previousDelta || offsetDelta > BatchFormat.lastOffsetDelta(batch, 0)) {
        misplaced = Optional.of("a record has the unexpected offset " + offset);
        return false;
      }
      previousDelta = offsetDelta;
      long timeMs = BatchFormat.recordTimestamp(batch, 0, timestampMs);
      return reader.record(index, offset, timeMs, hasKey, hasValue);
    }
  }
}
