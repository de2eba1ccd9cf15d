package io.dure.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.coordinator.TransactionVerifier;
import io.dure.broker.produce.ProduceHandler;
import io.dure.broker.request.FakeReply;
import io.dure.broker.request.Ids;
import io.dure.broker.request.RecordChecks;
import io.dure.log.producer.VerificationGuard;
import io.dure.memory.MemoryBudget;
import io.dure.runtime.clients.ClientTable;
import io.dure.runtime.loop.Loop;
import io.dure.txn.NamedPartition;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Verifies that transactional batches are appended only after the coordinator has verified their
 * transaction.
 */
class TransactionalProduceTest {
  private final FakeCluster cluster = new FakeCluster();
  private final FakePartitions partitions = new FakePartitions();
  private final FakeVerifier verifier = new FakeVerifier();
  private TopicId topic = TopicId.ZERO;

  /** A transaction verifier whose responses are controlled by the test. */
  private static final class FakeVerifier implements TransactionVerifier {
    record VerificationRequest(
        String id,
        long producer,
        short epoch,
        List<NamedPartition> parts,
        boolean add,
        Consumer<Map<NamedPartition, WireError>> done) {}

    final List<VerificationRequest> requested = new ArrayList<>();
    Optional<WireError> immediateResult = Optional.of(WireError.NONE);

    @Override
    public void confirm(
        String transactionalId,
        long producerId,
        short producerEpoch,
        List<NamedPartition> parts,
        boolean add,
        long deadlineMs,
        Loop caller,
        Consumer<Map<NamedPartition, WireError>> done) {
      requested.add(
          new VerificationRequest(transactionalId, producerId, producerEpoch, parts, add, done));
      immediateResult.ifPresent(error -> answer(requested.size() - 1, error));
    }

    void answer(int index, WireError error) {
      Map<NamedPartition, WireError> errors = new HashMap<>();
      requested.get(index).parts().forEach(part -> errors.put(part, error));
      requested.get(index).done().accept(errors);
    }
  }

  @BeforeEach
  void setUp() {
    topic = cluster.topic("t", 6);
    partitions.lead(new PartitionId(topic, 0), 7);
    partitions.lead(new PartitionId(topic, 3), 2);
  }

  private static MemoryRecords batch(long producer) {
    return MemoryRecords.withTransactionalRecords(
        Compression.NONE, producer, (short) 4, 0, new SimpleRecord("v".getBytes()));
  }

  private ProduceRequestData produce(int version, PartitionProduceData... data) {
    var of = new TopicProduceData().setPartitionData(List.of(data));
    if (version >= 13) {
      of.setTopicId(Ids.wire(topic));
    } else {
      of.setName("t");
    }
    var request =
        new ProduceRequestData().setAcks((short) -1).setTimeoutMs(1_000).setTransactionalId("tx");
    request.topicData().add(of);
    return request;
  }

  private static PartitionProduceData in(int partition, MemoryRecords records) {
    return new PartitionProduceData().setIndex(partition).setRecords(records);
  }

  private FakeReply<ProduceResponseData> start(ProduceRequestData request, int version) {
    var reply = new FakeReply<ProduceResponseData>(ApiKeys.PRODUCE, version);
    new ProduceHandler(
            cluster,
            partitions,
            BrokerParts.SETTINGS,
            verifier,
            new ClientTable(MemoryBudget.unlimited(), cluster::nowMs),
            BrokerParts.DIRECT_VALIDATION,
            new RecordChecks())
        .handle(request, cluster.request(version), reply);
    cluster.loop.turn();
    return reply;
  }

