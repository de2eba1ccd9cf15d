package io.dure.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.broker.FakeCluster;
import io.dure.broker.FakePartitions;
import io.dure.broker.request.FakeReply;
import io.dure.broker.request.ForwardedRequestCodec;
import io.dure.metadata.MetadataRecord.FeatureLevelSet;
import io.dure.metadata.MetadataRecord.TopicConfigured;
import io.dure.runtime.peer.RpcHandler;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

/** State of single nodes, requested through node 1; node 2 is the controller. */
class DescribeNodeHandlerTest {
  private static final short VERSION = 4;

  private final FakeCluster cluster = new FakeCluster();
  private final FakePartitions partitions = new FakePartitions();

  private static DescribeConfigsRequestData asking(String... names) {
    var request = new DescribeConfigsRequestData();
    for (String name : names) {
      request.resources().add(new DescribeConfigsResource().setResourceName(name));
    }
    return request;
  }

  private List<DescribeConfigsResult> ask(String... names) {
    var reply = new FakeReply<DescribeConfigsResponseData>(ApiKeys.DESCRIBE_CONFIGS, VERSION);
    new DescribeNodeHandler(cluster, partitions, List::of, List.of("10.0.0.1:9092"), List::of)
        .handle(asking(names), cluster.request(VERSION), reply);
    cluster.loop.turn();
    return reply.get().results();
  }

  private static Map<String, String> values(DescribeConfigsResult result) {
    return result.configs().stream()
        .collect(
            Collectors.toMap(
                DescribeConfigsResourceResult::name, DescribeConfigsResourceResult::value));
  }

  /** A node that returns this setting for every requested resource. */
  private static RpcHandler telling(String name, String value) {
    return (request, answer) -> {
      var body =
          (DescribeConfigsRequestData) ForwardedRequestCodec.asked(request.duplicate()).body();
      var response = new DescribeConfigsResponseData();
      for (DescribeConfigsResource resource : body.resources()) {
        DescribeConfigsResult result = DescribeBalanceApi.found(resource);
        DescribeBalanceApi.add(result, name, value, "");
        response.results().add(result);
      }
      answer.accept(Optional.of(ForwardedRequestCodec.response(response, VERSION)));
    };
  }

  @Test
  void onlyItsOwnNamesAreTaken() {
    assertThat(DescribeNodeHandler.isAsked(asking("links.3", "copy.2.my-topic-0"))).isTrue();
    assertThat(DescribeNodeHandler.isAsked(asking("links.3", "balance.plan"))).isFalse();
    assertThat(DescribeNodeHandler.isAsked(asking())).isFalse();
  }

  @Test
  void thisNodeTellsOfWhomItHearsNothing() {
    cluster.unheard = Map.of(new NodeId(3), 7_000L);

    DescribeConfigsResult told = ask("links.1").getFirst();

    assertThat(told.errorCode()).isZero();
    assertThat(values(told)).containsExactly(Map.entry("3", "7000"));
  }

  @Test
  void thisNodeTellsWhatItsCopyHoldsAndNothingWhereItHasNone() {
    var topic = cluster.topic("my-topic", 2);
    partitions.lead(new PartitionId(topic, 0), 70);

    List<DescribeConfigsResult> told = ask("copy.1.my-topic-0", "copy.1.my-topic-1");

    assertThat(values(told.get(0)))
        .containsEntry("start", "1")
        .containsEntry("end", "70")
        .containsEntry("joined.epoch", "5")
        .containsEntry("last.epoch", "4")
        .containsEntry("bytes", "700")
        .doesNotContainKey("flaw");
    assertThat(told.get(1).configs()).isEmpty();
    assertThat(ask("copy.1.my-topic-2").getFirst().errorCode())
        .isEqualTo(WireError.UNKNOWN_TOPIC_OR_PARTITION.code());
  }

  @Test
  void thisNodeTellsWhereEverybodyMayDoEverything() {
    assertThat(values(ask("open.1").getFirst())).containsOnlyKeys("10.0.0.1:9092");
  }

  @Test
  void thisNodeTellsOfWhichTopicsItAcknowledgesUnflushedRecords() {
    cluster.topic("safe", 1);
    var clicks = cluster.topic("clicks", 1);
    cluster.write(
        new FeatureLevelSet("dure.durability.version", 1),
        new TopicConfigured(clicks, "durability", Optional.of("replicated")));

    assertThat(values(ask("unflushed.1").getFirst())).containsOnlyKeys("clicks");
  }

  @Test
  void anotherNodeIsAskedOnceForAll() {
    cluster.nodes.put(new NodeId(3), telling("1", "4000"));

    assertThat(ask("links.3", "copy.3.t-0")).hasSize(2);
    assertThat(cluster.askedOfNodes.get(new NodeId(3))).hasSize(1);
  }

  @Test
  void behindABrokenLinkTheControllerAsks() {
    cluster.nodes.put(new NodeId(2), telling("1", "9000"));

    assertThat(values(ask("links.3").getFirst())).containsExactly(Map.entry("1", "9000"));
  }

  @Test
  void whoAnswersNobodyIsNotTakenForOneThatHearsAll() {
    assertThat(ask("links.3").getFirst().errorCode()).isEqualTo(WireError.REQUEST_TIMED_OUT.code());
    assertThat(cluster.askedOfNodes).containsKeys(new NodeId(2), new NodeId(3));
  }
}
