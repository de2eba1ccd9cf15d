package io.dure.broker;

import static io.dure.broker.AuthorizationFixture.GROUP;
import static io.dure.broker.AuthorizationFixture.TOPIC;
import static io.dure.broker.AuthorizationFixture.TRANSACTIONAL_ID;

import io.dure.broker.request.ResourcePermission;
import io.dure.security.AclOperation;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopicCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.protocol.ApiKeys;

/** The permissions required by producer and transaction requests. */
final class TransactionPermissions {
  private static final ResourcePermission WRITE = GroupPermissions.transaction(AclOperation.WRITE);
  private static final ResourcePermission DESCRIBE =
      GroupPermissions.transaction(AclOperation.DESCRIBE);
  private static final ResourcePermission WRITE_TOPIC = GroupPermissions.topic(AclOperation.WRITE);
  private static final ResourcePermission CLUSTER_ACTION =
      ResourcePermission.onCluster(AclOperation.CLUSTER_ACTION);

  private static final WireError TRANSACTIONAL_ID_DENIED =
      WireError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
  private static final WireError TOPIC_DENIED = WireError.TOPIC_AUTHORIZATION_FAILED;
  private static final WireError CLUSTER_DENIED = WireError.CLUSTER_AUTHORIZATION_FAILED;

  private TransactionPermissions() {}

  static List<PermissionsRule> rules() {
    return List.of(
        PermissionsRule.of(
            ApiKeys.INIT_PRODUCER_ID,
            5,
            "transactional",
            _ -> init(),
            Map.of(WRITE, TRANSACTIONAL_ID_DENIED)),
        idempotent(
            "idempotent, with a cluster ACL",
            ResourcePermission.onCluster(AclOperation.IDEMPOTENT_WRITE)),
        idempotent("idempotent, with an ACL on any topic", WRITE_TOPIC),
        PermissionsRule.of(
            ApiKeys.ADD_PARTITIONS_TO_TXN,
            3,
            "from a client",
            TransactionPermissions::add,
            Map.of(WRITE, TRANSACTIONAL_ID_DENIED, WRITE_TOPIC, TOPIC_DENIED)),
        PermissionsRule.of(
            ApiKeys.ADD_PARTITIONS_TO_TXN,
            5,
            "from a broker",
            TransactionPermissions::addAsBroker,
            Map.of(CLUSTER_ACTION, CLUSTER_DENIED)),
        PermissionsRule.of(
            ApiKeys.ADD_OFFSETS_TO_TXN,
            4,
            "",
            TransactionPermissions::addOffsets,
            Map.of(
                WRITE,
                TRANSACTIONAL_ID_DENIED,
                GroupPermissions.group(AclOperation.READ),
                WireError.GROUP_AUTHORIZATION_FAILED)),
        PermissionsRule.of(
            ApiKeys.END_TXN,
            5,
            "",
            TransactionPermissions::end,
            Map.of(WRITE, TRANSACTIONAL_ID_DENIED)),
        PermissionsRule.of(
            ApiKeys.WRITE_TXN_MARKERS,
            2,
            "from an administrator",
            _ -> markers(),
            Map.of(ResourcePermission.onCluster(AclOperation.ALTER), CLUSTER_DENIED)),
        PermissionsRule.of(
            ApiKeys.WRITE_TXN_MARKERS,
            2,
            "from a broker",
            _ -> markers(),
            Map.of(CLUSTER_ACTION, CLUSTER_DENIED)),
        PermissionsRule.of(
            ApiKeys.DESCRIBE_TRANSACTIONS,
            0,
            "",
            TransactionPermissions::describe,
            Map.of(DESCRIBE, TRANSACTIONAL_ID_DENIED)),
        PermissionsRule.of(
                ApiKeys.DESCRIBE_TRANSACTIONS,
                0,
                "with the transaction's topics",
                TransactionPermissions::describe,
                Map.of(
                    DESCRIBE,
                    TRANSACTIONAL_ID_DENIED,
                    GroupPermissions.topic(AclOperation.DESCRIBE),
                    WireError.NONE))
            .hiding(TOPIC),
        PermissionsRule.of(
                ApiKeys.LIST_TRANSACTIONS,
                2,
                "",
                fixture -> {
                  producer(fixture);
                  return new ListTransactionsRequestData();
                },
                Map.of(DESCRIBE, WireError.NONE))
            .hiding(TRANSACTIONAL_ID),
        PermissionsRule.of(
            ApiKeys.DESCRIBE_PRODUCERS,
            0,
            "",
            _ -> producers(),
            Map.of(GroupPermissions.topic(AclOperation.READ), TOPIC_DENIED)));
  }

