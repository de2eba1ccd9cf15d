package io.dure.it.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.Launcher;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code dure perf} against a broker. No test asserts a speed. */
@Timeout(120)
class PerfCommandIT {
  @TempDir static Path directory;
  private static ClusterFork cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = ClusterFork.start(1, directory);
  }

  @AfterAll
  static void stop() throws Exception {
    cluster.close();
  }

  @AfterEach
  void noTopicRemains() throws Exception {
    try (Admin admin = cluster.admin()) {
      assertThat(admin.listTopics().names().get()).isEmpty();
    }
    assertThat(dure("topic deleted").out()).doesNotContain("dure-perf");
  }

  private static DureProcess.Result dure(String command) throws Exception {
    return DureProcess.run(cluster.bootstrap(), "", command.split(" ", -1));
  }

  @Test
  void rateLimitsTheRecordsAndOnlyTheResultIsOnStandardOutput() throws Exception {
    var run = dure("perf --rate 50 --duration 2s --keys 7 -p 3 --record-size 100 -o json");

    assertThat(run.status()).as(run.errors()).isZero();
    assertThat(run.errors()).contains("with 3 partitions", "records/s");
    JsonNode result = new ObjectMapper().readTree(run.out());
    assertThat(result.get("records").asInt()).isBetween(1, 100);
    assertThat(result.at("/latencyMs/p50").asDouble())
        .isPositive()
        .isLessThanOrEqualTo(result.at("/latencyMs/max").asDouble());
  }

  @Test
  void byteLimitEndsTheRun() throws Exception {
    var run = dure("perf --duration 1h --max-bytes 1MiB");
    assertThat(run.status()).isZero();
    assertThat(run.errors()).contains("ended early, at --max-bytes 1MiB");
  }

  @Test
  void rejectedRecordsFailTheCommandWithoutAResult() throws Exception {
    var run = dure("perf --record-size 2MiB");
    assertThat(run.status()).isOne();
    assertThat(run.out()).isEmpty();
  }

  @Test
  void interruptedCommandRemovesItsTopic() throws Exception {
    List<String> command = new ArrayList<>(Launcher.command());
    command.addAll(
        List.of("perf", "--rate", "100", "--duration", "100s", "-b", cluster.bootstrap()));
    Process process = new ProcessBuilder(command).start();
    try {
      assertThat(process.errorReader().lines().anyMatch(it -> it.contains("warm-up"))).isTrue();
    } finally {
      process.toHandle().destroy();
      process.waitFor();
    }
  }

  @Test
  void nothingIsWrittenToATopicThatTheUserMayNotDelete(@TempDir Path other) throws Exception {
    try (var guarded =
        ClusterFork.start(
            1,
            other,
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "allow.everyone.if.no.acl.found=true",
            "super.users=User:root")) {
      DureProcess.run(guarded.bootstrap(), "", "acl", "add", "*", "--write", "dure-perf-*");
      DureProcess.run(guarded.bootstrap(), "", "acl", "add", "*", "create", "cluster");

      var run = DureProcess.run(guarded.bootstrap(), "", "perf", "--duration", "1s");

      assertThat(run.status()).isOne();
      assertThat(run.errors()).contains("nothing was written", "topic delete dure-perf-");
    }
  }
}
