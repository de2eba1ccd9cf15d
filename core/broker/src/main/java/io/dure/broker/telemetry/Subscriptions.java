package io.dure.broker.telemetry;

import io.dure.config.ClientMetricsKeys;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.ConfigsImage;
import io.dure.text.LinearPattern;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.zip.CRC32C;

/**
 * The client metrics subscriptions in a cluster image. Immutable.
 *
 * <p>Like all user-supplied patterns, match patterns use RE2, whose linear time cannot stall an
 * event loop. Lookaround and backreferences are rejected.
 */
final class Subscriptions {
  private static final String ALL_METRICS = "*";

  /**
   * The combined subscription of a client.
   *
   * @param id the subscription ID, which is the same on all nodes for a given client and set of
   *     subscriptions
   * @param metrics the metric name prefixes; empty if the client should not push any metrics
   */
  record ClientSubscription(int id, List<String> metrics, int intervalMs) {}

  private record Subscription(
      List<String> metrics, int intervalMs, Map<String, LinearPattern> matches) {
    boolean isFor(ClientIdentity clientIdentity) {
      return matches.entrySet().stream()
          .allMatch(match -> match.getValue().matches(clientIdentity.attribute(match.getKey())));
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
      // Ignore subscriptions that an older version accepted but that are no longer valid.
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
   * Combines all subscriptions that match the client, using the union of their metrics and the
   * shortest of their intervals.
   */
  ClientSubscription of(ClientIdentity clientIdentity) {
    var metrics = new TreeSet<String>();
    int intervalMs = ClientMetricsKeys.INTERVAL_MS.parsedDefault();
    for (Subscription each : all) {
      if (each.isFor(clientIdentity)) {
        metrics.addAll(each.metrics());
        intervalMs = Math.min(intervalMs, each.intervalMs());
      }
    }
    List<String> requested =
        metrics.contains(ALL_METRICS) ? List.of(ALL_METRICS) : List.copyOf(metrics);
    return new ClientSubscription(id(clientIdentity, requested, intervalMs), requested, intervalMs);
  }

  private static int id(ClientIdentity clientIdentity, List<String> metrics, int intervalMs) {
    var sum = new CRC32C();
    sum.update((metrics.toString() + intervalMs).getBytes(StandardCharsets.UTF_8));
    return (int) sum.getValue() ^ clientIdentity.instance().hashCode();
  }
}