  private List<PartitionProduceResponse> send(ProduceRequestData request, int version) {
    FakeReply<ProduceResponseData> reply = start(request, version);
    return reply.get().responses().iterator().next().partitionResponses();
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13})
  void partitionsAreVerifiedInOneRequestAndAddedFromVersion12(int version) {
    var responses = send(produce(version, in(0, batch(9)), in(3, batch(9))), version);

    assertThat(responses).allMatch(a -> a.errorCode() == 0);
    assertThat(responses).extracting(PartitionProduceResponse::baseOffset).containsExactly(7L, 2L);
    assertThat(verifier.requested)
        .singleElement()
        .satisfies(requested -> {
          assertThat(requested.id()).isEqualTo("tx");
          assertThat(requested.producer()).isEqualTo(9);
          assertThat(requested.epoch()).isEqualTo((short) 4);
          assertThat(requested.parts())
              .containsExactly(new NamedPartition("t", 0), new NamedPartition("t", 3));
          assertThat(requested.add()).isEqualTo(version >= 12);
        });
    assertThat(partitions.guards)
        .containsExactly(new VerificationGuard(5, 7), new VerificationGuard(5, 2));
  }

  @Test
  void ongoingTransactionSkipsVerification() {
    partitions.inTransaction.add(9L);

    assertThat(send(produce(9, in(0, batch(9))), 9)).allMatch(a -> a.errorCode() == 0);
    assertThat(verifier.requested).isEmpty();
    assertThat(partitions.guards).containsExactly(VerificationGuard.NONE);
  }

  @Test
  void appendWaitsForVerification() {
    verifier.immediateResult = Optional.empty();
    var reply = start(produce(12, in(0, batch(9))), 12);
    assertThat(partitions.appended).isEmpty();
    assertThat(reply.isOpen()).isTrue();

    verifier.answer(0, WireError.NONE);
    cluster.loop.turn();

    assertThat(partitions.appended).hasSize(1);
    assertThat(reply.isOpen()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "10, TRANSACTION_ABORTABLE, INVALID_TXN_STATE",
    "11, TRANSACTION_ABORTABLE, TRANSACTION_ABORTABLE",
    "12, TRANSACTION_ABORTABLE, TRANSACTION_ABORTABLE",
    "9, PRODUCER_FENCED, INVALID_PRODUCER_EPOCH",
    "12, PRODUCER_FENCED, INVALID_PRODUCER_EPOCH",
    "12, INVALID_PRODUCER_EPOCH, TRANSACTION_ABORTABLE",
    "11, CONCURRENT_TRANSACTIONS, NOT_ENOUGH_REPLICAS",
    "12, CONCURRENT_TRANSACTIONS, CONCURRENT_TRANSACTIONS",
    "12, COORDINATOR_LOAD_IN_PROGRESS, NOT_ENOUGH_REPLICAS",
    "9, NOT_COORDINATOR, NOT_ENOUGH_REPLICAS",
    "9, COORDINATOR_NOT_AVAILABLE, NOT_ENOUGH_REPLICAS",
    "9, INVALID_TXN_STATE, INVALID_TXN_STATE",
    "9, INVALID_PRODUCER_ID_MAPPING, INVALID_PRODUCER_ID_MAPPING"
  })
  void verificationErrorIsMappedForRequestVersion(
      int version, WireError coordinatorError, WireError expected) {
    verifier.immediateResult = Optional.of(coordinatorError);

    assertThat(send(produce(version, in(0, batch(9))), version))
        .singleElement()
        .satisfies(a -> assertThat(a.errorCode()).isEqualTo(expected.code()));
    assertThat(partitions.appended).isEmpty();
  }

  @Test
  void isolatedBrokerClosesTheConnectionAfterAFailedVerification() {
    verifier.immediateResult = Optional.of(WireError.COORDINATOR_NOT_AVAILABLE);
    send(produce(12, in(0, batch(9))), 12);
    assertThat(cluster.isClosing).isFalse();

    cluster.current = false;
    send(produce(12, in(0, batch(9))), 12);

    assertThat(cluster.isClosing).isTrue();
  }

  @Test
  void verificationWaitsForPreviousTransactionMarker() {
    partitions.pendingMarkerAttempts.put(new PartitionId(topic, 0), 1);

    var responses = send(produce(12, in(0, batch(9)), in(3, batch(9))), 12);

    assertThat(responses).allMatch(a -> a.errorCode() == 0);
    assertThat(verifier.requested).hasSize(2);
    assertThat(verifier.requested.get(0).parts()).hasSize(2);
    assertThat(verifier.requested.get(1).parts()).containsExactly(new NamedPartition("t", 0));
  }

  @ParameterizedTest
  @CsvSource({"11, NOT_ENOUGH_REPLICAS", "12, CONCURRENT_TRANSACTIONS"})
  void pendingMarkerTimeoutReturnsRetriableError(int version, WireError expected) {
    partitions.pendingMarkerAttempts.put(new PartitionId(topic, 0), 1_000);

    assertThat(send(produce(version, in(0, batch(9))), version))
        .singleElement()
        .satisfies(a -> assertThat(a.errorCode()).isEqualTo(expected.code()));
    assertThat(partitions.appended).isEmpty();
  }

  @Test
  void partitionWithOtherLeaderIsNotVerified() {
    var responses = send(produce(12, in(0, batch(9)), in(1, batch(9))), 12);

    assertThat(responses.get(0).errorCode()).isZero();
    assertThat(responses.get(1).errorCode()).isEqualTo(WireError.NOT_LEADER_OR_FOLLOWER.code());
    assertThat(verifier.requested.getFirst().parts()).containsExactly(new NamedPartition("t", 0));
  }

  @Test
  void batchesWithDifferentProducerIdsAreRejected() {
    assertThat(send(produce(9, in(0, batch(9)), in(3, batch(10))), 9))
        .allMatch(a -> a.errorCode() == WireError.INVALID_PRODUCER_ID_MAPPING.code());
    assertThat(partitions.appended).isEmpty();
    assertThat(verifier.requested).isEmpty();
  }

  @Test
  void transactionalBatchWithoutTransactionalIdIsRejected() {
    assertThat(send(produce(9, in(0, batch(9))).setTransactionalId(null), 9))
        .allMatch(a -> a.errorCode() == WireError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.code());
    assertThat(partitions.appended).isEmpty();
  }

  @Test
  void nonTransactionalBatchSkipsVerification() {
    MemoryRecords plain =
        MemoryRecords.withRecords(Compression.NONE, new SimpleRecord("v".getBytes()));

    assertThat(send(produce(9, in(0, plain)), 9)).allMatch(a -> a.errorCode() == 0);
    assertThat(verifier.requested).isEmpty();
  }

  /**
   * Otherwise the later batch would be rejected as out of sequence, which is fatal for the
   * producer.
   */
  @Test
  void laterBatchDoesNotOvertakeBatchUnderVerification() {
    verifier.immediateResult = Optional.empty();
    var handler =
        new ProduceHandler(
            cluster,
            partitions,
            BrokerParts.SETTINGS,
            verifier,
            new ClientTable(MemoryBudget.unlimited(), cluster::nowMs),
            BrokerParts.DIRECT_VALIDATION,
            new RecordChecks());
    partitions.pendingMarkerAttempts.put(new PartitionId(topic, 0), 1);
    var first = new FakeReply<ProduceResponseData>(ApiKeys.PRODUCE, 12);
    var second = new FakeReply<ProduceResponseData>(ApiKeys.PRODUCE, 12);
    handler.handle(produce(12, in(0, batch(9))), cluster.request(12), first);
    handler.handle(produce(12, in(0, batch(9))), cluster.request(12), second);
    cluster.loop.turn();
    assertThat(verifier.requested).as("only the first batch is being verified").hasSize(1);

    verifier.answer(0, WireError.NONE);
    cluster.loop.turn();
    assertThat(verifier.requested).as("verification of the first batch is retried").hasSize(2);
    assertThat(partitions.guards).isEmpty();

    verifier.answer(1, WireError.NONE);
    cluster.loop.turn();
    assertThat(partitions.guards).as("the first batch is appended").hasSize(1);
    assertThat(verifier.requested).as("the second batch is being verified").hasSize(3);
  }
}
