package io.dure.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.DiskException;
import io.dure.log.format.BatchBuilder;
import io.dure.log.segment.UncachedRange;
import io.dure.log.settings.LogSettings;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests which reads of a log that this process has written verify the checksums. */
class TailReadTest {
  private static final String SEGMENT = "orders-0/00000000000000000000.log";
  private static final int VALUE_BYTES = 200_000;

  private final SimDisk disk = new SimDisk(new SimRng(1));
  private final PartitionLog log = PartitionLog.open(disk, "orders-0", LogSettings.DEFAULT);
  private long nowMs = 1_000_000;

  TailReadTest() {
    log.setClock(() -> nowMs);
  }

  @Test
  void readerThatIsLessThanASecondBehindReadsOnlyHeaders() {
    for (int offset = 0; offset < 20; offset++) {
      int middleOfValue = (int) log.sizeBytes() + VALUE_BYTES / 2;
      append();
      nowMs += offset * 50L;

      assertThat(log.read(offset, 1, log.endOffset()).sizeBytes()).isGreaterThan(VALUE_BYTES);

      assertThat(disk.bytesRead(SEGMENT).get(middleOfValue)).as("offset %d", offset).isFalse();
    }
  }

  @Test
  void batchIsVerifiedAfterThreeSecondsAlthoughAppendsContinue() {
    for (int i = 0; i < 30; i++) {
      append();
      nowMs += 100;
    }
    disk.flipBit(SEGMENT, VALUE_BYTES / 2, 0);

    assertThatThrownBy(() -> log.read(0, 1, log.endOffset()))
        .isInstanceOfSatisfying(DiskException.class, it -> assertThat(it.isCorrupt()).isTrue());
  }

  @Test
  void rangeFromTheDeviceMayEndInsideABatch() {
    appendAndReloadTheFirstBatches();

    for (int offset = 0; offset < 20; offset++) {
      assertThat(log.read(offset, 3 * VALUE_BYTES, log.endOffset()).from()).isEqualTo(offset);
    }
  }

  @Test
  void batchThatIsPartlyFromTheDeviceIsVerified() {
    UncachedRange range = appendAndReloadTheFirstBatches();
    disk.flipBit(SEGMENT, range.sizeBytes() - 1, 0);

    assertThatThrownBy(() -> log.read(0, 20 * VALUE_BYTES, log.endOffset()))
        .hasMessageContaining("checksum");
  }

  private UncachedRange appendAndReloadTheFirstBatches() {
    for (int i = 0; i < 20; i++) {
      append();
    }
    nowMs += 200;
    disk.evictPages();
    UncachedRange range = log.uncached(0, VALUE_BYTES).orElseThrow();
    assertThat(range.sizeBytes() % (log.sizeBytes() / 20)).isPositive();
    range.step();
    return range;
  }

  private void append() {
    var batch = new BatchBuilder().add(Optional.empty(), Optional.of(new byte[VALUE_BYTES]), 0);
    log.appendAsLeader(batch.build(), 1, 0);
  }
}
