package io.dure.console.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.console.FakeNode;
import io.dure.console.metrics.MetricsPage;
import io.dure.console.node.Events;
import io.dure.console.records.LocalRecordReader.Entry;
import io.dure.console.records.LocalRecordReader.Header;
import io.dure.console.records.LocalRecordReader.Visible;
import io.dure.http.Query;
import io.dure.http.login.FakeAccounts;
import io.dure.operations.GroupLag;
import io.dure.operations.GroupReader.Group;
import io.dure.rpc.QueueReport;
import io.dure.rpc.ShareStatus;
import io.dure.rpc.ShareSummary;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the pages and metrics of the share group {@code workers} on the topic {@code orders}. */
class QueueApiTest {
  private static final String GROUP = "group=workers";
  private static final String REDRIVE = GROUP + "&topic=orders&partition=1&offset=7";

  private final FakeNode node = new FakeNode();
  private final ApiClient api = new ApiClient(node, true);

  @BeforeEach
  void addGroup() {
    node.brokers(1);
    node.topic("orders", 2, 1);
    node.groups =
        List.of(
            node.groups.getFirst(), new Group("workers", "share", "Stable", "share", node.self()));
    node.queue = List.of(partition(0, Optional.of(100L), Optional.empty()));
  }

  /** Returns a partition with 20 pending records below offset 90. */
  private QueueReport.Partition partition(
      int index, Optional<Long> logEnd, Optional<String> problem) {
    var summary = new ShareSummary(10, 90, 20, 2, 1, Optional.of(node.wallMs + 4_000), 6, 5);
    var status =
        new ShareStatus(summary, 3, List.of(new ShareStatus.Holder("m-1", 4, 11, 900)), problem);
    return new QueueReport.Partition(
        "orders",
        index,
        Optional.of(node.self()),
        logEnd,
        Optional.of(status),
        true,
        Optional.empty());
  }

  private String metrics() throws IOException {
    var page = new MetricsPage(node, new Events(node::wallMs), new GroupLag(node, node.admin));
    return new String(
        page.handle(Query.of("GET", "/metrics", "", "")).body(), StandardCharsets.UTF_8);
  }

  @Test
  void pageShowsRecordStatesHoldersAndShareSettings() {
    assertThat(api.get("group", GROUP))
        .contains(
            "\"lag\":30,\"waiting\":20,\"inFlight\":4,\"delayed\":2,\"blocked\":3,\"archiving\":1",
            "\"nextDueInMs\":4000,\"holders\":[{\"member\":\"m-1\",\"records\":4,\"offset\":11",
            "\"client\":\"app\",\"host\":\"/127.0.0.1\",\"inFlight\":4",
            "\"name\":\"share.ordering\",\"value\":\"key\"")
        .doesNotContain("consumer.session", "\"reset\"");
  }

  @Test
  void equalProblemsAreShownOnce() {
    Optional<String> problem = Optional.of("Create the topic.");
    node.queue =
        List.of(partition(0, Optional.of(100L), problem), partition(1, Optional.of(100L), problem));

    assertThat(api.get("group", GROUP))
        .contains("\"partition\":0,\"total\":2,\"text\":\"Create the topic.\"}]");
    assertThat(api.get("groups", "filter=workers")).contains("\"kind\":\"PROBLEM\"");
  }

  @Test
  void listsIncludeShareGroupsWithLagAndTrend() {
    assertThat(api.get("groups", "topic=orders&sort=lag&descending=true"))
        .containsSubsequence(
            "\"type\":\"share\"", "\"lag\":30", "\"trend\":[[1000000,30],", "billing");
    assertThat(api.get("topics", "")).contains("\"groups\":2");
  }

  @Test
  void actionsOfTheOtherKindOfGroupAreRejected() {
    node.members = List.of();

    assertThat(api.post("group/reset", GROUP + "&topic=orders&to=latest"))
        .contains("409", "is a share group");
    assertThat(api.post("group/delete", GROUP + "&confirm=workers"))
        .contains("409", "is a share group");
    assertThat(api.post("group/redrive", REDRIVE.replace("workers", "billing")))
        .contains("409", "not a share group");
    assertThat(api.post("group/redrive", GROUP + "&topic=orders&partition=1")).startsWith("400");
    assertThat(node.operations).isEmpty();
  }

  @Test
  void readOnlyConsoleOffersNoRedrive() {
    assertThat(new ApiClient(node, false).get("group", GROUP)).contains("\"redrive\":[]");
  }

