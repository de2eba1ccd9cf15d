package io.dure.broker.txn;

import io.dure.base.PartitionId;
import io.dure.broker.coordinator.CoordinatorReply;
import io.dure.broker.coordinator.Coordinators;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Handler;
import io.dure.broker.request.InternalTopics;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.broker.topic.TopicCreation;
import io.dure.coordinator.ProducerRef;
import io.dure.metadata.Access;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.txn.NamedPartition;
import io.dure.txn.TxnCommand;
import io.dure.txn.TxnResponse;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;

/**
 * AddOffsetsToTxn (API key 25): adds the partition that stores a group's offsets to a transaction.
 * Older clients send it before they commit offsets in the transaction.
 */
public final class AddOffsetsToTxnHandler
    implements Handler<AddOffsetsToTxnRequestData, AddOffsetsToTxnResponseData> {
  private static final int CREATION_WAIT_MS = 1_500;

  private final Cluster cluster;
  private final TxnShards transactions;
  private final TopicCreation creation;

  public AddOffsetsToTxnHandler(Cluster cluster, TxnShards transactions, TopicCreation creation) {
    this.cluster = cluster;
    this.transactions = transactions;
    this.creation = creation;
  }

  @Override
  public void handle(
      AddOffsetsToTxnRequestData request,
      RequestContext context,
      Reply<AddOffsetsToTxnResponseData> reply) {
    WireError rejection = rejection(request, context.access());
    if (rejection != WireError.NONE) {
      reply.send(response(rejection, context));
    } else if (cluster.image().topic(InternalTopics.OFFSETS).isPresent()) {
      add(request, context, reply);
    } else {
      creation.create(
          List.of(InternalTopics.OFFSETS),
          cluster.nowMs() + CREATION_WAIT_MS,
          context,
          () -> add(request, context, reply));
    }
  }

  private static WireError rejection(AddOffsetsToTxnRequestData request, Access access) {
    String transactionalId = request.transactionalId();
    if (!access.allows(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, transactionalId)) {
      return WireError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
    }
    if (!access.allows(AclOperation.READ, ResourceType.GROUP, request.groupId())) {
      return WireError.GROUP_AUTHORIZATION_FAILED;
    }
    return transactionalId.isEmpty() ? WireError.INVALID_REQUEST : WireError.NONE;
  }

  private void add(
      AddOffsetsToTxnRequestData request,
      RequestContext context,
      Reply<AddOffsetsToTxnResponseData> reply) {
    Optional<PartitionId> group =
        Coordinators.partitionFor(cluster.image(), InternalTopics.OFFSETS, request.groupId());
    if (group.isEmpty()) {
      reply.send(response(WireError.COORDINATOR_NOT_AVAILABLE, context));
      return;
    }
    var part = new NamedPartition(InternalTopics.OFFSETS, group.get().index());
    transactions.submit(
        request.transactionalId(),
        new TxnCommand.Add(
            request.transactionalId(),
            new ProducerRef(request.producerId(), request.producerEpoch()),
            Set.of(part),
            (short) 0),
        context.loop(),
        coordinatorReply ->
            reply.send(
                response(
                    switch (coordinatorReply) {
                      case CoordinatorReply.Answered<TxnResponse>(
                              TxnResponse.Partitions(var errors)) ->
                          errors.getOrDefault(part, WireError.UNKNOWN_SERVER_ERROR);
                      case CoordinatorReply.Answered<TxnResponse> _ ->
                          WireError.UNKNOWN_SERVER_ERROR;
                      case CoordinatorReply.Unavailable<TxnResponse>(WireError error) -> error;
                    },
                    context)));
  }

  private static AddOffsetsToTxnResponseData response(WireError error, RequestContext context) {
    return new AddOffsetsToTxnResponseData()
        .setErrorCode(TxnResponses.fencing(error, context.version()).code());
  }
}
