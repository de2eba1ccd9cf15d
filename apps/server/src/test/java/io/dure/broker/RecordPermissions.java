package io.dure.broker;

import static io.dure.broker.AuthorizationFixture.TOPIC;
import static io.dure.broker.AuthorizationFixture.TRANSACTIONAL_ID;

import io.dure.broker.request.ResourcePermission;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** The permissions required by requests for records and log offsets. */
final class RecordPermissions {
  private static final WireError TOPIC_DENIED = WireError.TOPIC_AUTHORIZATION_FAILED;
  private static final SimpleRecord RECORD = new SimpleRecord("v".getBytes());

  private RecordPermissions() {}

  private static ResourcePermission topic(AclOperation operation) {
    return new ResourcePermission(operation, ResourceType.TOPIC, TOPIC);
  }

  static List<PermissionsRule> rules() {
    return List.of(
        PermissionsRule.of(
            ApiKeys.PRODUCE,
            12,
            "",
            _ -> produce(MemoryRecords.withRecords(Compression.NONE, RECORD)),
            Map.of(topic(AclOperation.WRITE), TOPIC_DENIED)),
        PermissionsRule.of(
            ApiKeys.PRODUCE,
            12,
            "transactional",
            _ ->
                produce(
                        MemoryRecords.withTransactionalRecords(
                            Compression.NONE, 7, (short) 0, 0, RECORD))
                    .setTransactionalId(TRANSACTIONAL_ID),
            Map.of(
                topic(AclOperation.WRITE),
                TOPIC_DENIED,
                new ResourcePermission(
                    AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, TRANSACTIONAL_ID),
                WireError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED)),
        PermissionsRule.of(
            ApiKeys.FETCH, 12, "", _ -> fetch(), Map.of(topic(AclOperation.READ), TOPIC_DENIED)),
        PermissionsRule.of(
            ApiKeys.LIST_OFFSETS,
            11,
            "",
            _ -> listOffsets(),
            Map.of(topic(AclOperation.DESCRIBE), TOPIC_DENIED)),
        PermissionsRule.of(
            ApiKeys.OFFSET_FOR_LEADER_EPOCH,
            4,
            "from a consumer",
            _ -> endOfEpoch(),
            Map.of(topic(AclOperation.DESCRIBE), TOPIC_DENIED)),
        PermissionsRule.of(
            ApiKeys.OFFSET_FOR_LEADER_EPOCH,
            4,
            "from a broker",
            _ -> endOfEpoch(),
            Map.of(ResourcePermission.onCluster(AclOperation.CLUSTER_ACTION), TOPIC_DENIED)),
        PermissionsRule.of(
            ApiKeys.DELETE_RECORDS,
            2,
            "",
            _ -> deleteRecords(),
            Map.of(topic(AclOperation.DELETE), TOPIC_DENIED)));
  }

  private static ProduceRequestData produce(MemoryRecords batch) {
    var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(1_000);
    request
        .topicData()
        .add(
            new TopicProduceData()
                .setName(TOPIC)
                .setPartitionData(
                    List.of(new PartitionProduceData().setIndex(0).setRecords(batch))));
    return request;
  }

  private static FetchRequestData fetch() {
    // Fetch at the log end offset, because the test cannot parse records sent directly from a file.
    var partition =
        new FetchPartition().setPartition(0).setFetchOffset(5).setPartitionMaxBytes(1_000);
    return new FetchRequestData()
        .setMaxBytes(1_000)
        .setTopics(List.of(new FetchTopic().setTopic(TOPIC).setPartitions(List.of(partition))));
  }

  private static ListOffsetsRequestData listOffsets() {
    var partition = new ListOffsetsPartition().setPartitionIndex(0).setTimestamp(-1);
    return new ListOffsetsRequestData()
        .setReplicaId(-1)
        .setTopics(
            List.of(new ListOffsetsTopic().setName(TOPIC).setPartitions(List.of(partition))));
  }

  private static OffsetForLeaderEpochRequestData endOfEpoch() {
    var request = new OffsetForLeaderEpochRequestData().setReplicaId(-1);
    request
        .topics()
        .add(
            new OffsetForLeaderTopic()
                .setTopic(TOPIC)
                .setPartitions(
                    List.of(new OffsetForLeaderPartition().setPartition(0).setLeaderEpoch(5))));
    return request;
  }

  private static DeleteRecordsRequestData deleteRecords() {
    var partition = new DeleteRecordsPartition().setPartitionIndex(0).setOffset(1);
    return new DeleteRecordsRequestData()
        .setTimeoutMs(1_000)
        .setTopics(
            List.of(new DeleteRecordsTopic().setName(TOPIC).setPartitions(List.of(partition))));
  }
}
