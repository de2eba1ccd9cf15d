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

/** After a failed flush, Linux serves the records from the page cache but never writes them. */
class RecoveryAfterFailedFlushTest {
  private final SimDisk disk = new SimDisk(new SimRng(1));

  private PartitionLog open() {
    return PartitionLog.open(disk, "t-0", LogSettings.DEFAULT);
  }

  private static void append(PartitionLog log) {
    var batch = new BatchBuilder().add(Optional.empty(), Optional.of(new byte[2_000]), 1);
    log.appendAsLeader(batch.build(), 0, 1);
  }

  @Test
  void recordsThatTheNextProcessFlushesSurviveAPowerLoss() {
    PartitionLog first = open();
    append(first);
    first.flushRecords();
    append(first);
    disk.failFlushOf("t-0/00000000000000000000.log");
    assertThatThrownBy(first::flushRecords).isInstanceOf(DiskException.class);
    disk.crashProcess();

    PartitionLog second = open();
    assertThat(second.endOffset()).isEqualTo(2);
    second.flushRecords();
    disk.crash();

    assertThat(open().endOffset()).isEqualTo(2);
  }
}
