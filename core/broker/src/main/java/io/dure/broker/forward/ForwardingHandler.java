package io.dure.broker.forward;

import io.dure.broker.request.Cluster;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.metadata.ClusterImage;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiMessage;

/** A handler that forwards the authorized parts of an API's requests to the active controller. */
public final class ForwardingHandler<Q extends ApiMessage, R extends ApiMessage>
    implements Handler<Q, R> {
  private final ForwardedApi<Q, R> api;
  private final Cluster cluster;
  private final ControllerForwarder forwarder;

  private ForwardingHandler(ForwardedApi<Q, R> api, Cluster cluster) {
    this.api = api;
    this.cluster = cluster;
    this.forwarder = new ControllerForwarder(cluster);
  }

  public static <Q extends ApiMessage, R extends ApiMessage> ForwardingHandler<Q, R> of(
      ForwardedApi<Q, R> api, Cluster cluster) {
    return new ForwardingHandler<>(api, cluster);
  }

  @Override
  public void handle(Q request, RequestContext context, Reply<R> reply) {
    forward(request, context, reply::send);
  }

  /** Calls {@code done} exactly once, on the context's event loop, with the client's response. */
  public void forward(Q request, RequestContext context, Consumer<R> done) {
    AccessRule.Permitted<Q, R> permitted = permitted(request, context);
    if (permitted.request().isEmpty()) {
      done.accept(permitted.completed().apply(emptyResponse()));
      return;
    }
    forwarder.forward(
        api,
        permitted.request().get(),
        context.version(),
        context,
        response -> done.accept(permitted.completed().apply(response)));
  }

  private AccessRule.Permitted<Q, R> permitted(Q request, RequestContext context) {
    ClusterImage image = cluster.image();
    AccessRule.Permitted<Q, R> byPermissions =
        api.accessRule().check(request, context.access(), image);
    if (byPermissions.request().isEmpty() || !context.allowance().isLimited()) {
      return byPermissions;
    }
    AccessRule.Permitted<Q, R> byQuota =
        api.withinQuota(byPermissions.request().get(), context, image);
    return new AccessRule.Permitted<>(
        byQuota.request(),
        response -> byPermissions.completed().apply(byQuota.completed().apply(response)));
  }

  @SuppressWarnings("unchecked") // the API key determines the type
  private R emptyResponse() {
    return (R) api.key().messageType.newResponse();
  }
}
