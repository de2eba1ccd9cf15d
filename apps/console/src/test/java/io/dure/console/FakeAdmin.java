package io.dure.console;

import io.dure.base.NodeId;
import io.dure.metadata.Access;
import io.dure.operations.ClusterClient;
import io.dure.operations.ClusterClient.Rejected;
import io.dure.operations.ClusterReader;
import io.dure.operations.GroupReader.Committed;
import io.dure.operations.GroupReader.Group;
import io.dure.operations.GroupReader.Member;
import io.dure.operations.preview.Previewer;
import io.dure.operations.preview.Sender;
import io.dure.rpc.AdminRequest;
import io.dure.rpc.BalanceReport;
import io.dure.rpc.ClientAdminRequest;
import io.dure.rpc.DeadRecords;
import io.dure.rpc.ExplainGroups;
import io.dure.rpc.PreviewChanges;
import io.dure.rpc.ProposedChange;
import io.dure.rpc.QueueReport;
import io.dure.rpc.QueuedRecord;
import io.dure.rpc.RecordContent;
import io.dure.rpc.RegistryQuery;
import io.dure.rpc.RegistryRequest;
import io.dure.rpc.RegistryResponse;
import io.dure.wire.WireError;
import io.dure.wire.WireRecords;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ConsumerProtocolAssignment;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Responds to the requests of a {@link FakeNode} without authorizing them. A partition has offsets
 * 10 to 99 by default, and the timestamp of a record is its offset in seconds.
 */
public final class FakeAdmin implements ClusterClient {
  /** The offsets of groups that do not use {@link FakeNode#committed}. */
  public final Map<String, List<Committed>> offsetsByGroup = new ConcurrentHashMap<>();

  /** The end offset of each partition, by topic. A negative value means that it is unavailable. */
  public final Map<String, Long> ends = new ConcurrentHashMap<>();

  /** The start offset of all partitions. */
  public volatile long start = 10;

  /** The number of offset lookups and offset fetches. */
  public final AtomicInteger reads = new AtomicInteger();

  /** The records that were produced. */
  public final List<RecordContent> written = new CopyOnWriteArrayList<>();

  private final FakeNode node;

  FakeAdmin(FakeNode node) {
    this.node = node;
  }

  public List<Committed> committed(String group) {
    return offsetsByGroup.getOrDefault(group, node.committed);
  }

  @Override
  @SuppressWarnings("unchecked") // each case returns the response type of its request
  public <R> R send(AdminRequest<R> request, long timeoutMs) {
    return (R)
        switch (request) {
          case AdminRequest.ListQueuedRecords _ -> {
            var record =
                new QueuedRecord(
                    "orders",
                    0,
                    11,
                    Optional.of("k"),
                    Optional.of(5L),
                    1,
                    QueuedRecord.Reason.BLOCKED,
                    Optional.of(9L),
                    Optional.of(10L),
                    Optional.empty(),
                    false);
            yield new AdminRequest.ListQueuedRecords.Response(
                List.of(record), List.of(), node.wallMs);
          }
          case PreviewChanges(List<ProposedChange> changes) ->
              new PreviewChanges.Response(
                  new Previewer(node, this, new Previewer.Startup(Map.of(), 0, true))
                      .preview(changes, new Sender("User:root", "", Access.ALL, Optional.empty())));
          case ClientAdminRequest.ListClients _ -> node.clients;
          case ExplainGroups _ -> ExplainGroups.Response.NONE;
          case AdminRequest.RemedyRecord _ -> new AdminRequest.RemedyRecord.Response();
          case AdminRequest.DescribeQueue(String group, _) ->
              new QueueReport(group, node.queue, Optional.of("dlq.orders"), node.wallMs);
          case AdminRequest.RedriveRecords(
                  String group,
                  String topic,
                  int index,
                  List<Long> offsets,
                  _) -> {
            record("redrive %s %s-%d %d", group, topic, index, offsets.getFirst());
            yield new AdminRequest.RedriveRecords.Response(1, List.of());
          }
          case AdminRequest.DescribeDeadRecords it ->
              DeadRecords.all(it.offsets(), DeadRecords.State.DEAD);
          case AdminRequest.ListDeletedTopics _ -> {
            var topic =
                new AdminRequest.ListDeletedTopics.Topic(FakeNode.topicId("old"), "old", 1, 5, 9);
            yield new AdminRequest.ListDeletedTopics.Response(List.of(topic), Optional.empty());
          }
          case AdminRequest.DescribeBalance _ -> {
            var reasons = List.of(BalanceReport.Reason.MANUAL);
            var move =
                new BalanceReport.Move("orders", 0, List.of(1, 2, 3), List.of(4, 2, 3), reasons);
            yield new BalanceReport(
                true,
                Map.of(),
                Map.of(1, new BalanceReport.Load(5L << 30, 1 << 20)),
                Collections.nCopies(node.plannedMoves, move),
                List.of(),
                node.outlook);
          }
          case RegistryRequest.ReadRegistry(RegistryQuery.ListSchemas _) ->
              new RegistryResponse.Page(List.of(), Optional.empty());
          default -> throw new Rejected("the fake does not support " + request);
        };
  }

