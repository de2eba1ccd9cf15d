package io.dure.broker.telemetry;

import io.dure.base.LinearPattern;
import io.dure.config.ClientMetricsKeys;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.ConfigsImage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.zip.CRC32C;

/** The subscriptions to client metrics in one cluster image. Immutable. */
final class Subscriptions {
  private static final String ALL_METRICS = "*";

  /**
   * The combined subscription of one client.
   *
   * @param id subscription id; equal on all nodes for the same client and the same subscriptions
   * @param metrics prefixes of metric names; empty if the client should push nothing
   */
  record Wanted(int id, List<String> metrics, int intervalMs) {}

  private record Subscription(
      List<String> metrics, int intervalMs, Map<String, LinearPattern> matches) {
    boolean isFor(ClientIdentity clientIdentity) {
      return matches.entrySet().stream()
          .allMatch(match -> match.getValue().matches(clientIdentity.is(match.getKey())));
    }
  }

  private final List<Subscription> all;

  private Subscriptions(List<Subscription> all) {
    this.all = List.copyOf(all);
  }

  static Subscriptions of(ConfigsImage configs) {
    List<Subscription> all = new ArrayList<>();
    for (String name : configs.names(ConfigResource.Kind.CLIENT_METRICS)) {
      Map<String, String> own =
          configs.of(new ConfigResource(ConfigResource.Kind.CLIENT_METRICS, name));
      // An older version may have accepted a subscription that is invalid now; ignore it.
      if (ClientMetricsKeys.rejection(own).isEmpty()) {
        all.add(
            new Subscription(
                ClientMetricsKeys.METRICS.get(own),
                ClientMetricsKeys.INTERVAL_MS.get(own),
                ClientMetricsKeys.matches(ClientMetricsKeys.MATCH.get(own))));
      }
    }
    return new Subscriptions(all);
  }

  /**
   * Combines all subscriptions that match the client: the union of their metrics, at the shortest
   * of their intervals.
   */
  Wanted of(ClientIdentity clientIdentity) {
    var metrics = new TreeSet<String>();
    int intervalMs = ClientMetricsKeys.INTERVAL_MS.parsedDefault();
    for (Subscription each : all) {
      if (each.isFor(clientIdentity)) {
        metrics.addAll(each.metrics());
        intervalMs = Math.min(intervalMs, each.intervalMs());
      }
    }
    List<String> asked =
        metrics.contains(ALL_METRICS) ? List.of(ALL_METRICS) : List.copyOf(metrics);
    return new Wanted(id(clientIdentity, asked, intervalMs), asked, intervalMs);
  }

  private static int id(ClientIdentity clientIdentity, List<String> metrics, int intervalMs) {
    var sum = new CRC32C();
    sum.update((metrics.toString() + intervalMs).getBytes(StandardCharsets.UTF_8));
    return (int) sum.getValue() ^ clientIdentity.instance().hashCode();
  }
}
