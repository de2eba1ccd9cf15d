package io.dure.broker;

import static io.dure.broker.AuthorizationFixture.GROUP;
import static io.dure.broker.AuthorizationFixture.TOPIC;
import static io.dure.broker.AuthorizationFixture.TRANSACTIONAL_ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.broker.group.FindCoordinatorHandler;
import io.dure.broker.request.FakeAccess;
import io.dure.broker.request.FakeReply;
import io.dure.broker.request.ResourcePermission;
import io.dure.broker.topic.TopicCreation;
import io.dure.metadata.Access;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests group and transaction requests for which the client is only partially authorized. */
class PartialAuthorizationTest {
  private static final String SECRET = "secret";

  private final AuthorizationFixture fixture = new AuthorizationFixture();

  @BeforeEach
  void setUp() {
    fixture.cluster.topic(SECRET, 1);
  }

  private static FakeAccess allow(AclOperation onGroup, AclOperation onTopic) {
    return FakeAccess.of(GroupPermissions.group(onGroup), GroupPermissions.topic(onTopic));
  }

  // ---- offsets

  private Map<String, WireError> commit(String group, Access access) {
    List<OffsetCommitRequestTopic> topics = new ArrayList<>();
    for (String name : List.of(TOPIC, SECRET)) {
      topics.add(
          new OffsetCommitRequestTopic()
              .setName(name)
              .setPartitions(List.of(new OffsetCommitRequestPartition().setCommittedOffset(1))));
    }
    OffsetCommitResponseData response =
        fixture.call(
            ApiKeys.OFFSET_COMMIT,
            9,
            new OffsetCommitRequestData().setGroupId(group).setTopics(topics),
            access);
    Map<String, WireError> errors = new TreeMap<>();
    response
        .topics()
        .forEach(topic ->
            errors.put(topic.name(), WireError.of(topic.partitions().getFirst().errorCode())));
    return errors;
  }

  private Map<String, Long> offsets(OffsetFetchResponseData response) {
    Map<String, Long> offsets = new TreeMap<>();
    response
        .groups()
        .getFirst()
        .topics()
        .forEach(
            topic -> offsets.put(topic.name(), topic.partitions().getFirst().committedOffset()));
    return offsets;
  }

  @Test
  void commitSucceedsOnlyForAuthorizedTopic() {
    FakeAccess reader = allow(AclOperation.READ, AclOperation.READ);

    assertThat(commit(GROUP, reader))
        .isEqualTo(Map.of(TOPIC, WireError.NONE, SECRET, WireError.TOPIC_AUTHORIZATION_FAILED));

    assertThat(offsets(fixture.call(ApiKeys.OFFSET_FETCH, 9, GroupPermissions.fetch(null))))
        .isEqualTo(Map.of(TOPIC, 1L));
    assertThat(reader.denials())
        .containsExactly(new ResourcePermission(AclOperation.READ, ResourceType.TOPIC, SECRET));
  }

  @Test
  void fetchAllOffsetsOmitsUnauthorizedTopics() {
    commit(GROUP, Access.ALL);
    FakeAccess viewer = allow(AclOperation.DESCRIBE, AclOperation.DESCRIBE);

    assertThat(offsets(fixture.call(ApiKeys.OFFSET_FETCH, 9, GroupPermissions.fetch(null), viewer)))
        .isEqualTo(Map.of(TOPIC, 1L));
    assertThat(viewer.denials()).as("the client did not request the topic").isEmpty();
  }

  @Test
  void fetchReturnsNoOffsetForUnauthorizedTopic() {
    commit(GROUP, Access.ALL);
    FakeAccess viewer = allow(AclOperation.DESCRIBE, AclOperation.DESCRIBE);
    var named =
        List.of(
            new OffsetFetchRequestTopics().setName(SECRET).setPartitionIndexes(List.of(0)),
            new OffsetFetchRequestTopics().setName(TOPIC).setPartitionIndexes(List.of(0)));

    OffsetFetchResponseData response =
        fixture.call(ApiKeys.OFFSET_FETCH, 9, GroupPermissions.fetch(named), viewer);

    assertThat(offsets(response)).isEqualTo(Map.of(TOPIC, 1L, SECRET, -1L));
    assertThat(viewer.denials()).hasSize(1);
  }

