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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the guide to production with loopback addresses, and then replaces the first disk. */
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
  void clusterIsSecureBackedUpAndRepairable() throws Exception {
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
    guide.follow("## 5. Try a restore");
    awaitInSync(guide);

    brokers.get(1).destroyForcibly().waitFor();
    Files.move(directory.resolve("data-1"), directory.resolve("lost"));
    guide.run("./dure token > token", "");
    start(1, "./dure start --token token --config " + settingsOf(1));
    awaitInSync(guide);
    guide.run("./dure consume orders --to-end", "tea");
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

  private static void awaitInSync(Guide guide) {
    await()
        .pollInSameThread()
        .atMost(Guide.TIMEOUT)
        .untilAsserted(() -> guide.run("./dure status", "...all replicas are in sync"));
  }
}
