package io.dure.it.release;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.dure.it.fixture.BackupClient;
import io.dure.it.fixture.BackupDirectory;
import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.RawStreamThread;
import io.dure.it.fixture.SecureFork;
import io.dure.it.fixture.ShareQueue;
import io.dure.it.fixture.TieredTopics;
import io.dure.log.format.BatchFormat;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.RecordTooLargeException;

/**
 * Runs each command that has {@code -o json}, in a state in which its lists have entries, and reads
 * the metrics. The scenarios are independent of each other.
 */
final class InterfaceSamples {
  private static final String CONSOLE = "console=127.0.0.1:0";
  private static final String[] SMALL = {
    CONSOLE,
    "offsets.topic.num.partitions=1",
    "transaction.state.log.num.partitions=1",
    "group.streams.initial.rebalance.delay.ms=0",
    "group." + RawStreamThread.LONG_SESSION
  };

  private InterfaceSamples() {}

  static void applications(InterfaceRecorder local) throws Exception {
    try (var cluster = ClusterFork.start(1, local.directory(), SMALL);
        var client = new BackupClient(cluster)) {
      InterfaceRecorder dure = local.with("-b", cluster.bootstrap());
      dure.sample(
          "topic create orders -p 1 -c retention.ms=-1",
          "produce orders -m a -m b -m c --key k --header h=v",
          "consume orders --to-end",
          "perf --duration 1s --max-bytes 10KiB -p 1",
          "group reset app --topic orders --to 1 --create",
          "topic producers orders",
          "topic consumers orders");
      clients(dure, client);
      schemas(dure);
      validation(dure, client);
      groups(dure, cluster, client);
      queues(dure, cluster);
      dure.sample(
          "config list topic",
          "config set topic orders retention.bytes=1000000 --yes",
          "config describe topic orders",
          "config unset topic orders retention.ms --yes",
          "topic truncate orders --to 1 --yes",
          "topic add-partitions orders --to 2",
          "quota set --client-id slow --produce 1000",
          "quota list");
      try (var producer = client.producer(Map.of("client.id", "slow"))) {
        producer.send(new ProducerRecord<>("orders", 1, "k", "x".repeat(50_000))).get();
        dure.metrics(
            cluster.broker(1),
            "dure_throttled_seconds",
            "dure_topic_lag_uncounted_partitions",
            "dure_registry_subjects",
            "dure_software_connections");
      }
      Path file =
          Files.writeString(
              local.directory().resolve("orders.yaml"), "topics: {orders: {partitions: 3}}");
      dure.sample("export", "plan " + file, "apply " + file + " --allow-loss");
      dure.sample(
          "group delete app",
          "topic delete orders",
          "topic deleted",
          "topic restore orders",
          "quota remove --client-id slow",
          "profile create test");
      local.sample("profile use test", "profile list", "profile show test", "profile delete test");
    }
  }

  private static void clients(InterfaceRecorder dure, BackupClient client) throws Exception {
    client.create("small", 1, Map.of("max.message.bytes", "100"));
    try (var producer = client.producer(Map.of("client.id", "failing"))) {
      var tooLarge = producer.send(new ProducerRecord<>("small", "x".repeat(1_000)));
      assertThatThrownBy(tooLarge::get).hasCauseInstanceOf(RecordTooLargeException.class);
      dure.sampleWhen("MESSAGE_TOO_LARGE", "client list");
      dure.sampleWhen("MESSAGE_TOO_LARGE", "client describe --user ANONYMOUS");
    }
    dure.sample("client disconnect --client-id absent");
  }

