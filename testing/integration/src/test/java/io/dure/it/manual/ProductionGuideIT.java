package io.dure.it.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.test.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the guide to production with loopback addresses, and then loses disks. */
@Tag("soak")
class ProductionGuideIT {
  @TempDir Path directory;

  private final List<Integer> ports = FreePorts.next(2);
  private final Map<Integer, Process> brokers = new HashMap<>();

  @AfterEach
  void stopBrokers() throws InterruptedException {
    for (Process broker : brokers.values()) {
      broker.destroyForcibly().waitFor();
    }
  }

  @Test
  void clusterIsRecoveredFromEachLoss() throws Exception {
    Guide guide = setUpCluster();
    guide.follow("## 5. Try a restore");
    guide.follow("## Checklist");
    guide.run("./dure topic create old && ./dure produce old -m x && ./dure topic delete old", "");
    awaitInSync(guide);
    loseDisk(1);
    replace(1);
    awaitInSync(guide);

    loseDisk(1);
    loseDisk(2);
    brokers.get(3).destroy();
    brokers.get(3).waitFor();
    guide.run(
        "./dure recover-metadata --data data-3 --yes-lose-data",
        "The backup continues in a new directory. ...");
    startWithoutJoin(3, "");
    replace(1);
    replace(2);
    guide.run("./dure broker recover --yes-lose-data", "");
    assertThat(awaitInSync(guide)).doesNotContain("disk failure");
    guide.run("./dure consume orders --to-end", "tea");

    guide.run("./dure backup create", "");
    String backup = guide.run("./dure backup status | sed -n 's/^backup: //p'", "file:...").strip();
    for (int node = 1; node <= 3; node++) {
      loseDisk(node);
    }
    guide.run("rm -r $XDG_STATE_HOME/dure/directories", "");
    startWithoutJoin(1, " --secure");
    guide.run(
        "./dure profile create prod --replace --command-config data-1/client/admin.properties", "");
    guide.run("./dure backup restore --yes --from " + backup, "");
    guide.run("./dure ca trust shop.properties", "");
    guide.run("./dure produce orders -m rice --command-config shop.properties", "");
    guide.run("./dure consume orders --to-end", "tea\nrice");
  }

  private Guide setUpCluster() throws Exception {
    Files.createDirectory(directory.resolve("backup"));
    Guide guide = guideOn(1);
    for (int node = 1; node <= 3; node++) {
      String settings =
          guideOn(node).blocks("## 1. Configure the brokers", "properties").getFirst();
      Files.writeString(
          settingsOf(node), settings.replaceAll("(id=|zone-|127.0.0.)1", "$1" + node));
    }
    start(1, guide.blocks("## 2. Start the first broker", "sh").getFirst());
    guide.follow("## 2. Start the first broker");
    String joining = "## 3. Add the other brokers";
    for (int node = 2; node <= 3; node++) {
      start(node, guideOn(node).blocks(joining, "sh").getFirst());
    }
    for (int node = 1; node <= 3; node++) {
      Files.writeString(
          settingsOf(node),
          guide.blocks(joining, "properties").getFirst(),
          StandardOpenOption.APPEND);
      brokers.get(node).destroy();
      brokers.get(node).waitFor();
      start(node, "./dure start --config " + settingsOf(node));
    }
    guide.follow("## 4. Create topics and users");
    return guide;
  }

  private void loseDisk(int node) throws Exception {
    brokers.get(node).destroyForcibly().waitFor();
    Files.move(
        directory.resolve("data-" + node),
        Files.createTempDirectory(directory, "lost").resolve("data"));
  }

  private void replace(int node) throws Exception {
    guideOn(node).run("./dure token > token", "");
    start(node, "./dure start --token token --config " + settingsOf(node));
  }

  private void startWithoutJoin(int node, String options) throws IOException {
    Files.writeString(
        settingsOf(node), Files.readString(settingsOf(node)).replace("join=", "#join="));
    start(node, "./dure start --config " + settingsOf(node) + options);
  }

  private Guide guideOn(int node) throws IOException {
    return new Guide(
        "deploy/production.md",
        directory,
        Map.of(),
        text ->
            text.replace("10.0.0.", "127.0.0.")
                .replace(":9092", ":" + ports.getFirst())
                .replace(":9080", ":" + ports.getLast())
                .replace("/etc/dure/dure.properties", settingsOf(node).toString())
                .replace("/var/lib/dure/data", directory.resolve("data-" + node).toString())
                .replace("/mnt/backup", directory.resolve("backup").toString()));
  }

  private Path settingsOf(int node) {
    return directory.resolve("broker-" + node + ".properties");
  }

  private void start(int node, String command) throws IOException {
    Path log = directory.resolve("broker-" + node + ".log");
    brokers.put(node, guideOn(node).start(command, log));
    await()
        .atMost(Guide.TIMEOUT)
        .untilAsserted(() -> assertThat(Files.readString(log)).contains("ready node=" + node));
  }

  private static String awaitInSync(Guide guide) {
    return await()
        .pollInSameThread()
        .atMost(Guide.TIMEOUT)
        .until(
            () -> guide.run("./dure status || true", ""),
            it -> it.contains("all replicas are in sync"));
  }
}
