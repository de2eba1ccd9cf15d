package io.dure.broker;

import static io.dure.broker.AuthorizationFixture.GROUP;
import static io.dure.broker.AuthorizationFixture.TOPIC;
import static io.dure.broker.AuthorizationFixture.TRANSACTIONAL_ID;

import io.dure.broker.request.Ids;
import io.dure.broker.request.ResourcePermission;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/** The permissions required by group and offset requests. */
final class GroupPermissions {
  private static final ResourcePermission READ = group(AclOperation.READ);
  private static final ResourcePermission DESCRIBE = group(AclOperation.DESCRIBE);
  private static final ResourcePermission DELETE = group(AclOperation.DELETE);
  private static final ResourcePermission READ_TOPIC = topic(AclOperation.READ);
  private static final ResourcePermission DESCRIBE_TOPIC = topic(AclOperation.DESCRIBE);

  private static final WireError GROUP_DENIED = WireError.GROUP_AUTHORIZATION_FAILED;
  private static final WireError TOPIC_DENIED = WireError.TOPIC_AUTHORIZATION_FAILED;
  private static final WireError TRANSACTIONAL_ID_DENIED =
      WireError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;

  private GroupPermissions() {}

  static ResourcePermission group(AclOperation operation) {
    return new ResourcePermission(operation, ResourceType.GROUP, GROUP);
  }

  static ResourcePermission topic(AclOperation operation) {
    return new ResourcePermission(operation, ResourceType.TOPIC, TOPIC);
  }

  static ResourcePermission transaction(AclOperation operation) {
    return new ResourcePermission(operation, ResourceType.TRANSACTIONAL_ID, TRANSACTIONAL_ID);
  }

  static List<PermissionsRule> rules() {
    return List.of(
        PermissionsRule.of(
            ApiKeys.FIND_COORDINATOR,
            6,
            "group",
            _ -> new FindCoordinatorRequestData().setCoordinatorKeys(List.of(GROUP)),
            Map.of(DESCRIBE, GROUP_DENIED)),
        PermissionsRule.of(
            ApiKeys.FIND_COORDINATOR,
            3,
            "transactional ID",
            _ -> new FindCoordinatorRequestData().setKeyType((byte) 1).setKey(TRANSACTIONAL_ID),
            Map.of(transaction(AclOperation.DESCRIBE), TRANSACTIONAL_ID_DENIED)),
        PermissionsRule.of(ApiKeys.JOIN_GROUP, 9, "", _ -> join(), Map.of(READ, GROUP_DENIED)),
        PermissionsRule.of(
            ApiKeys.SYNC_GROUP,
            5,
            "",
            _ ->
                new SyncGroupRequestData()
                    .setGroupId(GROUP)
                    .setProtocolType("consumer")
                    .setProtocolName("range"),
            Map.of(READ, GROUP_DENIED)),
        PermissionsRule.of(
            ApiKeys.HEARTBEAT,
            4,
            "",
            _ -> new HeartbeatRequestData().setGroupId(GROUP),
            Map.of(READ, GROUP_DENIED)),
        PermissionsRule.of(
            ApiKeys.LEAVE_GROUP,
            5,
            "",
            _ -> new LeaveGroupRequestData().setGroupId(GROUP),
            Map.of(READ, GROUP_DENIED)),
        PermissionsRule.of(
            ApiKeys.CONSUMER_GROUP_HEARTBEAT,
            1,
            "",
            _ -> consumerHeartbeat(),
            Map.of(READ, GROUP_DENIED, DESCRIBE_TOPIC, TOPIC_DENIED)),
        PermissionsRule.of(
            ApiKeys.CONSUMER_GROUP_DESCRIBE,
            1,
            "",
            fixture -> {
              fixture.call(ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1, consumerHeartbeat());
              return new ConsumerGroupDescribeRequestData().setGroupIds(List.of(GROUP));
            },
            Map.of(DESCRIBE, GROUP_DENIED, DESCRIBE_TOPIC, TOPIC_DENIED)),
        PermissionsRule.of(
            ApiKeys.DESCRIBE_GROUPS,
            6,
            "",
            _ -> new DescribeGroupsRequestData().setGroups(List.of(GROUP)),
            Map.of(DESCRIBE, GROUP_DENIED)),
        listGroups("with a group ACL", DESCRIBE),
        listGroups("with a cluster ACL", ResourcePermission.onCluster(AclOperation.DESCRIBE)),
        PermissionsRule.of(
            ApiKeys.DELETE_GROUPS,
            3,
            "",
            fixture -> {
              fixture.call(ApiKeys.OFFSET_COMMIT, 10, commit(fixture));
              return new DeleteGroupsRequestData().setGroupsNames(List.of(GROUP));
            },
            Map.of(DELETE, GROUP_DENIED)),
        PermissionsRule.of(
            ApiKeys.OFFSET_COMMIT,
            10,
            "",
            GroupPermissions::commit,
            Map.of(READ, GROUP_DENIED, READ_TOPIC, TOPIC_DENIED)),
        PermissionsRule.of(
            ApiKeys.TXN_OFFSET_COMMIT,
            5,
            "",
            _ -> commitInTransaction(),
            Map.of(
                transaction(AclOperation.WRITE),
                TRANSACTIONAL_ID_DENIED,
                READ,
                GROUP_DENIED,
                READ_TOPIC,
                TOPIC_DENIED)),
        PermissionsRule.of(
            ApiKeys.OFFSET_FETCH,
            9,
            "named topics",
            _ ->
                fetch(
                    List.of(
                        new OffsetFetchRequestTopics()
                            .setName(TOPIC)
                            .setPartitionIndexes(List.of(0)))),
            Map.of(DESCRIBE, GROUP_DENIED, DESCRIBE_TOPIC, TOPIC_DENIED)),
        PermissionsRule.of(
                ApiKeys.OFFSET_FETCH,
                9,
                "all topics",
                fixture -> {
                  fixture.call(ApiKeys.OFFSET_COMMIT, 10, commit(fixture));
                  return fetch(null);
                },
                Map.of(DESCRIBE, GROUP_DENIED, DESCRIBE_TOPIC, WireError.NONE))
            .hiding(TOPIC),
        PermissionsRule.of(
            ApiKeys.OFFSET_DELETE,
            0,
            "",
            fixture -> {
              fixture.call(ApiKeys.OFFSET_COMMIT, 10, commit(fixture));
              return delete();
            },
            Map.of(DELETE, GROUP_DENIED, READ_TOPIC, TOPIC_DENIED)));
  }

