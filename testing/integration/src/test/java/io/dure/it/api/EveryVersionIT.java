package io.dure.it.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.exchanges.Comparison;
import io.dure.exchanges.FileFamily;
import io.dure.it.fixture.ClusterFork;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends typical requests in every version of their API to a new broker, and compares the responses
 * with those of Apache Kafka. The files are in src/test/resources/exchanges/versions.
 */
class EveryVersionIT {
  @Test
  void responsesMatchKafkaInEveryVersion(@TempDir Path directory) throws Exception {
    FileFamily family = FileFamily.EVERY_VERSION;
    try (ClusterFork cluster = ClusterFork.start(1, directory, family.settings())) {
      assertThat(String.join("\n", Comparison.of(family, cluster.port(1)).different())).isEmpty();
    }
  }
}
