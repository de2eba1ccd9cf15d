package io.dure.mirror.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.broker.BrokerParts;
import io.dure.broker.ControllerRequestHandler;
import io.dure.broker.FakeCluster;
import io.dure.broker.FakePartitions;
import io.dure.broker.FakeRng;
import io.dure.controller.TestCluster;
import io.dure.memory.MemoryBudgets;
import io.dure.mirror.core.MirrorTiming;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.MirrorServices;
import io.dure.mirror.source.ScriptedLink;
import io.dure.mirror.source.Sources;
import io.dure.model.MirrorOptions;
import io.dure.model.MirrorSource;
import io.dure.rpc.SourceReport;
import io.dure.security.Authorizer;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * A healthy scripted source with the topic "orders", and methods that run a {@link SourceCheck}
 * against it. A test changes the source through the fields.
 */
abstract class SourceCheckFixture {
  static final long START = 100;
  static final long END = 1_000_000;
  private static final short DENIED = WireError.TOPIC_AUTHORIZATION_FAILED.code();

  final FakeCluster cluster = new FakeCluster();
  final ScriptedLink link = new ScriptedLink(cluster.loop);
  final TestCluster controller = TestCluster.of(1);
  final Map<String, String> nodeSettings = new HashMap<>();
  long lastStable = END;
  Optional<Authorizer> authorizer = Optional.empty();
  final Map<String, String> overrides = new HashMap<>();
  final Set<String> denied = new HashSet<>();
  MirrorOptions options = MirrorOptions.DEFAULTS;
  MirrorSource source = ScriptedLink.ADDRESS;
  long firstNewOffset = START;

  SourceCheckFixture() {
    cluster.controllerRequests =
        new ControllerRequestHandler(
            (command, done) -> done.accept(Optional.of(controller.execute(command))),
            new FakeRng());
    link.topic("orders", 2);
    link.topic("__consumer_offsets", 1).setIsInternal(true);
    versions(11);
    link.on(
        ApiKeys.DESCRIBE_ACLS,
        _ -> new DescribeAclsResponseData().setErrorCode(WireError.SECURITY_DISABLED.code()));
    link.on(ApiKeys.LIST_OFFSETS, sent -> offsets((ListOffsetsRequestData) sent.body()));
    link.on(ApiKeys.DESCRIBE_CONFIGS, sent -> settings((DescribeConfigsRequestData) sent.body()));
    link.on(ApiKeys.DESCRIBE_LOG_DIRS, sent -> sizes((DescribeLogDirsRequestData) sent.body()));
    link.on(ApiKeys.FETCH, sent -> fetch((FetchRequestData) sent.body()));
  }

  MirrorServices services() {
    return new MirrorServices(
        cluster,
        new FakePartitions(),
        new Sources((_, _) -> link, cluster.loop, MirrorTiming.DEFAULTS),
        BrokerParts.SETTINGS,
        nodeSettings,
        authorizer,
        MemoryBudgets.ofHeap(1L << 30),
        MirrorTiming.DEFAULTS,
        new FakeRng(),
        cluster.loop);
  }

  ApiVersionsResponseData versions(int metadata) {
    var response = new ApiVersionsResponseData();
    Map.of(ApiKeys.METADATA, metadata, ApiKeys.FETCH, 12, ApiKeys.OFFSET_FETCH, 7)
        .forEach((api, max) ->
            response
                .apiKeys()
                .add(
                    new ApiVersionsResponseData.ApiVersion()
                        .setApiKey(api.id)
                        .setMaxVersion(max.shortValue())));
    link.on(ApiKeys.API_VERSIONS, _ -> response);
    return response;
  }

