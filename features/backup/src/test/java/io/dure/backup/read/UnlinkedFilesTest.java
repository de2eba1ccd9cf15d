package io.dure.backup.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.DiskException;
import io.dure.base.FileSink;
import io.dure.runtime.storage.PinnedDirectory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnlinkedFilesTest {
  @TempDir Path directory;
  private PinnedDirectory data;

  @BeforeEach
  void open() throws IOException {
    data = PinnedDirectory.open(directory);
  }

  @AfterEach
  void close() throws IOException {
    data.close();
  }

  @Test
  void fileHasNoNameAndKeepsTheChangesOfAView() {
    ScratchFiles.File file = new UnlinkedFiles(data, () -> 0).create();
    file.write(0, ByteBuffer.wrap(new byte[] {1, 2, 3}));

    int size = file.view(bytes -> bytes.put(1, (byte) 9).limit());

    var sent = new ByteArrayOutputStream();
    assertThat(file.transferTo(0, size, Channels.newChannel(sent))).isEqualTo(3);
    assertThat(sent.toByteArray()).containsExactly(1, 9, 3);
    assertThat(file.read(1, ByteBuffer.allocate(10))).isEqualTo(2);
    assertThat(directory).isEmptyDirectory();
    file.close();
    assertThatThrownBy(() -> file.read(0, ByteBuffer.allocate(1)))
        .isInstanceOf(DiskException.class);
  }

  @Test
  void connectionReceivesTheFileAndNoCopy() {
    var connection =
        new FileSink() {
          @Override
          public long transferFrom(FileChannel source, long position, long count) {
            return count;
          }

          @Override
          public int write(ByteBuffer source) {
            throw new AssertionError("the bytes were copied");
          }

          @Override
          public boolean isOpen() {
            return true;
          }

          @Override
          public void close() {}
        };
    try (ScratchFiles.File file = new UnlinkedFiles(data, () -> 0).create()) {
      file.write(0, ByteBuffer.allocate(3));

      assertThat(file.transferTo(0, 3, connection)).isEqualTo(3);
    }
  }

  @Test
  void limitLeavesANearlyFullDiskToTheLogs() {
    assertThat(new UnlinkedFiles(data, () -> 80 << 20).limitBytes()).isEqualTo(10 << 20);
    assertThat(new UnlinkedFiles(data, () -> 1L << 40).limitBytes()).isEqualTo(256 << 20);
  }
}
