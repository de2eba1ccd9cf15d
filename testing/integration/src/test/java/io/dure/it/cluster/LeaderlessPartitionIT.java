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
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests commands when a majority is online, but the only replica of a partition is not. */
@Tag("soak")
class LeaderlessPartitionIT {
  @Test
  void timeoutNamesTheLeaderlessPartitionsOfTheCommandsTopics(@TempDir Path directory)
      throws Exception {
    try (var cluster = ClusterFork.start(3, directory);
        Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.address(1)))) {
      Map<Integer, List<Integer>> replicas = Map.of(0, List.of(1), 1, List.of(3));
      admin
          .createTopics(List.of(new NewTopic("t", replicas), new NewTopic("other", replicas)))
          .all()
          .get();
      cluster.broker(3).kill();
      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> run(cluster, "status").out().contains("broker 3 is offline"));

      for (String command :
          List.of(
              "topic truncate t --yes", "consume t -e", "group reset g --topic t --to latest")) {
        DureProcess.Result result = run(cluster, command + " --timeout 3s");

        assertThat(result.errors())
            .as(command)
            .contains("partition t-1 has no leader")
            .doesNotContain("t-0", "other-1", "majority", "Call(", "offsets by times");
        assertThat(result.status()).isEqualTo(1);
      }
    }
  }

  private static DureProcess.Result run(ClusterFork cluster, String words) throws Exception {
    return DureProcess.runWithDefaultTimeout(cluster.address(1), "", words.split(" ", -1));
  }
}
