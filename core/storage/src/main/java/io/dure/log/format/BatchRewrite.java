package io.dure.log.format;

import io.dure.log.compression.Decompressor;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * Writes what compaction leaves of a batch. The result keeps the offset range, the producer and the
 * compression type. The records are copied as a stream of bytes, so none has to fit in memory.
 */
public final class BatchRewrite {
  /**
   * The result may exceed twice the original by this much. Only a batch that its producer has
   * compressed with a much larger window than the codec's default can grow further.
   */
  private static final int SPARE_BYTES = 16 << 20;

  /** The maximum size of a record's length, attributes and timestamp. */
  private static final int PREFIX_BYTES = 16;

  private static final long NO_TIMESTAMP = -1;

  private final ByteBuffer batch;
  private final RecordInput in;
  private final ByteBufferOutputStream result;
  private final long maxBytes;
  private final ByteBuffer prefix = ByteBuffer.allocate(PREFIX_BYTES);
  private long baseMs;
  private long newestMs = NO_TIMESTAMP;

  private BatchRewrite(ByteBuffer batch, Decompressor decompressor) {
    this.batch = batch;
    this.in = new RecordInput(decompressor);
    this.result = new ByteBufferOutputStream(batch.remaining());
    this.maxBytes = Math.min(2L * batch.remaining() + SPARE_BYTES, Integer.MAX_VALUE / 2);
  }

  /** Returns the header of a batch without its records, which preserves its producer's state. */
  public static ByteBuffer emptied(ByteBuffer batch) {
    ByteBuffer header = ByteBuffer.allocate(BatchFormat.HEADER_BYTES);
    header.put(0, batch, 0, BatchFormat.HEADER_BYTES);
    BatchFormat.stampTimes(header, NO_TIMESTAMP, BatchFormat.maxTimestamp(batch, 0), false);
    BatchFormat.seal(header, 0, 0);
    return header;
  }

  /**
   * Returns the batch with some of its records, or empty if that would take too much memory.
   *
   * @param batch a single batch that starts at index 0, and whose records are well formed
   * @param retained the indexes of at least one record
   * @param deleteHorizonMs the time at which its tombstones or marker expire; negative for none
   */
  static Optional<ByteBuffer> of(
      ByteBuffer batch, BitSet retained, long deleteHorizonMs, Decompressor decompressor) {
    try {
      return Optional.of(new BatchRewrite(batch, decompressor).write(retained, deleteHorizonMs));
    } catch (Decompressor.LimitException _) {
      return Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private ByteBuffer write(BitSet retained, long deleteHorizonMs) throws IOException {
    int codec = BatchFormat.codec(batch, 0);
    boolean hasHorizon = deleteHorizonMs >= 0;
    int first = retained.nextSetBit(0);
    result.write(batch.slice(0, BatchFormat.HEADER_BYTES));
    Compression compression = Compression.of(CompressionType.forId(codec)).build();
    try (OutputStream out = compression.wrapForOutput(result, RecordBatch.MAGIC_VALUE_V2)) {
      ByteSink sink = (bytes, from, length) -> writeWithinLimit(out, bytes, from, length);
      in.open(batch, 0, Long.MAX_VALUE);
      for (int index = 0; index < retained.length(); index++) {
        int size = in.readVarint();
        if (!retained.get(index)) {
          in.skip(size);
          continue;
        }
        long end = in.position() + size;
        byte attributes = in.readByte();
        long producedMs = BatchFormat.baseTimestamp(batch, 0) + in.readVarlong();
        long timestampMs = BatchFormat.recordTimestamp(batch, 0, producedMs);
        if (index == first) {
          baseMs = hasHorizon ? deleteHorizonMs : timestampMs;
        }
        copy(attributes, timestampMs, (int) (end - in.position()), sink);
      }
    } finally {
      in.finish();
    }
    ByteBuffer bytes = result.buffer().flip();
    BatchFormat.stampTimes(bytes, baseMs, newestMs, hasHorizon);
    BatchFormat.seal(bytes, retained.cardinality(), codec);
    return bytes;
  }

  /** Writes a record whose remaining {@code restBytes} follow its timestamp in the input. */
  private void copy(byte attributes, long timestampMs, int restBytes, ByteSink sink)
      throws IOException {
    long deltaMs = timestampMs - baseMs;
    newestMs = Math.max(newestMs, timestampMs);
    ByteUtils.writeVarint(1 + ByteUtils.sizeOfVarlong(deltaMs) + restBytes, prefix.clear());
    ByteUtils.writeVarlong(deltaMs, prefix.put(attributes));
    sink.write(prefix.array(), 0, prefix.position());
    in.transfer(restBytes, sink);
  }

  private void writeWithinLimit(OutputStream out, byte[] bytes, int from, int length)
      throws IOException {
    out.write(bytes, from, length);
    if (result.position() > maxBytes) {
      throw new Decompressor.LimitException("the batch grows beyond " + maxBytes + " bytes");
    }
  }
}
