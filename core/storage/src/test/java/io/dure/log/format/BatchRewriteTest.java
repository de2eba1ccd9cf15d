package io.dure.log.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Random;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecords.RecordFilter;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares a rewritten batch with the result of Kafka's library. */
class BatchRewriteTest {
  private static final long HORIZON_MS = 1_800_000_000_000L;

  private final Random random = new Random(1);

  /** The first record is a tombstone if the batch is to have a delete horizon. */
  private ByteBuffer batch(String codec, boolean hasTombstone) {
    var records = new SimpleRecord[20];
    for (int i = 0; i < records.length; i++) {
      byte[] value = i == 0 && hasTombstone ? null : new byte[random.nextInt(20_000)];
      Header[] headers = {new RecordHeader("h", new byte[i])};
      records[i] = new SimpleRecord(random.nextInt(500) - 1, new byte[] {(byte) i}, value, headers);
    }
    return MemoryRecords.withIdempotentRecords(
            100, Compression.of(codec).build(), 7, (short) 1, 40, 3, records)
        .buffer();
  }

  private static ByteBuffer filtered(ByteBuffer batch, BitSet retained) {
    var filter =
        new RecordFilter(HORIZON_MS, 0) {
          @Override
          protected BatchRetentionResult checkBatchRetention(RecordBatch batch) {
            return new BatchRetentionResult(BatchRetention.RETAIN_EMPTY, false);
          }

          @Override
          protected boolean shouldRetainRecord(RecordBatch batch, Record record) {
            return retained.get((int) (record.offset() - batch.baseOffset()));
          }
        };
    return MemoryRecords.readableRecords(batch.duplicate())
        .filterTo(filter, ByteBuffer.allocate(1 << 20), BufferSupplier.NO_CACHING, 1 << 20)
        .outputBuffer()
        .flip();
  }

  private static ByteBuffer uncompressed(ByteBuffer batch) {
    assertThat(BatchFormat.crcMatches(batch, 0, batch.limit())).isTrue();
    return Recompression.of(batch, new Recompression.Target(0, 0), 1 << 20).orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "gzip", "snappy", "lz4", "zstd"})
  void resultHasTheSameHeaderAndRecords(String codec) {
    for (int round = 0; round < 8; round++) {
      boolean hasTombstone = round % 2 == 0;
      ByteBuffer batch = batch(codec, hasTombstone);
      if (round >= 4) {
        BatchFormat.stampAppendTime(batch, 0, 9_000);
      }
      BitSet retained = BitSet.valueOf(new long[] {random.nextInt(1 << 19) | 2});
      retained.set(0, hasTombstone);

      try (var records = new StoredRecords()) {
        ByteBuffer result =
            records.rewrite(batch, retained, hasTombstone ? HORIZON_MS : -1).orElseThrow();

        assertThat(BatchFormat.codec(result, 0)).isEqualTo(BatchFormat.codec(batch, 0));
        assertThat(uncompressed(result)).isEqualTo(uncompressed(filtered(batch, retained)));
      }
      assertThat(BatchRewrite.emptied(batch)).isEqualTo(filtered(batch, new BitSet()));
    }
  }
}
