package io.dure.runtime.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LinuxCallsTest {
  @TempDir private Path directory;

  @BeforeEach
  void requireLinux() {
    assumeTrue(LinuxCalls.IF_SUPPORTED.isPresent(), "the system is Linux");
  }

  private static LinuxCalls linux() {
    return LinuxCalls.IF_SUPPORTED.orElseThrow();
  }

  @Test
  void missingFileIsNeitherCreatedNorAnError() {
    Path missing = directory.resolve("missing");
    assertThat(linux().syncFileSystem(missing)).isFalse();
    assertThat(missing).doesNotExist();
    assertThat(linux().syncFileSystem(directory)).isTrue();
  }

  @Test
  void mappedMemoryIsAlignedForDirectWrites() {
    ByteBuffer memory = linux().mapHugePages(1 << 20).orElseThrow();
    assertThat(memory.alignmentOffset(0, 1 << 16)).isZero();
    assertThat(memory.put((1 << 20) - 1, (byte) 7).get((1 << 20) - 1)).isEqualTo((byte) 7);
  }
}
