package io.dure.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.SecureFork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the {@code sh} blocks of the guides against secure clusters, and checks their effects. */
@Tag("soak")
class OperatorGuidesIT {
  private static final String READ_ORDERS = "./dure consume orders --to-end";
  private static final Pattern CA_NAME = Pattern.compile("\\b[0-9a-f]{8}\\b");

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
    guide.runLines(produceWithSchema("paid", "primary"));
    guide.runLines(setUp);
    guide.awaitOutput(READ_ORDERS + " --profile standby", "tea");
    guide.awaitOutput("./dure mirror status dr --profile standby", "...in sync...");

    primary.broker(1).kill();
    guide.runBlocks("## Failing over");
    guide.runLines("./dure produce orders -m rice --profile standby");
    guide.runLines(produceWithSchema("sent", "standby"));
    primary.broker(1).restart();
    primary.broker(1).awaitReady();
    guide.runLines(setUp.replaceAll(".*mirror create.*\n", "").replace("primary", "standby"));
    guide.runBlocks("## Returning to the primary");

    guide.runLines("./dure produce orders -m salt");
    guide.runLines(produceWithSchema("done", "primary"));
    guide.run(READ_ORDERS, "{\"paid\":1}\n{\"sent\":1}\nsalt\n{\"done\":1}");
    guide.awaitOutput(READ_ORDERS + " --profile standby", "tea\nrice\nsalt");
    assertThat(guide.run("./dure doctor || true", "")).doesNotContain("schema");
  }

  /** Returns the commands that register a schema with one field, and write a record with it. */
  private static String produceWithSchema(String field, String profile) {
    return """
    echo '{"type":"record","name":"R","fields":[{"name":"%1$s","type":"int"}]}' > %1$s.avsc
    ./dure schema register %1$s %1$s.avsc --profile %2$s
    ./dure produce orders --value-schema %1$s -m '{"%1$s":1}' --profile %2$s
    """
        .formatted(field, profile);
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
    guide("secure/audit.md").runBlocks("# Audit log");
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
    guide.run("./dure topic create views 2>&1", "...three replicas instead of two...");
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
        ./dure produce shop.carts --create -m opened
        ./dure produce dead-letters --create -m rejected
        """);

    guide.runBlocks("# Reading and writing records");

    assertThat(guide.run(READ_ORDERS, "")).endsWith("{\"total\": 107, \"items\": []}\nrejected\n");
  }

  @Test
  void protobufIsConvertedWithoutARegistry() throws Exception {
    startPrimary(1);
    Files.writeString(
        Files.createDirectory(directory.resolve("shop")).resolve("order.proto"),
        """
        syntax = "proto3";
        message Customer { string name = 1; }
        message Order { int64 id = 1; Customer customer = 2; }
        """);
    Guide guide = guide("develop/schemas.md");
    List<String> commands =
        guide.blocks("## Protobuf without a registry", "sh").getFirst().lines().toList();

    guide.runLines(commands.getLast());
    guide.runLines(commands.getLast().replace("42", "43, \"customer\": {\"name\": \"Ann\"}"));

    assertThat(guide.run(commands.getFirst() + " --to-end", "").lines())
        .singleElement()
        .asString()
        .contains("43", "Ann");
  }

  /** The source is a Dure cluster here; {@code ./dev accept mirror} migrates from Kafka. */
  @Test
  void sourceIsCopiedFencedAndReplaced() throws Exception {
    SecureFork source = startPrimary(1);
    source.create("shop", "--write", "orders");
    start("new", 1);
    String admin = source.client("admin").toString();
    Guide guide =
        new Guide(
            "data/migrate.md",
            directory,
            Map.of("DURE_PROFILE", "new"),
            text ->
                withoutTerminal(text)
                    .replace("admin.properties", admin)
                    .replace("--from kafka-1:9092", "--from kafka-1:9092 --source-config " + admin)
                    .replace("kafka-1:9092", source.address(1)));
    guide.runLines("./dure user create shop");

    guide.runBlocks("## Procedure");

    guide.run(
        "./dure produce orders -m late --command-config " + source.client("shop"), "error: ...");
    guide.runLines("./dure produce orders -m rice --command-config shop.properties");
    assertThat(guide.run(READ_ORDERS, "")).isEqualTo("tea\nrice\n");
  }

  @Test
  void caIsRotated() throws Exception {
    startPrimary(2);
    Guide guide = guide("secure/tls.md", Map.of("~/.config", "config", "/prod.", "/primary."));
    guide.runLines(
        "./dure user create billing --read orders && cp billing.properties old.properties");
    String[] steps = guide.blocks("### Rotating the CA", "sh").getFirst().split("\n", 2);

    List<String> names =
        CA_NAME.matcher(guide.run(steps[0], "")).results().map(MatchResult::group).toList();
    guide.runLines(steps[1].replace("1a2b3c4d", names.get(0)).replace("5e6f7a8b", names.get(1)));

    guide.run(READ_ORDERS + " --command-config billing.properties", "tea");
    guide.run(READ_ORDERS + " --command-config old.properties", "error: TLS handshake ...");
  }

  @Test
  void ownCertificatesAreAccepted() throws Exception {
    Guide guide =
        new Guide(
            "secure/tls.md",
            directory,
            Map.of(),
            text ->
                text.replace("10.0.0.1", "127.0.0.1").replace("/etc/dure", directory.toString()));
    String heading = "## Using your own certificates";
    String script = guide.blocks(heading, "sh").getFirst();
    String forClient = script.split("\n", 2)[1].replace("broker-1", "billing");
    guide.run("set -e\n" + script + forClient, "");
    List<String> settings = guide.blocks(heading, "properties");
    Path config = Files.writeString(directory.resolve("broker.properties"), settings.getFirst());
    Files.writeString(directory.resolve("client.properties"), settings.getLast());

    var options = List.of("--config", config.toString(), "--listen", "SSL://127.0.0.1:0");
    BrokerFork broker = BrokerFork.start(1, 0, directory, options);
    try {
      String connection = " --command-config client.properties -b " + broker.address();
      guide.runLines("./dure produce orders --create -m tea" + connection);
      guide.run(READ_ORDERS + connection, "tea");
    } finally {
      broker.kill();
    }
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
          return withoutTerminal(text);
        });
  }

  private static String withoutTerminal(String page) {
    return page.replace(" --watch", "")
        .replaceAll("dure (mirror (failover|promote)|backup restore|upgrade finalize)", "$0 --yes");
  }
}
