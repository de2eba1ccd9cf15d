package io.dure.log.format;

import static io.dure.log.format.BatchFormat.HEADER_BYTES;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * Copies some records of a batch, byte for byte, into an uncompressed batch. As after compaction,
 * the copy keeps the offset range, timestamps and producer of the original.
 */
public final class BatchSubset {
  /** The maximum size of a record's attributes, timestamp and offset. */
  private static final int PREFIX_BYTES = 16;

  /** A batch whose selected records end later is sent as it is, to spare the event loop. */
  private static final int MAX_DECODED_BYTES = 64 << 20;

  private long decodedBytes;

  /** Returns the size of all records that this instance has copied or skipped. */
  public long decodedBytes() {
    return decodedBytes;
  }

  /**
   * Returns empty if the batch is corrupt, cannot be decoded or lacks one of the records.
   *
   * @param batch a single batch that starts at index 0
   * @param offsets the records to copy, in ascending order
   * @param maxBytes the result is empty if these records are larger in total
   * @param aheadBytes other records after the first are included while the copy is within this size
   */
  public Optional<ByteBuffer> of(ByteBuffer batch, long[] offsets, int maxBytes, int aheadBytes) {
    // A new checksum must not hide a corruption from the client.
    if (!BatchFormat.crcMatches(batch, 0, batch.limit())
        || BatchRecords.flaw(batch, 0).isPresent()) {
      return Optional.empty();
    }
    var source = MemoryRecords.readableRecords(batch.duplicate()).batches();
    try (InputStream in =
        ((DefaultRecordBatch) source.iterator().next())
            .recordInputStream(BufferSupplier.NO_CACHING)) {
      return copy(batch, in, offsets, maxBytes, aheadBytes);
    } catch (IOException | RuntimeException | StackOverflowError e) {
      return Optional.empty(); // the codecs throw various exceptions for malformed data
    }
  }

  private Optional<ByteBuffer> copy(
      ByteBuffer batch, InputStream in, long[] offsets, int maxBytes, int aheadBytes)
      throws IOException {
    ByteBuffer out = ByteBuffer.allocate(512).put(batch.slice(0, HEADER_BYTES));
    ByteBuffer prefix = ByteBuffer.allocate(PREFIX_BYTES);
    long maxDecodedBytes = decodedBytes + MAX_DECODED_BYTES;
    long room = maxBytes;
    int found = 0;
    int copied = 0;
    for (int left = BatchFormat.count(batch, 0); left > 0; left--) {
      int length = ByteUtils.readVarint(in);
      long size = (long) ByteUtils.sizeOfVarint(length) + length;
      boolean isAhead = found > 0 && out.position() + size <= aheadBytes;
      if (found == offsets.length && !isAhead) {
        break;
      }
      prefix.clear().limit(in.readNBytes(prefix.array(), 0, Math.min(length, PREFIX_BYTES)));
      ByteUtils.readVarlong(prefix.position(1));
      long offset = BatchFormat.baseOffset(batch, 0) + ByteUtils.readVarint(prefix);
      boolean isWanted = found < offsets.length && offset == offsets[found];
      room -= isWanted ? size : 0;
      if (room < 0 || decodedBytes + size > maxDecodedBytes) {
        return Optional.empty();
      }
      decodedBytes += size;
      int rest = length - prefix.limit();
      if (isWanted || isAhead) {
        out = withRoom(out, (int) size);
        ByteUtils.writeVarint(length, out);
        if (in.readNBytes(out.put(prefix.rewind()).array(), out.position(), rest) < rest) {
          return Optional.empty();
        }
        out.position(out.position() + rest);
        copied++;
        found += isWanted ? 1 : 0;
      } else {
        in.skipNBytes(rest);
      }
    }
    if (found < offsets.length) {
      return Optional.empty();
    }
    ByteBuffer subset = ByteBuffer.wrap(Arrays.copyOf(out.array(), out.position()));
    BatchFormat.seal(subset, copied, 0);
    return Optional.of(subset);
  }

  private static ByteBuffer withRoom(ByteBuffer out, int bytes) {
    return out.remaining() >= bytes
        ? out
        : ByteBuffer.allocate(2 * out.capacity() + bytes).put(out.flip());
  }
}
