package io.dure.broker.txn;

import io.dure.base.NodeId;
import io.dure.broker.coordinator.Coordinators;
import io.dure.broker.coordinator.TransactionVerifier;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.ForwardedRequestCodec;
import io.dure.broker.request.InternalTopics;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.partition.api.Partitions.Leadership;
import io.dure.txn.NamedPartition;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopicCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransactionCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * A {@link TransactionVerifier} that sends AddPartitionsToTxn to the coordinator's node. Stateless.
 */
public final class RemoteTransactionVerifier implements TransactionVerifier {
  private static final short VERSION = 5;

  private final Cluster cluster;

  public RemoteTransactionVerifier(Cluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public void confirm(
      String transactionalId,
      long producerId,
      short producerEpoch,
      List<NamedPartition> partitions,
      boolean add,
      long deadlineMs,
      Loop caller,
      Consumer<Map<NamedPartition, WireError>> done) {
    Optional<NodeId> coordinator =
        Coordinators.partitionFor(cluster.image(), InternalTopics.TRANSACTIONS, transactionalId)
            .flatMap(cluster::leaderForClients)
            .map(Leadership::leader);
    if (coordinator.isEmpty()) {
      caller.run(() -> done.accept(all(partitions, WireError.COORDINATOR_NOT_AVAILABLE)));
      return;
    }
    var transaction =
        new AddPartitionsToTxnTransaction()
            .setTransactionalId(transactionalId)
            .setProducerId(producerId)
            .setProducerEpoch(producerEpoch)
            .setVerifyOnly(!add)
            .setTopics(topics(partitions));
    var transactions = new AddPartitionsToTxnTransactionCollection();
    transactions.add(transaction);
    cluster.requestBroker(
        coordinator.get(),
        ForwardedRequestCodec.request(
            ApiKeys.ADD_PARTITIONS_TO_TXN,
            VERSION,
            "",
            new AddPartitionsToTxnRequestData().setTransactions(transactions)),
        deadlineMs,
        caller,
        response -> done.accept(errors(partitions, response)));
  }

  private static AddPartitionsToTxnTopicCollection topics(List<NamedPartition> partitions) {
    var topics = new AddPartitionsToTxnTopicCollection();
    for (NamedPartition part : partitions) {
      AddPartitionsToTxnTopic topic = topics.find(part.topic());
      if (topic == null) {
        topic = new AddPartitionsToTxnTopic().setName(part.topic());
        topics.add(topic);
      }
      topic.partitions().add(part.partition());
    }
    return topics;
  }

  /**
   * Returns the errors in the response. Partitions missing from the response get
   * COORDINATOR_NOT_AVAILABLE.
   */
  private static Map<NamedPartition, WireError> errors(
      List<NamedPartition> partitions, Optional<ByteBuffer> bytes) {
    Map<NamedPartition, WireError> errors = all(partitions, WireError.COORDINATOR_NOT_AVAILABLE);
    if (bytes.isEmpty()) {
      return errors;
    }
    var response =
        (AddPartitionsToTxnResponseData)
            ForwardedRequestCodec.response(
                ApiKeys.ADD_PARTITIONS_TO_TXN, VERSION, bytes.get().duplicate());
    for (AddPartitionsToTxnResult transaction : response.resultsByTransaction()) {
      for (AddPartitionsToTxnTopicResult topic : transaction.topicResults()) {
        for (AddPartitionsToTxnPartitionResult each : topic.resultsByPartition()) {
          errors.put(
              new NamedPartition(topic.name(), each.partitionIndex()),
              WireError.of(each.partitionErrorCode()));
        }
      }
    }
    return errors;
  }

  private static Map<NamedPartition, WireError> all(
      List<NamedPartition> partitions, WireError error) {
    Map<NamedPartition, WireError> errors = new HashMap<>();
    partitions.forEach(part -> errors.put(part, error));
    return errors;
  }
}
