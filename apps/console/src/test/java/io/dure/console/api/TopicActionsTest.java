package io.dure.console.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.console.FakeNode;
import io.dure.console.node.LocalNode.LocalReplica;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the topic list and the actions on a topic. */
class TopicActionsTest {
  private final FakeNode node = new FakeNode();
  private final ApiClient api = new ApiClient(node, true);

  @BeforeEach
  void addTopic() {
    node.brokers(1);
    node.topic("orders", 2, 1);
  }

  @Test
  void listHasRecordsSizeRateAndGroupsAndIsSorted() {
    node.topic("audit", 1, 1);
    node.replicas =
        List.of(
            new LocalReplica(FakeNode.partition("orders", 0), 300, 0),
            new LocalReplica(FakeNode.partition("orders", 1), 400, 0));
    assertThat(api.get("topics", ""))
        .containsSubsequence("audit", "orders", "\"records\":180,\"bytes\":700,\"groups\":1");

    node.advance(10_000);
    node.admin.ends.put("orders", 150L);

    assertThat(api.get("topics", "sort=rate&descending=true"))
        .containsSubsequence("orders", "\"records\":280,\"bytes\":700,\"rate\":10.0", "audit");
    assertThat(api.get("topics", "sort=color")).startsWith("400");
  }

  @Test
  void unavailableLeaderMakesTotalsUnknownAndPreventsTruncation() {
    node.admin.ends.put("orders", -1L);

    assertThat(api.get("topics", "")).contains("orders").doesNotContain("records", "bytes");
    assertThat(api.post("topic/truncate", "topic=orders&to=latest&confirm=orders"))
        .startsWith("409")
        .contains("the leader of orders-0 is not available");
    assertThat(node.operations).isEmpty();
  }

  @Test
  void settingsUseUnitsInBothDirections() {
    assertThat(api.get("topic/settings", "topic=orders"))
        .contains("\"value\":\"1000\",\"formatted\":\"1s\"", "\"default\":\"7d\"");

    assertThat(api.post("topic/settings", "topic=orders&key=retention.ms&value=2d"))
        .startsWith("200");
    assertThat(api.post("topic/settings", "topic=orders&key=retention.ms&value=2GiB"))
        .contains("400", "not a valid duration");
    assertThat(api.post("topic/settings", "topic=orders&key=retention.ms")).startsWith("400");
    assertThat(api.post("topic/settings", "topic=orders&key=retention.ms&unset=true"))
        .startsWith("200");

    assertThat(node.operations)
        .containsExactly(
            "configure orders retention.ms 172800000", "configure orders retention.ms unset");
  }

  @Test
  void lossIsUnknownWithoutLeaderUnlessTheTopicKeepsMore() {
    node.admin.ends.put("orders", -1L);

    assertThat(api.get("topic/loss", "topic=orders&key=cleanup.policy&value=compact"))
        .contains("\"unknownPartitions\":2");
    assertThat(api.get("topic/loss", "topic=orders&key=retention.ms&unset=true"))
        .contains("\"unknownPartitions\":0");
  }

  @Test
  void numberOfPartitionsCanOnlyIncrease() {
    assertThat(api.post("topic/partitions", "topic=orders&to=2")).startsWith("400");
    assertThat(api.post("topic/partitions", "topic=orders&to=5")).startsWith("200");

    assertThat(node.operations).containsExactly("grow orders 5");
  }

  @ParameterizedTest
  @CsvSource({"latest,90,100", "offset:40,30,40", "time:25000,15,25", "time:999000,90,100"})
  void truncationDeletesWhatThePreviewReports(String to, int deleted, int offset) {
    String parameters = "topic=orders&partition=1&to=" + to;

    assertThat(api.get("topic/truncate", parameters)).contains("\"deleted\":" + deleted + "}");
    assertThat(api.post("topic/truncate", parameters + "&confirm=order")).startsWith("400");
    assertThat(node.operations).isEmpty();

    assertThat(api.post("topic/truncate", parameters + "&confirm=orders")).startsWith("200");
    assertThat(node.operations).containsExactly("truncate orders-1 " + offset);
  }

  @Test
  void offsetOutsideThePartitionDeletesNothing() {
    assertThat(api.post("topic/truncate", "topic=orders&to=offset:101&confirm=orders"))
        .contains("400", "out of range", "end offset 100");
    assertThat(api.post("topic/truncate", "topic=orders&to=offset:3&confirm=orders"))
        .contains("\"deleted\":0");
    assertThat(node.operations).isEmpty();
  }

  @Test
  void reassignmentRequiresPartitionAndBrokerIds() {
    assertThat(api.post("topic/reassign", "topic=orders&to=1")).startsWith("400");
    assertThat(api.post("topic/reassign", "topic=orders&partition=1&to=1,x")).startsWith("400");
    assertThat(api.post("topic/reassign", "topic=orders&partition=1&to=3,+1")).startsWith("200");
    assertThat(node.operations).containsExactly("reassign 1 [3, 1]");
  }
}
