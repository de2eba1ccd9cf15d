package io.dure.runtime.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.DiskFile;
import io.dure.base.TopicId;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The file that says to which topic a folder belongs. */
class PartitionFoldersTest {
  private static final String FOLDER = "orders-0";
  private static final String FILE = FOLDER + "/partition.metadata";
  private static final TopicId TOPIC = new TopicId(new UUID(1, 2));

  private final SimDisk disk = new SimDisk(new SimRng(1));

  @Test
  void aFileThatIsDamagedBesideTheTopicIsWrittenAnew() {
    disk.makeFolder(FOLDER);
    PartitionFolders.mark(disk, FOLDER, TOPIC);
    byte[] whole = disk.contents(FILE);
    try (DiskFile file = disk.open(FILE)) {
      file.write(0, ByteBuffer.wrap(new byte[] {'w'})); // wersion: 0
    }
    assertThat(PartitionFolders.readMark(disk, FOLDER)).isEqualTo(Optional.of(TOPIC));

    PartitionFolders.mark(disk, FOLDER, TOPIC);

    assertThat(disk.contents(FILE)).isEqualTo(whole);
  }
}
