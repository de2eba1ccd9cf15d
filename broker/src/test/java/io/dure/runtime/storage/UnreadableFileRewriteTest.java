package io.dure.runtime.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** Files of which the device refuses to read some blocks, when a node starts. */
class UnreadableFileRewriteTest {
  private static final int BLOCK_BYTES = 4096;

  private final SimDisk disk = new SimDisk(new SimRng(1));

  private byte[] written() {
    byte[] bytes = new byte[3 * BLOCK_BYTES + 10];
    Arrays.fill(bytes, (byte) 7);
    disk.makeFolder("folder");
    try (DiskFile file = disk.open("folder/file")) {
      file.write(0, ByteBuffer.wrap(bytes));
      file.flush();
    }
    disk.flushFolder("");
    disk.flushFolder("folder");
    return bytes;
  }

  private byte[] read() {
    try (DiskFile file = disk.open("folder/file")) {
      ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
      file.read(0, bytes);
      return bytes.array();
    }
  }

  @Test
  void allButTheBlocksThatFailedIsThereAndEverythingCanBeWritten() {
    byte[] before = written();
    disk.wearOut("folder/file", BLOCK_BYTES + 600, 1);

    byte[] after = UnreadableFileRewrite.opening(disk, this::read);

    assertThat(after).hasSameSizeAs(before);
    for (int i = 0; i < before.length; i++) {
      boolean lost = i / BLOCK_BYTES == 1;
      assertThat(after[i] == before[i]).as("byte %d", i).isEqualTo(!lost);
      assertThat(after[i]).isNotZero(); // that would be what was never written
    }
    disk.crash();
    assertThat(read()).isEqualTo(after);
    assertThat(disk.contents("folder/file.damaged")).isEqualTo(before);
  }

  @Test
  void anotherFailureIsNotForItToMend() {
    assertThatThrownBy(() -> UnreadableFileRewrite.opening(disk, () -> disk.open("no/such")))
        .isInstanceOf(DiskException.class);
  }
}