  @Override
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // the API determines the type
  public <R extends ApiMessage> R send(NodeId to, ApiMessage request, int version, long timeoutMs) {
    return (R)
        switch (request) {
          case ListGroupsRequestData _ -> groups(to);
          case DescribeGroupsRequestData _ -> classicMembers();
          case ShareGroupDescribeRequestData _ -> shareMembers();
          case OffsetFetchRequestData it -> fetch(it);
          case ListOffsetsRequestData it -> offsets(it);
          case DescribeConfigsRequestData it -> settings(it.resources().getFirst().resourceType());
          default -> change(request);
        };
  }

  private ApiMessage groups(NodeId coordinator) {
    var response = new ListGroupsResponseData().setErrorCode(node.listingError.code());
    for (Group each : node.groups) {
      if (each.coordinator().equals(coordinator)) {
        response
            .groups()
            .add(
                new ListGroupsResponseData.ListedGroup()
                    .setGroupId(each.id())
                    .setGroupType(each.type())
                    .setGroupState(each.state())
                    .setProtocolType(each.protocol()));
      }
    }
    return response;
  }

  private ApiMessage classicMembers() {
    var group = new DescribeGroupsResponseData.DescribedGroup();
    for (Member each : node.members) {
      var assignment = new ConsumerProtocolAssignment();
      each.partitions()
          .forEach((topic, partitions) ->
              assignment
                  .assignedPartitions()
                  .add(
                      new ConsumerProtocolAssignment.TopicPartition()
                          .setTopic(topic)
                          .setPartitions(partitions)));
      group
          .members()
          .add(
              new DescribeGroupsResponseData.DescribedGroupMember()
                  .setMemberId(each.id())
                  .setClientId(each.client())
                  .setClientHost(each.host())
                  .setMemberAssignment(MessageUtil.toVersionPrefixedBytes((short) 0, assignment)));
    }
    return new DescribeGroupsResponseData().setGroups(List.of(group));
  }

  private ApiMessage shareMembers() {
    var group = new ShareGroupDescribeResponseData.DescribedGroup();
    for (Member each : node.members) {
      group
          .members()
          .add(
              new ShareGroupDescribeResponseData.Member()
                  .setMemberId(each.id())
                  .setClientId(each.client())
                  .setClientHost(each.host()));
    }
    return new ShareGroupDescribeResponseData().setGroups(List.of(group));
  }

  private ApiMessage fetch(OffsetFetchRequestData request) {
    reads.incrementAndGet();
    var response = new OffsetFetchResponseData();
    for (var requested : request.groups()) {
      var group =
          new OffsetFetchResponseData.OffsetFetchResponseGroup().setGroupId(requested.groupId());
      for (Committed each : committed(requested.groupId())) {
        var partition =
            new OffsetFetchResponseData.OffsetFetchResponsePartitions()
                .setPartitionIndex(each.partition())
                .setCommittedOffset(each.offset());
        group
            .topics()
            .add(
                new OffsetFetchResponseData.OffsetFetchResponseTopics()
                    .setName(each.topic())
                    .setPartitions(List.of(partition)));
      }
      response.groups().add(group);
    }
    return response;
  }

  private ApiMessage offsets(ListOffsetsRequestData request) {
    reads.incrementAndGet();
    var response = new ListOffsetsResponseData();
    for (var requested : request.topics()) {
      long end = ends.getOrDefault(requested.name(), 100L);
      var topic = new ListOffsetsResponseData.ListOffsetsTopicResponse().setName(requested.name());
      for (var each : requested.partitions()) {
        long found = Math.max(start, each.timestamp() / 1_000);
        topic
            .partitions()
            .add(
                new ListOffsetsResponseData.ListOffsetsPartitionResponse()
                    .setPartitionIndex(each.partitionIndex())
                    .setErrorCode(
                        (end < 0 ? WireError.NOT_LEADER_OR_FOLLOWER : WireError.NONE).code())
                    .setOffset(
                        each.timestamp() == ClusterReader.LATEST
                            ? end
                            : found < end || each.timestamp() == ClusterReader.EARLIEST
                                ? found
                                : -1));
      }
      response.topics().add(topic);
    }
    return response;
  }

  private static ApiMessage settings(byte type) {
    var result = new DescribeConfigsResponseData.DescribeConfigsResult();
    result.setConfigs(
        type == ConfigResource.Type.TOPIC.id()
            ? List.of(setting("retention.ms", "1000", 1))
            : List.of(
                setting("share.ordering", "key", 8),
                setting("consumer.session.timeout.ms", "1", 5)));
    return new DescribeConfigsResponseData().setResults(List.of(result));
  }

  private static DescribeConfigsResourceResult setting(String name, String value, int source) {
    return new DescribeConfigsResourceResult()
        .setName(name)
        .setValue(value)
        .setConfigSource((byte) source);
  }

