package io.dure.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("soak")
class LeaderRacksIT {
  @Test
  @Tag("check")
  void leaderMovesToListedRackAndDoctorReportsOnlyTheMajority(@TempDir Path directory)
      throws Exception {
    try (var cluster = ClusterFork.start(1, directory, "broker.rack=a")) {
      cluster.join(directory, "broker.rack=a");
      cluster.join(directory, "broker.rack=b");
      cluster.create("t", List.of(1, 2, 3), Map.of());

      DureProcess.Result set =
          DureProcess.run(
              cluster.bootstrap(), "", "config", "set", "broker", "all", "leader.racks=b,a");
      assertThat(set.status()).as(set.errors()).isZero();
      try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
        await().atMost(Duration.ofSeconds(60)).until(() -> leader(admin) == 3);
      }

      await()
          .atMost(Duration.ofSeconds(60))
          .untilAsserted(() ->
              assertThat(DureProcess.run(cluster.bootstrap(), "", "doctor", "-o", "json").out())
                  .containsOnlyOnce("\"code\":\"RACK_HAS_MAJORITY\"")
                  .contains("\"rack\":\"a\"")
                  .doesNotContain("LEADERS_UNEVEN"));
    }
  }

  @Test
  void partitionFailsOverWhenRackWithMostBrokersIsLost(@TempDir Path directory) throws Exception {
    try (var cluster = ClusterFork.start(3, directory, "broker.rack=a")) {
      cluster.join(directory, "broker.rack=b");
      cluster.join(directory, "broker.rack=c");
      cluster.create("t", List.of(1, 4, 5), Map.of());
      try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.address(4)))) {
        await()
            .atMost(Duration.ofSeconds(60))
            .untilAsserted(() ->
                assertThat(admin.describeMetadataQuorum().quorumInfo().get().voters())
                    .extracting(QuorumInfo.ReplicaState::replicaId)
                    .hasSize(3)
                    .contains(4, 5));
      }

      List.of(1, 2, 3).forEach(node -> cluster.broker(node).kill());

      try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.address(4)))) {
        await().atMost(Duration.ofSeconds(60)).ignoreExceptions().until(() -> leader(admin) >= 4);
      }
    }
  }

  private static int leader(Admin admin) throws Exception {
    return admin
        .describeTopics(List.of("t"))
        .allTopicNames()
        .get()
        .get("t")
        .partitions()
        .getFirst()
        .leader()
        .id();
  }
}
