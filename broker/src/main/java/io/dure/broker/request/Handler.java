package io.dure.broker.request;

import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Handles the requests of one API, in every version that is announced for it.
 *
 * <p>Called on the event loop of the request's connection, so it must not block; a handler that may
 * block is a {@link BlockingHandler}. Usually all earlier requests of the connection have been
 * answered; only produce requests are handled while earlier produce requests are in flight, and the
 * connection then sends the responses in order.
 */
public interface Handler<Q extends ApiMessage, R extends ApiMessage> {
  /** Completes {@code reply} exactly once, at once or later, from any thread. */
  void handle(Q request, RequestContext context, Reply<R> reply);
}
