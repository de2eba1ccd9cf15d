package io.dure.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Clock;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.broker.coordinator.CoordinatorReply;
import io.dure.broker.request.FakeReply;
import io.dure.broker.request.Handler;
import io.dure.broker.request.InternalTopics;
import io.dure.broker.topic.TopicCreation;
import io.dure.broker.txn.AddOffsetsToTxnHandler;
import io.dure.broker.txn.AddPartitionsToTxnHandler;
import io.dure.broker.txn.DescribeTransactionsHandler;
import io.dure.broker.txn.ListTransactionsHandler;
import io.dure.broker.txn.ProducerIds;
import io.dure.broker.txn.TxnShards;
import io.dure.coordinator.ProducerRef;
import io.dure.memory.MemoryBudgets;
import io.dure.metadata.MetadataRecord;
import io.dure.txn.NamedPartition;
import io.dure.txn.TxnCommand;
import io.dure.txn.TxnResponse;
import io.dure.txn.TxnSettings;
import io.dure.wire.ClientSoftware;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopicCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests AddOffsetsToTxn, DescribeTransactions and ListTransactions with a real transaction
 * coordinator.
 */
class TxnHandlersTest {
  private static final long PRODUCER = 7;

  private final FakeCluster cluster = new FakeCluster();
  private final FakeLoop loop = cluster.loop;
  private final TxnShards transactions =
      new TxnShards(
          cluster,
          TxnSettings.DEFAULTS,
          new ProducerIds(cluster, loop),
          MemoryBudgets.ofHeap(1L << 30),
          clock());

  private Clock clock() {
    return new Clock() {
      @Override
      public long nowMs() {
        return loop.nowMs();
      }

      @Override
      public long wallMs() {
        return FakeCluster.WALL_MS;
      }
    };
  }

  @BeforeEach
  void setUp() {
    var partition = new PartitionId(cluster.topic(InternalTopics.TRANSACTIONS, 1), 0);
    transactions.opened(partition, 5, new FakeOffsetsLog(loop));
    loop.turn();
  }

  private ProducerRef begin(String transactionalId, long producerId) {
    List<ProducerRef> given = new ArrayList<>();
    transactions.submit(
        transactionalId,
        new TxnCommand.Init(
            transactionalId, 60_000, Optional.empty(), OptionalLong.of(producerId), 0),
        loop,
        coordinatorReply -> {
          if (coordinatorReply
              instanceof
              CoordinatorReply.Answered<TxnResponse>(TxnResponse.ProducerResult response)) {
            given.add(response.producer());
          }
        });
    loop.turn();
    return given.getFirst();
  }

  private void write(String transactionalId, ProducerRef producer, NamedPartition... parts) {
    transactions.submit(
        transactionalId,
        new TxnCommand.Add(transactionalId, producer, Set.of(parts), (short) 2),
        loop,
        _ -> {});
    loop.turn();
  }

  private <Q extends ApiMessage, R extends ApiMessage> R send(
      ApiKeys api, Handler<Q, R> handler, Q request, int version) {
    var reply = new FakeReply<R>(api, version);
    handler.handle(request, cluster.request(version), reply);
    loop.turn();
    return reply.get();
  }

  // ---- AddOffsetsToTxn

  private WireError addOffsets(String transactionalId, ProducerRef producer, int version) {
    var handler =
        new AddOffsetsToTxnHandler(
            cluster,
            transactions,
            new TopicCreation(cluster, BrokerParts.SETTINGS, new FakeRng(), cluster.audit));
    AddOffsetsToTxnResponseData response =
        send(
            ApiKeys.ADD_OFFSETS_TO_TXN,
            handler,
            new AddOffsetsToTxnRequestData()
                .setTransactionalId(transactionalId)
                .setGroupId("readers")
                .setProducerId(producer.id())
                .setProducerEpoch(producer.epoch()),
            version);
    return WireError.of(response.errorCode());
  }

  @Test
  void addOffsetsAddsOffsetsPartitionToTransaction() {
    cluster.topic(InternalTopics.OFFSETS, 1);
    ProducerRef producer = begin("pay", PRODUCER);

    assertThat(addOffsets("pay", producer, 3)).isEqualTo(WireError.NONE);

    TransactionState state = describe("pay");
    assertThat(state.transactionState()).isEqualTo("Ongoing");
    assertThat(state.topics().find(InternalTopics.OFFSETS).partitions()).containsExactly(0);
  }

