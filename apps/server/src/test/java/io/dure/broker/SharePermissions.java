package io.dure.broker;

import static io.dure.broker.AuthorizationFixture.GROUP;
import static io.dure.broker.AuthorizationFixture.TOPIC;
import static io.dure.broker.GroupPermissions.group;
import static io.dure.broker.GroupPermissions.topic;

import io.dure.broker.request.Ids;
import io.dure.broker.request.ResourcePermission;
import io.dure.security.AclOperation;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgePartition;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgeTopic;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/** The permissions required by the requests of share groups. */
final class SharePermissions {
  private static final ResourcePermission READ = group(AclOperation.READ);
  private static final ResourcePermission DESCRIBE = group(AclOperation.DESCRIBE);
  private static final ResourcePermission DELETE = group(AclOperation.DELETE);
  private static final ResourcePermission READ_TOPIC = topic(AclOperation.READ);
  private static final ResourcePermission DESCRIBE_TOPIC = topic(AclOperation.DESCRIBE);

  private static final WireError GROUP_DENIED = WireError.GROUP_AUTHORIZATION_FAILED;
  private static final WireError TOPIC_DENIED = WireError.TOPIC_AUTHORIZATION_FAILED;

  private static final String MEMBER = "the-member";

  private SharePermissions() {}

  static List<PermissionsRule> rules() {
    return List.of(
        PermissionsRule.of(
            ApiKeys.SHARE_GROUP_HEARTBEAT,
            1,
            "",
            _ -> join(),
            Map.of(READ, GROUP_DENIED, DESCRIBE_TOPIC, TOPIC_DENIED)),
        PermissionsRule.of(
                ApiKeys.SHARE_GROUP_DESCRIBE,
                1,
                "",
                fixture -> {
                  fixture.call(ApiKeys.SHARE_GROUP_HEARTBEAT, 1, join());
                  return new ShareGroupDescribeRequestData().setGroupIds(List.of(GROUP));
                },
                Map.of(DESCRIBE, GROUP_DENIED, DESCRIBE_TOPIC, TOPIC_DENIED))
            .hiding(MEMBER),
        PermissionsRule.of(
            ApiKeys.SHARE_FETCH,
            2,
            "",
            SharePermissions::fetch,
            Map.of(READ, GROUP_DENIED, READ_TOPIC, TOPIC_DENIED)),
        PermissionsRule.of(
            ApiKeys.SHARE_ACKNOWLEDGE,
            2,
            "",
            SharePermissions::acknowledge,
            Map.of(READ, GROUP_DENIED, READ_TOPIC, TOPIC_DENIED)),
        PermissionsRule.of(
            ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
            1,
            "selected topics",
            _ ->
                describeOffsets(
                    List.of(
                        new DescribeShareGroupOffsetsRequestTopic()
                            .setTopicName(TOPIC)
                            .setPartitions(List.of(0)))),
            Map.of(DESCRIBE, GROUP_DENIED, DESCRIBE_TOPIC, TOPIC_DENIED)),
        PermissionsRule.of(
                ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
                1,
                "all topics",
                fixture -> {
                  fixture.call(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, 0, alterOffsets());
                  return describeOffsets(null);
                },
                Map.of(DESCRIBE, GROUP_DENIED, DESCRIBE_TOPIC, WireError.NONE))
            .hiding(TOPIC),
        PermissionsRule.of(
            ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
            0,
            "",
            fixture -> {
              // As in Kafka, READ on the group suffices to create it.
              fixture.call(
                  ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
                  0,
                  alterOffsets().setTopics(new AlterShareGroupOffsetsRequestData().topics()));
              return alterOffsets();
            },
            Map.of(READ, GROUP_DENIED, READ_TOPIC, TOPIC_DENIED)),
        PermissionsRule.of(
            ApiKeys.DELETE_SHARE_GROUP_OFFSETS,
            0,
            "",
            fixture -> {
              fixture.call(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, 0, alterOffsets());
              return new DeleteShareGroupOffsetsRequestData()
                  .setGroupId(GROUP)
                  .setTopics(
                      List.of(new DeleteShareGroupOffsetsRequestTopic().setTopicName(TOPIC)));
            },
            Map.of(DELETE, GROUP_DENIED, READ_TOPIC, TOPIC_DENIED)));
  }

  private static ShareGroupHeartbeatRequestData join() {
    return new ShareGroupHeartbeatRequestData()
        .setGroupId(GROUP)
        .setMemberId(MEMBER)
        .setSubscribedTopicNames(List.of(TOPIC));
  }

  private static ShareFetchRequestData openSession() {
    return new ShareFetchRequestData()
        .setGroupId(GROUP)
        .setMemberId(MEMBER)
        .setMaxRecords(1)
        .setBatchSize(1);
  }

  private static ShareFetchRequestData fetch(AuthorizationFixture fixture) {
    var topic = new ShareFetchRequestData.FetchTopic().setTopicId(Ids.wire(fixture.topic));
    topic.partitions().add(new ShareFetchRequestData.FetchPartition().setPartitionIndex(1));
    ShareFetchRequestData request = openSession();
    request.topics().add(topic);
    return request;
  }

  private static ShareAcknowledgeRequestData acknowledge(AuthorizationFixture fixture) {
    fixture.call(ApiKeys.SHARE_FETCH, 2, openSession());
    var accept =
        new ShareAcknowledgeRequestData.AcknowledgementBatch()
            .setAcknowledgeTypes(List.of((byte) 1));
    var topic = new AcknowledgeTopic().setTopicId(Ids.wire(fixture.topic));
    topic
        .partitions()
        .add(
            new AcknowledgePartition()
                .setPartitionIndex(1)
                .setAcknowledgementBatches(List.of(accept)));
    var request =
        new ShareAcknowledgeRequestData()
            .setGroupId(GROUP)
            .setMemberId(MEMBER)
            .setShareSessionEpoch(1);
    request.topics().add(topic);
    return request;
  }

  private static DescribeShareGroupOffsetsRequestData describeOffsets(
      @Nullable List<DescribeShareGroupOffsetsRequestTopic> topics) {
    return new DescribeShareGroupOffsetsRequestData()
        .setGroups(
            List.of(
                new DescribeShareGroupOffsetsRequestGroup().setGroupId(GROUP).setTopics(topics)));
  }

  static AlterShareGroupOffsetsRequestData alterOffsets() {
    var request = new AlterShareGroupOffsetsRequestData().setGroupId(GROUP);
    request
        .topics()
        .add(
            new AlterShareGroupOffsetsRequestTopic()
                .setTopicName(TOPIC)
                .setPartitions(List.of(new AlterShareGroupOffsetsRequestPartition())));
    return request;
  }
}