  private static PermissionsRule idempotent(String what, ResourcePermission right) {
    return PermissionsRule.of(
        ApiKeys.INIT_PRODUCER_ID,
        5,
        what,
        _ -> new InitProducerIdRequestData().setTransactionalId(null),
        Map.of(right, CLUSTER_DENIED));
  }

  private static InitProducerIdRequestData init() {
    return new InitProducerIdRequestData()
        .setTransactionalId(TRANSACTIONAL_ID)
        .setTransactionTimeoutMs(60_000);
  }

  static InitProducerIdResponseData producer(AuthorizationFixture fixture) {
    return fixture.call(ApiKeys.INIT_PRODUCER_ID, 5, init());
  }

  private static AddPartitionsToTxnTopicCollection topics() {
    var topics = new AddPartitionsToTxnTopicCollection();
    topics.add(new AddPartitionsToTxnTopic().setName(TOPIC).setPartitions(List.of(0)));
    return topics;
  }

  private static AddPartitionsToTxnRequestData add(AuthorizationFixture fixture) {
    InitProducerIdResponseData producer = producer(fixture);
    return new AddPartitionsToTxnRequestData()
        .setV3AndBelowTransactionalId(TRANSACTIONAL_ID)
        .setV3AndBelowProducerId(producer.producerId())
        .setV3AndBelowProducerEpoch(producer.producerEpoch())
        .setV3AndBelowTopics(topics());
  }

  private static AddPartitionsToTxnRequestData addAsBroker(AuthorizationFixture fixture) {
    InitProducerIdResponseData producer = producer(fixture);
    var request = new AddPartitionsToTxnRequestData();
    request
        .transactions()
        .add(
            new AddPartitionsToTxnTransaction()
                .setTransactionalId(TRANSACTIONAL_ID)
                .setProducerId(producer.producerId())
                .setProducerEpoch(producer.producerEpoch())
                .setTopics(topics()));
    return request;
  }

  private static AddOffsetsToTxnRequestData addOffsets(AuthorizationFixture fixture) {
    InitProducerIdResponseData producer = producer(fixture);
    return new AddOffsetsToTxnRequestData()
        .setTransactionalId(TRANSACTIONAL_ID)
        .setProducerId(producer.producerId())
        .setProducerEpoch(producer.producerEpoch())
        .setGroupId(GROUP);
  }

  private static EndTxnRequestData end(AuthorizationFixture fixture) {
    InitProducerIdResponseData producer = producer(fixture);
    return new EndTxnRequestData()
        .setTransactionalId(TRANSACTIONAL_ID)
        .setProducerId(producer.producerId())
        .setProducerEpoch(producer.producerEpoch());
  }

  private static WriteTxnMarkersRequestData markers() {
    var topic = new WritableTxnMarkerTopic().setName(TOPIC).setPartitionIndexes(List.of(0));
    return new WriteTxnMarkersRequestData()
        .setMarkers(List.of(new WritableTxnMarker().setProducerId(7).setTopics(List.of(topic))));
  }

  private static DescribeTransactionsRequestData describe(AuthorizationFixture fixture) {
    fixture.call(ApiKeys.ADD_PARTITIONS_TO_TXN, 3, add(fixture));
    return new DescribeTransactionsRequestData().setTransactionalIds(List.of(TRANSACTIONAL_ID));
  }

  private static DescribeProducersRequestData producers() {
    var request = new DescribeProducersRequestData();
    request.topics().add(new TopicRequest().setName(TOPIC).setPartitionIndexes(List.of(0)));
    return request;
  }
}
