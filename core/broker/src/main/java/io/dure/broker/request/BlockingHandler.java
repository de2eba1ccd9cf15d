package io.dure.broker.request;

import org.apache.kafka.common.protocol.ApiMessage;

/**
 * An API handler that may block. Each request runs on a separate virtual thread. The handler owns
 * no state.
 */
@FunctionalInterface
public interface BlockingHandler<Q extends ApiMessage, R extends ApiMessage> {
  R handle(Q request, RequestContext context);
}
