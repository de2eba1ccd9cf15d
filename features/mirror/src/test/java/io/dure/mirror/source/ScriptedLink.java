package io.dure.mirror.source;

import io.dure.base.Endpoint;
import io.dure.broker.FakeLoop;
import io.dure.mirror.link.SourceLink;
import io.dure.mirror.link.SourceLink.Channel;
import io.dure.mirror.link.SourceResult;
import io.dure.model.MirrorSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;

/**
 * A link to a source with brokers on ports 1 and 2, which responds as its test specifies. Requests
 * and responses are serialized in the negotiated version.
 */
public final class ScriptedLink implements SourceLink {
  public static final MirrorSource ADDRESS = new MirrorSource("127.0.0.1:9", Map.of());

  /** A request as the source receives it. */
  public record Sent(int port, ApiKeys api, short version, ApiMessage body) {}

  public final List<Sent> sent = new ArrayList<>();
  public final Map<ApiKeys, Integer> maxVersions = new HashMap<>();
  public final Set<Integer> refusing = new HashSet<>();
  public Predicate<Sent> ignored = _ -> false;
  public int maxResponseBytes = 8 << 20;
  public boolean closed;

  /** The response to Metadata requests for all topics. */
  public final MetadataResponseData metadata = new MetadataResponseData().setClusterId("source");

  /** The time that a successful request takes. */
  public long latencyMs;

  private final Map<ApiKeys, Function<Sent, ApiMessage>> scripts = new HashMap<>();
  private final FakeLoop loop;

  public ScriptedLink(FakeLoop loop) {
    this.loop = loop;
    for (int id = 1; id <= 2; id++) {
      metadata
          .brokers()
          .add(
              new MetadataResponseData.MetadataResponseBroker()
                  .setNodeId(id)
                  .setHost("127.0.0.1")
                  .setPort(id));
    }
    on(ApiKeys.METADATA, _ -> metadata);
  }

  /** Adds a topic whose partitions have leaders 1, 2, 1 and so on, in epoch 7. */
  public MetadataResponseData.MetadataResponseTopic topic(String name, int partitions) {
    var topic =
        new MetadataResponseData.MetadataResponseTopic()
            .setName(name)
            .setTopicId(new Uuid(1, metadata.topics().size()));
    for (int index = 0; index < partitions; index++) {
      topic
          .partitions()
          .add(
              new MetadataResponseData.MetadataResponsePartition()
                  .setPartitionIndex(index)
                  .setLeaderId(1 + (index % 2))
                  .setLeaderEpoch(7));
    }
    metadata.topics().add(topic);
    return topic;
  }

  public void on(ApiKeys api, Function<Sent, ApiMessage> script) {
    scripts.put(api, script);
  }

  /** Makes a share group with these partitions of one topic the only group. */
  public void shareGroup(
      String id, String topic, DescribeShareGroupOffsetsResponsePartition... partitions) {
    var listed = new ListGroupsResponseData.ListedGroup().setGroupId(id).setGroupType("Share");
    on(ApiKeys.LIST_GROUPS, _ -> new ListGroupsResponseData().setGroups(List.of(listed)));
    var coordinator =
        new FindCoordinatorResponseData.Coordinator().setKey(id).setHost("127.0.0.1").setPort(2);
    on(
        ApiKeys.FIND_COORDINATOR,
        _ -> new FindCoordinatorResponseData().setCoordinators(List.of(coordinator)));
    var offsets =
        new DescribeShareGroupOffsetsResponseTopic()
            .setTopicName(topic)
            .setPartitions(List.of(partitions));
    var group =
        new DescribeShareGroupOffsetsResponseGroup().setGroupId(id).setTopics(List.of(offsets));
    on(
        ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
        _ -> new DescribeShareGroupOffsetsResponseData().setGroups(List.of(group)));
  }

  public List<Sent> sent(ApiKeys api) {
    return sent.stream().filter(it -> it.api() == api).toList();
  }

  @Override
  public void send(
      Endpoint broker,
      Channel channel,
      Call call,
      Executor caller,
      Consumer<SourceResult<SourceLink.Response>> done) {
    short version =
        (short)
            Math.min(call.maxVersion(), maxVersions.getOrDefault(call.api(), call.maxVersion()));
    ApiMessage body = call.api().messageType.newRequest();
    body.read(MessageUtil.toByteBufferAccessor(call.body().apply(version), version), version);
    var request = new Sent(broker.port(), call.api(), version, body);
    sent.add(request);
    if (closed || refusing.contains(broker.port())) {
      caller.execute(() -> done.accept(new SourceResult.Failed<>(broker + ": refused")));
    } else if (ignored.test(request)) {
      loop.schedule(
          call.timeoutMs(), () -> done.accept(new SourceResult.Failed<>(broker + ": timed out")));
    } else {
      ApiMessage response = call.api().messageType.newResponse();
      var bytes =
          MessageUtil.toByteBufferAccessor(
              scripts.getOrDefault(call.api(), _ -> response).apply(request), version);
      if (bytes.remaining() > maxResponseBytes) {
        caller.execute(() -> done.accept(new SourceResult.Failed<>("needs more heap", true)));
        return;
      }
      response.read(bytes, version);
      Executor later = latencyMs == 0 ? caller : task -> loop.schedule(latencyMs, task);
      later.execute(
          () -> done.accept(new SourceResult.Ok<>(new SourceLink.Response(version, response))));
    }
  }

  @Override
  public int maxResponseBytes() {
    return maxResponseBytes;
  }

  @Override
  public void close() {
    closed = true;
  }
}
