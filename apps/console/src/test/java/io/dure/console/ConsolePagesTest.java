package io.dure.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.Endpoint;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.console.records.LocalRecordReader;
import io.dure.console.records.LocalRecordReader.Entry;
import io.dure.doctor.SampleBackup;
import io.dure.http.ConsoleSettings;
import io.dure.http.ConsoleSettings.Write;
import io.dure.http.OriginCheck;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.MetadataRecord.BrokerRegistered;
import io.dure.metadata.MetadataRecord.TargetSet;
import io.dure.model.BackupHealth;
import io.dure.model.BackupStatus;
import io.dure.operations.GroupReader;
import io.dure.text.MoveTexts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the console over HTTP, as browsers and other programs use it. */
class ConsolePagesTest {
  private static final String MANUAL = MoveTexts.ENGLISH.of("MANUAL", List.of());

  private final FakeNode node = new FakeNode();
  private final HttpClient client = HttpClient.newHttpClient();
  private Console console = new Console(node, node, node);
  private Endpoint at = open(Write.LOCAL);

  private Endpoint open(Write write) {
    try {
      return console.open(
          new ConsoleSettings(
              new Endpoint("127.0.0.1", 0),
              0,
              write,
              List.of("broker-1.example"),
              List.of(),
              Optional.empty(),
              Optional.empty()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @AfterEach
  void close() {
    console.close();
  }

  /**
   * The other broker does not report its links, as in an earlier release, so no finding is made
   * about its inbound traffic.
   */
  @Test
  void brokenLinkIsReportedInBothLanguages() throws Exception {
    int self = node.self().value();
    int other = self + 1;
    for (int id : List.of(self, other)) {
      // The doctor connects to these addresses, so they are set to the console's own address.
      node.apply(
          new BrokerRegistered(
              new NodeId(id),
              new UUID(0, id),
              new Incarnation(id),
              at,
              Optional.empty(),
              List.of(),
              false,
              false));
    }
    node.silentPeersMs = Map.of(other, 9_000L);

    assertThat(get("/api/findings").body())
        .contains(
            "\"code\":\"LINK_ONE_WAY\"",
            "Broker " + other + " has been unable to reach",
            "9초째 연결되지 않습니다")
        .doesNotContain("LINK_BROKEN");
  }

  private HttpResponse<String> get(String path) throws Exception {
    return client.send(
        HttpRequest.newBuilder(URI.create("http://" + at + path)).build(), BodyHandlers.ofString());
  }

  private HttpResponse<String> post(String path, String form, String... headers) throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create("http://" + at + path))
            .POST(BodyPublishers.ofString(form));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return client.send(request.build(), BodyHandlers.ofString());
  }

  /**
   * Returns the status of a request with an arbitrary Host header, which the JDK's client does not
   * allow.
   */
  private String raw(String path, String host) throws IOException {
    try (var socket = new Socket(at.host(), at.port())) {
      socket
          .getOutputStream()
          .write(
              "GET %s HTTP/1.1\r\nHost: %s\r\nConnection: close\r\n\r\n"
                  .formatted(path, host)
                  .getBytes(StandardCharsets.US_ASCII));
      String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return response.split(" ", 3)[1];
    }
  }

  @Test
  void readinessProbeFailsWhileBrokerIsWaiting() throws Exception {
    assertThat(get("/health/live").statusCode()).isEqualTo(200);
    assertThat(get("/health/ready").statusCode()).isEqualTo(200);

    node.waitsFor = List.of("no leader is known", "3 of 7 replicas are open yet");

    assertThat(get("/health/ready").statusCode()).isEqualTo(503);
    assertThat(get("/health/ready").body())
        .contains("no leader is known\n3 of 7 replicas are open yet\n");
    assertThat(get("/health/live").statusCode()).isEqualTo(200);
  }

  @Test
  void syncedProbeAlsoWaitsForTheReplicas() throws Exception {
    assertThat(get("/health/synced").statusCode()).isEqualTo(200);

    node.unsyncedReplicas = 3;
    assertThat(get("/health/ready").statusCode()).isEqualTo(200);
    assertThat(get("/health/synced").statusCode()).isEqualTo(503);
    assertThat(get("/health/synced").body()).contains("not in sync yet: 3");

    node.unsyncedReplicas = 0;
    node.waitsFor = List.of("no leader is known");
    assertThat(get("/health/synced").statusCode()).isEqualTo(503);
  }

  @Test
  void unknownHostHeaderIsRejected() throws Exception {
    assertThat(raw("/api/pulse", "evil.example")).isEqualTo("421");
    assertThat(raw("/", "evil.example:" + at.port())).isEqualTo("421");
    assertThat(raw("/api/pulse", "127.0.0.1.evil.example")).isEqualTo("421");
    assertThat(raw("/api/pulse", "localhost:" + at.port())).isEqualTo("200");
    assertThat(raw("/api/pulse", "BROKER-1.example:" + at.port())).isEqualTo("200");
    assertThat(raw("/api/pulse", "[::1]:" + at.port())).isEqualTo("200");
  }

  @Test
  void crossOriginWritesAreRejected() throws Exception {
    node.brokers(1);
    String ours = "http://" + at;

    assertThat(post("/api/topics", "topic=a").statusCode()).isEqualTo(403);
    assertThat(
            post(
                    "/api/topics",
                    "topic=a",
                    OriginCheck.OUR_HEADER,
                    "1",
                    "Origin",
                    "http://evil.example")
                .statusCode())
        .isEqualTo(403);
    assertThat(node.operations).isEmpty();
    assertThat(
            post("/api/topics", "topic=a", OriginCheck.OUR_HEADER, "1", "Origin", ours)
                .statusCode())
        .isEqualTo(200);
    assertThat(node.operations).containsExactly("create a -1 -1 {}");
  }

  @Test
  void clientsAreListedForEveryResponsiveBroker() throws Exception {
    node.brokers(2);

    assertThat(get("/api/clients").body())
        .isEqualTo(
            "{\"most\":200,\"nodes\":[{\"node\":1,\"clients\":[{\"client\":\"payments <7>\","
                + "\"instance\":\"instance-1\",\"software\":\"apache-kafka-java 4.4.0\","
                + "\"address\":\"127.0.0.1:40000\",\"silentMs\":700,\"everyMs\":5000,"
                + "\"labels\":{\"transactional_id\":\"pay\"},\"figures\":{\"produceMs\":2.5}}]}]}");
    assertThat(get("/api/clients?filter=nobody").body()).contains("\"clients\":[]");
    assertThat(get("/api/clients?filter=%3C7%3E").body()).contains("payments");
  }

  @Test
  void otherConsolesAreListedUnlessBoundToRemoteLoopback() throws Exception {
    node.brokers(2);
    node.responsiveNodes = Set.of(new NodeId(2), new NodeId(3));
    node.apply(
        new BrokerRegistered(
            new NodeId(3),
            new UUID(0, 3),
            new Incarnation(3),
            new Endpoint("broker-3.example", 9092),
            Optional.empty(),
            List.of(),
            false,
            false));

    node.otherConsole = Optional.of(console);
    assertThat(get("/api/consoles").body())
        .isEqualTo(
            "{\"consoles\":[{\"node\":2,\"url\":\"http://"
                + at
                + "\",\"loopback\":true}],\"publicUrls\":[]}");

    try (var other = new Console(node, node, node)) {
      node.otherConsole = Optional.of(other);
      assertThat(get("/api/consoles").body()).startsWith("{\"consoles\":[]");

      var everywhere = new Endpoint("0.0.0.0", 0);
      int port =
          other
              .open(
                  new ConsoleSettings(
                      everywhere,
                      0,
                      Write.LOCAL,
                      List.of("broker-3.example"),
                      List.of(),
                      Optional.empty(),
                      Optional.empty()))
              .port();
      assertThat(get("/api/consoles").body())
          .contains(
              "{\"node\":3,\"url\":\"http://broker-3.example:" + port + "\",\"loopback\":false}");
    }
  }

  @Test
  void mapListsOfflineThenUnderReplicatedTopicsFirst() throws Exception {
    node.brokers(3);
    node.topic("a", 1, 1);
    node.topic("b", 1, 3);
    node.topic("c", 1, 1);
    node.fence(3);
    node.apply(new MetadataRecord.LeaderLost(FakeNode.partition("c", 0), 0));

    assertThat(get("/api/map?problemsFirst=true&detailTopics=2").body())
        .containsSubsequence("\"detail\":false", "\"c\"", "\"b\"", "\"a\"");
    assertThat(get("/api/map").body())
        .containsSubsequence("\"detail\":true", "\"a\"", "\"b\"", "\"c\"");
  }

  @Test
  void readOnlyConsoleRejectsWrites() throws Exception {
    console.close();
    console = new Console(node, node, node);
    at = open(Write.NEVER);

    HttpResponse<String> response = post("/api/topics", "topic=a", OriginCheck.OUR_HEADER, "1");

    assertThat(response.statusCode()).isEqualTo(403);
    assertThat(response.body()).contains("console.write=true");
    assertThat(get("/api/pulse").body()).contains("\"write\":false");
    assertThat(node.operations).isEmpty();
  }

  @Test
  void pagesForbidExternalContentAndPathTraversal() throws Exception {
    HttpResponse<String> page = get("/");

    assertThat(page.statusCode()).isEqualTo(200);
    assertThat(page.headers().firstValue("Content-Security-Policy").orElse(""))
        .contains("default-src 'none'", "frame-ancestors 'none'");
    assertThat(page.body()).doesNotContain("http://").doesNotContain("https://");
    assertThat(get("/app.js").headers().firstValue("Content-Type").orElse(""))
        .startsWith("text/javascript");
    assertThat(get("/views/map.js").statusCode()).isEqualTo(200);
    assertThat(get("/../logback.xml").statusCode()).isEqualTo(404);
    assertThat(get("/%2e%2e/io/dure/console/api/Api.class").statusCode()).isEqualTo(404);
  }

  @Test
  void oversizedBodyIsRejected() throws Exception {
    assertThat(
            post("/api/messages", "value=" + "x".repeat(2 << 20), OriginCheck.OUR_HEADER, "1")
                .statusCode())
        .isEqualTo(413);
  }

  @Test
  void metricsAreInPrometheusFormatAndDoNotGrowWithPartitions() throws Exception {
    node.brokers(3);
    node.topic("orders", 6, 3);
    String few = get("/metrics").body();
    for (int i = 0; i < 50; i++) {
      node.topic("t" + i, 10, 3);
    }
    String many = get("/metrics").body();

    assertThat(few)
        .contains("# TYPE dure_records_appended_total counter")
        .contains("dure_records_appended_total 100.0")
        .contains("dure_partitions_led 2.0")
        .contains("dure_memory_limit_bytes{share=\"producers\"} 1000.0")
        .contains("dure_memory_used_bytes{share=\"producers\"} 400.0")
        .contains("dure_memory_rejections_total{share=\"producers\"} 0.0")
        .contains("dure_memory_evictions_total{share=\"producers\"} 2.0")
        .contains(
            "dure_throttled_seconds_total{client=\"user billing\",quota=\"producer_byte_rate\"}"
                + " 2.5")
        .contains("dure_request_seconds_bucket{kind=\"produce\",le=\"0.005\"} 1")
        .contains("dure_group_lag_records{group=\"billing\"} 10.0")
        .contains("dure_group_lag_seconds{group=\"billing\"} 30.0");
    assertThat(many.lines().count()).isEqualTo(few.lines().count());
    assertThat(many).contains("dure_partitions_led 202.0");
  }

  private List<String> backupSeries(SampleBackup backup) throws Exception {
    node.backup = backup.reported();
    return get("/metrics")
        .body()
        .lines()
        .filter(it -> it.matches("dure_(backup|restore)_.*"))
        .toList();
  }

  @Test
  void backupMetricsDescribeNewestPointAndRunningRestore() throws Exception {
    node.brokers(1);
    var backup =
        new SampleBackup().withPoint(1_500).restoring(BackupStatus.Phase.RUNNING, Optional.empty());

    assertThat(backupSeries(backup))
        .containsExactly(
            "dure_backup_check_age_seconds 1.5",
            "dure_backup_check_failing 0.0",
            "dure_backup_check_timestamp_seconds 998.5",
            "dure_backup_damaged_ranges 0.0",
            "dure_backup_failing 0.0",
            "dure_backup_hold_seconds 0.02",
            "dure_backup_interval_seconds 60.0",
            "dure_backup_missing_points 0.0",
            "dure_backup_other_location_bytes 0.0",
            "dure_backup_pending_purges 0.0",
            "dure_backup_point_age_seconds 1.5",
            "dure_backup_point_timestamp_seconds 998.5",
            "dure_backup_unavailable_topics 0.0",
            "dure_backup_unreadable_ranges 0.0",
            "dure_restore_copied_offsets 40.0",
            "dure_restore_failing 0.0",
            "dure_restore_offsets 100.0");
    backup.expiryProblem = SampleBackup.problem(false, 0);
    assertThat(backupSeries(backup)).contains("dure_backup_failing 1.0");
  }

  @Test
  void backupWithoutKnownPointHasNoHealthySeries() throws Exception {
    node.brokers(1);
    var backup = new SampleBackup();

    assertThat(get("/metrics").body()).doesNotContain("dure_backup");
    assertThat(backupSeries(SampleBackup.disabled())).isEmpty();
    assertThat(backupSeries(backup))
        .containsExactly(
            "dure_backup_interval_seconds 60.0",
            "dure_backup_other_location_bytes 0.0",
            "dure_backup_pending_purges 0.0",
            "dure_restore_failing 0.0");
    backup.problem = SampleBackup.problem(false, 0);
    assertThat(backupSeries(backup)).contains("dure_backup_failing 1.0");
  }

  @Test
  void damageAndFailuresHaveSeriesBeforeTheFirstCheck() throws Exception {
    node.brokers(1);
    var backup = new SampleBackup().damaged("logs", true).damaged("orders", false);
    backup.restoring(BackupStatus.Phase.RUNNING, SampleBackup.problem(true, 0));
    backup.checkProblem = SampleBackup.problem(false, 0);
    backup.otherLocations = List.of(new BackupHealth.Location("s3://old/id", 3, 1_000));
    backup.pendingPurges = List.of(FakeNode.topicId("purged"));

    assertThat(backupSeries(backup))
        .contains(
            "dure_backup_check_failing 1.0",
            "dure_backup_damaged_ranges 2.0",
            "dure_backup_other_location_bytes 1000.0",
            "dure_backup_pending_purges 1.0",
            "dure_backup_unreadable_ranges 1.0",
            "dure_restore_failing 1.0");
  }

  @Test
  void pulseReportsBrokersAndEvents() throws Exception {
    console.onImage(node.brokers(3));
    console.onImage(node.topic("orders", 3, 3));
    console.onImage(node.fence(2));
    console.onImage(node.apply(node.appointed("orders", 1, 1, 3)));

    String pulse = get("/api/pulse").body();

    assertThat(pulse)
        .contains("\"id\":2,\"address\":\"127.0.0.1:9092\",\"rack\":\"\",\"live\":false")
        .contains("\"kind\":\"BROKER_AWAY\"")
        .contains("\"kind\":\"LEADER_DIED\"")
        .contains("\"partitions\":\"orders-1\"");
  }

  @Test
  void largePartitionMapIsSummarizedAndPaginated() throws Exception {
    node.brokers(3);
    node.topic("orders", 6, 3);
    assertThat(get("/api/map").body())
        .contains("\"detail\":true")
        .contains("\"p\":0,\"leader\":1,\"epoch\":0,\"replicas\":[1,2,3],\"inSync\":[1,2,3]");

    for (int i = 100; i < 300; i++) {
      node.topic("t" + i, 50, 3);
    }
    String map = get("/api/map?from=40").body();

    assertThat(map)
        .contains("\"detail\":false,\"partitions\":10006,\"total\":201,\"from\":40,\"page\":40")
        .contains("\"name\":\"t139\"")
        .doesNotContain("\"name\":\"t138\"")
        .doesNotContain("\"name\":\"t179\"")
        .contains("{\"broker\":1,\"leads\":17,\"copies\":50,\"behind\":0}");
    assertThat(map.length()).isLessThan(10_000);
    assertThat(get("/api/pulse").body().length()).isLessThan(2_000);
  }

  @Test
  void recordsAreReadFromLeaderAndWrittenWhenAllowed() throws Exception {
    node.brokers(1);
    node.topic("orders", 2, 1);

    var value = ByteBuffer.wrap("hello".getBytes(StandardCharsets.UTF_8));
    var entry =
        new Entry(
            99, 5, Optional.empty(), Optional.of(value), List.of(), LocalRecordReader.Visible.YES);
    node.stored.put(FakeNode.partition("orders", 1), new TreeMap<>(Map.of(99L, entry)));

    assertThat(get("/api/messages?topic=orders&partition=1").body())
        .isEqualTo(
            "{\"start\":99,\"end\":100,\"next\":100,\"messages\":[{\"offset\":99,\"time\":5,"
                + "\"keySize\":-1,\"valueSize\":5,\"value\":\"aGVsbG8=\"}]}");
    assertThat(get("/api/messages?topic=orders&partition=2").statusCode()).isEqualTo(400);
    assertThat(get("/api/messages?topic=nothing").statusCode()).isEqualTo(409);
    assertThat(
            post("/api/messages", "topic=orders&key=k&value=%ED%95%9C", OriginCheck.OUR_HEADER, "1")
                .body())
        .isEqualTo("{\"partition\":0,\"offset\":7}");
    assertThat(node.operations).containsExactly("write orders k 한");
  }

  @Test
  void readsCountAgainstConsumeQuota() throws Exception {
    node.brokers(1);
    node.topic("orders", 2, 1);

    long read = get("/api/messages?topic=orders").body().length();

    assertThat(node.consumed).isEqualTo(Map.of("User:ANONYMOUS", read));
  }

  @Test
  void requestOverQuotaIsRejectedWithRetryAfter() throws Exception {
    node.brokers(1);
    node.topic("orders", 2, 1);
    node.consumeWaitMs = 2_001;

    assertThat(
            List.of(
                get("/api/messages?topic=orders"),
                get("/api/records?topic=orders"),
                get("/api/record?topic=orders")))
        .allSatisfy(response -> {
          assertThat(response.statusCode()).isEqualTo(429);
          assertThat(response.headers().firstValue("Retry-After")).contains("3");
        });
    assertThat(node.operations).isEmpty();
    assertThat(get("/api/topics").statusCode()).isEqualTo(200);
  }

  @Test
  void topicDeletionRequiresConfirmation() throws Exception {
    node.brokers(1);
    node.topic("orders", 1, 1);

    assertThat(
            post("/api/topic/delete", "topic=orders&confirm=order", OriginCheck.OUR_HEADER, "1")
                .statusCode())
        .isEqualTo(400);
    assertThat(node.operations).isEmpty();
    assertThat(
            post("/api/topic/delete", "topic=orders&confirm=orders", OriginCheck.OUR_HEADER, "1")
                .statusCode())
        .isEqualTo(200);
    assertThat(node.operations).containsExactly("delete orders");
  }

  @Test
  void groupLagIsReportedInRecordsAndSeconds() throws Exception {
    node.brokers(1);
    node.topic("orders", 1, 1);

    assertThat(get("/api/group?group=billing").body())
        .contains("\"lag\":10,\"seconds\":30.0")
        .contains("\"holds\":\"orders 0–2, 4\"")
        .contains("\"committed\":90,\"end\":100");
  }

  @Test
  void groupWithoutCommitsHasItsAssignedPartitionsListed() throws Exception {
    node.brokers(1);
    node.topic("orders", 3, 1); // The member also claims partition 4.
    node.committed = List.of();

    assertThat(get("/api/groups").body())
        .contains("\"commits\":0,\"unmeasured\":3,\"hidden\":0,\"untimed\":3");
    assertThat(get("/api/group?group=billing").body())
        .contains("\"lags\":[],\"uncommitted\":{\"total\":3,")
        .contains("{\"topic\":\"orders\",\"partition\":2,\"end\":100,\"member\":\"m-1\"");
  }

  @Test
  void partitionsWithUnknownLagAreCounted() throws Exception {
    node.brokers(2);
    node.topic("orders", 3, 2); // Broker 2 leads partition 1 and does not respond.
    node.committed = List.of(committed(0, false), committed(1, false));

    assertThat(get("/api/groups").body())
        .contains(
            "\"commits\":2,\"unmeasured\":2,\"hidden\":0,\"untimed\":2,\"deleted\":0,\"topics\":1,\"lag\":10");
  }

  @Test
  void unassignedPartitionWithRecordsButNoOffsetIsCounted() throws Exception {
    node.brokers(1);
    node.topic("orders", 4, 1); // Partition 3 is not assigned.
    node.committed = List.of(committed(0, false), committed(1, false), committed(2, false));

    assertThat(get("/api/groups").body()).contains("\"commits\":3,\"unmeasured\":1,");
    assertThat(get("/api/group?group=billing").body()).contains("\"partition\":3,\"end\":100");
  }

  @Test
  void groupPartitionsAreSortedByLag() throws Exception {
    node.brokers(1);
    node.topic("orders", 250, 1);
    node.committed = IntStream.range(0, 250).mapToObj(p -> committed(p, p == 170)).toList();

    assertThat(get("/api/group?group=billing").body())
        .contains("\"total\":250,\"from\":0,\"page\":100")
        .contains("\"lags\":[{\"topic\":\"orders\",\"partition\":170,\"committed\":40")
        .contains("\"partition\":98,")
        .doesNotContain("\"partition\":99,");
    assertThat(get("/api/group?group=billing&from=200").body()).contains("\"partition\":249,");
  }

  private static GroupReader.Committed committed(int partition, boolean lagging) {
    return new GroupReader.Committed("orders", partition, lagging ? 40 : 90);
  }

  @Test
  void topicPartitionsArePaginated() throws Exception {
    node.brokers(3);
    node.topic("orders", 250, 3);

    assertThat(get("/api/topic?topic=orders&from=100").body())
        .contains("\"total\":250,\"from\":100,\"page\":100")
        .contains("\"p\":100,")
        .contains("\"p\":199,")
        .doesNotContain("\"p\":99,")
        .doesNotContain("\"p\":200,");
  }

  @Test
  void movesIncludeProgressAndPlanIncludesReasons() throws Exception {
    node.brokers(4);
    node.topic("orders", 1, 3);
    node.apply(
        new TargetSet(
            FakeNode.partition("orders", 0), List.of(new NodeId(4), new NodeId(2), new NodeId(3))));

    assertThat(get("/api/moves").body())
        .contains("\"topic\":\"orders\",\"partition\":0,\"replicas\":[1,2,3]")
        .contains("\"adding\":[4],\"removing\":[1]")
        .contains("\"balance\":\"on\"")
        .contains("\"from\":\"1,2,3\",\"to\":\"4,2,3\",\"reasons\":[\"" + MANUAL + "\"]");
  }

  @Test
  void longPlanIsTruncatedAndReportsTotal() throws Exception {
    node.brokers(4);
    node.topic("orders", 1, 3);
    node.plannedMoves = 7_500;

    String moves = get("/api/moves").body();

    assertThat(moves).contains("\"planned\":7500");
    assertThat(moves.split(MANUAL, -1)).hasSize(51);
  }

  @Test
  void busyExplicitPortFailsAndBusyDefaultPortFallsBack() throws Exception {
    try (var second = new Console(node, node, node)) {
      var same =
          new ConsoleSettings(
              at, 0, Write.LOCAL, List.of(), List.of(), Optional.empty(), Optional.empty());
      assertThatThrownBy(() -> second.open(same)).isInstanceOf(IOException.class);
      Endpoint next =
          second.open(
              new ConsoleSettings(
                  at, 32, Write.LOCAL, List.of(), List.of(), Optional.empty(), Optional.empty()));
      assertThat(next.port()).isGreaterThan(at.port()).isLessThanOrEqualTo(at.port() + 32);
    }
  }
}
