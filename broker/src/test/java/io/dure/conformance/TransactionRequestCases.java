package io.dure.conformance;

import static io.dure.conformance.ConformanceFixture.transactionalRecords;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.conformance.ConformanceFixture.Producer;
import io.dure.conformance.ConformanceFixture.Topic;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopicCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransactionCollection;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequestCollection;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Test requests for transactions, both in transaction version 1 (AddPartitionsToTxn up to version
 * 3) and in transaction version 2.
 */
final class TransactionRequestCases {
  private TransactionRequestCases() {}

  static void addTo(Map<ApiKeys, List<RequestCase>> all) {
    all.put(ApiKeys.ADD_PARTITIONS_TO_TXN, addPartitions());
    all.put(ApiKeys.ADD_OFFSETS_TO_TXN, addOffsets());
    all.put(ApiKeys.END_TXN, endTxn());
    all.put(ApiKeys.TXN_OFFSET_COMMIT, txnOffsetCommit());
    all.put(ApiKeys.WRITE_TXN_MARKERS, writeTxnMarkers());
    all.put(ApiKeys.DESCRIBE_TRANSACTIONS, describeTransactions());
    all.put(ApiKeys.LIST_TRANSACTIONS, listTransactions());
    all.put(ApiKeys.DESCRIBE_PRODUCERS, describeProducers());
    all.put(ApiKeys.INIT_PRODUCER_ID, initProducerId());
  }

  private static List<RequestCase> initProducerId() {
    return List.of(
        RequestCase.of(
                "idempotent producer",
                (version, fixture) -> new InitProducerIdRequestData().setTransactionalId(null))
            .checkResponse(
                InitProducerIdResponseData.class,
                (version, response) -> {
                  assertThat(response.producerId()).isNotNegative();
                  assertThat(response.producerEpoch()).isZero();
                }),
        RequestCase.of(
                "transactional producer",
                (version, fixture) ->
                    new InitProducerIdRequestData()
                        .setTransactionalId(fixture.uniqueName("txn"))
                        .setTransactionTimeoutMs(60_000))
            .requiring(ApiKeys.END_TXN)
            .checkResponse(
                InitProducerIdResponseData.class,
                (version, response) -> assertThat(response.producerEpoch()).isZero()),
        RequestCase.of(
                "epoch bump",
                (version, fixture) -> {
                  Producer producer = fixture.transactional();
                  var request =
                      new InitProducerIdRequestData()
                          .setTransactionalId(producer.transactionalId())
                          .setTransactionTimeoutMs(60_000);
                  return version >= 3
                      ? request.setProducerId(producer.id()).setProducerEpoch(producer.epoch())
                      : request;
                })
            .requiring(ApiKeys.END_TXN)
            .checkResponse(
                InitProducerIdResponseData.class,
                (version, response) -> assertThat(response.producerEpoch()).isEqualTo((short) 1)),
        RequestCase.of(
                "transaction timeout too large",
                (version, fixture) ->
                    new InitProducerIdRequestData()
                        .setTransactionalId(fixture.uniqueName("txn"))
                        .setTransactionTimeoutMs(Integer.MAX_VALUE))
            .requiring(ApiKeys.END_TXN)
            .expectError(Errors.INVALID_TRANSACTION_TIMEOUT),
        RequestCase.of(
                "empty transactional ID",
                (version, fixture) ->
                    new InitProducerIdRequestData()
                        .setTransactionalId("")
                        .setTransactionTimeoutMs(60_000))
            .requiring(ApiKeys.END_TXN)
            .expectError(Errors.INVALID_REQUEST));
  }

  private static AddPartitionsToTxnTopicCollection partitionsOf(Topic topic) {
    var topics = new AddPartitionsToTxnTopicCollection();
    topics.add(new AddPartitionsToTxnTopic().setName(topic.name()).setPartitions(List.of(0)));
    return topics;
  }

  static AddPartitionsToTxnRequestData add(int version, Producer producer, Topic topic) {
    if (version <= 3) {
      return new AddPartitionsToTxnRequestData()
          .setV3AndBelowTransactionalId(producer.transactionalId())
          .setV3AndBelowProducerId(producer.id())
          .setV3AndBelowProducerEpoch(producer.epoch())
          .setV3AndBelowTopics(partitionsOf(topic));
    }
    var transactions = new AddPartitionsToTxnTransactionCollection();
    transactions.add(
        new AddPartitionsToTxnTransaction()
            .setTransactionalId(producer.transactionalId())
            .setProducerId(producer.id())
            .setProducerEpoch(producer.epoch())
            .setTopics(partitionsOf(topic)));
    return new AddPartitionsToTxnRequestData().setTransactions(transactions);
  }

