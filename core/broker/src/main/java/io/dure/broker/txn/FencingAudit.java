package io.dure.broker.txn;

import io.dure.broker.audit.AuditTrail;
import io.dure.broker.audit.Entries;
import io.dure.broker.coordinator.CoordinatorReply;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.txn.Transaction;
import io.dure.txn.TransactionState;
import io.dure.txn.TxnCommand;
import io.dure.txn.TxnResponse;
import io.dure.wire.WireError;
import java.util.ArrayList;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;

/**
 * Records an InitProducerId request that fences a producer with an open transaction, which is how
 * operators abort one. The response does not show this, and the other requests are too frequent for
 * the audit log.
 */
public record FencingAudit(InitProducerIdHandler handler, TxnShards transactions, AuditTrail audit)
    implements Handler<InitProducerIdRequestData, InitProducerIdResponseData> {
  @Override
  public void handle(
      InitProducerIdRequestData request,
      RequestContext context,
      Reply<InitProducerIdResponseData> reply) {
    String id = request.transactionalId();
    if (id == null
        || request.producerId() >= 0
        || !context.access().allowsQuietly(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, id)) {
      handler.handle(request, context, reply);
      return;
    }
    // The coordinator executes both commands in this order, and responds in the same order.
    var before = new ArrayList<Transaction>(1);
    transactions.submit(
        id,
        new TxnCommand.Describe(id),
        context.loop(),
        found -> {
          if (found instanceof CoordinatorReply.Answered<TxnResponse>(TxnResponse.Described it)) {
            it.transaction().ifPresent(before::add);
          }
        });
    handler.handle(
        request,
        context,
        reply.onSend(response -> {
          var entries = new Entries();
          if (before.stream().anyMatch(it -> it.state() == TransactionState.ONGOING)) {
            // With this error, the abort has started but is not complete.
            boolean isPending = response.errorCode() == WireError.CONCURRENT_TRANSACTIONS.code();
            entries.add(
                isPending ? WireError.NONE.code() : response.errorCode(),
                "aborted the open transaction of transactional ID %.300s",
                id);
          }
          audit.writeThen(context.actor(), entries, () -> reply.send(response));
        }));
  }
}
