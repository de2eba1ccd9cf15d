package io.dure.broker.security;

import io.dure.broker.forward.ForwardedApi;
import io.dure.broker.forward.ForwardingHandler;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Handler;
import io.dure.wire.WireError;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Creates the handlers for APIs that change ACLs. The requests are rejected if no authorizer is
 * configured.
 */
public final class WithAuthorizer {
  private WithAuthorizer() {}

  public static <Q extends ApiMessage, R extends ApiMessage> Handler<Q, R> of(
      ForwardedApi<Q, R> api, Cluster cluster, boolean hasAuthorizer) {
    return hasAuthorizer
        ? ForwardingHandler.of(api, cluster)
        : (request, _, reply) ->
            reply.send(
                api.rejected(request, WireError.SECURITY_DISABLED, "No Authorizer is configured."));
  }
}
