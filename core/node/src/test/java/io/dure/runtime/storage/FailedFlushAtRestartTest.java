package io.dure.runtime.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.DiskException;
import io.dure.base.TopicId;
import io.dure.log.PartitionLog;
import io.dure.log.format.LogFixture;
import io.dure.log.settings.LogSettings;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.nio.ByteBuffer;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * Tests restarts after a failed fsync. The kernel considers the data written, so a later process
 * must write it again before its own fsync is effective.
 */
class FailedFlushAtRestartTest {
  private static final String DIRECTORY = "t-0";

  private final SimDisk disk = new SimDisk(new SimRng(1));

  @Test
  void topicIdOfDirectoryIsWrittenAgain() {
    var topic = new TopicId(new UUID(1, 2));
    disk.createDirectory(DIRECTORY);
    PartitionDirectories.mark(disk, DIRECTORY, topic);
    disk.failFlushOf(DIRECTORY);
    assertThatThrownBy(() -> PartitionDirectories.makeMarkDurable(disk, DIRECTORY))
        .isInstanceOf(DiskException.class);
    disk.crashProcess();

    PartitionDirectories.makeMarkDurable(disk, DIRECTORY);

    disk.flushDirectory(DIRECTORY);
    disk.flushDirectory("");
    disk.restore(disk.copy());
    assertThat(PartitionDirectories.readMark(disk, DIRECTORY)).contains(topic);
  }

  @Test
  void recoveryPointIsWrittenAgain() {
    PartitionLog log = PartitionLog.open(disk, DIRECTORY, LogSettings.DEFAULT);
    log.appendAsLeader(LogFixture.batch(1, 100, 0), 1, 0);
    LogFixture.flush(log);
    disk.failFlushOf(DIRECTORY + "/recovery-checkpoint-");
    assertThatThrownBy(log::close).isInstanceOf(DiskException.class);
    disk.crashProcess();

    LogFixture.flush(PartitionLog.open(disk, DIRECTORY, LogSettings.DEFAULT));

    assertThat(disk.files().stream().filter(name -> name.contains("recovery-checkpoint-")))
        .isNotEmpty()
        .allSatisfy(name ->
            assertThat(disk.durableFile(name)).contains(ByteBuffer.wrap(disk.contents(name))));
  }
}
