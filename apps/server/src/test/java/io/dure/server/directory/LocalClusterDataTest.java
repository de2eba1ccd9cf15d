package io.dure.server.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalClusterDataTest {
  @TempDir Path data;

  @BeforeEach
  void createDataOfUp() throws IOException {
    Path first = Files.createDirectories(data.resolve("local/node-1"));
    Files.createFile(first.resolve(MetaProperties.NAME));
  }

  @Test
  void newBrokerInOrNextToClusterIsWarned() {
    assertThat(LocalClusterData.warning(data).orElseThrow())
        .contains("up --data " + data + "/local");
    assertThat(LocalClusterData.warning(data.resolve("local"))).isPresent();
  }

  @Test
  void existingBrokerNextToClusterIsNotWarned() throws IOException {
    Files.createFile(data.resolve(MetaProperties.NAME));

    assertThat(LocalClusterData.warning(data)).isEmpty();
  }
}
