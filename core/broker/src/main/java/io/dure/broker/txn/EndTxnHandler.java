package io.dure.broker.txn;

import io.dure.broker.coordinator.TransactionalClient;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.coordinator.ProducerRef;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.txn.TxnCommand;
import io.dure.txn.TxnResponse;
import io.dure.wire.WireError;
import java.util.OptionalLong;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;

/**
 * EndTxn (API key 26): commits or aborts a producer's transaction. The response is sent once the
 * outcome is committed. The markers are written afterward.
 */
public final class EndTxnHandler implements Handler<EndTxnRequestData, EndTxnResponseData> {
  private static final short FIRST_WITH_EPOCH_BUMP = 5;

  private final TxnShards transactions;

  public EndTxnHandler(TxnShards transactions) {
    this.transactions = transactions;
  }

  @Override
  public void handle(
      EndTxnRequestData request, RequestContext context, Reply<EndTxnResponseData> reply) {
    String transactionalId = request.transactionalId();
    if (!context
        .access()
        .allows(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, transactionalId)) {
      reply.send(rejected(WireError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED));
      return;
    }
    if (transactionalId.isEmpty()) {
      reply.send(rejected(WireError.INVALID_REQUEST));
      return;
    }
    transactions.submitWithProducerId(
        transactionalId,
        id -> command(request, context.version(), id),
        context.loop(),
        coordinatorReply -> reply.send(response(TxnResponses.given(coordinatorReply), context)));
  }

  private static EndTxnResponseData rejected(WireError error) {
    return new EndTxnResponseData().setErrorCode(error.code());
  }

  private static TxnCommand command(
      EndTxnRequestData request, short version, OptionalLong freshId) {
    return new TxnCommand.End(
        request.transactionalId(),
        new ProducerRef(request.producerId(), request.producerEpoch()),
        request.committed(),
        version >= FIRST_WITH_EPOCH_BUMP,
        freshId);
  }

  private static EndTxnResponseData response(
      TxnResponse.ProducerResult given, RequestContext context) {
    short version = context.version();
    WireError error = TransactionalClient.translate(given.error(), context.clientId());
    var response =
        new EndTxnResponseData().setErrorCode(TxnResponses.fencing(error, version).code());
    return version >= FIRST_WITH_EPOCH_BUMP
        ? response.setProducerId(given.producer().id()).setProducerEpoch(given.producer().epoch())
        : response;
  }
}