  private static List<RequestCase> addPartitions() {
    return List.of(
        RequestCase.of(
            "one partition",
            (version, fixture) -> add(version, fixture.transactional(), fixture.topic(1))),
        RequestCase.of(
                "unknown producer",
                (version, fixture) ->
                    add(
                        version,
                        new Producer(fixture.uniqueName("txn"), 4_711, (short) 0),
                        fixture.topic(1)))
            .expectError(Errors.INVALID_PRODUCER_ID_MAPPING));
  }

  private static AddOffsetsToTxnRequestData addOffsets(Producer producer, String group) {
    return new AddOffsetsToTxnRequestData()
        .setTransactionalId(producer.transactionalId())
        .setProducerId(producer.id())
        .setProducerEpoch(producer.epoch())
        .setGroupId(group);
  }

  private static List<RequestCase> addOffsets() {
    return List.of(
        RequestCase.of(
            "one group",
            (version, fixture) -> addOffsets(fixture.transactional(), fixture.uniqueName("group"))),
        RequestCase.of(
                "unknown producer",
                (version, fixture) ->
                    addOffsets(
                        new Producer(fixture.uniqueName("txn"), 4_711, (short) 0),
                        fixture.uniqueName("group")))
            .expectError(Errors.INVALID_PRODUCER_ID_MAPPING));
  }

  /** Begins a transaction and writes one record in it. */
  static Producer beginTransaction(ConformanceFixture fixture, Topic topic) {
    Producer producer = fixture.transactional();
    fixture
        .sendWithRetries(ApiKeys.ADD_PARTITIONS_TO_TXN, 3, add(3, producer, topic))
        .orElseThrow();
    fixture.produce(producer, topic, transactionalRecords(producer, 0, "v"));
    return producer;
  }

  static EndTxnRequestData end(Producer producer, boolean commit) {
    return new EndTxnRequestData()
        .setTransactionalId(producer.transactionalId())
        .setProducerId(producer.id())
        .setProducerEpoch(producer.epoch())
        .setCommitted(commit);
  }

  private static List<RequestCase> endTxn() {
    return List.of(
        RequestCase.of(
                "commit",
                (version, fixture) -> end(beginTransaction(fixture, fixture.topic(1)), true))
            .checkResponse(
                EndTxnResponseData.class,
                (version, response) ->
                    assertThat(response.producerEpoch())
                        .isEqualTo((short) (version >= 5 ? 1 : -1))),
        RequestCase.of(
            "abort", (version, fixture) -> end(beginTransaction(fixture, fixture.topic(1)), false)),
        RequestCase.of(
                "unknown producer",
                (version, fixture) ->
                    end(new Producer(fixture.uniqueName("txn"), 4_711, (short) 0), true))
            .expectError(Errors.INVALID_PRODUCER_ID_MAPPING));
  }

  static TxnOffsetCommitRequestData offsets(
      int version, Producer producer, String group, Topic topic) {
    var committed =
        new TxnOffsetCommitRequestTopic()
            .setPartitions(
                List.of(
                    new TxnOffsetCommitRequestPartition()
                        .setPartitionIndex(0)
                        .setCommittedOffset(3)
                        .setCommittedMetadata("note")));
    return new TxnOffsetCommitRequestData()
        .setTransactionalId(producer.transactionalId())
        .setGroupId(group)
        .setProducerId(producer.id())
        .setProducerEpoch(producer.epoch())
        .setTopics(
            List.of(
                version >= 6 ? committed.setTopicId(topic.id()) : committed.setName(topic.name())));
  }

