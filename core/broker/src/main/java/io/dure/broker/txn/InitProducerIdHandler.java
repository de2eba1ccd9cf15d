package io.dure.broker.txn;

import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.coordinator.ProducerRef;
import io.dure.metadata.Access;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.txn.TxnCommand;
import io.dure.txn.TxnResponse;
import io.dure.wire.WireError;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.jspecify.annotations.Nullable;

/**
 * InitProducerId (API key 22): assigns a producer ID. As in Kafka, an idempotent producer gets a
 * new ID with every request. For a transactional producer, the transaction coordinator assigns the
 * ID.
 */
public final class InitProducerIdHandler
    implements Handler<InitProducerIdRequestData, InitProducerIdResponseData> {
  private static final short NO_EPOCH = -1;
  private static final long NO_ID = -1;
  private static final short FIRST_WITH_PRODUCER_FENCED = 4;

  private final TxnShards transactions;
  private final ProducerIds ids;

  public InitProducerIdHandler(TxnShards transactions, ProducerIds ids) {
    this.transactions = transactions;
    this.ids = ids;
  }

  @Override
  public void handle(
      InitProducerIdRequestData request,
      RequestContext context,
      Reply<InitProducerIdResponseData> reply) {
    boolean onlyIdOrEpochSet =
        (request.producerId() == NO_ID) != (request.producerEpoch() == NO_EPOCH);
    WireError denial = denial(request.transactionalId(), context.access());
    if (denial != WireError.NONE) {
      reply.send(rejected(denial));
    } else if (onlyIdOrEpochSet || "".equals(request.transactionalId())) {
      reply.send(rejected(WireError.INVALID_REQUEST));
    } else if (request.transactionalId() == null) {
      ids.allocate(context.loop(), id -> reply.send(idempotent(id)));
    } else {
      long minId = ids.minId();
      transactions.submitWithProducerId(
          request.transactionalId(),
          id -> command(request, id, minId),
          context.loop(),
          coordinatorReply -> {
            TxnResponse.ProducerResult given = TxnResponses.given(coordinatorReply);
            WireError error =
                TxnResponses.fencing(given.error(), context.version(), FIRST_WITH_PRODUCER_FENCED);
            reply.send(
                error == WireError.NONE
                    ? new InitProducerIdResponseData()
                        .setProducerId(given.producer().id())
                        .setProducerEpoch(given.producer().epoch())
                    : rejected(error));
          });
    }
  }

  /**
   * Returns the authorization error, or NONE if the client may obtain a producer ID. As in Kafka,
   * WRITE permission on any topic is sufficient if the request has no transactional ID.
   */
  private static WireError denial(@Nullable String transactionalId, Access access) {
    if (transactionalId != null) {
      return access.allows(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, transactionalId)
          ? WireError.NONE
          : WireError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
    }
    return access.allowsProducerId() ? WireError.NONE : WireError.CLUSTER_AUTHORIZATION_FAILED;
  }

  private static TxnCommand command(
      InitProducerIdRequestData request, OptionalLong freshId, long minId) {
    return new TxnCommand.Init(
        request.transactionalId(),
        request.transactionTimeoutMs(),
        request.producerId() == NO_ID
            ? Optional.empty()
            : Optional.of(new ProducerRef(request.producerId(), request.producerEpoch())),
        freshId,
        minId);
  }

  private static InitProducerIdResponseData idempotent(OptionalLong id) {
    return id.isPresent()
        ? new InitProducerIdResponseData().setProducerId(id.getAsLong()).setProducerEpoch((short) 0)
        : rejected(WireError.COORDINATOR_LOAD_IN_PROGRESS);
  }

  private static InitProducerIdResponseData rejected(WireError error) {
    return new InitProducerIdResponseData()
        .setErrorCode(error.code())
        .setProducerId(NO_ID)
        .setProducerEpoch(NO_EPOCH);
  }
}
