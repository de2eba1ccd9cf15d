package io.dure.it.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IneffectiveSettingsIT {
  @Test
  void changeSucceedsWithAWarningInTheOutputAndInTheLog(@TempDir Path directory) throws Exception {
    try (var cluster = ClusterFork.start(1, directory)) {
      cluster.create("first", List.of(1), Map.of("flush.ms", "5", "remote.copy.lag.ms", "0"));
      cluster.create("second", List.of(1), Map.of("flush.ms", "6", "retention.ms", "1000"));

      DureProcess.Result set =
          DureProcess.run(
              cluster.bootstrap(),
              "",
              "config",
              "set",
              "broker",
              "all",
              "log.flush.interval.messages=1",
              "log.retention.ms=7d",
              "listener.name.plaintext.max.connection.creation.rate=500",
              "-o",
              "json");

      assertThat(set.status()).as(set.errors()).isZero();
      String warning = "log.flush.interval.messages has no effect, because the durability setting";
      assertThat(set.errors()).containsOnlyOnce("warning: ").contains(warning);
      assertThat(set.out()).contains("\"warnings\":[\"" + warning);
      assertThat(Files.readAllLines(directory.resolve("node1.log")))
          .filteredOn(line -> line.contains("no effect"))
          .satisfiesExactly(
              line -> assertThat(line).contains("topic first: flush.ms has no effect"),
              line -> assertThat(line).contains("all brokers: " + warning));
    }
  }
}
