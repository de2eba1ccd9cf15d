package io.dure.share.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.DiskFile;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.FakeRng;
import io.dure.log.format.BatchBuilder;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.BatchSubset;
import io.dure.log.format.LogRecord;
import io.dure.log.segment.LogSlice;
import io.dure.share.host.BatchIterator.Batch;
import io.dure.sim.SimDisk;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ReadAheadTest {
  private static final PartitionId PARTITION = new PartitionId(new TopicId(new UUID(1, 1)), 0);

  private final DiskFile file = new SimDisk(new FakeRng()).open("log");
  private final ReadAhead readAhead = new ReadAhead();
  private final BatchSubset subsets = new BatchSubset();

  private Batch write(int records, int valueBytes) {
    var builder = new BatchBuilder();
    for (int i = 0; i < records; i++) {
      builder.add(new byte[1], Optional.of(new byte[valueBytes]), 0);
    }
    ByteBuffer bytes = builder.build();
    file.write(0, bytes.duplicate());
    var slice = new LogSlice(file, 0, bytes.limit(), 0, records);
    return new Batch(slice, records, BatchFormat.crcOf(bytes, 0), false, false);
  }

  private LogRecord copy(Batch batch, long offset) {
    ByteBuffer copy =
        readAhead.copy(PARTITION, batch, new long[] {offset}, 10_000, subsets).orElseThrow();
    assertThat(LogRecord.in(copy)).extracting(LogRecord::offset).containsExactly(offset);
    return LogRecord.in(copy).getFirst();
  }

  @Test
  void consecutiveRecordsDoNotDecodeTheBatchEachTime() {
    Batch batch = write(1_000, 1_000);
    for (int offset = 0; offset < 1_000; offset++) {
      copy(batch, offset);
    }
    assertThat(subsets.decodedBytes() / 1_000).isLessThan(50_000);
  }

  @Test
  void replacedBatchIsReadAgain() {
    copy(write(10, 100), 0);
    assertThat(copy(write(10, 200), 1).value().orElseThrow().remaining()).isEqualTo(200);
  }
}
