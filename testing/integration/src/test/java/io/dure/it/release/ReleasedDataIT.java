package io.dure.it.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.BackupClient;
import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.ShareQueue;
import io.dure.test.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Opens data directories written by released versions, one for each format. Their brokers were
 * killed, so that recovery is tested as well.
 */
@Timeout(240)
public class ReleasedDataIT {
  @TempDir public Path directory;

  /**
   * @param release the commit that created the archive with {@link SampleData}
   */
  @ParameterizedTest
  @ValueSource(strings = {"bcba24b", "e4e672d3"})
  void dataOfEarlierReleaseIsReadable(String release) throws Exception {
    extract(release, directory);
    int port = FreePorts.next();
    String address = "127.0.0.1:" + port;
    BrokerFork broker = BrokerFork.start(List.of(), "data", port, directory, withoutExpiration());
    try {
      check(broker, address, release);
      assertThat(directory.resolve("data/replica-states.copy")).exists();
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

  @Test
  void dataOfReleaseWithStorageVersionOneIsReadable() throws Exception {
    extract("e10bb8d3", directory);
    int port = FreePorts.next();
    String address = "127.0.0.1:" + port;
    BrokerFork broker = BrokerFork.start(List.of(), "data", port, directory, withoutExpiration());
    try {
      check(broker, address, "e10bb8d3");
      FeatureSampleData.check(address);
      assertThat(broker.stop()).isZero();
      assertThat(directory.resolve("data.log")).content().doesNotContain("corrupt");
    } finally {
      broker.kill();
    }
  }

  @Test
  void dataOfPreviousReleaseIsReadable() throws Exception {
    checkWithBackup("99f6d579", 5);
  }

  @ParameterizedTest
  @Tag("soak")
  @CsvSource({"3d4232ef, 1", "160e4817, 2", "3747d6d5, 3", "75399090, 4"})
  void dataOfEarlierReleaseWithBackupsIsReadable(String release, int level) throws Exception {
    checkWithBackup(release, level);
  }

  /** The suspended replicas return first, and must not lead without the records that they lack. */
  @Test
  @Tag("soak")
  void clusterWithSuspendedReplicasContinuesAtNewAddresses() throws Exception {
    extract("3747d6d5-cluster", directory);
    TieredSampleData.link(directory.resolve("store"));
    List<Integer> ports = FreePorts.next(3);
    String addresses = ports.stream().map(it -> "127.0.0.1:" + it).collect(Collectors.joining(","));
    List<BrokerFork> brokers = new ArrayList<>();
    try (var client = new BackupClient(addresses, Map.of())) {
      for (int node : List.of(1, 3, 2)) {
        if (node == 2) {
          ClusterSampleData.awaitNoLeaders(client);
        }
        List<String> options = new ArrayList<>(ClusterSampleData.options(node));
        options.addAll(List.of("--cluster", addresses, "-c", "backup.interval.ms=1000"));
        brokers.add(BrokerFork.start(node, ports.get(node - 1), directory, options));
      }
      brokers.forEach(BrokerFork::awaitReady);
      ClusterSampleData.check(client);
    } finally {
      brokers.forEach(BrokerFork::kill);
    }
  }

  /**
   * @param level the release's level of {@code dure.version}
   */
  private void checkWithBackup(String release, int level) throws Exception {
    extract(release, directory);
    TieredSampleData.link(directory.resolve("store"));
    int port = FreePorts.next();
    String address = "127.0.0.1:" + port;
    List<String> options = new ArrayList<>(withoutExpiration());
    options.addAll(TieredSampleData.OPTIONS);
    if (level >= 4) {
      options.addAll(TeamSampleData.OPTIONS);
    }
    // At a new address, the backup waits until its last claim is two intervals old.
    options.addAll(List.of("-c", "backup.interval.ms=1000"));
    BrokerFork broker = BrokerFork.start(List.of(), "data", port, directory, options);
    try {
      check(broker, address, release);
      FeatureSampleData.check(address);
      if (level >= 2) {
        RestoredSampleData.check(address);
      }
      if (level >= 3) {
        MeasuredSampleData.check(address);
      }
      if (level >= 4) {
        TeamSampleData.check(address);
      }
      if (level >= 5) {
        ValidatedSampleData.check(address);
      }
      TieredSampleData.check(address);
      assertThat(broker.stop()).isZero();
      assertThat(directory.resolve("data.log")).content().doesNotContain("corrupt");
    } finally {
      broker.kill();
    }
  }

  @Test
  @Tag("soak")
  void migratedClusterServesShareConsumers() throws Exception {
    extract("e4e672d3", directory);
    int port = FreePorts.next();
    String address = "127.0.0.1:" + port;
    BrokerFork broker = BrokerFork.start(List.of(), "data", port, directory, withoutExpiration());
    try (var queue = new ShareQueue(address, "jobs")) {
      broker.awaitReady();
      queue.admin.createTopics(List.of(new NewTopic("jobs", 1, (short) 1))).all().get();
      queue.send("first");
      queue.configure("share.auto.offset.reset=earliest");

      assertThat(ShareQueue.accept(queue.consumer(), 1)).hasToString("[first#1]");
      check(broker, address, "e4e672d3");
    } finally {
      broker.kill();
    }
  }

  public static void extract(String release, Path directory) throws Exception {
    Path archive = Path.of("src/test/resources/released", release + ".tar.gz").toAbsolutePath();
    assertThat(
            new ProcessBuilder("tar", "-xzf", archive.toString(), "-C", directory.toString())
                .inheritIO()
                .start()
                .waitFor())
        .isZero();
  }

  private static void check(BrokerFork broker, String address, String release) throws Exception {
    broker.awaitReady();
    SampleData.check(address);
    if (!release.equals("bcba24b")) {
      NewerSampleData.check(address);
    }
  }

  /**
   * Returns arguments that disable expiration, because the offsets of empty groups would otherwise
   * expire as the archives age.
   */
  public static List<String> withoutExpiration() {
    return List.of(
        "--node",
        "1",
        "-c",
        "offsets.retention.minutes=" + Integer.MAX_VALUE,
        "-c",
        "transactional.id.expiration.ms=" + Integer.MAX_VALUE);
  }
}
