package io.dure.broker.telemetry;

import io.dure.base.Rng;
import io.dure.broker.telemetry.Subscriptions.ClientSubscription;
import io.dure.metadata.ConfigsImage;
import io.dure.wire.PushedMetrics;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves metrics subscriptions to clients and decides whether to accept their pushes (KIP-714).
 * Confined to the home loop. Each node tracks only the clients that have connected to it. A client
 * that moves to another node gets the same subscription ID there.
 *
 * <p>A client receives the union of its matching subscriptions, with the shortest interval. A push
 * may expand to eight times {@code telemetry.max.bytes}, and may be a tenth of the interval early,
 * because rejected deltas would be lost. The console shows each broker's 200 most recent clients.
 *
 * <p>Each broker keeps the latest values in memory, for up to 16,384 clients, so sums restart when
 * a client switches brokers. {@code /metrics} omits them, because the number of series would be
 * unbounded.
 */
public final class Telemetry {
  static final int MAX_CLIENTS = 16_384;

  private static final Logger LOG = LoggerFactory.getLogger(Telemetry.class);

  private final Supplier<ConfigsImage> configs;
  private final int maxBytes;
  private final Rng rng;

  /** Ordered by last request, most recent last. */
  private final LinkedHashMap<Uuid, Client> clients = new LinkedHashMap<>();

  private final ClientMetricsStore clientMetricsStore = new ClientMetricsStore();
  private ConfigsImage seen;
  private Subscriptions subscriptions;

  /**
   * @param maxBytes the maximum size of a push, as sent (telemetry.max.bytes)
   */
  public Telemetry(Supplier<ConfigsImage> configs, int maxBytes, Rng rng) {
    this.configs = configs;
    this.maxBytes = maxBytes;
    this.rng = rng;
    this.seen = configs.get();
    this.subscriptions = Subscriptions.of(seen);
  }

  int maxBytes() {
    return maxBytes;
  }

  /** Returns the client instance ID from the request, or generates a new one. */
  public Uuid instance(GetTelemetrySubscriptionsRequestData request) {
    Uuid instance = request.clientInstanceId();
    while (instance.equals(Uuid.ZERO_UUID) || instance.toString().startsWith("-")) {
      instance = new Uuid(rng.nextLong(), rng.nextLong());
    }
    return instance;
  }

  public GetTelemetrySubscriptionsResponseData getSubscriptions(
      ClientIdentity clientIdentity, long nowMs) {
    Client client = client(clientIdentity);
    WireError rejection = client.onSubscriptionRequest(nowMs);
    if (rejection != WireError.NONE) {
      return new GetTelemetrySubscriptionsResponseData().setErrorCode(rejection.code());
    }
    ClientSubscription subscription = client.subscription();
    return new GetTelemetrySubscriptionsResponseData()
        .setClientInstanceId(clientIdentity.instance())
        .setSubscriptionId(subscription.id())
        .setRequestedMetrics(subscription.metrics())
        .setAcceptedCompressionTypes(PushedMetrics.codecs())
        .setPushIntervalMs(subscription.intervalMs())
        .setTelemetryMaxBytes(maxBytes)
        .setDeltaTemporality(true);
  }

  /** Returns NONE if a push is accepted, or the error otherwise. The payload is not parsed yet. */
  WireError push(PushTelemetryRequestData request, ClientIdentity clientIdentity, long nowMs) {
    if (Uuid.RESERVED.contains(request.clientInstanceId())) {
      return WireError.INVALID_REQUEST;
    }
    Client client = client(clientIdentity);
    WireError rejection = client.push(request.terminating(), nowMs);
    if (rejection != WireError.NONE) {
      return rejection;
    }
    if (request.subscriptionId() != client.subscription().id()) {
      client.allowRefetch();
      return WireError.UNKNOWN_SUBSCRIPTION_ID;
    }
    if (!PushedMetrics.isKnownCodec(request.compressionType())) {
      client.allowRefetch();
      return WireError.UNSUPPORTED_COMPRESSION_TYPE;
    }
    if (request.metrics().remaining() > maxBytes) {
      return WireError.TELEMETRY_TOO_LARGE;
    }
    if (request.terminating()) {
      client.terminate();
    }
    return WireError.NONE;
  }

  /** Stores the metrics that a client pushed. */
  void store(ClientIdentity clientIdentity, PushedMetrics pushed) {
    Client client = client(clientIdentity);
    clientMetricsStore.add(clientIdentity.instance(), pushed);
    if (client.markReported()) {
      LOG.info(
          "client {} ({}) at {} pushed {} metrics and will push every {} s",
          client.name(),
          client.software(),
          clientIdentity.host(),
          pushed.points().size(),
          client.subscription().intervalMs() / 1_000.0);
    }
  }

  /**
   * Returns the latest reports of the clients that sent a request within their last three push
   * intervals, most recent first.
   *
   * @param filter a substring of the client ID; empty to match all clients
   * @param most the maximum number of reports
   */
  public List<ClientReport> reports(String filter, int most, long nowMs) {
    List<ClientReport> reports = new ArrayList<>();
    for (Map.Entry<Uuid, Client> each : clients.reversed().entrySet()) {
      Client client = each.getValue();
      long silentMs = nowMs - client.lastSeenMs();
      if (reports.size() < most
          && client.name().contains(filter)
          && silentMs <= 3L * client.subscription().intervalMs()
          && clientMetricsStore.contains(each.getKey())) {
        reports.add(report(each.getKey(), client, silentMs));
      }
    }
    return reports;
  }

  /** Returns all metrics of a client, including those that the console does not display. */
  Map<PushedMetrics.Key, Double> valuesOf(Uuid instance) {
    return clientMetricsStore.values(instance);
  }

  private ClientReport report(Uuid instance, Client client, long silentMs) {
    return new ClientReport(
        instance,
        client.name(),
        client.software(),
        client.address(),
        silentMs,
        client.subscription().intervalMs(),
        clientMetricsStore.labels(instance),
        ClientMetric.of(clientMetricsStore.values(instance)));
  }

  private Client client(ClientIdentity clientIdentity) {
    ConfigsImage now = configs.get();
    if (now != seen) {
      seen = now;
      subscriptions = Subscriptions.of(now);
    }
    ClientSubscription subscription = subscriptions.of(clientIdentity);
    Client client = clients.remove(clientIdentity.instance());
    if (client != null) {
      client.updateSubscription(subscription, clientIdentity);
      clients.putLast(clientIdentity.instance(), client);
      return client;
    }
    if (clients.size() == MAX_CLIENTS) {
      clientMetricsStore.remove(clients.pollFirstEntry().getKey());
    }
    var fresh = new Client(clientIdentity, subscription);
    clients.put(clientIdentity.instance(), fresh);
    return fresh;
  }
}
