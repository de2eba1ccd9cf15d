package io.dure.log.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

/** Tests streaming records to a reader from batches that are far larger when decompressed. */
class RecordWalkTest {
  private static final int GIANT_BYTES = BatchRecords.MAX_RECORD_BYTES;

  private final List<String> visited = new ArrayList<>();

  private final RecordWalk.Reader all =
      new RecordWalk.Reader() {
        @Override
        public boolean record(LogRecord record) {
          visited.add(StandardCharsets.UTF_8.decode(record.value().orElseThrow()).toString());
          return !visited.getLast().equals("enough");
        }

        @Override
        public boolean unreadable(long from, long to) {
          visited.add("unreadable " + from + " to " + to);
          return true;
        }
      };

  private static ByteBuffer batches(MemoryRecords... batches) {
    ByteBuffer together = ByteBuffer.allocate(1 << 20);
    for (MemoryRecords batch : batches) {
      together.put(batch.buffer().duplicate());
    }
    return together.flip();
  }

  private static MemoryRecords batch(long offset, byte[]... values) {
    var records = new SimpleRecord[values.length];
    for (int i = 0; i < values.length; i++) {
      records[i] = new SimpleRecord(values[i]);
    }
    return MemoryRecords.withRecords(offset, Compression.zstd().build(), records);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Test
  void oversizedRecordIsSkippedWithRestOfBatch() {
    ByteBuffer stored =
        batches(
            batch(0, bytes("a"), new byte[GIANT_BYTES], bytes("lost with it")),
            batch(3, bytes("b")));
    assertThat(stored.remaining()).isLessThan(GIANT_BYTES / 1_000);

    RecordWalk.walk(stored, 0, all);

    assertThat(visited).containsExactly("a", "unreadable 1 to 3", "b");
  }

  @Test
  void corruptBatchIsSkipped() {
    MemoryRecords first = batch(0, bytes("a".repeat(100)), bytes("b".repeat(100)));
    int size = first.sizeInBytes();
    ByteBuffer stored = batches(first, batch(2, bytes("c")));
    for (int at = BatchFormat.HEADER_BYTES; at < size; at++) {
      stored.put(at, (byte) 0x55);
    }

    RecordWalk.walk(stored, 0, all);

    assertThat(visited).containsExactly("unreadable 0 to 2", "c");
  }

  @Test
  void walkStartsAtRequestedBatchAndStopsWhenReaderIsDone() {
    ByteBuffer stored =
        batches(
            batch(0, bytes("before")),
            batch(1, bytes("a"), bytes("b")),
            batch(3, bytes("enough"), bytes("more")),
            batch(5, bytes("more")));

    RecordWalk.walk(stored, 2, all);

    assertThat(visited).containsExactly("a", "b", "enough");
  }
}
