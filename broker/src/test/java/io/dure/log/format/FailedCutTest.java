package io.dure.log.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.DiskException;
import io.dure.log.PartitionLog;
import io.dure.log.settings.LogSettings;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A cut whose flush failed, which ends the process: what the next process takes for durable stays.
 */
class FailedCutTest {
  private static final String FOLDER = "orders-0";
  private static final int POWER_CUTS = 20;

  @ParameterizedTest(name = "recovery point at {0}")
  @ValueSource(ints = {4, 2})
  void whatWasCutDoesNotComeBack(int recoveryPoint) {
    for (int seed = 0; seed < POWER_CUTS; seed++) {
      var disk = new SimDisk(new SimRng(seed));
      PartitionLog log = logOf(disk, recoveryPoint, LogSettings.DEFAULT);
      disk.failFlushOf(FOLDER + "/00000000000000000000.log");

      assertThatThrownBy(() -> log.truncateTo(2)).isInstanceOf(DiskException.class);

      endsForGoodAt(2, disk, LogSettings.DEFAULT);
    }
  }

  @ParameterizedTest(name = "flush {0} fails")
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7})
  void aLogThatWasToStartAnewKeepsWhatItIsFoundWith(int failing) {
    LogSettings settings = LogSettings.DEFAULT.withSegmentBytes(1_000);
    for (int seed = 0; seed < POWER_CUTS; seed++) {
      var disk = new SimDisk(new SimRng(seed));
      PartitionLog log = logOf(disk, 4, settings);
      disk.failFlushAfter(failing);
      try {
        log.resetTo(2);
      } catch (DiskException expected) {
        // resetTo has fewer flushes than the largest number here
      }
      disk.failFlushAfter(-1);
      disk.crashProcess();
      PartitionLog next = PartitionLog.open(disk, FOLDER, settings);
      long end = next.endOffset();
      next.closeAsItIs();

      endsForGoodAt(end, disk, settings);
    }
  }

  @ParameterizedTest(name = "flush {0} fails")
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7})
  void aCutIsRepeatedAfterOneThatFailed(int failing) {
    for (int seed = 0; seed < POWER_CUTS; seed++) {
      var disk = new SimDisk(new SimRng(seed));
      PartitionLog log = logOf(disk, 4, LogSettings.DEFAULT);
      disk.failFlushAfter(failing);
      try {
        log.truncateTo(2);
      } catch (DiskException expected) {
        // truncateTo has fewer flushes than the largest number here
      }
      disk.failFlushAfter(-1);
      disk.crashProcess();
      PartitionLog next = PartitionLog.open(disk, FOLDER, LogSettings.DEFAULT);

      next.truncateTo(2);

      disk.crash();
      assertThat(PartitionLog.open(disk, FOLDER, LogSettings.DEFAULT).endOffset()).isEqualTo(2);
    }
  }

  /** Four batches of one record, all durable. */
  private static PartitionLog logOf(SimDisk disk, int recoveryPoint, LogSettings settings) {
    PartitionLog log = PartitionLog.open(disk, FOLDER, settings);
    for (int i = 0; i < 4; i++) {
      log.appendAsLeader(LogFixture.batch(1, 600, 0), 1, 0);
      if (i + 1 == recoveryPoint) {
        log.close();
        log = PartitionLog.open(disk, FOLDER, settings);
      }
    }
    LogFixture.flush(log);
    return log;
  }

  /** The next process flushes if the log needs it, and appends; then the power fails. */
  private static void endsForGoodAt(long end, SimDisk disk, LogSettings settings) {
    disk.crashProcess();
    PartitionLog next = PartitionLog.open(disk, FOLDER, settings);
    assertThat(next.endOffset()).isEqualTo(end);
    if (next.needsFlush()) {
      LogFixture.flush(next);
    }
    next.appendAsLeader(LogFixture.batch(1, 600, 0), 2, 0);

    disk.crash();

    PartitionLog last = PartitionLog.open(disk, FOLDER, settings);
    if (last.endOffset() > end) {
      assertThat(last.history().epochAt(end)).as("who wrote what is at %d", end).isEqualTo(2);
    }
    assertThat(last.endOffset()).isBetween(end, end + 1);
  }
}
