package io.dure.log.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BatchSubsetTest {
  /** Returns a transactional batch with the even offsets from 100 to 298. */
  private static ByteBuffer batch(String codec, TimestampType times) {
    var builder =
        MemoryRecords.builder(
            ByteBuffer.allocate(1_024),
            RecordBatch.MAGIC_VALUE_V2,
            Compression.of(codec).build(),
            times,
            100,
            5_000,
            7,
            (short) 2,
            40,
            true,
            3);
    for (int i = 0; i < 100; i++) {
      Header[] headers = {new RecordHeader("h", ("header " + i).getBytes(UTF_8))};
      builder.appendWithOffset(100 + 2L * i, 900 - i, new byte[] {(byte) i}, new byte[i], headers);
    }
    return builder.build().buffer();
  }

  private static RecordBatch decode(ByteBuffer bytes) {
    RecordBatch batch = MemoryRecords.readableRecords(bytes).batches().iterator().next();
    batch.ensureValid();
    return batch;
  }

  private static List<Record> records(ByteBuffer bytes) {
    List<Record> records = new ArrayList<>();
    decode(bytes).forEach(records::add);
    return records;
  }

  private static Optional<ByteBuffer> subset(ByteBuffer batch, long... offsets) {
    return new BatchSubset().of(batch, offsets, 1_000, 0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "gzip", "snappy", "lz4", "zstd"})
  void subsetHasTheSameRecordsAndHeader(String codec) {
    for (TimestampType times : List.of(TimestampType.CREATE_TIME, TimestampType.LOG_APPEND_TIME)) {
      ByteBuffer batch = batch(codec, times);
      List<Record> all = records(batch);

      ByteBuffer subset = subset(batch, 102, 200, 298).orElseThrow();

      assertThat(records(subset)).containsExactly(all.get(1), all.get(50), all.get(99));
      assertThat(header(decode(subset))).isEqualTo(header(decode(batch)));
    }
  }

  private static List<Object> header(RecordBatch it) {
    return List.of(
        it.baseOffset(),
        it.lastOffset(),
        it.partitionLeaderEpoch(),
        it.maxTimestamp(),
        it.timestampType(),
        it.producerId(),
        it.producerEpoch(),
        it.baseSequence(),
        it.isTransactional());
  }

  @Test
  void missingOrLargeRecordsGiveNoSubset() {
    ByteBuffer batch = batch("lz4", TimestampType.CREATE_TIME);
    assertThat(subset(batch, 100, 101)).isEmpty();
    assertThat(new BatchSubset().of(batch, new long[] {298}, 99, 0)).isEmpty();
  }

  @Test
  void corruptBatchGetsNoNewChecksum() {
    ByteBuffer batch = batch("none", TimestampType.CREATE_TIME);
    batch.put(batch.limit() - 1, (byte) '?');
    assertThat(subset(batch, 298)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "gzip", "snappy", "lz4", "zstd"})
  void malformedRecordsGiveNoSubsetOrABoundedOne(String codec) {
    var random = new Random(1);
    for (int i = 0; i < 200; i++) {
      ByteBuffer batch = batch(codec, TimestampType.CREATE_TIME);
      batch.put(random.nextInt(BatchFormat.HEADER_BYTES, batch.limit()), (byte) random.nextInt());
      BatchFormat.writeCrc(batch, 0);
      assertThat(subset(batch, 150, 298).map(ByteBuffer::limit).orElse(0))
          .isLessThanOrEqualTo(BatchFormat.HEADER_BYTES + 1_000);
    }
  }
}
