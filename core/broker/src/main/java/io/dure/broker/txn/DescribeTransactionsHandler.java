package io.dure.broker.txn;

import io.dure.broker.coordinator.CoordinatorReply;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.CompletionCounter;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.metadata.Access;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.txn.Transaction;
import io.dure.txn.TxnCommand;
import io.dure.txn.TxnResponse;
import io.dure.wire.WireError;
import java.util.LinkedHashSet;
import java.util.Optional;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;

/**
 * DescribeTransactions (API key 65): returns the coordinator's state for transactional IDs. Topics
 * that the client may not describe are omitted.
 */
public final class DescribeTransactionsHandler
    implements Handler<DescribeTransactionsRequestData, DescribeTransactionsResponseData> {
  private final Cluster cluster;
  private final TxnShards transactions;

  public DescribeTransactionsHandler(Cluster cluster, TxnShards transactions) {
    this.cluster = cluster;
    this.transactions = transactions;
  }

  @Override
  public void handle(
      DescribeTransactionsRequestData request,
      RequestContext context,
      Reply<DescribeTransactionsResponseData> reply) {
    var response = new DescribeTransactionsResponseData();
    var completionCounter = new CompletionCounter(() -> reply.send(response));
    for (String id : new LinkedHashSet<>(request.transactionalIds())) {
      var state = new TransactionState().setTransactionalId(id);
      response.transactionStates().add(state);
      if (!context.access().allows(AclOperation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, id)) {
        state.setErrorCode(WireError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.code());
        continue;
      }
      if (id.isEmpty()) {
        state.setErrorCode(WireError.INVALID_REQUEST.code());
        continue;
      }
      completionCounter.open();
      transactions.submit(
          id,
          new TxnCommand.Describe(id),
          context.loop(),
          coordinatorReply -> {
            fill(state, coordinatorReply);
            hideTopics(state, context.access());
            completionCounter.close();
          });
    }
    completionCounter.close();
  }

  private void fill(TransactionState state, CoordinatorReply<TxnResponse> coordinatorReply) {
    switch (coordinatorReply) {
      case CoordinatorReply.Answered<TxnResponse>(TxnResponse.Described described)
          when described.transaction().isPresent() ->
          fill(state, described.transaction().get());
      case CoordinatorReply.Answered<TxnResponse> _ ->
          state.setErrorCode(WireError.TRANSACTIONAL_ID_NOT_FOUND.code());
      case CoordinatorReply.Unavailable<TxnResponse>(WireError error) ->
          state.setErrorCode(error.code());
    }
  }

  private static void hideTopics(TransactionState state, Access access) {
    state
        .topics()
        .removeIf(topic ->
            !access.allowsQuietly(AclOperation.DESCRIBE, ResourceType.TOPIC, topic.topic()));
  }

  private void fill(TransactionState state, Transaction transaction) {
    state
        .setTransactionState(transaction.state().text())
        .setTransactionTimeoutMs(transaction.timeoutMs())
        .setTransactionStartTimeMs(transaction.startMs())
        .setProducerId(transaction.producerId())
        .setProducerEpoch(transaction.epoch());
    ClusterImage image = cluster.image();
    transaction.partitions().stream()
        .sorted()
        .forEach(part -> {
          Optional<TopicImage> known = image.topicByStorageName(part.topic());
          if (known.filter(TopicImage::isDeleted).isPresent()) {
            return;
          }
          String name = known.map(TopicImage::name).orElse(part.topic());
          TopicData topic = state.topics().find(name);
          if (topic == null) {
            topic = new TopicData().setTopic(name);
            state.topics().add(topic);
          }
          topic.partitions().add(part.partition());
        });
  }
}
