package io.dure.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.DiskException;
import io.dure.log.format.BatchBuilder;
import io.dure.log.segment.BufferedTail;
import io.dure.log.settings.LogSettings;
import io.dure.runtime.tail.TailCaches;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The page cache may hold stale data for a range that was written without it. */
class DirectReadCheckTest {
  private static final String SEGMENT = "t-0/00000000000000000000.log";

  private final SimDisk disk = new SimDisk(new SimRng(1));
  private final PartitionLog log = PartitionLog.open(disk, "t-0", LogSettings.DEFAULT);
  private final BufferedTail.Source cache = TailCaches.fixed(disk, 512, 16).source(() -> true);

  /** Writes the batches directly, and then changes a byte of the first one in the file. */
  private void appendAndCorruptFirst(int batches) {
    log.beginBuffering(cache);
    for (int i = 0; i < batches; i++) {
      ByteBuffer batch =
          new BatchBuilder().add(Optional.empty(), Optional.of(new byte[900]), 1).build();
      log.appendAsLeader(batch, 1, 1);
      FlushTicket ticket = log.beginFlush();
      ticket.run();
      log.flushed(ticket);
    }
    assertThat(log.isBuffering()).isTrue();
    disk.flipBit(SEGMENT, 500, 0);
  }

  private void assertOnlyTheFirstBatchIsRejected() {
    assertThatThrownBy(() -> log.read(0, 1, log.endOffset()))
        .isInstanceOfSatisfying(DiskException.class, e -> assertThat(e.isCorrupt()).isTrue());
    assertThat(log.read(1, Integer.MAX_VALUE, log.endOffset()).end()).isEqualTo(log.endOffset());
  }

  @Test
  void recordsThatLeftTheCacheAreVerified() {
    appendAndCorruptFirst(20);
    assertOnlyTheFirstBatchIsRejected();
  }

  @Test
  void recordsAreVerifiedAfterDirectWritesEnd() {
    appendAndCorruptFirst(20);
    log.endBuffering();
    assertOnlyTheFirstBatchIsRejected();
  }

  @Test
  void recordsStayInTheCacheAfterDirectWritesEnd() {
    appendAndCorruptFirst(3);
    log.endBuffering();
    assertThat(log.read(0, Integer.MAX_VALUE, 3).end()).isEqualTo(3);
    assertThat(disk.bytesRead(SEGMENT).cardinality()).isZero();
  }

  @Test
  void recordsInTheCacheAreServedWithoutReadingTheFile() {
    appendAndCorruptFirst(3);
    assertThat(log.read(0, Integer.MAX_VALUE, 3).end()).isEqualTo(3);
    assertThat(disk.bytesRead(SEGMENT).cardinality()).isZero();
  }
}
