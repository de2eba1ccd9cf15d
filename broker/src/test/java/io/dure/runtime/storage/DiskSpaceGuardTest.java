package io.dure.runtime.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import org.junit.jupiter.api.Test;

/** Who may write when little room is left. */
class DiskSpaceGuardTest {
  private static final long RESERVE = 1_000;

  private final SimDisk disk = new SimDisk(new SimRng(1));

  private DiskSpaceGuard withLeft(long bytes) {
    disk.capacity(bytes);
    return new DiskSpaceGuard(disk, RESERVE);
  }

  @Test
  void recordsAreRefusedBelowTheReserveAndCopiesBelowHalfOfIt() {
    DiskSpaceGuard roomy = withLeft(1_000);
    assertThat(roomy.acceptsRecords(0)).isTrue();
    assertThat(roomy.acceptsRecords(1)).as("it would go below").isFalse();

    DiskSpaceGuard low = withLeft(999);
    assertThat(low.isLow()).isTrue();
    assertThat(low.acceptsRecords(0)).isFalse();
    assertThat(low.acceptsReplication(400)).isTrue();
    assertThat(low.acceptsReplication(500)).as("it would go below").isFalse();

    assertThat(withLeft(499).acceptsReplication(0)).isFalse();
  }

  @Test
  void fileSystemWithoutASizeIsNeverFull() {
    DiskSpaceGuard guard = withLeft(0);
    guard.wrote(1 << 20);

    assertThat(guard.acceptsRecords(1 << 20)).isTrue();
    assertThat(guard.acceptsReplication(1 << 20)).isTrue();
  }

  @Test
  void theyGoOnWithAQuarterMoreThanWhereTheyEnded() {
    DiskSpaceGuard room = withLeft(400);

    disk.capacity(620);
    room.refreshFreeSpace();
    assertThat(room.acceptsReplication(0)).isFalse();
    disk.capacity(640);
    room.refreshFreeSpace();
    assertThat(room.acceptsReplication(0)).isTrue();

    disk.capacity(1_240);
    room.refreshFreeSpace();
    assertThat(room.acceptsRecords(0)).isFalse();
    disk.capacity(1_260);
    room.refreshFreeSpace();
    assertThat(room.acceptsRecords(0)).isTrue();
    assertThat(room.isLow()).isFalse();
  }

  @Test
  void whatIsWrittenCountsBeforeTheDiskIsAskedAgain() {
    DiskSpaceGuard room = withLeft(1_030);

    room.wrote(20);

    assertThat(room.acceptsRecords(10)).isTrue();
    assertThat(room.acceptsRecords(11)).isFalse();
  }

  @Test
  void whoeverRefusesForWantOfRoomSaysSoUntilThereIsRoom() {
    DiskSpaceGuard room = withLeft(1_030);

    assertThat(room.acceptsRecords(40)).isFalse();
    assertThat(room.isLow()).isTrue();
    room.refreshFreeSpace();
    assertThat(room.isLow()).isTrue();

    disk.capacity(1_250);
    room.refreshFreeSpace();
    assertThat(room.isLow()).isFalse();
  }

  @Test
  void theDiskIsAskedAgainWhenMuchWasWritten() {
    DiskSpaceGuard room = withLeft(2_000);
    disk.capacity(900);

    room.wrote(70);

    assertThat(room.isLow()).isTrue();
  }

  @Test
  void withoutAWishTheReserveIsATwentiethAndAtMostAGibibyte() {
    disk.capacity(64 << 20);
    DiskSpaceGuard small = new DiskSpaceGuard(disk, -1);
    assertThat(small.acceptsRecords((64 << 20) - (64 << 20) / 20)).isTrue();
    assertThat(small.acceptsRecords((64 << 20) - (64 << 20) / 20 + 1)).isFalse();

    disk.capacity(1L << 40);
    DiskSpaceGuard large = new DiskSpaceGuard(disk, -1);
    assertThat(large.acceptsRecords((1L << 40) - (1L << 30))).isTrue();
    assertThat(large.acceptsRecords((1L << 40) - (1L << 30) + 1)).isFalse();
  }

  @Test
  void neitherRecordsNorCopiesAreTakenWhileFilesAreOpenedFromTheReserve() {
    DiskSpaceGuard room = withLeft(1_000_000);
    disk.outOfFiles(true);

    assertThat(room.acceptsReplication(1)).as("without a further look").isFalse();
    assertThat(room.acceptsRecords(1)).isFalse();
    assertThat(room.isLow()).isTrue();

    disk.outOfFiles(false);
    for (int i = 1; i < DiskSpaceGuard.LOOKS_WITH_FILES; i++) {
      room.refreshFreeSpace();
    }
    assertThat(room.acceptsRecords(1)).as("it may be short again at once").isFalse();
    room.refreshFreeSpace();
    assertThat(room.acceptsRecords(1)).isTrue();
    assertThat(room.isLow()).isFalse();
  }
}