  private static PermissionsRule listGroups(String what, ResourcePermission right) {
    return PermissionsRule.of(
            ApiKeys.LIST_GROUPS,
            5,
            what,
            fixture -> {
              fixture.call(ApiKeys.OFFSET_COMMIT, 10, commit(fixture));
              return new ListGroupsRequestData();
            },
            Map.of(right, WireError.NONE))
        .hiding(GROUP);
  }

  static JoinGroupRequestData join() {
    var request =
        new JoinGroupRequestData()
            .setGroupId(GROUP)
            .setSessionTimeoutMs(10_000)
            .setRebalanceTimeoutMs(10_000)
            .setProtocolType("consumer");
    request
        .protocols()
        .add(new JoinGroupRequestProtocol().setName("range").setMetadata(new byte[] {1}));
    return request;
  }

  static ConsumerGroupHeartbeatRequestData consumerHeartbeat() {
    return new ConsumerGroupHeartbeatRequestData()
        .setGroupId(GROUP)
        .setMemberId("the-member")
        .setRebalanceTimeoutMs(10_000)
        .setSubscribedTopicNames(List.of(TOPIC))
        .setTopicPartitions(List.of());
  }

  static OffsetCommitRequestData commit(AuthorizationFixture fixture) {
    var partition = new OffsetCommitRequestPartition().setPartitionIndex(0).setCommittedOffset(1);
    return new OffsetCommitRequestData()
        .setGroupId(GROUP)
        .setTopics(
            List.of(
                new OffsetCommitRequestTopic()
                    .setTopicId(Ids.wire(fixture.topic))
                    .setPartitions(List.of(partition))));
  }

  static TxnOffsetCommitRequestData commitInTransaction() {
    var partition =
        new TxnOffsetCommitRequestPartition().setPartitionIndex(0).setCommittedOffset(1);
    return new TxnOffsetCommitRequestData()
        .setTransactionalId(TRANSACTIONAL_ID)
        .setGroupId(GROUP)
        .setProducerId(7)
        .setTopics(
            List.of(
                new TxnOffsetCommitRequestTopic()
                    .setName(TOPIC)
                    .setPartitions(List.of(partition))));
  }

  static OffsetFetchRequestData fetch(@Nullable List<OffsetFetchRequestTopics> topics) {
    return new OffsetFetchRequestData()
        .setGroups(List.of(new OffsetFetchRequestGroup().setGroupId(GROUP).setTopics(topics)));
  }

  static OffsetDeleteRequestData delete() {
    var request = new OffsetDeleteRequestData().setGroupId(GROUP);
    request
        .topics()
        .add(
            new OffsetDeleteRequestTopic()
                .setName(TOPIC)
                .setPartitions(List.of(new OffsetDeleteRequestPartition().setPartitionIndex(0))));
    return request;
  }
}
