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
  private static PartitionLog open(SimDisk disk) {
    return PartitionLog.open(disk, "t-0", LogSettings.DEFAULT);
  }

  private static void append(PartitionLog log) {
    var batch = new BatchBuilder().add(Optional.empty(), Optional.of(new byte[2_000]), 1);
    log.appendAsLeader(batch.build(), 0, 1);
  }

  @Test
  void recordsThatTheNextProcessFlushesSurviveAPowerLoss() {
    for (int seed = 0; seed < 20; seed++) { // the seed selects the sectors that are lost
      assertSurvival(new SimDisk(new SimRng(seed)));
    }
  }

  private static void assertSurvival(SimDisk disk) {
    PartitionLog first = open(disk);
    append(first);
    first.flushRecords();
    append(first);
    disk.failFlushOf("t-0/00000000000000000000.log");
    assertThatThrownBy(first::flushRecords).isInstanceOf(DiskException.class);
    disk.crashProcess();

    PartitionLog second = open(disk);
    assertThat(second.endOffset()).isEqualTo(2);
    second.flushRecords();
    disk.crash();

    assertThat(open(disk).endOffset()).isEqualTo(2);
  }
}
