package io.dure.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.exchanges.Comparison;
import io.dure.exchanges.Family;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Compares the answer to every recorded request with that of Apache Kafka, except for intended
 * differences (src/test/resources/exchanges/on-purpose.txt). Families of requests are sent in
 * order, as they were to Kafka. Differences in the wording of errors are written to
 * target/exchanges.
 */
class LikeKafkaIT {
  private static ClusterFork cluster;

  @BeforeAll
  static void startABroker(@TempDir Path folder) {
    // Kafka's limits for the settings of groups.
    cluster =
        ClusterFork.start(
            1,
            folder,
            "group.consumer.min.heartbeat.interval.ms=5000",
            "group.consumer.min.session.timeout.ms=45000",
            "group.consumer.max.session.timeout.ms=60000");
  }

  @AfterAll
  static void stopIt() {
    cluster.close();
  }

  @ParameterizedTest
  @EnumSource
  void everyQuestionGetsKafkasAnswer(Family family) throws Exception {
    Comparison compared = Comparison.of(family, cluster.port(1));
    System.out.printf(
        "%s: %d questions: %d answered differently, %d on purpose, %d in other words%n",
        family,
        compared.questions(),
        compared.different().size(),
        compared.intended(),
        compared.wordings().size());
    Path folder = Files.createDirectories(Path.of("target", "exchanges"));
    Files.write(folder.resolve(family + "-different.txt"), compared.different());
    Files.write(folder.resolve(family + "-wordings.txt"), compared.wordings());
    assertThat(String.join("\n", compared.different())).isEmpty();
  }

  @Test
  void whatIsDifferentOnPurposeIsAsked() throws Exception {
    assertThat(Comparison.neverAsked()).isEmpty();
  }
}
