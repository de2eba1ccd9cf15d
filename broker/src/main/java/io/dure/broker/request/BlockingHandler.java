package io.dure.broker.request;

import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Handler of one API that may block: each request runs on its own virtual thread. It owns no state.
 */
@FunctionalInterface
public interface BlockingHandler<Q extends ApiMessage, R extends ApiMessage> {
  R answer(Q request, RequestContext context);
}
