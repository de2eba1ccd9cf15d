package io.dure.runtime.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.DiskFile;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.log.PartitionLog;
import io.dure.log.format.LogFixture;
import io.dure.log.settings.LogSettings;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.UUID;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the file that records the topic ID of a partition directory. */
class PartitionDirectoriesTest {
  private static final String DIRECTORY = "orders-0";
  private static final String FILE = DIRECTORY + "/partition.metadata";
  private static final TopicId TOPIC = new TopicId(new UUID(1, 2));

  private final SimDisk disk = new SimDisk(new SimRng(1));

  @Test
  void partitionMayHoldRecordsWithoutItsFilesAndAfterItWasSetAside() {
    disk.createDirectory(PartitionDirectories.METADATA);
    disk.createDirectory("lost+found");
    assertThat(PartitionDirectories.mayHoldRecords(disk)).isFalse();

    disk.createDirectory(DIRECTORY);
    assertThat(PartitionDirectories.mayHoldRecords(disk)).isTrue();

    StrayDirectories.setAside(disk, DIRECTORY, 0, "its topic is unknown");
    assertThat(PartitionDirectories.mayHoldRecords(disk)).isTrue();
  }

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

  @ParameterizedTest
  @ValueSource(ints = {0, 43})
  void interruptedFirstWriteIsDeleted(int zeros) {
    createWithRecords(new byte[zeros]);

    PartitionDirectories.clearForTopic(disk, DIRECTORY, TOPIC, false, 0);

    assertThat(disk.list("")).isEmpty();
  }

  @Test
  void emptyFileIsAttributedToPartitionThatHeldRecords() {
    createWithRecords(new byte[0]);

    PartitionDirectories.clearForTopic(disk, DIRECTORY, TOPIC, true, 0);

    assertThat(disk.list("")).containsExactly(DIRECTORY);
  }

  @Test
  void flushedLogWithEmptyFileIsSetAside() {
    createWithRecords(new byte[0]);
    PartitionLog log = PartitionLog.open(disk, DIRECTORY, LogSettings.DEFAULT);
    log.close();

    PartitionDirectories.clearForTopic(disk, DIRECTORY, TOPIC, false, 0);

    assertThat(StrayDirectories.list(disk)).hasSize(1);
  }

  @Test
  void logWithCorruptFileIsSetAside() {
    createWithRecords(new byte[] {0, 'x'});

    PartitionDirectories.clearForTopic(disk, DIRECTORY, TOPIC, false, 0);

    assertThat(StrayDirectories.list(disk)).hasSize(1);
  }

  @Test
  void messagesShowTopicIdAsKafkaDoes() {
    String id = new Uuid(1, 2).toString();

    assertThat(TOPIC).hasToString(id);
    assertThat(new PartitionId(TOPIC, 3)).hasToString(id + "-3");
  }

  private void createWithRecords(byte[] metadata) {
    disk.createDirectory(DIRECTORY);
    write(FILE, ByteBuffer.wrap(metadata));
    write(DIRECTORY + "/00000000000000000000.log", LogFixture.batch(1, 10, 0).putInt(12, 0));
  }

  private void write(String name, ByteBuffer content) {
    try (DiskFile file = disk.open(name)) {
      file.write(0, content);
    }
  }
}
