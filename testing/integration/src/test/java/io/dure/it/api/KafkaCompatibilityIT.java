package io.dure.it.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.exchanges.Comparison;
import io.dure.exchanges.Family;
import io.dure.it.fixture.ClusterFork;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Compares the response to every recorded request with that of Apache Kafka, except for the
 * intentional differences in src/test/resources/exchanges/on-purpose.txt. The requests of each
 * family are sent in the same order as they were sent to Kafka. Differences in error message
 * wording are written to target/exchanges.
 */
class KafkaCompatibilityIT {
  private static ClusterFork cluster;

  @BeforeAll
  static void startBroker(@TempDir Path directory) {
    cluster =
        ClusterFork.start(
            1,
            directory,
            ClusterFork.NO_RETENTION_CHECKS,
            // Use Kafka's limits for the group settings.
            "group.consumer.min.heartbeat.interval.ms=5000",
            "group.consumer.min.session.timeout.ms=45000",
            "group.consumer.max.session.timeout.ms=60000",
            "group.streams.min.heartbeat.interval.ms=5000",
            "group.streams.max.heartbeat.interval.ms=15000",
            "group.streams.min.session.timeout.ms=45000",
            "group.streams.max.session.timeout.ms=60000");
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  @ParameterizedTest
  @EnumSource
  void everyResponseMatchesKafka(Family family) throws Exception {
    Comparison compared = Comparison.of(family, cluster.port(1));
    System.out.printf(
        "%s: %d requests: %d unexpected differences, %d intentional, %d in wording only%n",
        family,
        compared.requests(),
        compared.different().size(),
        compared.intended(),
        compared.wordings().size());
    Path directory = Files.createDirectories(Path.of("target", "exchanges"));
    Files.write(directory.resolve(family + "-different.txt"), compared.different());
    Files.write(directory.resolve(family + "-wordings.txt"), compared.wordings());
    assertThat(String.join("\n", compared.different())).isEmpty();
  }

  @Test
  void everyIntentionalDifferenceHasRecordedRequest() throws Exception {
    assertThat(Comparison.unusedIntendedDifferences()).isEmpty();
  }
}
