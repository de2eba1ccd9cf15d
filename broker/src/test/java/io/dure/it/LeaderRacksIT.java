package io.dure.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LeaderRacksIT {
  @Test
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
