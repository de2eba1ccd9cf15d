package io.dure.broker.request;

import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Handles the requests of an API in all of its advertised versions.
 *
 * <p>The handler is called on the event loop of the request's connection, so it must not block. Use
 * a {@link BlockingHandler} for work that may block. Normally all earlier requests on the
 * connection have completed. The exception is produce requests, which may be handled while earlier
 * produce requests are in flight. The connection still sends the responses in order.
 */
public interface Handler<Q extends ApiMessage, R extends ApiMessage> {
  /**
   * Handles a request. Must complete {@code reply} exactly once, either immediately or later from
   * any thread.
   */
  void handle(Q request, RequestContext context, Reply<R> reply);
}
