package io.dure.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.SecureFork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the {@code sh} blocks of the guides against secure clusters, and checks their effects. */
@Tag("soak")
class OperatorGuidesIT {
  private static final String READ_ORDERS = "./dure consume orders --to-end";

  @TempDir Path directory;

  private final List<SecureFork> clusters = new ArrayList<>();

  @AfterEach
  void stopClusters() throws InterruptedException {
    for (SecureFork cluster : clusters) {
      cluster.close();
    }
  }

  @Test
  void standbyTakesOverAndThePrimaryReturns() throws Exception {
    SecureFork primary = startPrimary(1);
    start("standby", 1);
    Guide guide = guide("data/standby-cluster.md");
    String setUp = guide.blocks("## Setting up a standby", "sh").getFirst();
    guide.runLines(setUp);
    guide.awaitOutput(READ_ORDERS + " --profile standby", "tea");

    primary.broker(1).kill();
    guide.runBlocks("## Failing over");
    guide.runLines("./dure produce orders -m rice --profile standby");
    primary.broker(1).restart();
    primary.broker(1).awaitReady();
    guide.runLines(setUp.replaceAll(".*mirror create.*\n", "").replace("primary", "standby"));
    guide.runBlocks("## Returning to the primary");

    guide.runLines("./dure produce orders -m salt");
    guide.awaitOutput(READ_ORDERS + " --profile standby", "tea\nrice\nsalt");
  }

  @Test
  void topicsAndClusterAreRestored() throws Exception {
    String url = "file://" + Files.createDirectory(directory.resolve("backup"));
    startPrimary(1, "-c", "backup.url=" + url);
    Guide backup = guide("data/backup.md");
    backup.runBlocks("# Backups");
    String point =
        backup.run("./dure backup status | grep -oP 'newest point: \\K[^,]+'", "").strip();
    backup.runLines("./dure produce orders -m mistake");

    guide("data/restore-backup.md", Map.of("20261229T135500.000Z", point))
        .runBlocks("## Restoring some topics");
    assertThat(backup.run("./dure consume orders orders-old --to-end -f %v", ""))
        .isEqualTo("tea\ntea\n");

    backup.runLines("./dure backup create");
    start("new", 1);
    guide("data/restore-backup.md", Map.of("s3://BUCKET/PREFIX", url + " --profile new"))
        .runBlocks("## Restoring a cluster");
    backup.run(READ_ORDERS + " --profile new", "tea");

    guide("data/tiered-storage.md").runBlocks("# Tiered storage");
    backup.run("./dure topic describe clicks", "...remote.storage.enable...true...");
  }

  @Test
  void accessIsGrantedLimitedAndRevoked() throws Exception {
    startPrimary(1);
    Guide guide = guide("secure/overview.md");
    guide.runLines("./dure user create billing --read orders");
    guide.run(READ_ORDERS + " --command-config billing.properties", "tea");

    guide("secure/quotas.md").runBlocks("# Quotas");
    guide("secure/acls.md").runBlocks("# ACLs");
    guide("secure/audit.md").runBlocks("## Producers of a topic");
    guide("operate/monitoring.md").runBlocks("# Monitoring");

    guide.run("./dure quota list", "...billing...");
    guide.runLines("./dure acl check prometheus describe cluster");
    guide.run(READ_ORDERS + " --command-config billing.properties", "error: ...");
  }

  @Test
  void placementIsChanged() throws Exception {
    SecureFork cluster = startPrimary(3, "-c", "default.replication.factor=2");
    for (int node = 1; node <= 3; node++) {
      cluster.restart(node, "-c", "broker.rack=" + "cba".charAt(node - 1));
    }
    Guide guide = guide("deploy/two-replicas.md");

    guide.runBlocks("# Topics with two replicas");
    guide("deploy/sites.md").runBlocks("# Zones and sites");
    guide("operate/balancing.md").runBlocks("# Balancing");
    guide("operate/upgrade.md").runBlocks("## Finalizing the upgrade");

    String inRackA = guide.run("./dure broker list | awk '/127.0.0.3:/ { print $1 }'", "1").strip();
    assertThat(guide.run("./dure topic describe orders -o json", ""))
        .containsPattern("\"replicas\":\\[\\d,\\d,\\d]")
        .contains("\"leader\":" + inRackA);
  }

  @Test
  void recordsAreSelectedAndCopied() throws Exception {
    startPrimary(1);
    Guide guide = guide("develop/records.md");
    guide.runLines(
        """
        printf '{"total": %s, "items": []}\\n' {101..110} | ./dure produce orders
        ./dure consume orders --group billing --max 1
        ./dure topic create refunds
        ./dure produce dead-letters --create -m rejected
        """);

    guide.runBlocks("# Reading and writing records");

    assertThat(guide.run(READ_ORDERS, "")).endsWith("{\"total\": 107, \"items\": []}\nrejected\n");
  }

  private SecureFork startPrimary(int brokers, String... options) throws Exception {
    SecureFork cluster = start("primary", brokers, options);
    guide("README.md").runLines("./dure topic create orders -p 1 && ./dure produce orders -m tea");
    return cluster;
  }

  private SecureFork start(String profile, int brokers, String... options) throws Exception {
    var cluster =
        SecureFork.start(brokers, Files.createDirectory(directory.resolve(profile)), options);
    clusters.add(cluster);
    guide("README.md")
        .runLines(
            "./dure profile create %s --command-config %s"
                .formatted(profile, cluster.client("admin")));
    return cluster;
  }

  private Guide guide(String page) throws IOException {
    return guide(page, Map.of());
  }

  /** Returns a page whose commands need no terminal, and use the primary by default. */
  private Guide guide(String page, Map<String, String> placeholders) throws IOException {
    return new Guide(
        page,
        directory,
        Map.of("DURE_PROFILE", "primary"),
        text -> {
          for (var placeholder : placeholders.entrySet()) {
            text = text.replace(placeholder.getKey(), placeholder.getValue());
          }
          return text.replace(" --watch", "")
              .replaceAll(
                  "dure (mirror (failover|promote)|backup restore|upgrade finalize)", "$0 --yes");
        });
  }
}
