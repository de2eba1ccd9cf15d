package io.dure.it.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that {@code dure doctor} reports the checkup of a broker whose console is disabled. */
@Tag("soak")
class CheckupIT {
  @TempDir Path directory;

  private static DureProcess.Result doctor(String bootstrap) throws Exception {
    return DureProcess.run(bootstrap, "", "doctor", "-o", "json", "--language", "en");
  }

  @Test
  void rejectedWritesAreReportedWithAndWithoutAMajority() throws Exception {
    try (ClusterFork cluster = ClusterFork.start(3, directory);
        var admin = cluster.admin()) {
      cluster.create("strict", List.of(1, 2, 3), Map.of("min.insync.replicas", "3"));
      cluster.create("usual", List.of(1, 2, 3), Map.of());
      await().atMost(Duration.ofSeconds(60)).until(() -> doctor(cluster.address(1)).status() == 0);

      cluster.broker(3).kill();
      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> admin.describeCluster().nodes().get().size() == 2);

      DureProcess.Result degraded = doctor(cluster.address(1));
      assertThat(degraded.out())
          .contains("rejecting writes because too few replicas are online: strict-0.")
          .contains("under-replicated: usual-0.");
      assertThat(degraded.status()).isOne();

      cluster.broker(2).freeze();
      await()
          .atMost(Duration.ofSeconds(60))
          .untilAsserted(() ->
              assertThat(doctor(cluster.address(1)).out())
                  .contains("NO_CONTROLLER", "Broker 2 did not respond")
                  .containsPattern("too few replicas are online: [^\"]*usual-0"));
    }
  }
}
