package io.dure.log.format;

import com.github.luben.zstd.ZstdCompressCtx;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.params.provider.Arguments;

/**
 * Batches that release 0.2.0 stored, but whose records cannot be decoded, at least not in bounded
 * memory.
 */
public final class HostileBatches {
  /** The largest timestamp in the header of each batch. */
  public static final long NEWEST_MS = 2_000;

  private static final int ATTRIBUTES = 21;
  private static final byte[] SNAPPY_STREAM = {-126, 'S', 'N', 'A', 'P', 'P', 'Y', 0};

  private HostileBatches() {}

  public static Stream<Arguments> all() {
    return Stream.concat(malformed(), oversized());
  }

  public static Stream<Arguments> malformed() {
    return Stream.of(
        Arguments.of("uncompressed records marked gzip", notGzip()),
        Arguments.of("uncompressed records marked snappy", marked(2, new byte[50])),
        Arguments.of("uncompressed records marked lz4", marked(3, new byte[50])),
        Arguments.of("uncompressed records marked zstd", marked(4, new byte[50])),
        Arguments.of("a snappy chunk with a negative size", marked(2, snappyStream(-5))),
        Arguments.of("a snappy chunk of 1 GiB", marked(2, snappyStream(1 << 30))),
        Arguments.of("a snappy chunk of 500 MB", marked(2, snappyStream(500_000_000))),
        Arguments.of(
            "a snappy chunk that declares an uncompressed size of 2 GiB", marked(2, snappyChunk())),
        Arguments.of(
            "a snappy block that declares an uncompressed size of 2 GiB", marked(2, snappyBlock())),
        Arguments.of("an offset beyond the batch", gzip(5, RawBatches.records(0, 1, 2, 3, 9))),
        Arguments.of("a repeated offset", gzip(3, RawBatches.records(0, 0, 0))),
        Arguments.of("records that are compressed twice", gzip(1, oneRecordInGzip())),
        Arguments.of("a stream that is cut short", marked(1, Arrays.copyOf(oneRecordInGzip(), 20))),
        Arguments.of("empty gzip members that overflow the stack", marked(1, emptyMembers())));
  }

  private static Stream<Arguments> oversized() {
    return Stream.of(
        Arguments.of("a record of 200 MB", compressed(new byte[200_000_000])),
        Arguments.of(
            "many records of 10 MB each",
            compressed(
                Stream.generate(() -> new byte[10_000_000]).limit(30).toArray(byte[][]::new))));
  }

  /** Returns a batch of one record that is marked as compressed but is not. */
  public static ByteBuffer notGzip() {
    return marked(1, new byte[50]);
  }

  /** Returns a zstd batch that repeats data from up to 128 MiB before. */
  public static ByteBuffer withLongWindow(SimpleRecord... records) {
    ByteBuffer plain = MemoryRecords.withRecords(Compression.NONE, records).buffer();
    byte[] bytes = new byte[plain.remaining() - BatchFormat.HEADER_BYTES];
    plain.get(BatchFormat.HEADER_BYTES, bytes);
    try (var zstd = new ZstdCompressCtx()) {
      return RawBatches.batch(RawBatches.ZSTD, records.length, zstd.setLong(27).compress(bytes));
    }
  }

  private static ByteBuffer gzip(int count, byte[] plain) {
    ByteBuffer batch = RawBatches.compressed(RawBatches.GZIP, count, plain);
    BatchFormat.stampCreateTime(batch, 0, NEWEST_MS);
    return batch;
  }

  private static byte[] oneRecordInGzip() {
    return RawBatches.compress(RawBatches.GZIP, RawBatches.records(0));
  }

  private static byte[] emptyMembers() {
    byte[] member = RawBatches.compress(RawBatches.GZIP, new byte[0]);
    return RawBatches.join(Collections.nCopies(14_000, member).toArray(byte[][]::new));
  }

  /** Returns a batch of one record with the given content, marked as compressed. */
  private static ByteBuffer marked(int codec, byte[] content) {
    ByteBuffer batch = LogFixture.batch(1, 1, NEWEST_MS);
    ByteBuffer marked = ByteBuffer.allocate(BatchFormat.HEADER_BYTES + content.length);
    marked.put(batch.slice(0, BatchFormat.HEADER_BYTES)).put(content);
    marked.putInt(8, marked.capacity() - 12);
    marked.putShort(ATTRIBUTES, (short) codec);
    BatchFormat.writeCrc(marked, 0);
    return marked.flip();
  }

  private static byte[] snappyStream(int chunkBytes) {
    return ByteBuffer.allocate(100)
        .put(SNAPPY_STREAM)
        .putInt(1)
        .putInt(1)
        .putInt(chunkBytes)
        .array();
  }

  private static byte[] snappyChunk() {
    return ByteBuffer.allocate(40)
        .put(SNAPPY_STREAM)
        .putInt(1)
        .putInt(1)
        .putInt(20)
        .put(snappyBlock())
        .array();
  }

  /** Returns a block that starts with its uncompressed size as an unsigned varint. */
  private static byte[] snappyBlock() {
    return ByteBuffer.allocate(20).put(new byte[] {-1, -1, -1, -1, 7}).array();
  }

  private static ByteBuffer compressed(byte[]... values) {
    var records = new SimpleRecord[values.length];
    for (int i = 0; i < values.length; i++) {
      records[i] = new SimpleRecord(NEWEST_MS, new byte[] {(byte) i}, values[i]);
    }
    return MemoryRecords.withRecords(Compression.zstd().build(), records).buffer();
  }
}
