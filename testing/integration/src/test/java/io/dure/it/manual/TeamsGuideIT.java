package io.dure.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.SecureFork;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the guide for several teams on three secure brokers, and causes its faults. */
@Tag("soak")
class TeamsGuideIT {
  @TempDir Path directory;

  @Test
  void teamsAreOnboardedAndKeptApart() throws Exception {
    try (var cluster = SecureFork.start(3, directory)) {
      Files.copy(cluster.client("admin"), directory.resolve("admin.properties"));
      var guide = new Guide("operate/teams.md", directory, Map.of(), text -> text);
      guide.run("./dure status --wait-healthy --command-config admin.properties", "");
      guide.runLines(guide.blocks("# A cluster for several teams", "sh").getFirst());
      Files.createDirectory(directory.resolve("teams"));
      for (String file : guide.blocks("## 1. Write a file for each team", "yaml")) {
        Files.writeString(
            directory.resolve(file.substring("# ".length(), file.indexOf('\n'))), file);
      }
      guide.follow("## 2. Apply the files");
      guide.follow("## 3. Detect manual changes");
      guide.run("./dure export > all.yaml && ./dure plan all.yaml --check", "no changes");

      String asLogs = "./dure produce logs.app --command-config clients/logs-agent.properties";
      String megabyte = "head -c 1M /dev/zero | base64 -w 1000 | ";
      guide.run(megabyte + asLogs + " && " + megabyte + "./dure produce pay.payments", "");
      guide.awaitOutput(
          "./dure consume pay.payments --to-end --command-config clients/data-etl.properties > /dev/null"
              + " && ./dure client list --sort out | sed -n 2p",
          "data-etl ...");
      guide.run("head -c 99K /dev/zero | base64 -w 0 | " + asLogs, "error: ...");
      guide.follow("## 4. Find a flooding reader and a failing writer");

      guide.run("sed -i s/100GiB/1MiB/ teams/logs.yaml", "");
      guide.awaitOutput(
          "./dure plan teams", "team logs stores ..., so its writes will be rejected");
      guide.run("./dure apply teams --allow-loss", "applied 1 change");
      guide.awaitOutput(asLogs + " -m full --timeout 5s", "error: ...");
      guide.follow("## 5. Help a team at its storage limit");
      guide.follow("## 6. Rotate a password");
      guide.follow("## 7. Offboard a team");
      assertThat(guide.run("./dure plan teams --check", "")).isEqualTo("no changes\n");
    }
  }
}
