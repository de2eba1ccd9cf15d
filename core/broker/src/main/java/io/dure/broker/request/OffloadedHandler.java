package io.dure.broker.request;

import io.dure.text.ErrorText;
import java.util.concurrent.Executor;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a {@link BlockingHandler}, and encodes its response, off the event loop. */
public record OffloadedHandler<Q extends ApiMessage, R extends ApiMessage>(
    ApiKeys api, Executor executor, BlockingHandler<Q, R> handler) implements Handler<Q, R> {
  private static final Logger LOG = LoggerFactory.getLogger(OffloadedHandler.class);

  @Override
  public void handle(Q request, RequestContext context, Reply<R> reply) {
    executor.execute(() -> {
      try {
        reply.send(handler.handle(request, context));
      } catch (RuntimeException e) {
        LOG.error("failed to handle {} request; closing the connection", api, e);
        reply.closeConnection("the handler for " + api + " failed: " + ErrorText.of(e));
      }
    });
  }
}
