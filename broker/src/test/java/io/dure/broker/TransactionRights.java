package io.dure.broker;

import static io.dure.broker.RightsScene.GROUP;
import static io.dure.broker.RightsScene.TOPIC;
import static io.dure.broker.RightsScene.TRANSACTIONAL_ID;

import io.dure.broker.request.Right;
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

/** The rights that requests about producers and their transactions need. */
final class TransactionRights {
  private static final Right WRITE = GroupRights.transaction(AclOperation.WRITE);
  private static final Right DESCRIBE = GroupRights.transaction(AclOperation.DESCRIBE);
  private static final Right WRITE_TOPIC = GroupRights.topic(AclOperation.WRITE);
  private static final Right CLUSTER_ACTION = Right.onCluster(AclOperation.CLUSTER_ACTION);

  private static final WireError NO_TRANSACTION = WireError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
  private static final WireError NO_TOPIC = WireError.TOPIC_AUTHORIZATION_FAILED;
  private static final WireError NO_CLUSTER = WireError.CLUSTER_AUTHORIZATION_FAILED;

  private TransactionRights() {}

  static List<RightsRule> rules() {
    return List.of(
        RightsRule.of(
            ApiKeys.INIT_PRODUCER_ID,
            5,
            "with a transactional id",
            _ -> init(),
            Map.of(WRITE, NO_TRANSACTION)),
        idempotent(
            "by the right to idempotent writes", Right.onCluster(AclOperation.IDEMPOTENT_WRITE)),
        idempotent("by the right to write to some topic", WRITE_TOPIC),
        RightsRule.of(
            ApiKeys.ADD_PARTITIONS_TO_TXN,
            3,
            "of a client",
            TransactionRights::add,
            Map.of(WRITE, NO_TRANSACTION, WRITE_TOPIC, NO_TOPIC)),
        RightsRule.of(
            ApiKeys.ADD_PARTITIONS_TO_TXN,
            5,
            "of a broker",
            TransactionRights::addAsBroker,
            Map.of(CLUSTER_ACTION, NO_CLUSTER)),
        RightsRule.of(
            ApiKeys.ADD_OFFSETS_TO_TXN,
            4,
            "",
            TransactionRights::addOffsets,
            Map.of(
                WRITE,
                NO_TRANSACTION,
                GroupRights.group(AclOperation.READ),
                WireError.GROUP_AUTHORIZATION_FAILED)),
        RightsRule.of(
            ApiKeys.END_TXN, 5, "", TransactionRights::end, Map.of(WRITE, NO_TRANSACTION)),
        RightsRule.of(
            ApiKeys.WRITE_TXN_MARKERS,
            2,
            "of an operator",
            _ -> markers(),
            Map.of(Right.onCluster(AclOperation.ALTER), NO_CLUSTER)),
        RightsRule.of(
            ApiKeys.WRITE_TXN_MARKERS,
            2,
            "of a broker",
            _ -> markers(),
            Map.of(CLUSTER_ACTION, NO_CLUSTER)),
        RightsRule.of(
            ApiKeys.DESCRIBE_TRANSACTIONS,
            0,
            "",
            TransactionRights::describe,
            Map.of(DESCRIBE, NO_TRANSACTION)),
        RightsRule.of(
                ApiKeys.DESCRIBE_TRANSACTIONS,
                0,
                "and their topics",
                TransactionRights::describe,
                Map.of(
                    DESCRIBE,
                    NO_TRANSACTION,
                    GroupRights.topic(AclOperation.DESCRIBE),
                    WireError.NONE))
            .hiding(TOPIC),
        RightsRule.of(
                ApiKeys.LIST_TRANSACTIONS,
                2,
                "",
                scene -> {
                  producer(scene);
                  return new ListTransactionsRequestData();
                },
                Map.of(DESCRIBE, WireError.NONE))
            .hiding(TRANSACTIONAL_ID),
        RightsRule.of(
            ApiKeys.DESCRIBE_PRODUCERS,
            0,
            "",
            _ -> producers(),
            Map.of(GroupRights.topic(AclOperation.READ), NO_TOPIC)));
  }

  private static RightsRule idempotent(String what, Right right) {
    return RightsRule.of(
        ApiKeys.INIT_PRODUCER_ID,
        5,
        what,
        _ -> new InitProducerIdRequestData().setTransactionalId(null),
        Map.of(right, NO_CLUSTER));
  }

  private static InitProducerIdRequestData init() {
    return new InitProducerIdRequestData()
        .setTransactionalId(TRANSACTIONAL_ID)
        .setTransactionTimeoutMs(60_000);
  }

  static InitProducerIdResponseData producer(RightsScene scene) {
    return scene.ask(ApiKeys.INIT_PRODUCER_ID, 5, init());
  }

  private static AddPartitionsToTxnTopicCollection topics() {
    var topics = new AddPartitionsToTxnTopicCollection();
    topics.add(new AddPartitionsToTxnTopic().setName(TOPIC).setPartitions(List.of(0)));
    return topics;
  }

  private static AddPartitionsToTxnRequestData add(RightsScene scene) {
    InitProducerIdResponseData producer = producer(scene);
    return new AddPartitionsToTxnRequestData()
        .setV3AndBelowTransactionalId(TRANSACTIONAL_ID)
        .setV3AndBelowProducerId(producer.producerId())
        .setV3AndBelowProducerEpoch(producer.producerEpoch())
        .setV3AndBelowTopics(topics());
  }

  private static AddPartitionsToTxnRequestData addAsBroker(RightsScene scene) {
    InitProducerIdResponseData producer = producer(scene);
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

  private static AddOffsetsToTxnRequestData addOffsets(RightsScene scene) {
    InitProducerIdResponseData producer = producer(scene);
    return new AddOffsetsToTxnRequestData()
        .setTransactionalId(TRANSACTIONAL_ID)
        .setProducerId(producer.producerId())
        .setProducerEpoch(producer.producerEpoch())
        .setGroupId(GROUP);
  }

  private static EndTxnRequestData end(RightsScene scene) {
    InitProducerIdResponseData producer = producer(scene);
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

  private static DescribeTransactionsRequestData describe(RightsScene scene) {
    scene.ask(ApiKeys.ADD_PARTITIONS_TO_TXN, 3, add(scene));
    return new DescribeTransactionsRequestData().setTransactionalIds(List.of(TRANSACTIONAL_ID));
  }

  private static DescribeProducersRequestData producers() {
    var request = new DescribeProducersRequestData();
    request.topics().add(new TopicRequest().setName(TOPIC).setPartitionIndexes(List.of(0)));
    return request;
  }
}
