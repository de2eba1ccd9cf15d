package io.dure.runtime.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class FileSystemSyncTest {
  @TempDir private Path directory;

  @Test
  @EnabledOnOs(OS.LINUX)
  void succeedsOnLinux() {
    assertThat(FileSystemSync.run(directory)).isTrue();
  }

  @Test
  void failureIsNotAnError() {
    assertThat(FileSystemSync.run(directory.resolve("missing"))).isFalse();
  }
}
