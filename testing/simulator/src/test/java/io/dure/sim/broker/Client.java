package io.dure.sim.broker;

import io.dure.backup.store.BackupException;
import io.dure.base.PartitionId;
import io.dure.broker.request.InternalTopics;
import io.dure.log.format.BatchBuilder;
import io.dure.runtime.loop.Async;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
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
 * The Kafka requests of the applications. A step fails at any error, and is not retried.
 *
 * @param memberId the member of a group that commits the offsets, or empty
 */
public record Client(Connections connections, String memberId, int memberEpoch) {
  public Client(CompleteBrokers brokers) {
    this(brokers.as(CompleteBrokers.ADMINISTRATOR));
  }

  public Client(Connections connections) {
    this(connections, "", -1);
  }

  /** A producer in one transaction, each of which has its own epoch. */
  public record Producer(String transactionalId, long id, short epoch) {}

  /** Fails the current step unless the error code is 0. */
  public static void require(short error) {
    if (error != 0) {
      throw BackupException.retriable(Errors.forCode(error).name());
    }
  }

  public Async<Producer> init(String transactionalId) {
    return connections
        .<InitProducerIdResponseData>call(
            connections.brokers.coordinatorOf(InternalTopics.TRANSACTIONS, transactionalId),
            5,
            new InitProducerIdRequestData()
                .setTransactionalId(transactionalId)
                .setTransactionTimeoutMs(3_000))
        .map(it -> {
          require(it.errorCode());
          return new Producer(transactionalId, it.producerId(), it.producerEpoch());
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
          require(it.errorCode());
          return new Producer(producer.transactionalId(), it.producerId(), it.producerEpoch());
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
            require(it.responses().iterator().next().partitionResponses().getFirst().errorCode()));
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
        .accept(it -> require(it.topics().getFirst().partitions().getFirst().errorCode()));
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
        .accept(it -> require(it.topics().getFirst().partitions().getFirst().errorCode()));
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
        .accept(it ->
            require(it.topics().iterator().next().partitions().iterator().next().errorCode()));
  }

  public static BatchBuilder add(
      BatchBuilder batch, String key, Optional<String> value, long wallMs) {
    return batch.add(
        key.getBytes(StandardCharsets.UTF_8),
        value.map(it -> it.getBytes(StandardCharsets.UTF_8)),
        wallMs);
  }
}
