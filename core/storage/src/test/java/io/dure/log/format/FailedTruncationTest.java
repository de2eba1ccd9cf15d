package io.dure.log.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.DiskException;
import io.dure.base.Modified;
import io.dure.log.PartitionLog;
import io.dure.log.settings.LogSettings;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a truncation whose flush fails and stops the process. The state that the next process
 * considers durable must survive a power loss.
 */
class FailedTruncationTest {
  private static final String DIRECTORY = "orders-0";
  private static final int POWER_LOSSES = 20;

  @ParameterizedTest(name = "recovery point at {0}")
  @ValueSource(ints = {4, 2})
  void truncatedRecordsDoNotReappear(int recoveryPoint) {
    for (int seed = 0; seed < POWER_LOSSES; seed++) {
      var disk = new SimDisk(new SimRng(seed));
      PartitionLog log = logOf(disk, recoveryPoint, LogSettings.DEFAULT);
      disk.failFlushOf(DIRECTORY + "/00000000000000000000.log");

      assertThatThrownBy(() -> log.truncateTo(2)).isInstanceOf(DiskException.class);

      assertDurablyEndsAt(2, disk, LogSettings.DEFAULT);
    }
  }

  @ParameterizedTest(name = "flush {0} fails")
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7})
  void stateRecoveredAfterFailedResetIsDurable(int failing) {
    LogSettings settings =
        Modified.of(LogSettings.DEFAULT).with(LogSettings::segmentBytes, 1_000).get();
    for (int seed = 0; seed < POWER_LOSSES; seed++) {
      var disk = new SimDisk(new SimRng(seed));
      PartitionLog log = logOf(disk, 4, settings);
      disk.failFlushAfter(failing);
      try {
        log.resetTo(2);
      } catch (DiskException expected) {
        // resetTo performs fewer flushes than the largest parameter value
      }
      disk.failFlushAfter(-1);
      disk.crashProcess();
      PartitionLog next = PartitionLog.open(disk, DIRECTORY, settings);
      long end = next.endOffset();
      next.closeWithoutFlush();

      assertDurablyEndsAt(end, disk, settings);
    }
  }

  @ParameterizedTest(name = "flush {0} fails")
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7})
  void failedTruncationCanBeRetried(int failing) {
    for (int seed = 0; seed < POWER_LOSSES; seed++) {
      var disk = new SimDisk(new SimRng(seed));
      PartitionLog log = logOf(disk, 4, LogSettings.DEFAULT);
      disk.failFlushAfter(failing);
      try {
        log.truncateTo(2);
      } catch (DiskException expected) {
        // truncateTo performs fewer flushes than the largest parameter value
      }
      disk.failFlushAfter(-1);
      disk.crashProcess();
      PartitionLog next = PartitionLog.open(disk, DIRECTORY, LogSettings.DEFAULT);

      next.truncateTo(2);

      disk.crash();
      assertThat(PartitionLog.open(disk, DIRECTORY, LogSettings.DEFAULT).endOffset()).isEqualTo(2);
    }
  }

  /** Returns a log with four durable batches of one record each. */
  private static PartitionLog logOf(SimDisk disk, int recoveryPoint, LogSettings settings) {
    PartitionLog log = PartitionLog.open(disk, DIRECTORY, settings);
    for (int i = 0; i < 4; i++) {
      log.appendAsLeader(LogFixture.batch(1, 600, 0), 1, 0);
      if (i + 1 == recoveryPoint) {
        log.close();
        log = PartitionLog.open(disk, DIRECTORY, settings);
      }
    }
    LogFixture.flush(log);
    return log;
  }

  /**
   * Restarts the process, flushes the log if necessary, appends a batch, and checks the log after a
   * power loss.
   */
  private static void assertDurablyEndsAt(long end, SimDisk disk, LogSettings settings) {
    disk.crashProcess();
    PartitionLog next = PartitionLog.open(disk, DIRECTORY, settings);
    assertThat(next.endOffset()).isEqualTo(end);
    if (next.needsFlush()) {
      LogFixture.flush(next);
    }
    next.appendAsLeader(LogFixture.batch(1, 600, 0), 2, 0);

    disk.crash();

    PartitionLog last = PartitionLog.open(disk, DIRECTORY, settings);
    if (last.endOffset() > end) {
      assertThat(last.history().epochAt(end)).as("the epoch at offset %d", end).isEqualTo(2);
    }
    assertThat(last.endOffset()).isBetween(end, end + 1);
  }
}
