package io.dure.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Clock;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MovableClockTest {
  private static final long DAY_MS = 86_400_000;

  @TempDir private Path directory;

  @Test
  void allClocksAdvanceWhenFileChanges() throws IOException {
    Path path = directory.resolve("ahead");
    try (var file = new RandomAccessFile(path.toFile(), "rw")) {
      file.writeLong(0);
      Clock clock = new MovableClock(path);
      long nowMs = clock.nowMs();
      long nowNs = clock.nowNs();
      long wallMs = clock.wallMs();

      file.seek(0);
      file.writeLong(DAY_MS);

      assertThat(clock.nowMs() - nowMs).isBetween(DAY_MS, DAY_MS + 60_000);
      assertThat((clock.nowNs() - nowNs) / 1_000_000).isBetween(DAY_MS, DAY_MS + 60_000);
      assertThat(clock.wallMs() - wallMs).isBetween(DAY_MS, DAY_MS + 60_000);
    }
  }
}