  private static List<RequestCase> txnOffsetCommit() {
    return List.of(
        RequestCase.of(
            "in a transaction",
            (version, fixture) -> {
              Producer producer = fixture.transactional();
              String group = fixture.uniqueName("group");
              if (version < 5) {
                fixture.send(ApiKeys.ADD_OFFSETS_TO_TXN, addOffsets(producer, group));
              }
              return offsets(version, producer, group, fixture.topic(1));
            }),
        RequestCase.of(
                "unknown member",
                (version, fixture) -> {
                  Producer producer = fixture.transactional();
                  String group = fixture.member().group();
                  fixture.send(ApiKeys.ADD_OFFSETS_TO_TXN, addOffsets(producer, group));
                  TxnOffsetCommitRequestData request =
                      offsets(version, producer, group, fixture.topic(1));
                  return version >= 3
                      ? request.setMemberId("who").setGenerationIdOrMemberEpoch(1)
                      : request;
                })
            .expectError(version ->
                version >= 3
                    ? java.util.Set.of(Errors.UNKNOWN_MEMBER_ID)
                    : java.util.Set.<Errors>of()));
  }

  private static List<RequestCase> writeTxnMarkers() {
    return List.of(
        RequestCase.of("empty request", (version, fixture) -> new WriteTxnMarkersRequestData()),
        RequestCase.of(
                "abort marker as sent by kafka-transactions",
                (version, fixture) -> {
                  Topic topic = fixture.topic(1);
                  Producer producer = beginTransaction(fixture, topic);
                  return new WriteTxnMarkersRequestData()
                      .setMarkers(
                          List.of(
                              new WritableTxnMarker()
                                  .setProducerId(producer.id())
                                  .setProducerEpoch(producer.epoch())
                                  .setCoordinatorEpoch(0)
                                  .setTransactionResult(false)
                                  .setTopics(
                                      List.of(
                                          new WritableTxnMarkerTopic()
                                              .setName(topic.name())
                                              .setPartitionIndexes(List.of(0))))));
                })
            .requiring(ApiKeys.END_TXN));
  }

  private static List<RequestCase> describeTransactions() {
    return List.of(
        RequestCase.of(
                "ongoing transaction",
                (version, fixture) ->
                    new DescribeTransactionsRequestData()
                        .setTransactionalIds(
                            List.of(beginTransaction(fixture, fixture.topic(1)).transactionalId())))
            .checkResponse(
                DescribeTransactionsResponseData.class,
                (version, response) -> {
                  var state = response.transactionStates().getFirst();
                  assertThat(state.transactionState()).isEqualTo("Ongoing");
                  assertThat(state.topics()).hasSize(1);
                }),
        RequestCase.of(
                "unknown transactional ID",
                (version, fixture) ->
                    new DescribeTransactionsRequestData()
                        .setTransactionalIds(List.of(fixture.uniqueName("txn"))))
            .expectError(Errors.TRANSACTIONAL_ID_NOT_FOUND));
  }

  private static List<RequestCase> listTransactions() {
    return List.of(
        RequestCase.of("all transactions", (version, fixture) -> new ListTransactionsRequestData()),
        RequestCase.of(
                "with all filters",
                (version, fixture) -> {
                  Producer producer = beginTransaction(fixture, fixture.topic(1));
                  var request =
                      new ListTransactionsRequestData()
                          .setStateFilters(List.of("Ongoing"))
                          .setProducerIdFilters(List.of(producer.id()));
                  if (version >= 1) {
                    request.setDurationFilter(0);
                  }
                  return version >= 2
                      ? request.setTransactionalIdPattern(".*" + producer.transactionalId())
                      : request;
                })
            .checkResponse(
                ListTransactionsResponseData.class,
                (version, response) -> assertThat(response.transactionStates()).hasSize(1)));
  }

  private static List<RequestCase> describeProducers() {
    return List.of(
        RequestCase.of(
                "partition with an ongoing transaction",
                (version, fixture) -> {
                  Topic topic = fixture.topic(1);
                  beginTransaction(fixture, topic);
                  var topics = new TopicRequestCollection();
                  topics.add(
                      new TopicRequest().setName(topic.name()).setPartitionIndexes(List.of(0)));
                  return new DescribeProducersRequestData().setTopics(topics);
                })
            .requiring(ApiKeys.END_TXN)
            .checkResponse(
                DescribeProducersResponseData.class,
                (version, response) -> {
                  var producer =
                      response
                          .topics()
                          .getFirst()
                          .partitions()
                          .getFirst()
                          .activeProducers()
                          .getFirst();
                  assertThat(producer.currentTxnStartOffset()).isZero();
                  assertThat(producer.lastSequence()).isZero();
                }));
  }
}
