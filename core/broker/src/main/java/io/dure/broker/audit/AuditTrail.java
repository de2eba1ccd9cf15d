package io.dure.broker.audit;

import io.dure.base.DiskException;
import io.dure.broker.request.Audit;
import io.dure.broker.request.Handler;
import java.util.List;
import java.util.concurrent.Executor;
import org.apache.kafka.common.protocol.ApiMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes changes to the audit log of the broker that received the request. The entry is durable
 * before the client receives the response. Thread-safe.
 *
 * @param blocking runs the writes to the audit log
 */
public record AuditTrail(Audit audit, Executor blocking) {
  private static final Logger LOG = LoggerFactory.getLogger(AuditTrail.class);

  /** Returns a handler that also records the changes that clients make through the API. */
  public <Q extends ApiMessage, R extends ApiMessage> Handler<Q, R> around(
      Changes<Q, R> changes, Handler<Q, R> handler) {
    // A request from another node is recorded by its sender, which knows the user.
    return (request, context, reply) ->
        handler.handle(
            request,
            context,
            context.isFromNode()
                ? reply
                : reply.onSend(response -> {
                  var entries = new Entries();
                  try {
                    changes.describeFor(context, entries, request, response);
                  } catch (RuntimeException e) {
                    LOG.error("failed to describe a change for the audit log", e);
                  }
                  writeThen(context.actor(), entries, () -> reply.send(response));
                }));
  }

  /** Writes the changes that the broker has made on its own, without blocking the caller. */
  public void writeOwn(String cause, List<String> changes) {
    var entries = new Entries();
    changes.forEach(entries::add);
    writeThen("broker (" + cause + ")", entries, () -> {});
  }

  /** Writes entries without blocking the caller, and then runs {@code next} on any thread. */
  public void writeThen(String actor, Entries entries, Runnable next) {
    if (entries.isEmpty()) {
      next.run();
      return;
    }
    blocking.execute(() -> {
      try {
        write(actor, entries);
      } finally {
        next.run();
      }
    });
  }

  /**
   * Writes entries. The changes have already taken effect, so a failure is only logged; a full disk
   * must not prevent the deletion of a topic. Blocks.
   */
  public void write(String actor, Entries entries) {
    try {
      audit.writeAll(actor, entries.list());
    } catch (DiskException e) {
      LOG.error("failed to write to the audit log: {}", e.getMessage());
    }
  }
}
