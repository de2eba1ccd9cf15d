package io.dure.server.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.NodeId;
import io.dure.config.ConfigException;
import io.dure.runtime.storage.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker refuses a data folder that is not its own, and says whose it is and what to do. */
class DataFolderTest {
  @TempDir Path folder;

  private Optional<MetaProperties> owner() throws ConfigException {
    try (FileDisk disk = FileDisk.open(folder)) {
      return DataFolder.owner(disk, "/data");
    }
  }

  private void meta(String text) throws IOException {
    Files.writeString(folder.resolve("meta.properties"), text);
  }

  private void refusedWith(String... parts) {
    assertThatThrownBy(this::owner)
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("/data")
        .hasMessageContaining("--data")
        .hasMessageContainingAll(parts);
  }

  @Test
  void anEmptyFolderIsUnused() throws Exception {
    assertThat(owner()).isEmpty();
  }

  @Test
  void aFolderWithFilesOfTheSystemOrOfAnInterruptedStartIsUnused() throws Exception {
    Files.createDirectory(folder.resolve("lost+found"));
    Files.writeString(folder.resolve("meta.properties.new"), "version=1");
    Files.createDirectory(folder.resolve(".snapshot"));

    assertThat(owner()).isEmpty();
  }

  @Test
  void aUsedFolderHasTheIdentityOfItsBroker() throws Exception {
    var meta =
        new MetaProperties(
            new NodeId(4),
            Optional.of(new UUID(1, 2)),
            List.of(new NodeId(4), new NodeId(5)),
            List.of("h5:5"));
    try (FileDisk disk = FileDisk.open(folder)) {
      meta.write(disk);
    }

    assertThat(owner()).contains(meta);
  }

  @Test
  void aFolderOfAnotherProgramIsRefused() throws Exception {
    for (String name : List.of("PG_VERSION", "base", "global", "pg_wal")) {
      Files.createDirectory(folder.resolve(name));
    }

    refusedWith("no data folder of Dure's", "PG_VERSION, base, global and 1 more");
  }

  @Test
  void aFolderOfApacheKafkaIsRefused() throws Exception {
    meta("version=1\ncluster.id=4L6g3nShT-eMCtK--X86sw\nnode.id=7\ndirectory.id=abc\n");

    refusedWith("Apache Kafka's", "4L6g3nShT-eMCtK--X86sw", "node 7");
  }

  @Test
  void aFolderOfAnotherFormatIsRefused() throws Exception {
    meta("version=3\nnode.id=1\ncluster.id=\nvoters=\nmembers=\n");

    refusedWith("format 3", "reads format 1 or 2");
  }

  @Test
  void dataWithoutAnIdentityIsRefused() throws Exception {
    Files.createDirectory(folder.resolve("orders-0"));
    Files.writeString(folder.resolve("replica-states"), "x");

    refusedWith("no meta.properties");
  }

  @Test
  void aDamagedIdentityIsRefused() throws Exception {
    meta("version=1\nnode.id=one\ncluster.id=\nvoters=\nmembers=\n");
    refusedWith("damaged", "one");

    meta("version=1\ncluster.id=\nvoters=1\nmembers=\n");
    refusedWith("damaged", "node.id");
  }
}