  private static void schemas(InterfaceRecorder dure) throws Exception {
    Path size =
        Files.writeString(
            dure.directory().resolve("size.avsc"),
            "{\"type\": \"enum\", \"name\": \"Size\", \"symbols\": [\"S\"]}");
    Path sizes = Files.writeString(dure.directory().resolve("sizes.avsc"), "[\"null\", \"Size\"]");
    dure.sample(
        "schema register size " + size,
        "schema check size " + size,
        "schema register orders " + sizes + " --reference Size=size",
        "schema list",
        "schema scan orders --since 2999-01-01",
        "schema show orders",
        "schema register unused " + size,
        "schema delete unused --permanent --yes");
  }

  private static void validation(InterfaceRecorder dure, BackupClient client) throws Exception {
    Path sale =
        Files.writeString(
            dure.directory().resolve("sale.avsc"),
            """
            {"type": "record", "name": "Sale", "fields": [{"name": "total", "type": ["int", "long"]}]}
            """);
    dure.sample(
        "topic create sales -p 1 -c schema.validation=warn",
        "schema register sales " + sale,
        "produce sales -m {\"total\":{\"long\":100}}"); // not UTF-8, whatever the schema's ID
    try (var producer = client.producer(Map.of("client.id", "careless"))) {
      producer.send(new ProducerRecord<>("sales", "no schema")).get();
      dure.sampleWhen("sales", "client describe --client-id careless");
    }
    dure.sampleWhen("sales", "schema scan sales");
    dure.sample("consume sales --to-end", "topic delete sales --dry-run");
  }

