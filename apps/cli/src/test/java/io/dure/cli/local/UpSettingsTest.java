package io.dure.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class UpSettingsTest {
  @TempDir Path directory;

  private static List<String> arguments(String... options) {
    return CommandLine.populateCommand(new UpSettings(), options).arguments();
  }

  @Test
  void settingsArePassedUnchanged() throws IOException {
    String file = Files.writeString(directory.resolve("a"), "num.partitions=2").toString();

    assertThat(arguments("-c", "create.topics=a:1:1,b:2:1", "--config", file))
        .containsExactly(
            "--config",
            file,
            "-c",
            "create.topics=a:1:1,b:2:1",
            "-c",
            "registry.produce.enable=true");
    assertThat(arguments("-c", "registry.produce.enable=false"))
        .containsExactly("-c", "registry.produce.enable=false");
  }

  @Test
  void settingThatDiffersBetweenBrokersIsRejected() throws IOException {
    String file = Files.writeString(directory.resolve("a"), "node.id=7").toString();

    assertThatThrownBy(() -> arguments("-c", "listeners=:1")).hasMessageContaining("use --port");
    assertThatThrownBy(() -> arguments("--config", file)).hasMessageContaining("node.id in");
  }

  @Test
  void malformedOptionsAreRejected() {
    assertThatThrownBy(() -> arguments("-c", "a")).hasMessageContaining("expected KEY=VALUE");
    assertThatThrownBy(() -> arguments("--config", directory.resolve("none").toString()))
        .hasMessageEndingWith("no such file");
  }
}
