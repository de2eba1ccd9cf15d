package io.dure.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.config.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Verifies which volumes of a container cause a warning. */
class UnusedVolumesTest {
  @TempDir Path root;
  private final Map<String, String> settings = new HashMap<>();

  @BeforeEach
  void mountSystem() throws IOException {
    create("/proc/self/mountinfo");
    for (String each : List.of("/", "/tmp", "/dev/shm", "/etc/kafka/secrets", "/var/lib/dure")) {
      mount(each, "rw");
    }
  }

  private void create(String file) throws IOException {
    Files.createDirectories(Path.of(root + file).getParent());
    Files.createFile(Path.of(root + file));
  }

  private void mount(String directory, String options) throws IOException {
    Files.createDirectories(Path.of(root + directory));
    Files.writeString(
        root.resolve("proc/self/mountinfo"),
        "9 8 8:1 / " + directory.replace(" ", "\\040") + " " + options + " - ext4 /dev/sda1 rw\n",
        StandardOpenOption.APPEND);
  }

  private List<String> warnings(String data) throws ConfigException {
    settings.put("log.dirs", root + data);
    return UnusedVolumes.warnings(settings, Map.of(ImageVariables.ROOT, root.toString())).stream()
        .map(warning -> warning.replace(root.toString(), ""))
        .toList();
  }

  @Test
  void emptyVolumeIsReported() throws Exception {
    mount("/my data", "rw,relatime");
    create("/my data/.gitkeep");
    create("/my data/lost+found/file");

    assertThat(warnings("/var/lib/dure/data"))
        .containsExactly(
            "the volume at /my data is not used: the data directory is /var/lib/dure/data."
                + " To use the volume, set DURE_LOG_DIRS=/my data");
  }

  @Test
  void dataOutsideAllVolumesIsReportedAsLost() throws Exception {
    assertThat(warnings("/tmp/kafka-logs"))
        .singleElement()
        .asString()
        .contains("the volume at /var/lib/dure", "lost with the container");
  }

  @Test
  void otherDataIsReportedEvenOnTheVolumeInUse() throws Exception {
    mount("/kafka", "rw");
    create("/kafka/kafka-logs-1/meta.properties");
    create("/kafka/dure/meta.properties");

    assertThat(warnings("/kafka/dure"))
        .singleElement()
        .asString()
        .startsWith("/kafka/kafka-logs-1 contains a broker's data");
  }

  @Test
  void volumesWithAnotherPurposeAreNotReported() throws Exception {
    mount("/data", "rw");
    create("/data/meta.properties");
    mount("/certificates", "ro");
    mount("/scripts", "rw");
    create("/scripts/init.sh");
    mount("/backup", "rw");
    settings.put("backup.url", "file://" + root + "/backup/main");

    assertThat(warnings("/data")).isEmpty();
  }
}
