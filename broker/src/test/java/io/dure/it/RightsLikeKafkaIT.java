package io.dure.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.exchanges.Comparison;
import io.dure.exchanges.RightsFamily;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares what users with different rights are answered with the answers of Apache Kafka, except
 * for intended differences (src/test/resources/exchanges/rights/on-purpose.txt). Each family of
 * requests has a broker of its own. Differences are written to target/exchanges, too.
 */
class RightsLikeKafkaIT {
  @TempDir private Path folder;

  static List<RightsFamily> families() throws IOException {
    return RightsFamily.all();
  }

  @ParameterizedTest
  @MethodSource("families")
  void everyUserGetsKafkasAnswer(RightsFamily family) throws Exception {
    Comparison compared;
    try (ClusterFork cluster = ClusterFork.start(1, folder, family.settings())) {
      compared = Comparison.of(family, cluster.port(1));
    }
    System.out.printf(
        "%s: %d questions: %d answered differently, %d on purpose, %d in other words%n",
        family,
        compared.questions(),
        compared.different().size(),
        compared.intended(),
        compared.wordings().size());
    Path written = Files.createDirectories(Path.of("target", "exchanges"));
    Files.write(written.resolve("rights-" + family + "-different.txt"), compared.different());
    Files.write(written.resolve("rights-" + family + "-wordings.txt"), compared.wordings());
    assertThat(String.join("\n", compared.different())).isEmpty();
  }
}
