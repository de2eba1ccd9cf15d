package io.dure.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.test.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Opens data directories written by released versions, one for each format. Their brokers were
 * killed, so that recovery is tested as well.
 */
@Timeout(240)
class ReleasedDataIT {
  @TempDir Path directory;

  /**
   * @param release the commit that created the archive with {@link SampleData}
   */
  @ParameterizedTest
  @ValueSource(strings = {"bcba24b", "e4e672d3"})
  void dataOfEarlierReleaseIsReadable(String release) throws Exception {
    Path archive = Path.of("src/test/resources/released", release + ".tar.gz").toAbsolutePath();
    assertThat(
            new ProcessBuilder("tar", "-xzf", archive.toString(), "-C", directory.toString())
                .inheritIO()
                .start()
                .waitFor())
        .isZero();
    int port = FreePorts.next();
    String address = "127.0.0.1:" + port;
    BrokerFork broker = BrokerFork.start(List.of(), "data", port, directory, withoutExpiration());
    try {
      check(broker, address, release);
      broker.kill();
      broker.restart();
      check(broker, address, release);
      Path copy = directory.resolve("data/replica-states.copy");
      assertThat(copy).as("the version 2 file before the feature upgrade").doesNotExist();

      upgradeStorageVersion(address);
      await().atMost(Duration.ofSeconds(60)).until(() -> Files.exists(copy));
      assertThat(directory.resolve("data/meta.properties")).content().startsWith("version=2\n");
      broker.kill();
      broker.restart();
      check(broker, address, release);
      assertThat(broker.stop()).isZero();
      assertThat(directory.resolve("data/clean-shutdown")).exists();
      assertThat(directory.resolve("data.log"))
          .content()
          .doesNotContain("replica-states is corrupt");
    } finally {
      broker.kill();
    }
  }

  private static void check(BrokerFork broker, String address, String release) throws Exception {
    broker.awaitReady();
    SampleData.check(address);
    if (!release.equals("bcba24b")) {
      NewerSampleData.check(address);
    }
  }

  private static void upgradeStorageVersion(String address) throws Exception {
    var update = new FeatureUpdate((short) 1, FeatureUpdate.UpgradeType.UPGRADE);
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
      admin
          .updateFeatures(Map.of("dure.storage.version", update), new UpdateFeaturesOptions())
          .all()
          .get();
    }
  }

  /**
   * Returns arguments that disable expiration, because the offsets of empty groups would otherwise
   * expire as the archives age.
   */
  private static List<String> withoutExpiration() {
    return List.of(
        "--node",
        "1",
        "-c",
        "offsets.retention.minutes=" + Integer.MAX_VALUE,
        "-c",
        "transactional.id.expiration.ms=" + Integer.MAX_VALUE);
  }
}
