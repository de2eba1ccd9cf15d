package io.dure.broker;

import static io.dure.broker.RightsScene.TOPIC;

import io.dure.broker.request.Ids;
import io.dure.broker.request.Right;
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

/** The rights that requests about topics need. */
final class TopicRights {
  private static final String MISSING = "missing";
  private static final WireError REFUSED = WireError.TOPIC_AUTHORIZATION_FAILED;
  private static final Map<Right, WireError> CREATE_ANY =
      Map.of(Right.onCluster(AclOperation.CREATE), REFUSED);

  private TopicRights() {}

  private static Right on(String topic, AclOperation operation) {
    return new Right(operation, ResourceType.TOPIC, topic);
  }

  static List<RightsRule> rules() {
    Right describe = on(TOPIC, AclOperation.DESCRIBE);
    return List.of(
        RightsRule.of(
            ApiKeys.METADATA, 12, "of a topic", _ -> metadata(TOPIC), Map.of(describe, REFUSED)),
        RightsRule.of(
                ApiKeys.METADATA,
                12,
                "of all topics",
                _ -> new MetadataRequestData().setTopics(null),
                Map.of(describe, WireError.NONE))
            .hiding(TOPIC),
        RightsRule.of(
            ApiKeys.METADATA,
            12,
            "that creates a topic",
            _ -> metadata(MISSING),
            Map.of(
                on(MISSING, AclOperation.DESCRIBE),
                REFUSED,
                on(MISSING, AclOperation.CREATE),
                REFUSED)),
        RightsRule.of(
            ApiKeys.METADATA,
            12,
            "that creates a topic, with a right on the cluster",
            _ -> metadata(MISSING),
            Map.of(
                on(MISSING, AclOperation.DESCRIBE),
                REFUSED,
                Right.onCluster(AclOperation.CREATE),
                REFUSED)),
        RightsRule.of(
            ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
            0,
            "of a topic",
            _ -> partitions().setTopics(List.of(new TopicRequest().setName(TOPIC))),
            Map.of(describe, REFUSED)),
        RightsRule.of(
                ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
                0,
                "of all topics",
                _ -> partitions(),
                Map.of(describe, WireError.NONE))
            .hiding(TOPIC),
        RightsRule.of(
            ApiKeys.CREATE_TOPICS,
            7,
            "",
            _ -> create(),
            Map.of(on(MISSING, AclOperation.CREATE), REFUSED)),
        RightsRule.of(
            ApiKeys.CREATE_TOPICS, 7, "with a right on the cluster", _ -> create(), CREATE_ANY),
        RightsRule.of(
            ApiKeys.DELETE_TOPICS,
            6,
            "by name",
            _ -> delete(new DeleteTopicState().setName(TOPIC)),
            Map.of(describe, REFUSED, on(TOPIC, AclOperation.DELETE), REFUSED)),
        RightsRule.of(
            ApiKeys.DELETE_TOPICS,
            6,
            "by id",
            scene -> delete(new DeleteTopicState().setName(null).setTopicId(Ids.wire(scene.topic))),
            Map.of(on(TOPIC, AclOperation.DELETE), REFUSED)),
        RightsRule.of(
            ApiKeys.DELETE_TOPICS,
            6,
            "with a right on the cluster",
            _ -> delete(new DeleteTopicState().setName(TOPIC)),
            Map.of(Right.onCluster(AclOperation.DELETE), REFUSED)),
        RightsRule.of(
            ApiKeys.CREATE_PARTITIONS,
            3,
            "",
            _ -> grow(),
            Map.of(on(TOPIC, AclOperation.ALTER), REFUSED)));
  }

  private static MetadataRequestData metadata(String topic) {
    return new MetadataRequestData().setTopics(List.of(new MetadataRequestTopic().setName(topic)));
  }

  private static DescribeTopicPartitionsRequestData partitions() {
    return new DescribeTopicPartitionsRequestData().setResponsePartitionLimit(100);
  }

  private static CreateTopicsRequestData create() {
    var request = new CreateTopicsRequestData();
    request.topics().add(new CreatableTopic().setName(MISSING));
    return request;
  }

  private static DeleteTopicsRequestData delete(DeleteTopicState topic) {
    return new DeleteTopicsRequestData().setTopics(new ArrayList<>(List.of(topic)));
  }

  private static CreatePartitionsRequestData grow() {
    var request = new CreatePartitionsRequestData();
    request
        .topics()
        .add(new CreatePartitionsTopic().setName(TOPIC).setCount(3).setAssignments(null));
    return request;
  }
}
