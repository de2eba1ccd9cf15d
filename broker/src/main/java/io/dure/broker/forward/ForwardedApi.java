package io.dure.broker.forward;

import io.dure.broker.request.RequestContext;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.metadata.ClusterImage;
import io.dure.security.AclOperation;
import io.dure.wire.WireError;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * An API whose requests the controller decides: maps the request to a controller command and the
 * command's result to the response. Stateless; used on the node that received the request and on
 * the controller's node.
 */
public interface ForwardedApi<Q extends ApiMessage, R extends ApiMessage> {
  ApiKeys key();

  /**
   * The command for the controller. Invalid entries are left out; {@link #response} refuses them.
   */
  Command command(Q request);

  /** The response to {@code request}, with one result for each entry. */
  R response(Q request, CommandResult commandResult, short version);

  /** A response with the same error for every entry. */
  R refused(Q request, WireError error, String reason);

  int timeoutMs(Q request);

  /** What clients need for these requests; unless an API says otherwise, ALTER on the cluster. */
  default AccessRule<Q, R> accessRule() {
    return AccessRule.onCluster(AclOperation.ALTER, this);
  }

  /**
   * The part of a request that the client's quota allows, and how long the client has to wait for
   * more. Asked only if quotas are set.
   */
  default AccessRule.Permitted<Q, R> withinQuota(
      Q request, RequestContext context, ClusterImage image) {
    return AccessRule.Permitted.whole(request);
  }

  /** True if {@code image} has all changes that {@code response} reports as done. */
  boolean isVisible(Q request, R response, ClusterImage image);

  /** The response if the changes did not become visible in time. */
  default R unseen(Q request, R response, ClusterImage image) {
    return response;
  }
}
