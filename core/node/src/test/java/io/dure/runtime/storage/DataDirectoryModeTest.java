package io.dure.runtime.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.pki.PrivateFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a data directory is created and inspected. */
class DataDirectoryModeTest {
  @TempDir private Path parent;

  private static String mode(Path path) throws Exception {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }

  @Test
  void newDirectoryIsPrivateAndItsNewParentsAreNot() throws Exception {
    FileDisk.open(parent.resolve("a/data")).close();
    PrivateFiles.createDirectory(parent.resolve("b/data"));

    String usual = mode(Files.createDirectory(parent.resolve("usual")));
    assertThat(mode(parent.resolve("a/data"))).isEqualTo("rwx------");
    assertThat(mode(parent.resolve("b/data"))).isEqualTo("rwx------");
    assertThat(mode(parent.resolve("a"))).isEqualTo(usual);
    assertThat(mode(parent.resolve("b"))).isEqualTo(usual);
  }

  @Test
  void blockSizeOfUnknownFileSystemUsesDefault() {
    assertThat(FileDisk.blockBytesOf(parent.resolve("missing"))).isEqualTo(4_096);
  }
}
