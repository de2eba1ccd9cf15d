package io.dure.broker;

import io.dure.base.Rng;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.broker.telemetry.ClientIdentity;
import io.dure.broker.telemetry.ClientReport;
import io.dure.broker.telemetry.PushTelemetryHandler;
import io.dure.broker.telemetry.Telemetry;
import io.dure.runtime.loop.Loop;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;

/**
 * Handles GetTelemetrySubscriptions and PushTelemetry (API keys 71 and 72) and stores the pushed
 * metrics.
 */
public final class ClientTelemetry {
  private final Telemetry telemetry;
  private final Cluster cluster;
  private final Loop home;

  /**
   * @param home the event loop that owns all client metrics
   * @param maxBytes the maximum size of a push, as sent (telemetry.max.bytes)
   */
  ClientTelemetry(Cluster cluster, Loop home, int maxBytes, Rng rng) {
    this.telemetry = new Telemetry(() -> cluster.image().configs(), maxBytes, rng);
    this.cluster = cluster;
    this.home = home;
  }

  void getSubscriptions(
      GetTelemetrySubscriptionsRequestData request,
      RequestContext context,
      Reply<GetTelemetrySubscriptionsResponseData> reply) {
    home.run(() -> reply.send(subscriptions(request, context)));
  }

  /**
   * @param decoders decompresses and parses pushes, each on a separate thread
   */
  PushTelemetryHandler push(Executor decoders) {
    return new PushTelemetryHandler(telemetry, cluster, home, decoders);
  }

  private GetTelemetrySubscriptionsResponseData subscriptions(
      GetTelemetrySubscriptionsRequestData request, RequestContext context) {
    return telemetry.getSubscriptions(
        ClientIdentity.of(telemetry.instance(request), context), cluster.nowMs());
  }

  /**
   * Passes the latest report of each client to {@code done} on the home loop, most recent first.
   *
   * @param filter a substring of the client ID; empty to match all clients
   * @param most the maximum number of reports
   */
  public void reports(String filter, int most, Consumer<List<ClientReport>> done) {
    home.run(() -> done.accept(telemetry.reports(filter, most, cluster.nowMs())));
  }
}
