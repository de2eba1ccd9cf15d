package io.dure.it.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.Launcher;
import java.io.BufferedReader;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that commands report partial success and failure correctly. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("soak")
class CommandFailureReportingIT {
  @SuppressWarnings("NullAway.Init")
  private ClusterFork cluster;

  @BeforeAll
  void startOneBroker(@TempDir Path directory) {
    cluster = ClusterFork.start(1, directory);
  }

  @AfterAll
  void stopCluster() {
    cluster.close();
  }

  private DureProcess.Result dure(String input, String... args) throws Exception {
    return DureProcess.run(cluster.bootstrap(), input, args);
  }

  @Test
  void topicDeleteReportsDeletedAndMissingTopics() throws Exception {
    dure("", "topic", "create", "old");

    DureProcess.Result result = dure("", "topic", "delete", "old", "nosuch");

    assertThat(result.status()).isEqualTo(1);
    assertThat(result.out().strip()).isEqualTo("deleted old");
    assertThat(result.errors()).contains("no such topic: nosuch;", "restore until ");
    assertThat(dure("", "topic", "list").out().lines()).doesNotContain("old");
  }

  @Test
  void topicDescribeReportsOnlyTheMissingTopic() throws Exception {
    dure("", "topic", "create", "there");

    assertThat(dure("", "topic", "describe", "there", "nosuch").errors())
        .contains("no such topic: nosuch;")
        .doesNotContain("there,");
  }

  @Test
  void groupDeleteReportsDeletedAndMissingGroups() throws Exception {
    dure("a\n", "produce", "read");
    dure("", "consume", "read", "-g", "free", "--to-end");

    DureProcess.Result result = dure("", "group", "delete", "-o", "json", "free", "nosuch");

    assertThat(result.status()).isEqualTo(1);
    assertThat(result.out().strip()).isEqualTo("{\"deleted\":[\"free\"]}");
    assertThat(result.errors()).contains("no such group: nosuch;");
  }

  @Test
  void consumeWithGroupCommitsWhileRunning() throws Exception {
    dure("a\nb\n", "produce", "live");
    List<String> command = new ArrayList<>(Launcher.command());
    command.addAll(List.of("consume", "live", "-g", "watchers", "-b", cluster.bootstrap()));
    Process reader =
        new ProcessBuilder(command)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      await()
          .atMost(Duration.ofSeconds(60))
          .untilAsserted(() ->
              assertThat(dure("", "group", "describe", "watchers").out())
                  .containsPattern("live-0 +2 +2 +0"));
    } finally {
      reader.destroyForcibly().waitFor();
    }
  }

  @Test
  void produceToUnknownPartitionReportsValidRange() throws Exception {
    dure("", "topic", "create", "six", "-p", "6");

    assertThat(dure("", "produce", "six", "-p", "99", "-m", "a").errors())
        .contains("topic six has no partition 99; it has partitions 0 to 5");
  }

  @Test
  void produceReportsAcknowledgedCountWhenRecordIsRejected() throws Exception {
    String large = "x".repeat(1_100_000);

    DureProcess.Result result = dure("a\n" + large + "\n", "produce", "partly");

    assertThat(result.status()).isEqualTo(1);
    assertThat(result.errors())
        .contains("record 2 was not acknowledged", "1 of 2 records acknowledged");
  }

  @Test
  @Timeout(120)
  void pipedProduceReportsEachAcknowledgmentAndFirstFailure() throws Exception {
    dure("", "topic", "create", "piped", "-p", "1");
    List<String> command = new ArrayList<>(Launcher.command());
    command.addAll(List.of("produce", "piped", "-o", "json", "-b", cluster.bootstrap()));
    Process writer = new ProcessBuilder(command).start();
    try {
      Writer lines = writer.outputWriter();
      BufferedReader responses = writer.inputReader();
      for (int offset = 0; offset < 2; offset++) {
        lines.append("a\n").flush();
        assertThat(responses.readLine()).contains("\"offset\":" + offset);
      }
      lines.append("x".repeat(1_100_000)).append('\n').flush();

      // Standard input stays open; the command must exit without waiting for it.
      assertThat(writer.errorReader().readAllAsString())
          .contains("record 3 was not acknowledged")
          .contains("2 of 3 records acknowledged (not acknowledged: 3)");
      assertThat(writer.waitFor()).isEqualTo(1);
    } finally {
      writer.destroyForcibly().waitFor();
    }
  }

  @Test
  void statusReportsOfflineBrokerThatHostsOnlyInternalTopics(@TempDir Path directory)
      throws Exception {
    try (ClusterFork three = ClusterFork.start(3, directory)) {
      String first = three.address(1);
      DureProcess.run(first, "a\n", "produce", "read", "-p", "0");
      DureProcess.run(first, "", "consume", "read", "-g", "some", "--to-end");
      DureProcess.run(first, "", "topic", "delete", "read");
      assertThat(DureProcess.run(first, "", "status").out()).contains("no topics; create one");

      three.broker(3).kill();

      await()
          .atMost(Duration.ofSeconds(60))
          .untilAsserted(() ->
              assertThat(DureProcess.run(first, "", "status").out())
                  .contains("broker 3 is offline; 16 replicas unavailable")
                  .doesNotContain("all replicas are in sync"));
    }
  }

  @Test
  void produceWithoutMajorityFailsWithinTimeout(@TempDir Path directory) throws Exception {
    try (ClusterFork three = ClusterFork.start(3, directory)) {
      String first = three.address(1);
      DureProcess.run(first, "a\n", "produce", "written");
      three.broker(2).kill();
      three.broker(3).kill();

      DureProcess.Result result =
          DureProcess.runWithDefaultTimeout(
              first, "", "produce", "written", "-m", "b", "--timeout", "6000");

      assertThat(result.status()).isEqualTo(1);
      assertThat(result.errors()).contains("record 1 was not acknowledged");
    }
  }
}
