package io.dure.broker.telemetry;

import io.dure.base.Rng;
import io.dure.broker.telemetry.Subscriptions.Wanted;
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
 * Tells clients which metrics to push, and decides whether to accept a push (KIP-714). Confined to
 * the home loop. Each node knows only the clients that connected to it; a client that changes nodes
 * gets the same subscription id there.
 */
public final class Telemetry {
  static final int MAX_CLIENTS = 16_384;

  private static final Logger LOG = LoggerFactory.getLogger(Telemetry.class);

  private final Supplier<ConfigsImage> configs;
  private final int maxBytes;
  private final Rng rng;

  /** In the order of the last request, the most recent at the end. */
  private final LinkedHashMap<Uuid, Client> clients = new LinkedHashMap<>();

  private final ClientMetricsStore clientMetricsStore = new ClientMetricsStore();
  private ConfigsImage seen;
  private Subscriptions subscriptions;

  /**
   * @param maxBytes limit for one push, as sent (telemetry.max.bytes)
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

  /** The client's instance id: the one in the request, or a new one. */
  public Uuid instance(GetTelemetrySubscriptionsRequestData request) {
    Uuid instance = request.clientInstanceId();
    while (instance.equals(Uuid.ZERO_UUID) || instance.toString().startsWith("-")) {
      instance = new Uuid(rng.nextLong(), rng.nextLong());
    }
    return instance;
  }

  public GetTelemetrySubscriptionsResponseData ask(ClientIdentity clientIdentity, long nowMs) {
    Client client = client(clientIdentity);
    WireError refusal = client.ask(nowMs);
    if (refusal != WireError.NONE) {
      return new GetTelemetrySubscriptionsResponseData().setErrorCode(refusal.code());
    }
    Wanted wanted = client.wanted();
    return new GetTelemetrySubscriptionsResponseData()
        .setClientInstanceId(clientIdentity.instance())
        .setSubscriptionId(wanted.id())
        .setRequestedMetrics(wanted.metrics())
        .setAcceptedCompressionTypes(PushedMetrics.codecs())
        .setPushIntervalMs(wanted.intervalMs())
        .setTelemetryMaxBytes(maxBytes)
        .setDeltaTemporality(true);
  }

  /** Checks whether a push is accepted; NONE if so. Its payload is not parsed yet. */
  WireError push(PushTelemetryRequestData request, ClientIdentity clientIdentity, long nowMs) {
    if (Uuid.RESERVED.contains(request.clientInstanceId())) {
      return WireError.INVALID_REQUEST;
    }
    Client client = client(clientIdentity);
    WireError refusal = client.push(request.terminating(), nowMs);
    if (refusal != WireError.NONE) {
      return refusal;
    }
    if (request.subscriptionId() != client.wanted().id()) {
      client.isToAskAgain();
      return WireError.UNKNOWN_SUBSCRIPTION_ID;
    }
    if (!PushedMetrics.isKnownCodec(request.compressionType())) {
      client.isToAskAgain();
      return WireError.UNSUPPORTED_COMPRESSION_TYPE;
    }
    if (request.metrics().remaining() > maxBytes) {
      return WireError.TELEMETRY_TOO_LARGE;
    }
    if (request.terminating()) {
      client.leave();
    }
    return WireError.NONE;
  }

  /** Stores the metrics that a client pushed. */
  void keep(ClientIdentity clientIdentity, PushedMetrics pushed) {
    Client client = client(clientIdentity);
    clientMetricsStore.add(clientIdentity.instance(), pushed);
    if (client.tellsForTheFirstTime()) {
      LOG.info(
          "client {} ({}) of {} tells {} metrics, every {} s from now on",
          client.name(),
          client.software(),
          clientIdentity.host(),
          pushed.points().size(),
          client.wanted().intervalMs() / 1_000.0);
    }
  }

  /**
   * The latest reports of clients that sent a request within the last three of their push
   * intervals, the most recent first.
   *
   * @param filter a part of the client id; empty for all clients
   * @param most maximum number of reports
   */
  public List<ClientReport> reports(String filter, int most, long nowMs) {
    List<ClientReport> reports = new ArrayList<>();
    for (Map.Entry<Uuid, Client> each : clients.reversed().entrySet()) {
      Client client = each.getValue();
      long silentMs = nowMs - client.lastSeenMs();
      if (reports.size() < most
          && client.name().contains(filter)
          && silentMs <= 3L * client.wanted().intervalMs()
          && clientMetricsStore.knows(each.getKey())) {
        reports.add(report(each.getKey(), client, silentMs));
      }
    }
    return reports;
  }

  /** All metrics of a client, not only those behind its figures. */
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
        client.wanted().intervalMs(),
        clientMetricsStore.labels(instance),
        ClientMetric.of(clientMetricsStore.values(instance)));
  }

  private Client client(ClientIdentity clientIdentity) {
    ConfigsImage now = configs.get();
    if (now != seen) {
      seen = now;
      subscriptions = Subscriptions.of(now);
    }
    Wanted wanted = subscriptions.of(clientIdentity);
    Client client = clients.remove(clientIdentity.instance());
    if (client != null) {
      client.want(wanted, clientIdentity);
      clients.putLast(clientIdentity.instance(), client);
      return client;
    }
    if (clients.size() == MAX_CLIENTS) {
      clientMetricsStore.forget(clients.pollFirstEntry().getKey());
    }
    var fresh = new Client(clientIdentity, wanted);
    clients.put(clientIdentity.instance(), fresh);
    return fresh;
  }
}
