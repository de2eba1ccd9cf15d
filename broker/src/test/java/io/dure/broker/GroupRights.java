package io.dure.broker;

import static io.dure.broker.RightsScene.GROUP;
import static io.dure.broker.RightsScene.TOPIC;
import static io.dure.broker.RightsScene.TRANSACTIONAL_ID;

import io.dure.broker.request.Ids;
import io.dure.broker.request.Right;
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

/** The rights that requests about groups and their offsets need. */
final class GroupRights {
  private static final Right READ = group(AclOperation.READ);
  private static final Right DESCRIBE = group(AclOperation.DESCRIBE);
  private static final Right DELETE = group(AclOperation.DELETE);
  private static final Right READ_TOPIC = topic(AclOperation.READ);
  private static final Right DESCRIBE_TOPIC = topic(AclOperation.DESCRIBE);

  private static final WireError NO_GROUP = WireError.GROUP_AUTHORIZATION_FAILED;
  private static final WireError NO_TOPIC = WireError.TOPIC_AUTHORIZATION_FAILED;
  private static final WireError NO_TRANSACTION = WireError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;

  private GroupRights() {}

  static Right group(AclOperation operation) {
    return new Right(operation, ResourceType.GROUP, GROUP);
  }

  static Right topic(AclOperation operation) {
    return new Right(operation, ResourceType.TOPIC, TOPIC);
  }

  static Right transaction(AclOperation operation) {
    return new Right(operation, ResourceType.TRANSACTIONAL_ID, TRANSACTIONAL_ID);
  }

  static List<RightsRule> rules() {
    return List.of(
        RightsRule.of(
            ApiKeys.FIND_COORDINATOR,
            6,
            "of a group",
            _ -> new FindCoordinatorRequestData().setCoordinatorKeys(List.of(GROUP)),
            Map.of(DESCRIBE, NO_GROUP)),
        RightsRule.of(
            ApiKeys.FIND_COORDINATOR,
            3,
            "of a transactional id",
            _ -> new FindCoordinatorRequestData().setKeyType((byte) 1).setKey(TRANSACTIONAL_ID),
            Map.of(transaction(AclOperation.DESCRIBE), NO_TRANSACTION)),
        RightsRule.of(ApiKeys.JOIN_GROUP, 9, "", _ -> join(), Map.of(READ, NO_GROUP)),
        RightsRule.of(
            ApiKeys.SYNC_GROUP,
            5,
            "",
            _ ->
                new SyncGroupRequestData()
                    .setGroupId(GROUP)
                    .setProtocolType("consumer")
                    .setProtocolName("range"),
            Map.of(READ, NO_GROUP)),
        RightsRule.of(
            ApiKeys.HEARTBEAT,
            4,
            "",
            _ -> new HeartbeatRequestData().setGroupId(GROUP),
            Map.of(READ, NO_GROUP)),
        RightsRule.of(
            ApiKeys.LEAVE_GROUP,
            5,
            "",
            _ -> new LeaveGroupRequestData().setGroupId(GROUP),
            Map.of(READ, NO_GROUP)),
        RightsRule.of(
            ApiKeys.CONSUMER_GROUP_HEARTBEAT,
            1,
            "",
            _ -> beat(),
            Map.of(READ, NO_GROUP, DESCRIBE_TOPIC, NO_TOPIC)),
        RightsRule.of(
            ApiKeys.CONSUMER_GROUP_DESCRIBE,
            1,
            "",
            scene -> {
              scene.ask(ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1, beat());
              return new ConsumerGroupDescribeRequestData().setGroupIds(List.of(GROUP));
            },
            Map.of(DESCRIBE, NO_GROUP, DESCRIBE_TOPIC, NO_TOPIC)),
        RightsRule.of(
            ApiKeys.DESCRIBE_GROUPS,
            6,
            "",
            _ -> new DescribeGroupsRequestData().setGroups(List.of(GROUP)),
            Map.of(DESCRIBE, NO_GROUP)),
        listGroups("by the right to see the group", DESCRIBE),
        listGroups("by the right to see the cluster", Right.onCluster(AclOperation.DESCRIBE)),
        RightsRule.of(
            ApiKeys.DELETE_GROUPS,
            3,
            "",
            _ -> new DeleteGroupsRequestData().setGroupsNames(List.of(GROUP)),
            Map.of(DELETE, NO_GROUP)),
        RightsRule.of(
            ApiKeys.OFFSET_COMMIT,
            10,
            "",
            GroupRights::commit,
            Map.of(READ, NO_GROUP, READ_TOPIC, NO_TOPIC)),
        RightsRule.of(
            ApiKeys.TXN_OFFSET_COMMIT,
            5,
            "",
            _ -> commitInTransaction(),
            Map.of(
                transaction(AclOperation.WRITE),
                NO_TRANSACTION,
                READ,
                NO_GROUP,
                READ_TOPIC,
                NO_TOPIC)),
        RightsRule.of(
            ApiKeys.OFFSET_FETCH,
            9,
            "of one topic",
            _ ->
                fetch(
                    List.of(
                        new OffsetFetchRequestTopics()
                            .setName(TOPIC)
                            .setPartitionIndexes(List.of(0)))),
            Map.of(DESCRIBE, NO_GROUP, DESCRIBE_TOPIC, NO_TOPIC)),
        RightsRule.of(
                ApiKeys.OFFSET_FETCH,
                9,
                "of all topics",
                scene -> {
                  scene.ask(ApiKeys.OFFSET_COMMIT, 10, commit(scene));
                  return fetch(null);
                },
                Map.of(DESCRIBE, NO_GROUP, DESCRIBE_TOPIC, WireError.NONE))
            .hiding(TOPIC),
        RightsRule.of(
            ApiKeys.OFFSET_DELETE,
            0,
            "",
            scene -> {
              scene.ask(ApiKeys.OFFSET_COMMIT, 10, commit(scene));
              return delete();
            },
            Map.of(DELETE, NO_GROUP, READ_TOPIC, NO_TOPIC)));
  }

  private static RightsRule listGroups(String what, Right right) {
    return RightsRule.of(
            ApiKeys.LIST_GROUPS,
            5,
            what,
            scene -> {
              scene.ask(ApiKeys.OFFSET_COMMIT, 10, commit(scene));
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

  static ConsumerGroupHeartbeatRequestData beat() {
    return new ConsumerGroupHeartbeatRequestData()
        .setGroupId(GROUP)
        .setMemberId("the-member")
        .setRebalanceTimeoutMs(10_000)
        .setSubscribedTopicNames(List.of(TOPIC))
        .setTopicPartitions(List.of());
  }

  static OffsetCommitRequestData commit(RightsScene scene) {
    var partition = new OffsetCommitRequestPartition().setPartitionIndex(0).setCommittedOffset(1);
    return new OffsetCommitRequestData()
        .setGroupId(GROUP)
        .setTopics(
            List.of(
                new OffsetCommitRequestTopic()
                    .setTopicId(Ids.wire(scene.topic))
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
