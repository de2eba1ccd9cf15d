package io.dure.it.backup;

import static io.dure.it.fixture.BackupClient.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.BackupClient;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import io.dure.model.TierUsage;
import io.dure.rpc.BackupAdminRequest.DescribeTiers;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks what the commands, the console and the metrics show of a tiered topic. */
@Tag("soak")
class TierUsageIT {
  private static final long HOUR_MS = Duration.ofHours(1).toMillis();
  private static final Map<String, String> TIERED =
      Map.of(
          "remote.storage.enable", "true",
          "local.retention.bytes", "1",
          "internal.segment.bytes", "4096");

  @TempDir Path directory;

  @Test
  void sizesAndUploadLagAreShownForTieredTopicsOnly() throws Exception {
    try (ClusterFork cluster =
            ClusterFork.start(
                2,
                Files.createDirectory(directory.resolve("cluster")),
                "backup.url=file://" + directory.resolve("store"),
                "backup.interval.ms=3600000",
                "console=127.0.0.1:0");
        var client = new BackupClient(cluster)) {
      client.takePoint();
      client.create("plain", 1, Map.of());
      assertThat(get(cluster, 1, "/metrics")).doesNotContain("dure_tiered");
      client.create("orders", 2, TIERED);
      client.produce("orders", 0, 2_000);
      client.takePoint();
      eventually()
          .until(() ->
              total(client)
                  .filter(it -> it.remoteBytes() > it.localBytes())
                  .flatMap(TierUsage::uploadLagMs)
                  .equals(Optional.of(0L)));

      try (var producer = client.producer(Map.of())) {
        long nowMs = System.currentTimeMillis();
        producer.send(new ProducerRecord<>("orders", 0, nowMs - HOUR_MS, "k", "v")).get();
        producer.send(new ProducerRecord<>("orders", 1, nowMs - 5 * HOUR_MS, "k", "v")).get();
        producer.send(new ProducerRecord<>("orders", 1, nowMs, "k", "v")).get();
      }

      assertThat(total(client).flatMap(TierUsage::uploadLagMs).orElseThrow())
          .isBetween(5 * HOUR_MS, 6 * HOUR_MS);
      assertThat(describe(cluster, "orders", "plain"))
          .containsPattern("tiered  local \\d.*B  remote \\d.*B  upload lag 5h")
          .containsOnlyOnce("tiered");
      assertThat(describe(cluster, "orders", "-o", "json"))
          .containsPattern("\"uploadLagMs\": ?3\\d{6}\\D")
          .containsPattern(
              "\"localBytes\": ?\\d+,\\s*\"remoteBytes\": ?[1-9]\\d+,\\s*\"uploadLagMs\": ?18\\d{6}");
      assertThat(describe(cluster, "plain")).doesNotContain("tiered");
      assertThat(describe(cluster, "plain", "-o", "json")).doesNotContain("remoteBytes");
      assertThat(get(cluster, 1, "/api/topic/summary?topic=orders"))
          .containsPattern(
              "\"localBytes\":\\d+,\"remoteBytes\":[1-9]\\d+,\"uploadLagMs\":18\\d{6}");
      assertThat(get(cluster, 1, "/api/topic/summary?topic=plain")).doesNotContain("remoteBytes");
      assertThat(get(cluster, 1, "/metrics") + get(cluster, 2, "/metrics"))
          .containsPattern("\ndure_tiered_local_bytes [1-9]")
          .containsPattern("\ndure_tiered_remote_bytes [1-9]")
          .containsPattern("\ndure_tiered_upload_lag_seconds 18\\d{3}\\.");

      client.takePoint();
      eventually()
          .until(() -> total(client).flatMap(TierUsage::uploadLagMs).equals(Optional.of(0L)));
      String[] limit = {"config", "set", "topic", "orders", "retention.bytes=10KB"};
      assertThat(DureProcess.run(cluster.bootstrap(), "", limit).errors())
          .containsPattern("retention will delete up to about \\d{3,4} of 2003 records");
    }
  }

  private static Optional<TierUsage> total(BackupClient client) throws Exception {
    return client.call(new DescribeTiers(List.of("orders"))).total("orders", 2);
  }

  private static String describe(ClusterFork cluster, String... arguments) throws Exception {
    String command = "topic describe " + String.join(" ", arguments);
    var result = DureProcess.run(cluster.bootstrap(), "", command.split(" ", -1));
    assertThat(result.status()).as(result.toString()).isZero();
    return result.out();
  }

  private static String get(ClusterFork cluster, int node, String path) throws IOException {
    try (InputStream page =
        URI.create(cluster.broker(node).console() + path).toURL().openStream()) {
      return new String(page.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
