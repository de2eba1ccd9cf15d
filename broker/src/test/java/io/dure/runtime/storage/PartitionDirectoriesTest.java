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

/** Tests the file that records the topic ID of a partition directory. */
class PartitionDirectoriesTest {
  private static final String DIRECTORY = "orders-0";
  private static final String FILE = DIRECTORY + "/partition.metadata";
  private static final TopicId TOPIC = new TopicId(new UUID(1, 2));

  private final SimDisk disk = new SimDisk(new SimRng(1));

  @Test
  void fileCorruptOutsideTopicIdIsRewritten() {
    disk.createDirectory(DIRECTORY);
    PartitionDirectories.mark(disk, DIRECTORY, TOPIC);
    byte[] whole = disk.contents(FILE);
    try (DiskFile file = disk.open(FILE)) {
      file.write(0, ByteBuffer.wrap(new byte[] {'w'})); // turns "version: 0" into "wersion: 0"
    }
    assertThat(PartitionDirectories.readMark(disk, DIRECTORY)).isEqualTo(Optional.of(TOPIC));

    PartitionDirectories.mark(disk, DIRECTORY, TOPIC);

    assertThat(disk.contents(FILE)).isEqualTo(whole);
  }
}
