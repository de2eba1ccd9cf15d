package io.dure.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.log.format.LogFixture;
import io.dure.log.settings.LogSettings;
import io.dure.runtime.storage.FileDisk;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the walk over the headers of a real file, whose batches have a producer's default size. */
class LargeBatchHeadersTest {
  private static final int BATCHES = 200;

  @TempDir private Path directory;
  private FileDisk disk;
  private PartitionLog log;
  private int batchBytes;

  @BeforeEach
  void write() {
    disk = FileDisk.open(directory);
    log = PartitionLog.open(disk, "t-0", LogSettings.DEFAULT);
    for (int i = 0; i < BATCHES; i++) {
      ByteBuffer batch = LogFixture.batch(1, 16_000, 0);
      batchBytes = batch.remaining();
      log.appendAsLeader(batch, 1, 1);
    }
  }

  @AfterEach
  void close() {
    log.close();
    disk.close();
  }

  @Test
  void readEndsAtItsLimitOrAtTheEndOfTheLog() {
    assertThat(log.read(3, (50 * batchBytes) - 1, BATCHES).end()).isEqualTo(52);
    assertThat(log.read(4, Integer.MAX_VALUE, 77).end()).isEqualTo(77);
    assertThat(log.read(5, Integer.MAX_VALUE, BATCHES).end()).isEqualTo(BATCHES);
  }

  @Test
  void changedBaseOffsetIsDetected() {
    try (DiskFile file = disk.open("t-0/00000000000000000000.log")) {
      file.write(40L * batchBytes, ByteBuffer.allocate(8).putLong(0, 72));
    }

    assertThatThrownBy(() -> log.read(0, 1 << 20, BATCHES))
        .isInstanceOfSatisfying(DiskException.class, e -> assertThat(e.isCorrupt()).isTrue());
  }
}
