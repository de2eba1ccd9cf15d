package io.dure.broker;

import static io.dure.broker.AuthorizationFixture.TOPIC;

import io.dure.broker.request.Ids;
import io.dure.broker.request.ResourcePermission;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;

/** The permissions required by topic requests. */
final class TopicPermissions {
  private static final String MISSING = "missing";
  private static final WireError DENIED = WireError.TOPIC_AUTHORIZATION_FAILED;
  private static final Map<ResourcePermission, WireError> CREATE_ANY =
      Map.of(ResourcePermission.onCluster(AclOperation.CREATE), DENIED);

  private TopicPermissions() {}

  private static ResourcePermission on(String topic, AclOperation operation) {
    return new ResourcePermission(operation, ResourceType.TOPIC, topic);
  }

  static List<PermissionsRule> rules() {
    ResourcePermission describe = on(TOPIC, AclOperation.DESCRIBE);
    return List.of(
        PermissionsRule.of(
            ApiKeys.METADATA, 12, "named topics", _ -> metadata(TOPIC), Map.of(describe, DENIED)),
        PermissionsRule.of(
                ApiKeys.METADATA,
                12,
                "all topics",
                _ -> new MetadataRequestData().setTopics(null),
                Map.of(describe, WireError.NONE))
            .hiding(TOPIC),
        PermissionsRule.of(
            ApiKeys.METADATA,
            12,
            "auto-creation, with a topic ACL",
            _ -> metadata(MISSING),
            Map.of(
                on(MISSING, AclOperation.DESCRIBE),
                DENIED,
                on(MISSING, AclOperation.CREATE),
                DENIED)),
        PermissionsRule.of(
            ApiKeys.METADATA,
            12,
            "auto-creation, with a cluster ACL",
            _ -> metadata(MISSING),
            Map.of(
                on(MISSING, AclOperation.DESCRIBE),
                DENIED,
                ResourcePermission.onCluster(AclOperation.CREATE),
                DENIED)),
        PermissionsRule.of(
            ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
            0,
            "named topics",
            _ -> partitions().setTopics(List.of(new TopicRequest().setName(TOPIC))),
            Map.of(describe, DENIED)),
        PermissionsRule.of(
                ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
                0,
                "all topics",
                _ -> partitions(),
                Map.of(describe, WireError.NONE))
            .hiding(TOPIC),
        PermissionsRule.of(
            ApiKeys.CREATE_TOPICS,
            7,
            "",
            _ -> create(),
            Map.of(on(MISSING, AclOperation.CREATE), DENIED)),
        PermissionsRule.of(
            ApiKeys.CREATE_TOPICS, 7, "with a cluster ACL", _ -> create(), CREATE_ANY),
        PermissionsRule.of(
            ApiKeys.DELETE_TOPICS,
            6,
            "by name",
            _ -> delete(new DeleteTopicState().setName(TOPIC)),
            Map.of(describe, DENIED, on(TOPIC, AclOperation.DELETE), DENIED)),
        PermissionsRule.of(
            ApiKeys.DELETE_TOPICS,
            6,
            "by ID",
            scene -> delete(new DeleteTopicState().setName(null).setTopicId(Ids.wire(scene.topic))),
            Map.of(on(TOPIC, AclOperation.DELETE), DENIED)),
        PermissionsRule.of(
            ApiKeys.DELETE_TOPICS,
            6,
            "with a cluster ACL",
            _ -> delete(new DeleteTopicState().setName(TOPIC)),
            Map.of(ResourcePermission.onCluster(AclOperation.DELETE), DENIED)),
        PermissionsRule.of(
            ApiKeys.CREATE_PARTITIONS,
            3,
            "",
            _ -> createPartitions(),
            Map.of(on(TOPIC, AclOperation.ALTER), DENIED)));
  }

  private static MetadataRequestData metadata(String topic) {
    return new MetadataRequestData().setTopics(List.of(new MetadataRequestTopic().setName(topic)));
  }

  private static DescribeTopicPartitionsRequestData partitions() {
    return new DescribeTopicPartitionsRequestData().setResponsePartitionLimit(100);
  }

  private static CreateTopicsRequestData create() {
    var request = new CreateTopicsRequestData();
    request
        .topics()
        .add(
            new CreatableTopic()
                .setName(MISSING)
                .setNumPartitions(1)
                .setReplicationFactor((short) 1));
    return request;
  }

  private static DeleteTopicsRequestData delete(DeleteTopicState topic) {
    return new DeleteTopicsRequestData().setTopics(new ArrayList<>(List.of(topic)));
  }

  private static CreatePartitionsRequestData createPartitions() {
    var request = new CreatePartitionsRequestData();
    request
        .topics()
        .add(new CreatePartitionsTopic().setName(TOPIC).setCount(3).setAssignments(null));
    return request;
  }
}
