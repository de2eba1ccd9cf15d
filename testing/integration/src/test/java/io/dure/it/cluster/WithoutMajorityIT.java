package io.dure.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests commands when two of three brokers are offline. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WithoutMajorityIT {
  @SuppressWarnings("NullAway.Init")
  private ClusterFork cluster;

  @BeforeAll
  void killTwoOfThree(@TempDir Path directory) throws Exception {
    cluster = ClusterFork.start(3, directory);
    dure("topic", "create", "orders", "-p", "6");
    // The first broker is fenced, so Metadata responses no longer list it.
    cluster.broker(3).kill();
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> dure("status").out().contains("broker 3 is offline"));
    cluster.broker(2).kill();
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> dure("status").out().contains("controller none"));
  }

  @AfterAll
  void stopCluster() {
    cluster.close();
  }

  private DureProcess.Result dure(String... args) throws Exception {
    return DureProcess.runWithDefaultTimeout(cluster.address(1), "", args);
  }

  @Test
  void statusReportsOfflineBrokersAndMissingController() throws Exception {
    DureProcess.Result result = dure("status");

    assertThat(result.out())
        .contains(
            "controller none",
            "no controller",
            "2 of 3 brokers are offline: 2, 3",
            "broker 2 is offline",
            "broker 3 is offline");
    assertThat(result.status()).isEqualTo(1);
  }

  @Test
  void doctorReportsMissingControllerAndRemedy() throws Exception {
    assertThat(dure("doctor").out())
        .contains(
            "The cluster has no controller",
            "(brokers 1, 2, 3) needs 2 running and connected voters");
  }

  @Test
  void statusCountsNoOfflineReplicaAsInSync() throws Exception {
    assertThat(dure("status", "-o", "json").out())
        .contains("\"inSync\":[")
        .doesNotContainPattern("\"inSync\":\\[[^]]*[23]");
  }

  @Test
  void topicDescribeStillListsPartitions() throws Exception {
    assertThat(dure("topic", "describe", "orders").out()).contains("orders-5");
  }

  @Test
  void commandsThatRequireMajorityListUnresponsiveBrokers() throws Exception {
    for (String[] command :
        new String[][] {
          {"topic", "create", "other"},
          {"produce", "orders", "-m", "a"},
          {"consume", "orders", "--to-end"},
          {"broker", "list"},
          {"group", "list"},
          {"topic", "describe", "unknown"},
          {"config", "set", "topic", "orders", "retention.ms=1000"}
        }) {
      DureProcess.Result result = dure(command);

      assertThat(result.status()).as(String.join(" ", command)).isEqualTo(1);
      assertThat(result.errors())
          .contains(
              "2 of 3 brokers are offline: 2, 3",
              "Writes need a majority",
              "2 at " + cluster.address(2));
    }
  }
}
