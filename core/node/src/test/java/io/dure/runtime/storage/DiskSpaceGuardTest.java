package io.dure.runtime.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import org.junit.jupiter.api.Test;

/** Tests which writes are accepted when free disk space is low. */
class DiskSpaceGuardTest {
  private static final long RESERVE = 1_000;

  private final SimDisk disk = new SimDisk(new SimRng(1));

  private DiskSpaceGuard withFreeBytes(long bytes) {
    disk.capacity(bytes);
    return new DiskSpaceGuard(disk, RESERVE, () -> 0);
  }

  @Test
  void produceIsRejectedBelowReserveAndReplicationBelowHalf() {
    DiskSpaceGuard roomy = withFreeBytes(1_000);
    assertThat(roomy.acceptsRecords(0)).isTrue();
    assertThat(roomy.acceptsRecords(1)).as("the write would cross the threshold").isFalse();

    DiskSpaceGuard low = withFreeBytes(999);
    assertThat(low.isLow()).isTrue();
    assertThat(low.acceptsRecords(0)).isFalse();
    assertThat(low.acceptsReplication(400)).isTrue();
    assertThat(low.acceptsReplication(500)).as("the write would cross the threshold").isFalse();

    assertThat(withFreeBytes(499).acceptsReplication(0)).isFalse();
  }

  @Test
  void largeCopyNoticesTheWritesOfAnotherProgram() {
    DiskSpaceGuard guard = withFreeBytes(10_000);
    assertThat(guard.acceptsCopy(800)).isTrue();

    disk.capacity(1_500);

    assertThat(guard.acceptsCopy(800)).isFalse();
    assertThat(guard.isLow()).isFalse();
  }

  @Test
  void fileSystemWithoutASizeIsNeverFull() {
    DiskSpaceGuard guard = withFreeBytes(0);
    guard.wrote(1 << 20);

    assertThat(guard.acceptsRecords(1 << 20)).isTrue();
    assertThat(guard.acceptsReplication(1 << 20)).isTrue();
  }

  @Test
  void writesResumeAtOneQuarterAboveThreshold() {
    DiskSpaceGuard guard = withFreeBytes(400);

    disk.capacity(620);
    guard.refreshFreeSpace();
    assertThat(guard.acceptsReplication(0)).isFalse();
    disk.capacity(640);
    guard.refreshFreeSpace();
    assertThat(guard.acceptsReplication(0)).isTrue();

    disk.capacity(1_240);
    guard.refreshFreeSpace();
    assertThat(guard.acceptsRecords(0)).isFalse();
    disk.capacity(1_260);
    guard.refreshFreeSpace();
    assertThat(guard.acceptsRecords(0)).isTrue();
    assertThat(guard.isLow()).isFalse();
  }

  @Test
  void writtenBytesAreCountedBetweenChecks() {
    DiskSpaceGuard guard = withFreeBytes(1_030);

    guard.wrote(20);

    assertThat(guard.acceptsRecords(10)).isTrue();
    assertThat(guard.acceptsRecords(11)).isFalse();
  }

  @Test
  void diskIsReportedLowAfterRejectionUntilSpaceIsFreed() {
    DiskSpaceGuard guard = withFreeBytes(1_030);

    assertThat(guard.acceptsRecords(40)).isFalse();
    assertThat(guard.isLow()).isTrue();
    guard.refreshFreeSpace();
    assertThat(guard.isLow()).isTrue();

    disk.capacity(1_250);
    guard.refreshFreeSpace();
    assertThat(guard.isLow()).isFalse();
  }

  @Test
  void largeWritesTriggerFreeSpaceCheck() {
    DiskSpaceGuard guard = withFreeBytes(2_000);
    disk.capacity(900);

    guard.wrote(70);

    assertThat(guard.isLow()).isTrue();
  }

  @Test
  void defaultReserveIsFivePercentUpToOneGibibyte() {
    disk.capacity(64 << 20);
    DiskSpaceGuard small = new DiskSpaceGuard(disk, -1, () -> 0);
    assertThat(small.acceptsRecords((64 << 20) - (64 << 20) / 20)).isTrue();
    assertThat(small.acceptsRecords((64 << 20) - (64 << 20) / 20 + 1)).isFalse();

    disk.capacity(1L << 40);
    DiskSpaceGuard large = new DiskSpaceGuard(disk, -1, () -> 0);
    assertThat(large.acceptsRecords((1L << 40) - (1L << 30))).isTrue();
    assertThat(large.acceptsRecords((1L << 40) - (1L << 30) + 1)).isFalse();
  }

  @Test
  void writesAreRejectedWhileReservedFileDescriptorsAreInUse() {
    DiskSpaceGuard guard = withFreeBytes(1_000_000);
    disk.outOfFiles(true);

    assertThat(guard.acceptsReplication(1)).as("without another check").isFalse();
    assertThat(guard.acceptsRecords(1)).isFalse();
    assertThat(guard.isLow()).isTrue();

    disk.outOfFiles(false);
    for (int i = 1; i < DiskSpaceGuard.DESCRIPTOR_RECOVERY_CHECKS; i++) {
      guard.refreshFreeSpace();
    }
    assertThat(guard.acceptsRecords(1))
        .as("file descriptors may run out again immediately")
        .isFalse();
    guard.refreshFreeSpace();
    assertThat(guard.acceptsRecords(1)).isTrue();
    assertThat(guard.isLow()).isFalse();
  }

  @Test
  void failedQueryRejectsWritesButJustifiesNoDeletion() {
    DiskSpaceGuard guard = withFreeBytes(999);
    assertThat(guard.isNearlyFull()).isTrue();

    disk.capacity(0); // Java reports a failed query as a size of 0
    guard.refreshFreeSpace();
    assertThat(guard.isLow()).isTrue();
    assertThat(guard.isNearlyFull()).isFalse();

    disk.capacity(5_000);
    assertThat(guard.isNearlyFull()).isFalse();
  }

  @Test
  void onlyASoleClaimReachesIntoTheReserve() {
    DiskSpaceGuard guard = withFreeBytes(2_000);
    assertThat(guard.tryClaim(600)).isTrue();
    assertThat(guard.tryClaim(401)).isFalse();
    assertThat(guard.tryClaim(400)).isTrue();

    guard.releaseClaim(1_000);
    assertThat(guard.tryClaim(1_501)).isFalse();
    assertThat(guard.tryClaim(1_500)).isTrue();
    assertThat(guard.tryClaim(1)).isFalse();
  }

  @Test
  void copyStopsBeforeProducers() {
    DiskSpaceGuard guard = withFreeBytes(1_200);

    assertThat(guard.acceptsCopy(10)).isTrue();
    assertThat(guard.acceptsCopy(199)).isFalse();
    assertThat(guard.acceptsRecords(199)).isTrue();
  }
}
