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

/**
 * Verifies that a broker rejects a foreign data directory with an error that identifies the owner
 * and suggests a fix.
 */
class DataDirectoryTest {
  @TempDir Path directory;

  private Optional<MetaProperties> owner() throws ConfigException {
    try (FileDisk disk = FileDisk.open(directory)) {
      return DataDirectory.owner(disk, "/data");
    }
  }

  private void meta(String text) throws IOException {
    Files.writeString(directory.resolve("meta.properties"), text);
  }

  private void assertRejectedWith(String... parts) {
    assertThatThrownBy(this::owner)
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("/data")
        .hasMessageContaining("--data")
        .hasMessageContainingAll(parts);
  }

  @Test
  void emptyDirectoryIsUnused() throws Exception {
    assertThat(owner()).isEmpty();
  }

  @Test
  void directoryWithOnlySystemOrTemporaryFilesIsUnused() throws Exception {
    Files.createDirectory(directory.resolve("lost+found"));
    Files.writeString(directory.resolve("meta.properties.new"), "version=1");
    Files.createDirectory(directory.resolve(".snapshot"));

    assertThat(owner()).isEmpty();
  }

  @Test
  void usedDirectoryReturnsBrokerIdentity() throws Exception {
    var meta =
        new MetaProperties(
            new NodeId(4),
            Optional.of(new UUID(1, 2)),
            List.of(new NodeId(4), new NodeId(5)),
            List.of("h5:5"));
    try (FileDisk disk = FileDisk.open(directory)) {
      meta.write(disk);
    }

    assertThat(owner()).contains(meta);
  }

  @Test
  void directoryOfAnotherProgramIsRejected() throws Exception {
    for (String name : List.of("PG_VERSION", "base", "global", "pg_wal")) {
      Files.createDirectory(directory.resolve(name));
    }

    assertRejectedWith("is not a Dure data directory", "PG_VERSION, base, global and 1 more");
  }

  @Test
  void apacheKafkaDirectoryIsRejected() throws Exception {
    meta("version=1\ncluster.id=4L6g3nShT-eMCtK--X86sw\nnode.id=7\ndirectory.id=abc\n");

    assertRejectedWith("written by Apache Kafka", "4L6g3nShT-eMCtK--X86sw", "broker 7");
  }

  @Test
  void unsupportedFormatVersionIsRejected() throws Exception {
    meta("version=3\nnode.id=1\ncluster.id=\nvoters=\nmembers=\n");

    assertRejectedWith("format version 3", "supports version 1 or 2");
  }

  @Test
  void dataWithoutMetaPropertiesIsRejected() throws Exception {
    Files.createDirectory(directory.resolve("orders-0"));
    Files.writeString(directory.resolve("replica-states"), "x");

    assertRejectedWith("meta.properties, which identifies the broker, is missing");
  }

  @Test
  void corruptMetaPropertiesIsRejected() throws Exception {
    meta("version=1\nnode.id=one\ncluster.id=\nvoters=\nmembers=\n");
    assertRejectedWith("damaged", "a broker ID is not a number");

    meta("version=1\ncluster.id=\nvoters=1\nmembers=\n");
    assertRejectedWith("damaged", "node.id");
  }
}