  private static void groups(InterfaceRecorder dure, ClusterFork cluster, BackupClient client)
      throws Exception {
    try (var member = new RawStreamThread(cluster.bootstrap(), "shop", "a", "orders");
        var producer =
            client.producer(
                Map.of("transactional.id", "open", "transaction.timeout.ms", 600_000))) {
      RawStreamThread.awaitTasks(1, 0, member);
      member.commit("orders", 1);
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("orders", "d")).get();
      dure.sample(
          "group describe shop",
          "group describe app",
          "group list",
          "group export app",
          "transaction list",
          "transaction describe open",
          "transaction abort open --yes");
      producer.close(Duration.ZERO);
    }
  }

  private static void queues(InterfaceRecorder dure, ClusterFork cluster) throws Exception {
    String record = " jobs --topic jobs --partition 0 --force --offset ";
    try (var queue = new ShareQueue(cluster.bootstrap(), "jobs")) {
      queue.create();
      dure.sample("queue create jobs --topic jobs --lock 10m");
      queue.send("a", "b", "c");
      var worker = queue.consumer();
      ShareQueue.hold(worker);
      dure.sample(
          "topic list --long",
          "topic describe orders jobs",
          "queue pending jobs",
          "queue list",
          "queue describe jobs",
          "queue reject" + record + 0,
          "queue skip --yes" + record + 1,
          "queue retry" + record + 2);
      dure.sampleWhen("\"dead\"", "queue dead jobs");
      dure.metrics(
          cluster.broker(1),
          "dure_group_lag_seconds",
          "dure_group_deleted_records",
          "dure_topic_lag_seconds",
          "dure_queue_oldest_waiting_seconds");
      dure.sample("queue redrive jobs --all --yes");
      worker.close();
    }
    dure.sampleWhen("jobs", "queue reset jobs --to earliest --yes");
    dure.sample("queue delete jobs");
  }

  static void backups(InterfaceRecorder local) throws Exception {
    var directory = new BackupDirectory(local.directory());
    try (var cluster =
            directory.start(
                1,
                "cluster",
                CONSOLE,
                TieredTopics.FREQUENT_POINTS,
                TieredTopics.FREQUENT_RETENTION);
        var client = new BackupClient(cluster)) {
      InterfaceRecorder dure = local.with("-b", cluster.bootstrap());
      client.create("old", 1, Map.of("restore.window.ms", "0"));
      dure.sample("backup create");
      client.admin().deleteTopics(List.of("old")).all().get();
      TieredTopics.offloaded(client, "logs");
      var point = client.takePoint();
      dure.sample(
          "backup list",
          "backup list --point " + point.name(),
          "topic describe logs",
          "backup restore --topic logs --as planned --dry-run",
          "backup purge old --yes");
      Files.delete(BackupDirectory.chunks(point.url(), client.id("logs")).get(1));
      dure.sampleWhen("logs", "backup verify");
      client.awaitStatus(it -> it.health().orElseThrow().damagedRanges() > 0);
      dure.sampleWhen("logs", "doctor --probe logs");
      dure.sample(
          "backup restore --topic logs --as copy --config remote.storage.enable=false --accept-gaps --yes",
          "backup status");
      dure.metrics(
          cluster.broker(1),
          "dure_backup_check_age_seconds",
          "dure_backup_missing_points",
          "dure_compaction_backlog_bytes",
          "dure_repair_shortfall_bytes");
      dure.sample("backup accept-damage --yes");

      // Damage inside an object keeps a restore running.
      client.create("plain", 1, Map.of());
      client.produce("plain", 0, 10);
      point = client.takePoint();
      Path chunk = BackupDirectory.chunks(point.url(), client.id("plain")).getFirst();
      byte[] bytes = Files.readAllBytes(chunk);
      bytes[BatchFormat.HEADER_BYTES]++;
      Files.write(chunk, bytes);
      client.beginRestore(point, BackupClient.topicAs("plain", "waiting"));
      client.awaitRestore(it -> it.problem().isPresent() && it.progress().isPresent());
      dure.metrics(cluster.broker(1), "dure_restore_offsets");
      dure.sample("backup status", "backup restore --cancel --yes");
    }
  }

  static void mirrors(InterfaceRecorder local) throws Exception {
    var directory = new BackupDirectory(local.directory());
    try (var source = ClusterFork.start(1, directory.directory("source"), SMALL);
        var cluster = ClusterFork.start(1, directory.directory("copy"), SMALL);
        var client = new BackupClient(source);
        var producer =
            client.producer(
                Map.of("transactional.id", "open", "transaction.timeout.ms", 600_000))) {
      InterfaceRecorder dure = local.with("-b", cluster.bootstrap());
      client.create("idle", 1, Map.of("min.insync.replicas", "1"));
      client.create("busy", 1, Map.of());
      client.produce("idle", 0, 3);
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("busy", "a")).get();
      dure.sample(
          "mirror check --from " + source.bootstrap(),
          "mirror create old --from " + source.bootstrap());
      dure.sampleWhen("IN_SYNC", "mirror status old");
      dure.sample("mirror verify old");
      dure.metrics(
          cluster.broker(1),
          "dure_mirror_lag_records",
          "dure_mirror_lag_seconds",
          "dure_mirror_group_offsets_age_seconds");
      dure.sample("mirror pause old");
      dure.sampleWhen("MIRROR_PAUSED", "mirror promote old --topics idle --yes --timeout 1000");
      dure.sample(
          "mirror status old",
          "mirror resume old",
          "mirror alter old --rate-limit 10000000",
          "mirror promote old --topics idle --yes",
          "mirror failover old --yes");
      client.produce("idle", 3, 4);
      dure.sampleWhen("\"grown\":[{", "mirror status old");
      dure.sample("mirror delete old --yes");
      producer.close(Duration.ZERO);
    }
  }

  static void brokers(InterfaceRecorder local) throws Exception {
    try (var cluster = ClusterFork.start(3, local.directory(), SMALL)) {
      InterfaceRecorder dure = local.with("-b", cluster.address(1));
      try (var admin = cluster.admin()) {
        var onFirst = IntStream.range(0, 6).boxed().collect(toMap(it -> it, _ -> List.of(1)));
        var pinned = new NewTopic("pinned", onFirst).configs(Map.of("restore.window.ms", "0"));
        admin.createTopics(List.of(pinned)).all().get();
        dure.sampleWhen("UNEVEN_FOR_MANUAL_ASSIGNMENTS", "broker balance --dry-run");
        admin.deleteTopics(List.of("pinned")).all().get();
      }
      int added = cluster.join(local.directory(), SMALL);
      dure.sample(
          "broker drain " + added,
          "broker decommission --no-wait " + added,
          "broker balance --pause",
          "topic create wide -p 12 -r 1",
          "broker undrain " + added);
      cluster.create("moved", List.of(1), Map.of());
      cluster.create("lost", List.of(1, 2, 3), Map.of());
      dure.sample(
          "topic reassign moved --partition 0 --to 2 --yes",
          "status",
          "broker list",
          "broker can-stop 1 --allow-outage",
          "broker log-level 1",
          "broker accept-damage",
          "upgrade status --features",
          "upgrade finalize --yes",
          "upgrade set-level streams.version=0");
      dure.metrics(cluster.broker(1), "dure_peer_connected");
      dure.sampleWhen("wide", "broker balance --dry-run");

      List.of(1, 2, 3, added).forEach(node -> cluster.broker(node).kill());
      local.sample("recover-metadata --yes-lose-data --data " + cluster.data(1));
      BrokerFork survivor = BrokerFork.start(1, cluster.port(1), local.directory(), List.of());
      try {
        survivor.awaitReady();
        dure.sampleWhen("\"lost\":[2,3]", "broker recover lost --dry-run");
        dure.sampleWhen("\"wouldLead\":1", "broker recover lost --dry-run");
        dure.sample("broker recover lost --yes-lose-data");
        dure.sampleWhen("{", "broker remove " + added);
      } finally {
        survivor.kill();
      }
    }
  }

  static void security(InterfaceRecorder local) throws Exception {
    try (var cluster =
        SecureFork.start(
            1, local.directory(), "-c", CONSOLE, "-c", "console.metrics.login=false")) {
      Path admin = cluster.client("admin");
      InterfaceRecorder dure =
          local.with("-b", cluster.address(1), "--command-config", admin.toString());
      String token = dure.sample("token --uses 1").path("token").asText();
      dure.sample(
          "token list",
          "token revoke " + token,
          "user create ann --read orders --files .",
          "user list",
          "user rotate ann --files .",
          "user show ann",
          "user rotate ann --finish",
          "acl add ann --write orders",
          "acl list",
          "team create web --storage 1GiB --require replicas>=1");
      dure.sampleWhen("storedBytes", "team show web");
      dure.sample(
          "team alter web --partitions 10",
          "team add web ann --role owner",
          "team share web bob --read web.orders",
          "team list",
          "team show web",
          "team unshare web bob",
          "team remove web ann",
          "acl check ann write topic orders",
          "acl remove ann --write orders");
      dure.sample(
          "team create logs",
          "topic create logs.app",
          "user create logs-agent --team logs --role writer --no-files",
          "group reset logs.readers --topic logs.app --to 0 --create");
      String password = dure.sample("user password ann --no-files").at("/client/password").asText();
      try (HttpClient http = HttpClient.newHttpClient()) {
        String console = cluster.broker(1).console().split(" ", 2)[0];
        dure.addMetrics(
            BackupClient.eventually()
                .until(
                    () -> dure.route(http, console, "GET", "/metrics", ""),
                    it -> it.contains("\ndure_team_stored_bytes") && it.contains("logs.readers")));
        dure.route(http, console, "GET", "/health/live", "");
        dure.route(http, console, "GET", "/health/ready", "");
        dure.route(http, console, "POST", "/api/login", "user=ann&password=" + password);
        dure.route(http, console, "POST", "/api/logout", "");
      }
      dure.sample("team delete logs --purge --yes", "team delete web", "user delete ann", "audit");
      JsonNode names = dure.sample("ca show", "ca add").at("/nodes/0/trusts");
      dure.sample(
          "ca trust",
          "ca trust " + admin,
          "ca use " + names.get(1).asText(),
          "ca drop " + names.get(0).asText());
    }
  }
}
