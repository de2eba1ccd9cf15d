package io.dure.runtime.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.runtime.states.StateFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileNamesTest {
  @TempDir Path root;

  /** Makes the lock file visible under its uppercase name, as a file system that ignores case. */
  private void ignoreCase() throws IOException {
    Files.writeString(root.resolve(".LOCK"), "");
  }

  @Test
  void namesThatDifferInCaseAreStoredSeparately() throws IOException {
    ignoreCase();
    List<String> names = List.of("ORDERS-0", "Orders-0", "orderS-0", "orders-0");
    try (FileDisk disk = FileDisk.open(root)) {
      for (String name : names) {
        disk.createDirectory("all/" + name);
        disk.open("all/" + name + "/0.log").close();
      }
    }
    Files.delete(root.resolve(".LOCK"));

    assertThat(root.resolve("all").toFile().list())
        .extracting(name -> name.toLowerCase(Locale.ROOT))
        .containsExactlyInAnyOrder("orders-0^v1", "orders-0^1", "orders-0^01", "orders-0");
    try (FileDisk disk = FileDisk.open(root)) {
      assertThat(disk.list("")).containsExactly("all");
      assertThat(disk.list("all")).isEqualTo(names);
      assertThat(names).allMatch(name -> disk.exists("all/" + name + "/0.log"));
    }
  }

  @Test
  void usedDirectoryKeepsItsNames() throws IOException {
    ignoreCase();
    Files.createFile(root.resolve(StateFile.NAME));

    assertThat(FileNames.of(root, ".lock")).isEqualTo(FileNames.UNCHANGED);
  }

  @Test
  void storedNameNeverExceedsLimit() {
    for (int length = 1; length <= 255; length++) {
      String name = "A".repeat(length);
      String stored = FileNames.CASE_SUFFIX.toStored(name);

      assertThat(stored).hasSizeLessThanOrEqualTo(255);
      assertThat(stored.contains("^")).isEqualTo(length <= 211);
      assertThat(FileNames.CASE_SUFFIX.fromStored(stored)).isEqualTo(name);
    }
  }
}
