package io.dure.server;

import static io.dure.server.InProcessClusterClient.CHANGE_TIMEOUT_MS;
import static io.dure.server.InProcessClusterClient.READ_TIMEOUT_MS;
import static io.dure.server.InProcessClusterClient.byTopic;
import static io.dure.server.InProcessClusterClient.check;

import io.dure.base.NodeId;
import io.dure.console.node.ClusterClient.Rejected;
import io.dure.console.node.TopicAdmin;
import io.dure.metadata.ClusterImage;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Sends the console's requests about existing topics. Calls block. Thread-safe. */
record InProcessTopicAdmin(InProcessClusterClient client, NodeId self, Supplier<ClusterImage> image)
    implements TopicAdmin {
  private static final int MAX_PARTITIONS_PER_LOOKUP = 1_000;
  private static final long RESPONSE_TIMEOUT_MS = CHANGE_TIMEOUT_MS + READ_TIMEOUT_MS;

  // The operations of IncrementalAlterConfigs.
  private static final byte SET = 0;
  private static final byte DELETE = 1;

  @Override
  public Map<TopicPartition, Long> offsets(
      Collection<TopicPartition> partitions, long timestampMs) {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    byLeader(partitions)
        .forEach((leader, led) -> {
          try {
            for (int i = 0; i < led.size(); i += MAX_PARTITIONS_PER_LOOKUP) {
              var batch = led.subList(i, Math.min(led.size(), i + MAX_PARTITIONS_PER_LOOKUP));
              offsets.putAll(lookUp(leader, batch, timestampMs));
            }
          } catch (Rejected _) {
            // The leader did not respond, so its remaining partitions are omitted.
          }
        });
    return offsets;
  }

  private Map<TopicPartition, Long> lookUp(
      NodeId leader, List<TopicPartition> partitions, long timestampMs) {
    var request = new ListOffsetsRequestData().setReplicaId(-1);
    for (var ofTopic : byTopic(partitions).entrySet()) {
      var topic = new ListOffsetsTopic().setName(ofTopic.getKey());
      for (TopicPartition each : ofTopic.getValue()) {
        var partition = new ListOffsetsPartition().setPartitionIndex(each.partition());
        topic.partitions().add(partition.setTimestamp(timestampMs));
      }
      request.topics().add(topic);
    }
    ListOffsetsResponseData response =
        client.send(leader, ApiKeys.LIST_OFFSETS, 7, request, READ_TIMEOUT_MS);
    Map<TopicPartition, Long> offsets = new HashMap<>();
    for (var topic : response.topics()) {
      for (var each : topic.partitions()) {
        if (each.errorCode() == WireError.NONE.code()) {
          offsets.put(new TopicPartition(topic.name(), each.partitionIndex()), each.offset());
        }
      }
    }
    return offsets;
  }

  /** Groups partitions by leader. Partitions that do not exist or have no leader are omitted. */
  private Map<NodeId, List<TopicPartition>> byLeader(Collection<TopicPartition> partitions) {
    ClusterImage now = image.get();
    Map<NodeId, List<TopicPartition>> byLeader = new HashMap<>();
    for (TopicPartition each : partitions) {
      now.topic(each.topic())
          .filter(topic -> each.partition() < topic.partitions().size())
          .flatMap(topic -> topic.partitions().get(each.partition()).leader())
          .ifPresent(leader -> byLeader.computeIfAbsent(leader, _ -> new ArrayList<>()).add(each));
    }
    return byLeader;
  }

  @Override
  public void configure(String topic, String key, Optional<String> value) {
    var resource =
        new AlterConfigsResource()
            .setResourceType(InProcessClusterClient.TOPIC)
            .setResourceName(topic);
    var config = new AlterableConfig().setName(key).setValue(value.orElse(null));
    resource.configs().add(config.setConfigOperation(value.isPresent() ? SET : DELETE));
    var request = new IncrementalAlterConfigsRequestData();
    request.resources().add(resource);
    IncrementalAlterConfigsResponseData response =
        client.send(self, ApiKeys.INCREMENTAL_ALTER_CONFIGS, 1, request, RESPONSE_TIMEOUT_MS);
    var result = response.responses().getFirst();
    check(result.errorCode(), result.errorMessage(), topic);
  }

  @Override
  public void addPartitions(String topic, int count) {
    var request = new CreatePartitionsRequestData().setTimeoutMs(CHANGE_TIMEOUT_MS);
    request
        .topics()
        .add(new CreatePartitionsTopic().setName(topic).setCount(count).setAssignments(null));
    CreatePartitionsResponseData response =
        client.send(self, ApiKeys.CREATE_PARTITIONS, 3, request, RESPONSE_TIMEOUT_MS);
    var result = response.results().getFirst();
    check(result.errorCode(), result.errorMessage(), topic);
  }

  @Override
  public void deleteRecords(Map<TopicPartition, Long> offsets) {
    Map<NodeId, List<TopicPartition>> byLeader = byLeader(offsets.keySet());
    if (byLeader.values().stream().mapToInt(List::size).sum() < offsets.size()) {
      throw new Rejected("no records were deleted because a partition has no leader; try again");
    }
    byLeader.forEach((leader, led) -> deleteRecords(leader, led, offsets));
  }

  private void deleteRecords(
      NodeId leader, List<TopicPartition> led, Map<TopicPartition, Long> offsets) {
    var request = new DeleteRecordsRequestData().setTimeoutMs(CHANGE_TIMEOUT_MS);
    for (var ofTopic : byTopic(led).entrySet()) {
      var topic = new DeleteRecordsTopic().setName(ofTopic.getKey());
      for (TopicPartition each : ofTopic.getValue()) {
        var partition = new DeleteRecordsPartition().setPartitionIndex(each.partition());
        topic.partitions().add(partition.setOffset(offsets.getOrDefault(each, 0L)));
      }
      request.topics().add(topic);
    }
    DeleteRecordsResponseData response =
        client.send(leader, ApiKeys.DELETE_RECORDS, 2, request, RESPONSE_TIMEOUT_MS);
    for (var topic : response.topics()) {
      for (var each : topic.partitions()) {
        WireError error = WireError.of(each.errorCode());
        check(
            error.code(),
            error == WireError.POLICY_VIOLATION
                ? "records can be deleted only if cleanup.policy includes delete"
                : error.describe(null) + "; records of other partitions may have been deleted",
            topic.name() + "-" + each.partitionIndex());
      }
    }
  }

  @Override
  public void reassign(TopicPartition partition, List<NodeId> replicas) {
    var target =
        new ReassignablePartition()
            .setPartitionIndex(partition.partition())
            .setReplicas(replicas.stream().map(NodeId::value).toList());
    var topic = new ReassignableTopic().setName(partition.topic()).setPartitions(List.of(target));
    var request =
        new AlterPartitionReassignmentsRequestData()
            .setTimeoutMs(CHANGE_TIMEOUT_MS)
            .setTopics(List.of(topic));
    AlterPartitionReassignmentsResponseData response =
        client.send(self, ApiKeys.ALTER_PARTITION_REASSIGNMENTS, 0, request, RESPONSE_TIMEOUT_MS);
    String name = partition.topic() + "-" + partition.partition();
    check(response.errorCode(), response.errorMessage(), name);
    var result = response.responses().getFirst().partitions().getFirst();
    check(result.errorCode(), result.errorMessage(), name);
  }
}
