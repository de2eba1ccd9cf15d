package io.dure.runtime.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.runtime.durability.JournalGroup.Found;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class JournalGroupTest {
  private static final int SECTOR_BYTES = 512;
  private static final long NUMBER = JournalGroup.number(3, 7);

  /** Returns a group of three sectors. */
  private static byte[] group(long number, int content) {
    byte[] batch = new byte[1_100];
    Arrays.fill(batch, (byte) content);
    var entry = new JournalGroup.Entry(PartitionId.METADATA, 1, 2, List.of(ByteBuffer.wrap(batch)));
    ByteBuffer out = ByteBuffer.allocate(JournalGroup.BLOCK_BYTES);
    JournalGroup.encode(number, Set.of(3), false, "boot", List.of(entry), out);
    return out.array();
  }

  private static Found read(byte[] file) {
    JournalGroup.Bytes bytes =
        (position, into) -> {
          int count = Math.min(into.remaining(), file.length - (int) position);
          into.put(file, (int) position, count);
          return count;
        };
    return new JournalGroup.Reader(bytes).read(0, NUMBER);
  }

  @Test
  void groupWithAFlippedStampIsRead() {
    for (int sector = 0; sector < 3; sector++) {
      byte[] file = group(NUMBER, 1);
      file[sector * SECTOR_BYTES + 3] ^= 32;

      assertThat(read(file)).isInstanceOf(Found.Intact.class);
    }
  }

  @Test
  void groupWithAnyFlippedBitAfterItsFirstStampIsNeverTakenForATornWrite() {
    for (int bit = 8 * Long.BYTES; bit < 8 * 3 * SECTOR_BYTES; bit++) {
      byte[] file = group(NUMBER, 1);
      file[bit / 8] ^= (byte) (1 << (bit % 8));

      assertThat(read(file)).as("bit %d", bit).isNotInstanceOf(Found.None.class);
    }
  }

  @Test
  void earlierGroupAndTornWriteOverItAreAbsent() {
    byte[] earlier = group(JournalGroup.number(2, 7), 2);
    assertThat(read(earlier)).isInstanceOf(Found.None.class);
    for (int sector = 0; sector < 3; sector++) {
      byte[] file = group(NUMBER, 1);
      System.arraycopy(earlier, sector * SECTOR_BYTES, file, sector * SECTOR_BYTES, SECTOR_BYTES);

      assertThat(read(file)).isInstanceOf(Found.None.class);
    }
  }
}
