package io.dure.broker.forward;

import io.dure.broker.request.RequestContext;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.metadata.ClusterImage;
import io.dure.wire.WireError;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * An API whose requests are handled by the controller. It maps a request to a controller command,
 * and the command's result to a response. Stateless; used both on the node that received the
 * request and on the controller.
 */
public interface ForwardedApi<Q extends ApiMessage, R extends ApiMessage> {
  ApiKeys key();

  /**
   * Returns the command for the controller. Invalid entries are omitted, and {@link #response}
   * rejects them.
   */
  Command command(Q request);

  /** Returns the response to {@code request}, with one result for each entry. */
  R response(Q request, CommandResult commandResult, short version);

  /** Returns a response with the same error for every entry. */
  R rejected(Q request, WireError error, String reason);

  /** Returns the timeout of the request, or the shortest wait if it has none. */
  default int timeoutMs(Q request) {
    return ControllerForwarder.MIN_WAIT_MS;
  }

  /** Returns the permissions on resources. The table of operations checks those on the cluster. */
  default AccessRule<Q, R> accessRule() {
    return (request, _, _) -> AccessRule.Permitted.whole(request);
  }

  /**
   * Returns the part of a request that is within the client's quota, and applies the throttle time.
   * Only called if quotas are configured.
   */
  default AccessRule.Permitted<Q, R> withinQuota(
      Q request, RequestContext context, ClusterImage image) {
    return AccessRule.Permitted.whole(request);
  }

  /**
   * Returns true if {@code image} contains all changes that {@code response} reports as successful.
   */
  boolean isVisible(Q request, R response, ClusterImage image);

  /** Returns the response to send if the changes did not become visible in time. */
  default R onVisibilityTimeout(Q request, R response, ClusterImage image) {
    return response;
  }
}