  private ApiMessage change(ApiMessage request) {
    switch (request) {
      case ProduceRequestData it -> {
        return produce(it.topicData().iterator().next());
      }
      case CreateTopicsRequestData it -> {
        var topic = it.topics().iterator().next();
        Map<String, String> settings = new TreeMap<>();
        topic.configs().forEach(each -> settings.put(each.name(), each.value()));
        record(
            "create %s %d %d %s",
            topic.name(), topic.numPartitions(), topic.replicationFactor(), settings);
      }
      case DeleteTopicsRequestData it -> record("delete %s", it.topics().getFirst().name());
      case IncrementalAlterConfigsRequestData it -> {
        var resource = it.resources().iterator().next();
        var config = resource.configs().iterator().next();
        record(
            "configure %s %s %s",
            resource.resourceName(),
            config.name(),
            config.configOperation() == 0 ? config.value() : "unset");
      }
      case CreatePartitionsRequestData it ->
          it.topics().forEach(topic -> record("grow %s %d", topic.name(), topic.count()));
      case DeleteRecordsRequestData it -> {
        var topic = it.topics().getFirst();
        topic
            .partitions()
            .forEach(each ->
                record("truncate %s-%d %d", topic.name(), each.partitionIndex(), each.offset()));
      }
      case AlterPartitionReassignmentsRequestData it -> {
        var partition = it.topics().getFirst().partitions().getFirst();
        record("reassign %d %s", partition.partitionIndex(), partition.replicas());
      }
      case OffsetCommitRequestData it -> {
        for (var topic : it.topics()) {
          for (var each : topic.partitions()) {
            remove(it.groupId(), topic.name(), each.partitionIndex())
                .add(new Committed(topic.name(), each.partitionIndex(), each.committedOffset()));
          }
        }
      }
      case OffsetDeleteRequestData it -> {
        for (var topic : it.topics()) {
          topic
              .partitions()
              .forEach(each -> remove(it.groupId(), topic.name(), each.partitionIndex()));
        }
      }
      case DeleteGroupsRequestData it -> record("delete group %s", it.groupsNames().getFirst());
      default -> throw new AssertionError("unexpected request " + request);
    }
    return success(request);
  }

  /** Returns a response without errors, with the one result that the console reads. */
  private static ApiMessage success(ApiMessage request) {
    ApiMessage response = ApiKeys.forId(request.apiKey()).messageType.newResponse();
    switch (response) {
      case CreateTopicsResponseData it ->
          it.topics().add(new CreateTopicsResponseData.CreatableTopicResult());
      case DeleteTopicsResponseData it ->
          it.responses().add(new DeleteTopicsResponseData.DeletableTopicResult());
      case IncrementalAlterConfigsResponseData it ->
          it.responses()
              .add(new IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse());
      case CreatePartitionsResponseData it ->
          it.results().add(new CreatePartitionsResponseData.CreatePartitionsTopicResult());
      case DeleteRecordsResponseData it ->
          it.topics().add(new DeleteRecordsResponseData.DeleteRecordsTopicResult());
      case DeleteGroupsResponseData it ->
          it.results().add(new DeleteGroupsResponseData.DeletableGroupResult());
      case AlterPartitionReassignmentsResponseData it -> {
        var topic = new AlterPartitionReassignmentsResponseData.ReassignableTopicResponse();
        topic
            .partitions()
            .add(new AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse());
        it.responses().add(topic);
      }
      default -> {}
    }
    return response;
  }

  private ApiMessage produce(ProduceRequestData.TopicProduceData topic) {
    var data = topic.partitionData().getFirst();
    for (var each : MemoryRecords.readableRecords(WireRecords.of(data).orElseThrow()).records()) {
      var content =
          new RecordContent(
              Optional.ofNullable(each.key()),
              Optional.ofNullable(each.value()),
              Stream.of(each.headers())
                  .map(it ->
                      new RecordContent.Header(
                          it.key(), Optional.ofNullable(it.value()).map(ByteBuffer::wrap)))
                  .toList());
      written.add(content);
      record("write %s %s %s", topic.name(), text(content.key()), text(content.value()));
    }
    var result = new ProduceResponseData.PartitionProduceResponse().setBaseOffset(7);
    var response = new ProduceResponseData();
    response
        .responses()
        .add(
            new ProduceResponseData.TopicProduceResponse()
                .setName(topic.name())
                .setPartitionResponses(List.of(result)));
    return response;
  }

  private static String text(Optional<ByteBuffer> bytes) {
    return bytes.map(it -> StandardCharsets.UTF_8.decode(it.duplicate()).toString()).orElse("-");
  }

  /** Removes a committed offset, and returns the group's mutable list of the others. */
  private List<Committed> remove(String group, String topic, int partition) {
    List<Committed> remaining = new ArrayList<>(committed(group));
    remaining.removeIf(each -> each.topic().equals(topic) && each.partition() == partition);
    offsetsByGroup.put(group, remaining);
    return remaining;
  }

  @SuppressWarnings("AnnotateFormatMethod")
  private void record(String format, Object... values) {
    node.operations.add(format.formatted(values));
  }
}
