package io.dure.runtime.states;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** Tests startup with files that have unreadable blocks. */
class UnreadableFileRewriteTest {
  private static final int BLOCK_BYTES = 4096;

  private final SimDisk disk = new SimDisk(new SimRng(1));

  private byte[] written() {
    byte[] bytes = new byte[3 * BLOCK_BYTES + 10];
    Arrays.fill(bytes, (byte) 7);
    disk.createDirectory("folder");
    try (DiskFile file = disk.open("folder/file")) {
      file.write(0, ByteBuffer.wrap(bytes));
      file.flush();
    }
    disk.flushDirectory("");
    disk.flushDirectory("folder");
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
  void rewritePreservesReadableBlocksAndReplacesUnreadableOnes() {
    byte[] before = written();
    disk.failPermanently("folder/file", BLOCK_BYTES + 600, 1);

    byte[] after = UnreadableFileRewrite.opening(disk, this::read);

    assertThat(after).hasSameSizeAs(before);
    for (int i = 0; i < before.length; i++) {
      boolean lost = i / BLOCK_BYTES == 1;
      assertThat(after[i] == before[i]).as("byte %d", i).isEqualTo(!lost);
      assertThat(after[i]).isNotZero(); // zeros would look like space that was never written
    }
    disk.crash();
    assertThat(read()).isEqualTo(after);
    assertThat(disk.contents("folder/file.damaged")).isEqualTo(before);
  }

  @Test
  void otherFailuresArePropagated() {
    assertThatThrownBy(() -> UnreadableFileRewrite.opening(disk, () -> disk.open("no/such")))
        .isInstanceOf(DiskException.class);
  }
}