  // ---- groups

  @Test
  void describeAndDeleteAreAuthorizedPerGroup() {
    commit(GROUP, Access.ALL);
    commit(SECRET, Access.ALL);
    FakeAccess access =
        FakeAccess.of(
            GroupPermissions.group(AclOperation.DESCRIBE),
            GroupPermissions.group(AclOperation.DELETE));

    DescribeGroupsResponseData described =
        fixture.call(
            ApiKeys.DESCRIBE_GROUPS,
            6,
            new DescribeGroupsRequestData()
                .setGroups(List.of(SECRET, GROUP))
                .setIncludeAuthorizedOperations(true),
            access);
    assertThat(described.groups())
        .extracting(group -> WireError.of(group.errorCode()))
        .containsExactly(WireError.GROUP_AUTHORIZATION_FAILED, WireError.NONE);
    assertThat(described.groups())
        .extracting(DescribedGroup::authorizedOperations)
        .containsExactly(
            Integer.MIN_VALUE, 1 << AclOperation.DESCRIBE.code() | 1 << AclOperation.DELETE.code());

    DeleteGroupsResponseData deleted =
        fixture.call(
            ApiKeys.DELETE_GROUPS,
            3,
            new DeleteGroupsRequestData().setGroupsNames(List.of(SECRET, GROUP)),
            access);
    assertThat(WireError.of(deleted.results().find(SECRET).errorCode()))
        .isEqualTo(WireError.GROUP_AUTHORIZATION_FAILED);
    assertThat(WireError.of(deleted.results().find(GROUP).errorCode())).isEqualTo(WireError.NONE);
    ListGroupsResponseData left = fixture.call(ApiKeys.LIST_GROUPS, 5, new ListGroupsRequestData());
    assertThat(left.groups())
        .extracting(ListGroupsResponseData.ListedGroup::groupId)
        .containsExactly(SECRET);
  }

  @Test
  void subscriptionWithUnauthorizedTopicCreatesNoMember() {
    ConsumerGroupHeartbeatResponseData rejected =
        fixture.call(
            ApiKeys.CONSUMER_GROUP_HEARTBEAT,
            1,
            GroupPermissions.consumerHeartbeat().setSubscribedTopicNames(List.of(TOPIC, SECRET)),
            allow(AclOperation.READ, AclOperation.DESCRIBE));

    assertThat(WireError.of(rejected.errorCode())).isEqualTo(WireError.TOPIC_AUTHORIZATION_FAILED);
    ConsumerGroupDescribeResponseData described =
        fixture.call(
            ApiKeys.CONSUMER_GROUP_DESCRIBE,
            1,
            new ConsumerGroupDescribeRequestData().setGroupIds(List.of(GROUP)));
    assertThat(WireError.of(described.groups().getFirst().errorCode()))
        .isEqualTo(WireError.GROUP_ID_NOT_FOUND);
  }

  @Test
  void regexSubscriptionMatchesOnlyAuthorizedTopics() {
    FakeAccess reader = allow(AclOperation.READ, AclOperation.DESCRIBE);

    ConsumerGroupHeartbeatResponseData joined =
        fixture.call(
            ApiKeys.CONSUMER_GROUP_HEARTBEAT,
            1,
            GroupPermissions.consumerHeartbeat()
                .setSubscribedTopicNames(null)
                .setSubscribedTopicRegex(".*"),
            reader);

    assertThat(joined.assignment().topicPartitions())
        .singleElement()
        .satisfies(topic -> assertThat(topic.partitions()).containsExactly(0, 1));
    assertThat(reader.denials()).isEmpty();
  }

