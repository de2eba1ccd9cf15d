package io.dure.console.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.console.FakeNode;
import io.dure.http.login.FakeAccounts;
import io.dure.operations.GroupReader.Committed;
import io.dure.operations.GroupReader.Group;
import io.dure.operations.GroupReader.Member;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the group list, with the trend and diagnosis of lag. All partitions end at offset 100. */
class GroupListTest {
  private final FakeNode node = new FakeNode();
  private final ApiClient api = new ApiClient(node, true);

  @BeforeEach
  void addTopic() {
    node.brokers(1);
    node.topic("orders", 1, 1);
    node.admin.start = 0;
  }

  /** Commits an offset for each interval of the history, and returns the last list. */
  private String observe(String offsets) {
    String list = "";
    for (String offset : offsets.split(" ", -1)) {
      node.advance(30_000);
      node.committed = List.of(new Committed("orders", 0, Long.parseLong(offset)));
      list = api.get("groups", "");
    }
    return list;
  }

  @ParameterizedTest
  @CsvSource({
    "90 90,CONSUMING",
    "90 90 90,STUCK",
    "90 90 90 91,CONSUMING",
    "99 99 99,CONSUMING",
    "100 100 100 90,CONSUMING",
    "100 100 100,UP_TO_DATE",
    "90 80 70 60,FALLING_BEHIND",
    "60 70 80 90,CATCHING_UP",
    "60 90 61 89,CONSUMING"
  })
  void diagnosisFollowsTheCommittedOffsets(String offsets, String kind) {
    assertThat(observe(offsets)).contains("\"kind\":\"" + kind + "\"");
  }

  @Test
  void recordsThatWereDeletedUnreadAreNotLag() {
    node.admin.start = 60;
    assertThat(observe("10"))
        .contains("\"deleted\":50", "\"lag\":40,", "\"trend\":[[1030000,40],[1030000,40]]");

    node.admin.start = 100;
    node.advance(60_000);
    assertThat(api.get("group", "group=billing"))
        .contains("\"lag\":0,\"deleted\":90,\"seconds\":0.0");
  }

  @Test
  void stuckPartitionIsNamedWithItsMember() {
    assertThat(observe("90 90 90"))
        .contains("\"total\":1,\"partitions\":[{\"topic\":\"orders\",\"partition\":0}]");
    assertThat(api.get("group", "group=billing"))
        .contains(
            "\"lag\":10,\"deleted\":0,\"seconds\":30.0,\"member\":\"m-1\",\"client\":\"app\"");
  }

  @Test
  void stuckGroupIsAFindingForThoseWhoMayDescribeIt() {
    assertThat(observe("90 90 90")).contains("\"problem\":\"STUCK\"");
    assertThat(api.get("findings", ""))
        .contains("Group billing has been stuck on partition orders-0 for 1m.");

    var accounts = new FakeAccounts();
    accounts.allow("ann", AclOperation.DESCRIBE, ResourceType.CLUSTER, "kafka-cluster");
    accounts.allow("ann", AclOperation.DESCRIBE, ResourceType.TOPIC, "orders");
    var ann = new ApiClient(node, ApiClient.permissionsOf("ann", accounts), true);
    ann.get("groups", "");
    node.advance(60_000);
    assertThat(ann.get("findings", "")).contains("findings").doesNotContain("billing");
    accounts.allow("ann", AclOperation.DESCRIBE, ResourceType.GROUP, "billing");
    node.advance(60_000);
    assertThat(ann.get("findings", "")).contains("billing");
  }

  @Test
  void incompleteListIsMarkedAndIsAFinding() {
    assertThat(api.get("groups", "")).contains("\"complete\":true");

    node.listingError = WireError.COORDINATOR_LOAD_IN_PROGRESS;
    node.advance(60_000);

    assertThat(api.get("groups", "")).contains("\"complete\":false", "billing");
    assertThat(api.get("findings", "")).contains("coordinators of some groups");
  }

  @Test
  void timeWithoutMembersDoesNotCountAsStuck() {
    var active = node.groups;
    node.groups = List.of(new Group("billing", "classic", "Empty", "consumer", node.self()));
    observe("90 90 90");
    node.groups = active;

    assertThat(observe("90")).contains("CONSUMING");
  }

  @Test
  void partitionWithoutConsumerIsNotReportedAsStuck() {
    node.members = List.of(new Member("m-1", "app", "/127.0.0.1", Map.of()));
    assertThat(observe("90 90 90")).contains("UNASSIGNED");

    node.groups =
        List.of(new Group("billing", "classic", "PreparingRebalance", "consumer", node.self()));
    assertThat(observe("90")).contains("REBALANCING");

    node.members = List.of();
    assertThat(observe("90")).contains("NO_MEMBERS");
  }

  @Test
  void trendKeepsOnlyRecentSamples() {
    long startMs = node.wallMs;

    assertThat(observe("0" + " 50".repeat(60)))
        .contains("\"trend\":[[" + (startMs + 60_000) + ",50],")
        .doesNotContain(",100]");
  }

  @Test
  void hiddenTopicsAndGroupsAreExcluded() {
    node.topic("hidden", 1, 1);
    node.committed = List.of(new Committed("orders", 0, 90), new Committed("hidden", 0, 0));
    var accounts = new FakeAccounts();
    accounts.allow("ann", AclOperation.DESCRIBE, ResourceType.TOPIC, "orders");
    var ann = new ApiClient(node, ApiClient.permissionsOf("ann", accounts), true);
    assertThat(ann.get("topics", "")).contains("\"groups\":0");
    assertThat(ann.get("groups", "topic=orders")).doesNotContain("billing");

    accounts.allow("ann", AclOperation.DESCRIBE, ResourceType.GROUP, "billing");

    assertThat(ann.get("groups", "")).contains("\"trend\":[[1000000,10],[1000000,10]]");
    assertThat(ann.get("groups", "topic=hidden")).contains("topic hidden does not exist");
    assertThat(api.get("groups", "")).contains("\"trend\":[[1000000,110],");
  }

  @Test
  void largeClusterIsListedInPagesWithFewRequests() {
    IntStream.range(0, 1_000).forEach(i -> node.topic("t" + i, 10, 1));
    node.groups =
        IntStream.range(0, 1_000)
            .mapToObj(i -> new Group("g" + i, "classic", "Stable", "consumer", node.self()))
            .toList();
    for (int i = 0; i < 1_000; i++) {
      String topic = "t" + i;
      long offset = i == 777 ? 0 : 90;
      node.admin.offsetsByGroup.put(
          "g" + i, IntStream.range(0, 10).mapToObj(p -> new Committed(topic, p, offset)).toList());
    }

    assertThat(api.get("groups", "sort=lag&descending=true"))
        .contains(
            "\"total\":1000,\"from\":0,\"page\":50,\"complete\":true,\"groups\":[{\"id\":\"g777\"")
        .hasSizeLessThan(25_000);
    assertThat(api.get("topics", "sort=records&descending=true"))
        .contains("\"total\":1001", "\"records\":1000")
        .hasSizeLessThan(25_000);
    assertThat(api.get("groups", "topic=t5")).contains("{\"total\":1,", "\"id\":\"g5\"");
    assertThat(api.get("topics", "from=100")).startsWith("200");

    // 20 batches of groups, 10 each of their start and end offsets, 11 each of the start and end
    // offsets of the
    // topics, and the offsets of the 51 groups that were shown.
    assertThat(node.admin.reads).hasValue(20 + 2 * 10 + 2 * 11 + 51);
  }
}
