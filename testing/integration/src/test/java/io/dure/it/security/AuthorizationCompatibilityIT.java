package io.dure.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.exchanges.Comparison;
import io.dure.exchanges.FileFamily;
import io.dure.it.fixture.ClusterFork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the responses to users with different permissions with those of Apache Kafka, except for
 * the intentional differences in src/test/resources/exchanges/rights/on-purpose.txt. Each request
 * family uses a separate broker, and {@code -Dfamily=REGEX} selects families. Differences are also
 * written to target/exchanges.
 */
@Tag("soak")
class AuthorizationCompatibilityIT {
  @TempDir private Path directory;

  static List<FileFamily> families() throws IOException {
    String only = System.getProperty("family", ".*");
    return FileFamily.authorization().stream().filter(it -> it.name().matches(only)).toList();
  }

  @ParameterizedTest
  @MethodSource("families")
  void responsesMatchKafkaForEveryUser(FileFamily family) throws Exception {
    Comparison compared;
    try (ClusterFork cluster = ClusterFork.start(1, directory, family.settings())) {
      compared = Comparison.of(family, cluster.port(1));
    }
    System.out.printf(
        "%s: %d requests: %d unexpected differences, %d intentional, %d in wording only%n",
        family,
        compared.requests(),
        compared.different().size(),
        compared.intended(),
        compared.wordings().size());
    Path written = Files.createDirectories(Path.of("target", "exchanges"));
    Files.write(written.resolve("rights-" + family + "-different.txt"), compared.different());
    Files.write(written.resolve("rights-" + family + "-wordings.txt"), compared.wordings());
    assertThat(String.join("\n", compared.different())).isEmpty();
  }
}