  @Test
  void unauthorizedGroupDoesNotTriggerOffsetsTopicCreation() {
    var cluster = new FakeCluster();
    cluster.access = FakeAccess.of(GroupPermissions.group(AclOperation.DESCRIBE));
    var handler =
        new FindCoordinatorHandler(
            cluster,
            new TopicCreation(cluster, BrokerParts.SETTINGS, new FakeRng(), cluster.audit));
    var denied = new FakeReply<FindCoordinatorResponseData>(ApiKeys.FIND_COORDINATOR, 6);
    var partly = new FakeReply<FindCoordinatorResponseData>(ApiKeys.FIND_COORDINATOR, 6);

    handler.handle(
        new FindCoordinatorRequestData().setCoordinatorKeys(List.of(SECRET)),
        cluster.request(6),
        denied);
    assertThat(denied.isOpen()).isFalse();
    assertThat(cluster.sentToController).isEmpty();

    handler.handle(
        new FindCoordinatorRequestData().setCoordinatorKeys(List.of(SECRET, GROUP)),
        cluster.request(6),
        partly);
    assertThat(cluster.sentToController).hasSize(1);
    cluster.loop.advance(2_000);
    assertThat(partly.get().coordinators())
        .extracting(each -> WireError.of(each.errorCode()))
        .containsExactly(WireError.GROUP_AUTHORIZATION_FAILED, WireError.COORDINATOR_NOT_AVAILABLE);
  }

  // ---- transactions

  @Test
  void addPartitionsAddsNothingIfAnyTopicIsUnauthorized() {
    InitProducerIdResponseData producer = TransactionPermissions.producer(fixture);
    var request =
        new AddPartitionsToTxnRequestData()
            .setV3AndBelowTransactionalId(TRANSACTIONAL_ID)
            .setV3AndBelowProducerId(producer.producerId())
            .setV3AndBelowProducerEpoch(producer.producerEpoch());
    for (String name : List.of(TOPIC, SECRET)) {
      request
          .v3AndBelowTopics()
          .add(new AddPartitionsToTxnTopic().setName(name).setPartitions(List.of(0)));
    }

    AddPartitionsToTxnResponseData response =
        fixture.call(
            ApiKeys.ADD_PARTITIONS_TO_TXN,
            3,
            request,
            FakeAccess.of(
                GroupPermissions.transaction(AclOperation.WRITE),
                GroupPermissions.topic(AclOperation.WRITE)));

    Map<String, WireError> errors = new TreeMap<>();
    response
        .resultsByTopicV3AndBelow()
        .forEach(topic ->
            errors.put(
                topic.name(),
                WireError.of(topic.resultsByPartition().iterator().next().partitionErrorCode())));
    assertThat(errors)
        .isEqualTo(
            Map.of(
                TOPIC,
                WireError.OPERATION_NOT_ATTEMPTED,
                SECRET,
                WireError.TOPIC_AUTHORIZATION_FAILED));
    DescribeTransactionsResponseData described =
        fixture.call(
            ApiKeys.DESCRIBE_TRANSACTIONS,
            0,
            new DescribeTransactionsRequestData().setTransactionalIds(List.of(TRANSACTIONAL_ID)));
    assertThat(described.transactionStates().getFirst().topics()).isEmpty();
  }

  @Test
  void interBrokerRequestsBypassAuthorization() {
    var transaction =
        new AddPartitionsToTxnTransaction().setTransactionalId(TRANSACTIONAL_ID).setProducerId(7);
    transaction
        .topics()
        .add(new AddPartitionsToTxnTopic().setName(TOPIC).setPartitions(List.of(0)));
    var add = new AddPartitionsToTxnRequestData();
    add.transactions().add(transaction);
    AddPartitionsToTxnResponseData added =
        fixture.callAsNode(ApiKeys.ADD_PARTITIONS_TO_TXN, 5, add);
    assertThat(added.errorCode()).isZero();
    assertThat(added.resultsByTransaction()).hasSize(1);

    var topic = new WritableTxnMarkerTopic().setName(TOPIC).setPartitionIndexes(List.of(0));
    WriteTxnMarkersResponseData written =
        fixture.callAsNode(
            ApiKeys.WRITE_TXN_MARKERS,
            2,
            new WriteTxnMarkersRequestData()
                .setMarkers(
                    List.of(new WritableTxnMarker().setProducerId(7).setTopics(List.of(topic)))));
    assertThat(written.markers().getFirst().topics().getFirst().partitions().getFirst().errorCode())
        .isZero();
  }
}
