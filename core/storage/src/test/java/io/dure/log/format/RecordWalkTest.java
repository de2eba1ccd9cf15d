package io.dure.log.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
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
          ByteBuffer shown = (record.isAbridged() ? record.key() : record.value()).orElseThrow();
          visited.add(StandardCharsets.UTF_8.decode(shown).toString());
          record.headers().forEach(it -> visited.add("header " + it.key()));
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
  void oversizedRecordKeepsItsKeyAndSmallHeadersAndHidesNoOtherRecord() {
    Header[] headers = {new RecordHeader("large", new byte[2 << 20]), new RecordHeader("h", null)};
    var giant = new SimpleRecord(1, bytes("key"), new byte[GIANT_BYTES], headers);
    Compression zstd = Compression.zstd().build();
    ByteBuffer stored =
        batches(
            MemoryRecords.withRecords(zstd, giant, giant, giant, new SimpleRecord(bytes("a"))),
            batch(4, bytes("b")));

    RecordWalk.walkBounded(stored, 0, all);

    assertThat(visited)
        .containsExactly("key", "header h", "key", "header h", "key", "header h", "a", "b");
  }

  @Test
  void boundedWalkEndsAtTheSizeThatAProducerMaySend() {
    var giant = new SimpleRecord(1, bytes("key"), new byte[GIANT_BYTES]);
    SimpleRecord[] records = Collections.nCopies(9, giant).toArray(SimpleRecord[]::new);

    RecordWalk.walkBounded(
        MemoryRecords.withRecords(Compression.zstd().build(), records).buffer(), 0, all);

    assertThat(visited).hasSize(8).endsWith("key", "unreadable 7 to 9");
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
