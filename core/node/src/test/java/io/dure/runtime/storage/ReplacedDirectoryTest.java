package io.dure.runtime.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests a data directory whose path comes to name another directory while it is open. */
class ReplacedDirectoryTest {
  @TempDir private Path home;

  @Test
  @EnabledOnOs(OS.LINUX)
  void operationsFollowTheDirectoryWhenItsParentIsReplaced() throws IOException {
    try (FileDisk disk = FileDisk.open(home.resolve("volume/data"))) {
      Files.move(home.resolve("volume"), home.resolve("moved"));
      Path other = otherDirectory(home.resolve("volume/data"));

      changeEverything(disk);

      assertUntouched(other);
      assertThat(home.resolve("moved/data/renamed/file")).hasSize(1);
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void operationsIgnoreAChangedSymbolicLink() throws IOException {
    Path link = home.resolve("data");
    Files.createSymbolicLink(link, Files.createDirectory(home.resolve("first")));
    try (FileDisk disk = FileDisk.open(link)) {
      Path other = otherDirectory(home.resolve("second"));
      Files.delete(link);
      Files.createSymbolicLink(link, other);

      changeEverything(disk);

      assertUntouched(other);
      assertThat(home.resolve("first/renamed/file")).hasSize(1);
    }
  }

  @Test
  void errorsNameTheDirectoryInsteadOfItsDescriptor() throws IOException {
    try (FileDisk disk = FileDisk.open(home.toRealPath())) {
      assertThatThrownBy(() -> disk.open("missing/file"))
          .hasMessageContaining(home.toRealPath().resolve("missing/file").toString())
          .hasMessageNotContaining("/proc");
    }
  }

  @Test
  void displacementIsReportedOnlyWhileThePathNamesAnotherDirectoryOrNone() throws IOException {
    Path data = Files.createDirectory(home.resolve("data"));
    try (var directory = PinnedDirectory.open(data)) {
      assertThat(directory.displacement()).isEmpty();
      Files.move(data, home.resolve("moved"));
      assertThat(directory.displacement().orElseThrow()).contains(data + " no longer exists");
      Files.createDirectory(data);
      assertThat(directory.displacement().orElseThrow()).contains("now names another directory");
      Files.delete(data);
      Files.createSymbolicLink(data, home.resolve("moved"));
      assertThat(directory.displacement()).isEmpty();
    }
  }

  @Test
  void accessFailsAfterAReplacementIfTheSystemHasNoDescriptorPaths() throws IOException {
    Path data = Files.createDirectory(home.resolve("data"));
    try (var directory = PinnedDirectory.open(data, home.resolve("no-descriptors"))) {
      assertThat(directory.access()).isEqualTo(data.toRealPath());
      Files.move(data, home.resolve("moved"));
      Files.createDirectory(data);

      assertThatThrownBy(directory::access)
          .isInstanceOf(DiskException.class)
          .hasMessageContaining("now names another directory");
    }
  }

  @Test
  void closedDirectoryIsNotAccessibleBecauseItsDescriptorIsReused() {
    FileDisk disk = FileDisk.open(home);
    disk.close();

    assertThatThrownBy(() -> disk.open("file")).hasMessageContaining("is closed");
  }

  private static Path otherDirectory(Path path) throws IOException {
    Files.createDirectories(path.resolve("orders-0"));
    Files.writeString(path.resolve("orders-0/file"), "records");
    Files.writeString(path.resolve("states"), "states");
    return path;
  }

  private static void changeEverything(FileDisk disk) {
    assertThat(disk.list("")).isEmpty();
    disk.createDirectory("orders-0");
    try (DiskFile file = disk.open("orders-0/file");
        var blocks = file.openBlockWriter()) {
      blocks.write(0, List.of(ByteBuffer.allocate(1)));
    }
    disk.rename("orders-0", "renamed");
    disk.delete("states");
    disk.flushDirectory("");
  }

  private static void assertUntouched(Path other) {
    assertThat(other.toFile().list()).containsExactlyInAnyOrder("orders-0", "states");
    assertThat(other.resolve("orders-0/file")).hasContent("records");
  }
}