  @Test
  void fencedProducerGetsVersionSpecificErrorOnAddOffsets() {
    cluster.topic(InternalTopics.OFFSETS, 1);
    ProducerRef old = begin("pay", PRODUCER);
    begin("pay", PRODUCER);

    assertThat(addOffsets("pay", old, 1)).isEqualTo(WireError.INVALID_PRODUCER_EPOCH);
    assertThat(addOffsets("pay", old, 3)).isEqualTo(WireError.PRODUCER_FENCED);
    assertThat(describe("pay").topics()).isEmpty();
  }

  @Test
  void addOffsetsWithEmptyTransactionalIdIsRejected() {
    cluster.topic(InternalTopics.OFFSETS, 1);

    assertThat(addOffsets("", new ProducerRef(PRODUCER, (short) 0), 3))
        .isEqualTo(WireError.INVALID_REQUEST);
  }

  // ---- DescribeTransactions

  private TransactionState describe(String... ids) {
    DescribeTransactionsResponseData response =
        send(
            ApiKeys.DESCRIBE_TRANSACTIONS,
            new DescribeTransactionsHandler(cluster, transactions),
            new DescribeTransactionsRequestData().setTransactionalIds(List.of(ids)),
            0);
    return response.transactionStates().getFirst();
  }

  @Test
  void describeReturnsPartitionsInOrder() {
    ProducerRef producer = begin("pay", PRODUCER);
    write(
        "pay",
        producer,
        new NamedPartition("b", 1),
        new NamedPartition("a", 3),
        new NamedPartition("a", 0));

    TransactionState state = describe("pay");

    assertThat(state.transactionState()).isEqualTo("Ongoing");
    assertThat(state.producerId()).isEqualTo(PRODUCER);
    assertThat(state.producerEpoch()).isEqualTo(producer.epoch());
    assertThat(state.transactionTimeoutMs()).isEqualTo(60_000);
    assertThat(state.transactionStartTimeMs()).isEqualTo(FakeCluster.WALL_MS);
    assertThat(state.topics())
        .extracting(topic -> topic.topic() + topic.partitions())
        .containsExactly("a[0, 3]", "b[1]");
  }

  @Test
  void describeReturnsErrorPerInvalidOrUnknownId() {
    begin("pay", PRODUCER);

    assertThat(describe("", "pay").errorCode()).isEqualTo(WireError.INVALID_REQUEST.code());
    assertThat(describe("nobody", "pay").errorCode())
        .isEqualTo(WireError.TRANSACTIONAL_ID_NOT_FOUND.code());
    assertThat(describe("pay").errorCode()).isEqualTo(WireError.NONE.code());
  }

  // ---- ListTransactions

  private ListTransactionsResponseData list(ListTransactionsRequestData request, int version) {
    return send(
        ApiKeys.LIST_TRANSACTIONS,
        new ListTransactionsHandler(transactions, cluster),
        request,
        version);
  }

  private static List<String> ids(ListTransactionsResponseData response) {
    return response.transactionStates().stream()
        .map(ListTransactionsResponseData.TransactionState::transactionalId)
        .sorted()
        .toList();
  }

  @Test
  void listAppliesAllFilters() {
    write("pay-1", begin("pay-1", 1), new NamedPartition("t", 0));
    begin("pay-2", 2);
    write("ship-1", begin("ship-1", 3), new NamedPartition("t", 0));

    assertThat(ids(list(new ListTransactionsRequestData(), 2)))
        .containsExactly("pay-1", "pay-2", "ship-1");
    assertThat(ids(list(ongoing(), 2))).containsExactly("pay-1", "ship-1");
    assertThat(ids(list(ongoing().setTransactionalIdPattern("pay-.*"), 2)))
        .containsExactly("pay-1");
    assertThat(ids(list(ongoing().setProducerIdFilters(List.of(3L)), 2))).containsExactly("ship-1");
    assertThat(ids(list(ongoing().setDurationFilter(60_000), 2))).isEmpty();
  }

  private ListTransactionsResponseData awaitList() {
    var reply = new FakeReply<ListTransactionsResponseData>(ApiKeys.LIST_TRANSACTIONS, 2);
    new ListTransactionsHandler(transactions, cluster)
        .handle(new ListTransactionsRequestData(), cluster.request(2), reply);
    for (int ms = 0; ms < 1_100 && reply.isOpen(); ms += 10) {
      loop.advance(10);
    }
    return reply.get();
  }

