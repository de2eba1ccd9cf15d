package io.dure.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.DiskException;
import io.dure.log.format.BatchBuilder;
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
  void readerThatKeepsUpReadsOnlyHeaders() {
    for (int offset = 0; offset < 20; offset++) {
      int middleOfValue = (int) log.sizeBytes() + VALUE_BYTES / 2;
      append();
      nowMs += offset * 5L;

      assertThat(log.read(offset, 1, log.endOffset()).sizeBytes()).isGreaterThan(VALUE_BYTES);

      assertThat(disk.bytesRead(SEGMENT).get(middleOfValue)).as("offset %d", offset).isFalse();
    }
  }

  @Test
  void batchIsVerifiedAfterThreePeriodsAlthoughAppendsContinue() {
    for (int i = 0; i < 30; i++) {
      append();
      nowMs += 10;
    }
    disk.flipBit(SEGMENT, VALUE_BYTES / 2, 0);

    assertThatThrownBy(() -> log.read(0, 1, log.endOffset()))
        .isInstanceOfSatisfying(DiskException.class, it -> assertThat(it.isCorrupt()).isTrue());
  }

  private void append() {
    var batch = new BatchBuilder().add(Optional.empty(), Optional.of(new byte[VALUE_BYTES]), 0);
    log.appendAsLeader(batch.build(), 1, 0);
  }
}
