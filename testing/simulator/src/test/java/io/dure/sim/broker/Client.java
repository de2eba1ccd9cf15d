package io.dure.sim.broker;

import io.dure.base.PartitionId;
import io.dure.broker.request.InternalTopics;
import io.dure.log.format.BatchBuilder;
import io.dure.runtime.loop.Async;
import io.dure.sim.Violation;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * The Kafka requests of the applications. A step fails at an error after which a real client
 * continues, and is not retried. Any other error is a violation.
 *
 * @param memberId the member of a group that commits the offsets, or empty
 * @param expected the errors that are not violations for this client, although they are not
 *     retriable
 */
public record Client(
    Connections connections, String memberId, int memberEpoch, Set<Errors> expected) {
  private static final int TRANSACTION_TIMEOUT_MS = 3_000;

  /** The errors of a producer whose transaction the coordinator has aborted. */
  private static final Set<Errors> FENCED =
      EnumSet.of(
          Errors.PRODUCER_FENCED,
          Errors.INVALID_PRODUCER_EPOCH,
          Errors.INVALID_TXN_STATE,
          Errors.TRANSACTION_ABORTABLE);

  /** The errors after which a member of a group joins again. */
  private static final Set<Errors> OUTDATED_MEMBER =
      EnumSet.of(Errors.UNKNOWN_MEMBER_ID, Errors.STALE_MEMBER_EPOCH, Errors.ILLEGAL_GENERATION);

  public Client(CompleteBrokers brokers) {
    this(brokers.as(CompleteBrokers.ADMINISTRATOR));
  }

  public Client(Connections connections) {
    this(connections, "", -1, Set.of());
  }

  public Client expecting(Set<Errors> errors) {
    return new Client(connections, memberId, memberEpoch, errors);
  }

  /** Returns a client that commits as a member of a group. */
  public Client asMember(String id, int epoch) {
    return new Client(connections, id, epoch, OUTDATED_MEMBER);
  }

  /**
   * A producer in one transaction, each of which has its own epoch.
   *
   * @param sinceMs a time before the transaction began
   */
  public record Producer(String transactionalId, long id, short epoch, long sinceMs) {}

  /**
   * Fails the current step unless the error code is 0.
   *
   * @param expected see {@link #requireNotFatal}
   */
  public static void require(short code, Errors... expected) {
    requireNotFatal(code, expected);
    if (code != 0) {
      throw new Connections.Rejection(Errors.forCode(code), "");
    }
  }

  /**
   * Throws a violation at an error that Kafka's client reports to its application instead of
   * retrying.
   *
   * @param expected further errors that the caller has a reason to accept
   */
  public static void requireNotFatal(short code, Errors... expected) {
    Errors error = Errors.forCode(code);
    Violation.require(
        error == Errors.NONE
            || error.exception() instanceof RetriableException
            || List.of(expected).contains(error),
        "a client receives no fatal error",
        error::name);
  }

  /** Like {@link #require}, with the expected errors of this client. */
  public void check(short code) {
    check(code, Optional.empty());
  }

  /** A producer is fenced only after its timeout, or by a late request of its predecessor. */
  private void check(short code, Optional<Producer> producer) {
    Set<Errors> accepted = new HashSet<>(expected);
    producer
        .filter(it ->
            nowMs() - it.sinceMs() >= TRANSACTION_TIMEOUT_MS
                || connections.unansweredInits.getOrDefault(it.transactionalId(), 0) > 0)
        .ifPresent(_ -> accepted.addAll(FENCED));
    require(code, accepted.toArray(Errors[]::new));
  }

  private long nowMs() {
    return connections.brokers.scheduler.nowMs();
  }

  public Async<Producer> init(String transactionalId) {
    Optional<CompleteBrokers.Broker> coordinator =
        connections.brokers.coordinatorOf(InternalTopics.TRANSACTIONS, transactionalId);
    coordinator.ifPresent(_ -> connections.unansweredInits.merge(transactionalId, 1, Integer::sum));
    return connections
        .<InitProducerIdResponseData>call(
            coordinator,
            5,
            new InitProducerIdRequestData()
                .setTransactionalId(transactionalId)
                .setTransactionTimeoutMs(TRANSACTION_TIMEOUT_MS))
        .map(it -> {
          connections.unansweredInits.merge(transactionalId, -1, Integer::sum);
          check(it.errorCode());
          return new Producer(transactionalId, it.producerId(), it.producerEpoch(), nowMs());
        });
  }

  public Async<Producer> end(Producer producer, boolean commit) {
    return connections
        .<EndTxnResponseData>call(
            connections.brokers.coordinatorOf(
                InternalTopics.TRANSACTIONS, producer.transactionalId()),
            5,
            new EndTxnRequestData()
                .setTransactionalId(producer.transactionalId())
                .setProducerId(producer.id())
                .setProducerEpoch(producer.epoch())
                .setCommitted(commit))
        .map(it -> {
          check(it.errorCode(), Optional.of(producer));
          return new Producer(
              producer.transactionalId(), it.producerId(), it.producerEpoch(), nowMs());
        });
  }

  public Async<Async.Unit> produce(
      String topic, PartitionId partition, BatchBuilder records, Optional<Producer> producer) {
    ByteBuffer batch =
        producer
            .map(it -> records.buildTransactional(it.id(), it.epoch(), 0))
            .orElseGet(records::build);
    var request =
        new ProduceRequestData()
            .setAcks((short) -1)
            .setTimeoutMs(1_000)
            .setTransactionalId(producer.map(Producer::transactionalId).orElse(null));
    request
        .topicData()
        .add(
            new ProduceRequestData.TopicProduceData()
                .setName(topic)
                .setPartitionData(
                    List.of(
                        new ProduceRequestData.PartitionProduceData()
                            .setIndex(partition.index())
                            .setRecords(MemoryRecords.readableRecords(batch)))));
    return connections
        .<ProduceResponseData>call(connections.brokers.leaderOf(partition), 12, request)
        .accept(it ->
            check(
                it.responses().iterator().next().partitionResponses().getFirst().errorCode(),
                producer));
  }

  /** Returns the stable offset of a group, or 0. */
  public Async<Long> fetchOffset(String group, String topic, int partition) {
    var request =
        new OffsetFetchRequestData()
            .setRequireStable(true)
            .setGroups(
                List.of(
                    new OffsetFetchRequestData.OffsetFetchRequestGroup()
                        .setGroupId(group)
                        .setTopics(
                            List.of(
                                new OffsetFetchRequestData.OffsetFetchRequestTopics()
                                    .setName(topic)
                                    .setPartitionIndexes(List.of(partition))))));
    return connections
        .<OffsetFetchResponseData>call(
            connections.brokers.coordinatorOf(InternalTopics.OFFSETS, group), 8, request)
        .map(response -> {
          require(response.groups().getFirst().errorCode());
          var found = response.groups().getFirst().topics().getFirst().partitions().getFirst();
          require(found.errorCode());
          return Math.max(0, found.committedOffset());
        });
  }

  public Async<Async.Unit> commitOffset(String group, String topic, int partition, long offset) {
    var request =
        new OffsetCommitRequestData()
            .setGroupId(group)
            .setMemberId(memberId)
            .setGenerationIdOrMemberEpoch(memberEpoch)
            .setTopics(
                List.of(
                    new OffsetCommitRequestData.OffsetCommitRequestTopic()
                        .setName(topic)
                        .setPartitions(
                            List.of(
                                new OffsetCommitRequestData.OffsetCommitRequestPartition()
                                    .setPartitionIndex(partition)
                                    .setCommittedOffset(offset)))));
    return connections
        .<OffsetCommitResponseData>call(
            connections.brokers.coordinatorOf(InternalTopics.OFFSETS, group), 9, request)
        .accept(it -> check(it.topics().getFirst().partitions().getFirst().errorCode()));
  }

  public Async<Async.Unit> commitOffset(
      Producer producer, String group, String topic, int partition, long offset) {
    var request =
        new TxnOffsetCommitRequestData()
            .setTransactionalId(producer.transactionalId())
            .setProducerId(producer.id())
            .setProducerEpoch(producer.epoch())
            .setGroupId(group)
            .setMemberId(memberId)
            .setGenerationIdOrMemberEpoch(memberEpoch)
            .setTopics(
                List.of(
                    new TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic()
                        .setName(topic)
                        .setPartitions(
                            List.of(
                                new TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition()
                                    .setPartitionIndex(partition)
                                    .setCommittedOffset(offset)))));
    return connections
        .<TxnOffsetCommitResponseData>call(
            connections.brokers.coordinatorOf(InternalTopics.OFFSETS, group), 5, request)
        .accept(it ->
            check(
                it.topics().getFirst().partitions().getFirst().errorCode(), Optional.of(producer)));
  }

  public Async<Async.Unit> deleteRecords(String topic, PartitionId partition, long offset) {
    var request =
        new DeleteRecordsRequestData()
            .setTimeoutMs(1_000)
            .setTopics(
                List.of(
                    new DeleteRecordsRequestData.DeleteRecordsTopic()
                        .setName(topic)
                        .setPartitions(
                            List.of(
                                new DeleteRecordsRequestData.DeleteRecordsPartition()
                                    .setPartitionIndex(partition.index())
                                    .setOffset(offset)))));
    return connections
        .<DeleteRecordsResponseData>call(connections.brokers.leaderOf(partition), 2, request)
        .accept(
            it -> check(it.topics().iterator().next().partitions().iterator().next().errorCode()));
  }

  public static BatchBuilder add(
      BatchBuilder batch, String key, Optional<String> value, long wallMs) {
    return batch.add(
        key.getBytes(StandardCharsets.UTF_8),
        value.map(it -> it.getBytes(StandardCharsets.UTF_8)),
        wallMs);
  }
}