  @Test
  void pageObeysAcls() {
    var accounts = new FakeAccounts();
    Supplier<ApiClient> ann =
        () -> new ApiClient(node, ApiClient.permissionsOf("ann", accounts), true);
    assertThat(ann.get().get("group", GROUP)).contains("group workers does not exist");

    accounts.allow("ann", AclOperation.DESCRIBE, ResourceType.GROUP, "workers");
    assertThat(ann.get().get("group", GROUP))
        .contains(
            "\"lag\":0",
            "\"partitions\":[],\"throttled",
            "\"hidden\":1",
            "\"readDeadLetters\":false")
        .doesNotContain("settings");

    accounts.allow("ann", AclOperation.READ, ResourceType.TOPIC, "orders");
    assertThat(ann.get().get("group", GROUP)).contains("\"redrive\":[]");

    accounts.allow("ann", AclOperation.READ, ResourceType.GROUP, "workers");
    assertThat(ann.get().get("group", GROUP)).contains("\"redrive\":[\"orders\"]");
    assertThat(ann.get().post("group/redrive", REDRIVE)).startsWith("200");
    assertThat(node.operations).containsExactly("redrive workers orders-1 7");
  }

  /** Stores a dead letter for each offset of orders-0, after headers of the record's own. */
  private void storeDeadLetters(long... offsets) {
    node.topic("dlq", 1, 1);
    var letters = new TreeMap<Long, Entry>();
    for (long offset : offsets) {
      List<Header> headers =
          Stream.of(
                  "offset=99",
                  "a=1",
                  "b=2",
                  "c=3",
                  "d=4",
                  "group=workers",
                  "topic=orders",
                  "partition=0",
                  "offset=" + offset,
                  "message=failure " + letters.size())
              .map(it -> it.split("=", 2))
              .map(it ->
                  new Header(
                      "__dlq.errors." + it[0], Optional.of(StandardCharsets.UTF_8.encode(it[1]))))
              .toList();
      long at = letters.size();
      letters.put(at, new Entry(at, 5, Optional.empty(), Optional.empty(), headers, Visible.YES));
    }
    node.stored.put(FakeNode.partition("dlq", 0), letters);
  }

  @Test
  void recordThatFailedTwiceIsListedWithItsLastDeadLetter() {
    storeDeadLetters(3, 4, 3);

    assertThat(api.get("group/letters", GROUP + "&topic=dlq"))
        .containsSubsequence(
            "\"offset\":3,\"state\":\"dead\",\"reason\":\"failure 2\"",
            "\"offset\":4,\"state\":\"dead\",\"reason\":\"failure 1\"")
        .doesNotContain("failure 0");
  }

  @Test
  void deadLetterOfAHiddenTopicHasNoState() {
    storeDeadLetters(3);
    var accounts = new FakeAccounts();
    accounts.allow("ann", AclOperation.DESCRIBE, ResourceType.GROUP, "workers");
    accounts.allow("ann", AclOperation.READ, ResourceType.TOPIC, "dlq");
    var ann = new ApiClient(node, ApiClient.permissionsOf("ann", accounts), true);

    assertThat(ann.get("group/letters", GROUP + "&topic=dlq")).contains("\"state\":\"unknown\"");
  }

  @Test
  void metricsReportEachGroupAsItsOwnKind() throws IOException {
    assertThat(metrics())
        .contains(
            "dure_queue_members{group=\"workers\"} 1.0",
            "dure_queue_lag_records{group=\"workers\"} 30.0",
            "dure_topic_lag_records{group=\"workers\",topic=\"orders\"} 30.0",
            "dure_queue_in_flight_records{group=\"workers\"} 4.0",
            "dure_queue_delayed_records{group=\"workers\"} 2.0",
            "dure_queue_blocked_records{group=\"workers\"} 3.0",
            "dure_queue_archiving_records{group=\"workers\"} 1.0",
            "dure_queue_failed_records_total{group=\"workers\"} 6.0",
            "dure_queue_deleted_records_total{group=\"workers\"} 5.0")
        .doesNotContain(
            "dure_group_lag_records{group=\"workers", "dure_queue_members{group=\"billing");
  }

  @Test
  void metricsThatDependOnASilentLeaderAreOmitted() throws IOException {
    node.queue = List.of(partition(0, Optional.empty(), Optional.empty()));

    assertThat(metrics())
        .contains("dure_queue_archiving_records{")
        .doesNotContain("dure_queue_lag_records{", "dure_queue_deleted_records_total{");
  }
}