  private ApiMessage offsets(ListOffsetsRequestData request) {
    long end = request.isolationLevel() == 1 ? lastStable : END;
    var response = new ListOffsetsResponseData();
    for (var topic : request.topics()) {
      response
          .topics()
          .add(
              new ListOffsetsResponseData.ListOffsetsTopicResponse()
                  .setName(topic.name())
                  .setPartitions(
                      topic.partitions().stream()
                          .map(it ->
                              new ListOffsetsResponseData.ListOffsetsPartitionResponse()
                                  .setPartitionIndex(it.partitionIndex())
                                  .setOffset(it.timestamp() == -2 ? START : end))
                          .toList()));
    }
    return response;
  }

  private ApiMessage settings(DescribeConfigsRequestData request) {
    var values =
        new TreeMap<>(Map.of("retention.ms", "-1", "cleanup.policy", "delete", "flush.ms", "5"));
    values.putAll(overrides);
    var response = new DescribeConfigsResponseData();
    for (var resource : request.resources()) {
      var result =
          new DescribeConfigsResponseData.DescribeConfigsResult()
              .setResourceType(resource.resourceType())
              .setResourceName(resource.resourceName())
              .setErrorCode(denied.contains(resource.resourceName()) ? DENIED : 0);
      values.forEach((key, value) ->
          result
              .configs()
              .add(
                  new DescribeConfigsResponseData.DescribeConfigsResourceResult()
                      .setName(key)
                      .setValue(value)
                      .setConfigSource((byte) (overrides.containsKey(key) ? 1 : 5))));
      response.results().add(result);
    }
    return response;
  }

  private static ApiMessage sizes(DescribeLogDirsRequestData request) {
    var directory = new DescribeLogDirsResponseData.DescribeLogDirsResult();
    for (var topic : request.topics()) {
      directory
          .topics()
          .add(
              new DescribeLogDirsResponseData.DescribeLogDirsTopic()
                  .setName(topic.topic())
                  .setPartitions(
                      topic.partitions().stream()
                          .map(it ->
                              new DescribeLogDirsResponseData.DescribeLogDirsPartition()
                                  .setPartitionIndex(it)
                                  .setPartitionSize(500))
                          .toList()));
    }
    return new DescribeLogDirsResponseData().setResults(List.of(directory));
  }

  private ApiMessage fetch(FetchRequestData request) {
    var response = new FetchResponseData();
    for (var topic : request.topics()) {
      var asked = topic.partitions().getFirst();
      ByteBuffer batch =
          ByteBuffer.allocate(100)
              .put(
                  16,
                  (byte) (asked.partition() == 1 && asked.fetchOffset() < firstNewOffset ? 1 : 2));
      var data =
          new FetchResponseData.PartitionData()
              .setPartitionIndex(asked.partition())
              .setErrorCode(denied.contains(topic.topic()) ? DENIED : 0)
              .setRecords(MemoryRecords.readableRecords(batch));
      response
          .responses()
          .add(
              new FetchResponseData.FetchableTopicResponse()
                  .setTopic(topic.topic())
                  .setPartitions(List.of(data)));
    }
    return response;
  }

  /** Runs a check, which must complete once within its time limit and close its link. */
  <T> SourceResult<T> await(Consumer<Consumer<SourceResult<T>>> check) {
    link.closed = false;
    var results = new ArrayList<SourceResult<T>>();
    check.accept(results::add);
    cluster.loop.advance(50_000);
    assertThat(results).hasSize(1);
    assertThat(link.closed).isTrue();
    cluster.loop.advance(100_000);
    assertThat(results).hasSize(1);
    return results.getFirst();
  }

  String identify() {
    return this.<String>await(done -> SourceCheck.identify(services(), ScriptedLink.ADDRESS, done))
        .toString();
  }

  SourceReport report() {
    SourceResult<SourceReport> result =
        await(done -> SourceCheck.run(services(), source, options, done));
    return ((SourceResult.Ok<SourceReport>) result).value();
  }

  /** Returns the findings, one per line, with an exclamation mark before the blocking ones. */
  String findings() {
    return report().findings().stream()
        .map(it -> (it.blocking() ? "!" : " ") + it.message())
        .collect(Collectors.joining("\n"));
  }
}
