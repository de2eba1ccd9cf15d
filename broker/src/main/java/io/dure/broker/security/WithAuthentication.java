package io.dure.broker.security;

import io.dure.broker.forward.ForwardedApi;
import io.dure.broker.request.Denial;
import io.dure.broker.request.Handler;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiMessage;

/** Prevents anonymous clients of a secure node from changing passwords and ACLs. */
public final class WithAuthentication {
  private WithAuthentication() {}

  public static <Q extends ApiMessage, R extends ApiMessage> Handler<Q, R> of(
      ForwardedApi<Q, R> api, boolean isSecure, Handler<Q, R> handler) {
    return (request, context, reply) -> {
      Optional<Denial> denial =
          isSecure && !context.isFromNode() ? Denial.ifAnonymous(context) : Optional.empty();
      if (denial.isPresent()) {
        reply.send(api.rejected(request, denial.get().error(), denial.get().text()));
      } else {
        handler.handle(request, context, reply);
      }
    };
  }
}
