package io.dure.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SimDiskTest {
  private static final int SECTOR = SimDisk.SECTOR_BYTES;

  private final SimDisk disk = new SimDisk(new SimRng(1));

  private void write(String name, int bytes, int value) {
    byte[] content = new byte[bytes];
    Arrays.fill(content, (byte) value);
    try (DiskFile file = disk.open(name)) {
      file.write(0, ByteBuffer.wrap(content));
      file.flush();
    }
    disk.flushDirectory(name.contains("/") ? name.substring(0, name.indexOf('/')) : "");
  }

  private byte[] read(String name, int at, int bytes) {
    try (DiskFile file = disk.open(name)) {
      ByteBuffer target = ByteBuffer.allocate(bytes);
      file.read(at, target);
      return target.array();
    }
  }

  @Test
  void powerLossKeepsOrLosesWholeSectors() {
    for (int round = 0; round < 200; round++) {
      write("a", 4 * SECTOR, 1);
      try (DiskFile file = disk.open("a")) {
        byte[] twos = new byte[4 * SECTOR];
        Arrays.fill(twos, (byte) 2);
        file.write(0, ByteBuffer.wrap(twos));
      }
      disk.crash();
      for (int sector = 0; sector < 4; sector++) {
        byte[] bytes = read("a", sector * SECTOR, SECTOR);
        assertThat(bytes).containsOnly(bytes[0]);
      }
    }
  }

  @Test
  void restoreRecoversDurableContentOfBackup() {
    disk.createDirectory("f");
    disk.flushDirectory("");
    write("f/a", 10, 1);
    DiskCopy backup = disk.copy();
    write("f/a", 10, 2);
    write("f/b", 10, 3);
    disk.restore(backup);
    assertThat(disk.files()).containsExactly("f/a");
    assertThat(read("f/a", 0, 10)).containsOnly(1);
    disk.crash();
    assertThat(read("f/a", 0, 10)).containsOnly(1);
  }

  @Test
  void lostFilesStayLostAfterCrash() {
    disk.createDirectory("f");
    disk.flushDirectory("");
    write("f/a", 10, 1);
    write("b", 10, 1);
    disk.crash();
    disk.lose("f");
    disk.crash();
    assertThat(disk.exists("f")).isFalse();
    assertThat(disk.files()).containsExactly("b");
    disk.replace();
    assertThat(disk.files()).isEmpty();
  }

  @Test
  void unreadableSectorIsReadableAfterOverwrite() {
    write("a", 3 * SECTOR, 1);
    disk.failReads("a", SECTOR + 7, 1);
    assertThat(read("a", 0, SECTOR)).containsOnly(1);
    assertThatThrownBy(() -> read("a", SECTOR - 1, 2)).isInstanceOf(DiskException.class);
    try (DiskFile file = disk.open("a")) {
      assertThatThrownBy(() -> file.write(SECTOR, ByteBuffer.allocate(5)))
          .isInstanceOf(DiskException.class);
      file.write(SECTOR, ByteBuffer.allocate(SECTOR));
    }
    assertThat(read("a", SECTOR, SECTOR)).containsOnly(0);
  }

  @Test
  void deletedFileIsFreedAtItsLastClose() {
    var metered = new SimDisk(new SimRng(1));
    Map<DiskCost, Long> costs = new EnumMap<>(DiskCost.class);
    metered.setMeter((cost, _, amount) -> costs.merge(cost, amount, Long::sum));
    DiskFile first = metered.open("a");
    DiskFile second = metered.open("a");
    first.write(0, ByteBuffer.allocate(100));

    metered.delete("a");
    first.close();
    assertThat(costs)
        .containsEntry(DiskCost.USED_BYTES, 100L)
        .doesNotContainKey(DiskCost.FREED_BYTES);

    second.close();
    assertThat(costs)
        .containsEntry(DiskCost.FREED_BYTES, 100L)
        .containsEntry(DiskCost.USED_BYTES, 0L)
        .containsEntry(DiskCost.DESCRIPTORS, 0L);
  }
}