  @Test
  void listIsIncompleteUntilAMovedCoordinatorResponds() {
    cluster.software = new ClientSoftware("apache-kafka-java", "4.4.0");
    PartitionId partition = transactions.coordinatorOf("pay").orElseThrow();
    transactions.resigned(partition, 5);
    assertThat(awaitList().errorCode()).isEqualTo(WireError.COORDINATOR_LOAD_IN_PROGRESS.code());

    var other =
        new TxnShards(
            cluster,
            TxnSettings.DEFAULTS,
            new ProducerIds(cluster, loop),
            MemoryBudgets.ofHeap(1L << 30),
            clock());
    ListTransactionsHandler.registerWith(cluster.handlersOf(new NodeId(2)), other);
    cluster.write(
        new MetadataRecord.LeaderAppointed(partition, 7, new NodeId(2), new Incarnation(2)));
    other.opened(partition, 7, new FakeOffsetsLog(loop));
    var init = new TxnCommand.Init("pay", 60_000, Optional.empty(), OptionalLong.of(PRODUCER), 0);
    other.submit("pay", init, loop, _ -> {});
    loop.turn();

    assertThat(ids(awaitList())).containsExactly("pay");
  }

  private static ListTransactionsRequestData ongoing() {
    return new ListTransactionsRequestData().setStateFilters(List.of("Ongoing"));
  }

  @Test
  void unknownStateFilterIsReportedAndMatchesNothing() {
    begin("pay", PRODUCER);

    ListTransactionsResponseData response =
        list(new ListTransactionsRequestData().setStateFilters(List.of("Sleeping")), 2);

    assertThat(response.unknownStateFilters()).containsExactly("Sleeping");
    assertThat(response.transactionStates()).isEmpty();
  }

  @Test
  void invalidPatternIsRejected() {
    assertThat(
            list(new ListTransactionsRequestData().setTransactionalIdPattern("("), 2).errorCode())
        .isEqualTo(WireError.INVALID_REGULAR_EXPRESSION.code());
  }

  @Test
  void clientCannotAddInternalTopicToTransaction() {
    cluster.topic("__consumer_offsets", 1);
    cluster.topic("t", 1);
    var topics = new AddPartitionsToTxnTopicCollection();
    for (String name : List.of("__consumer_offsets", "t")) {
      topics.add(new AddPartitionsToTxnTopic().setName(name).setPartitions(List.of(0)));
    }

    AddPartitionsToTxnResponseData response =
        send(
            ApiKeys.ADD_PARTITIONS_TO_TXN,
            new AddPartitionsToTxnHandler(cluster, transactions),
            new AddPartitionsToTxnRequestData()
                .setV3AndBelowTransactionalId("tx")
                .setV3AndBelowTopics(topics),
            3);

    assertThat(response.resultsByTopicV3AndBelow())
        .flatExtracting(AddPartitionsToTxnTopicResult::resultsByPartition)
        .extracting(AddPartitionsToTxnPartitionResult::partitionErrorCode)
        .containsExactlyInAnyOrder(
            WireError.TOPIC_AUTHORIZATION_FAILED.code(), WireError.OPERATION_NOT_ATTEMPTED.code());
  }

  /** Kafka's collections take seconds to add this many partitions in ascending order. */
  @Test
  @Tag("slow")
  @Timeout(10)
  void addPartitionsHandlesTensOfThousandsOfPartitions() {
    int count = 40_000;
    var topics = new AddPartitionsToTxnTopicCollection();
    topics.add(
        new AddPartitionsToTxnTopic()
            .setName("nosuch")
            .setPartitions(IntStream.range(0, count).boxed().toList()));
    topics.add(new AddPartitionsToTxnTopic().setName("none"));

    AddPartitionsToTxnResponseData response =
        send(
            ApiKeys.ADD_PARTITIONS_TO_TXN,
            new AddPartitionsToTxnHandler(cluster, transactions),
            new AddPartitionsToTxnRequestData()
                .setV3AndBelowTransactionalId("wide")
                .setV3AndBelowTopics(topics),
            3);

    var results = response.resultsByTopicV3AndBelow();
    assertThat(results.find("none").resultsByPartition()).isEmpty();
    assertThat(results.find("nosuch").resultsByPartition())
        .hasSize(count)
        .allMatch(each -> each.partitionErrorCode() == WireError.UNKNOWN_TOPIC_OR_PARTITION.code());
  }
}
