package io.dure.it.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.Launcher;
import io.dure.it.fixture.SmallVolume;
import io.dure.test.FreePorts;
import io.dure.text.ShellWord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the guides for developers, and causes the faults of the page on troubleshooting. */
class GuidesIT {
  private static final String TROUBLESHOOTING = "operate/troubleshooting.md";

  @TempDir Path directory;

  private Guide guide(String page, String bootstrap) throws IOException {
    return new Guide(
        page,
        directory,
        Map.of("DURE_BOOTSTRAP", bootstrap),
        text -> text.replaceAll("127.0.0.1:9092(,127.0.0.1:909\\d)*", bootstrap));
  }

  @Test
  @Tag("soak")
  void topicsAndClients() throws Exception {
    try (var cluster = ClusterFork.start(3, directory)) {
      Guide topics = guide("develop/topics.md", cluster.bootstrap());
      topics.follow("# Topics");
      topics.run("./dure topic restore orders", "");
      guide("data/undelete-topic.md", cluster.bootstrap()).follow("# Undeleting a topic");
      guide("develop/producers.md", cluster.bootstrap()).follow("# Producers");
      guide("develop/consumers.md", cluster.bootstrap()).follow("# Consumers");
      Guide troubleshooting = guide(TROUBLESHOOTING, cluster.address(1));
      troubleshooting.follow("## A group is stuck");
      assertThat(topics.run("./dure consume payments -g billing -n 1", "")).isEqualTo("6\n");
      troubleshooting.follow("## A broker does not start");

      cluster.broker(2).kill();
      cluster.broker(3).kill();
      troubleshooting.follow("## Writes time out");
      cluster.broker(1).kill();
      troubleshooting.follow("## A client cannot connect");
    }
  }

  @Test
  @Tag("soak")
  void exactlyOnceProgramSurvivesKills() throws Exception {
    try (var cluster = ClusterFork.start(3, directory)) {
      Guide guide = guide("develop/transactions.md", cluster.bootstrap());
      Files.writeString(
          directory.resolve("Invoicer.java"), guide.blocks("# Transactions", "java").getFirst());
      String command =
          guide
              .blocks("## Run it", "sh")
              .getFirst()
              .replace(
                  "java -cp 'lib/*' Invoicer.java",
                  ShellWord.join(Launcher.fromClasses("Invoicer.java")));
      guide.follow("## Run it");
      Process program = guide.start(command, directory.resolve("first.log"));
      try {
        guide.follow("## Check the result");
        // Small polls keep the program within a transaction until it is killed.
        program.destroyForcibly().waitFor();
        guide.run(
            "seq 5000 | ./dure produce orders; echo max.poll.records=5 >> invoicer.properties", "");
        program = guide.start(command, directory.resolve("second.log"));
        guide.run("./dure consume invoices --max 20", "");
        cluster.broker(2).kill();
        program.destroyForcibly().waitFor();
        guide.run("echo max.poll.records=500 >> invoicer.properties", "");
        program = guide.start(command, directory.resolve("third.log"));

        await()
            .pollInSameThread()
            .atMost(Guide.TIMEOUT)
            .untilAsserted(() ->
                assertThat(guide.run("./dure consume invoices --to-end", "").lines())
                    .hasSize(5_002)
                    .doesNotHaveDuplicates());
      } finally {
        program.destroyForcibly().waitFor();
      }
    }
  }

  @Test
  void wrongAdvertisedAddress() throws Exception {
    String unused = "127.0.0.1:" + FreePorts.next(1).getFirst();
    try (var cluster = ClusterFork.start(1, directory, "advertised.listeners=" + unused)) {
      Guide guide = guide(TROUBLESHOOTING, cluster.address(1));
      guide.follow("## An advertised address is wrong");

      cluster.broker(1).stop();
      cluster.broker(1).restart(List.of("--advertise", cluster.address(1)));
      cluster.broker(1).awaitReady();
      guide.run("./dure produce orders --create -m tea", "1 record acknowledged");
    }
  }

  @Test
  @Tag("soak")
  void fullDisk() throws Exception {
    try (var volume = SmallVolume.mount(directory.resolve("volume"), "256m");
        var cluster = ClusterFork.start(1, volume.path(), "disk.reserve.bytes=" + (64 << 20))) {
      Guide guide = guide(TROUBLESHOOTING, cluster.address(1));
      guide.run("./dure topic create logs", "");
      guide.run(
          "head -c 200M /dev/zero | base64 -w 200000 | ./dure produce logs --timeout 5s",
          "error: ...");

      guide.follow("## A disk fills");

      guide.run("./dure produce logs -m tea --timeout 60s", "1 record acknowledged");
    }
  }
}
