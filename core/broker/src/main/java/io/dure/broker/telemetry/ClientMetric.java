package io.dure.broker.telemetry;

import io.dure.wire.PushedMetrics;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleBinaryOperator;

/**
 * The per-client values that the console displays, each computed from the metrics that clients
 * push.
 */
@SuppressWarnings("ImmutableEnumChecker") // the functions and lists are immutable
public enum ClientMetric {
  /** Average latency of a produce request in milliseconds. */
  PRODUCE_MS(Math::max, "producer.request.latency.avg", "producer.node.request.latency.avg"),
  /** Average fetch latency in milliseconds, including the time spent waiting for records. */
  FETCH_MS(
      Math::max, "consumer.fetch.manager.fetch.latency.avg", "consumer.node.request.latency.avg"),
  /** Requests per second. */
  REQUESTS(Double::sum, "producer.request.rate", "consumer.request.rate", "admin.request.rate"),
  /** Records written per second. */
  WRITTEN(Double::sum, "producer.record.send.rate"),
  /** Records read per second. */
  READ(Double::sum, "consumer.fetch.manager.records.consumed.rate"),
  /** Largest consumer lag of any partition, in records. */
  LAG(Math::max, "consumer.fetch.manager.records.lag.max");

  private static final String PREFIX = "org.apache.kafka.";

  private final DoubleBinaryOperator sum;
  private final List<String> metrics;

  /**
   * @param sum combines the values of a metric that is reported per node or per topic
   * @param metrics the metric names in order of preference; the first name that the client reports
   *     is used
   */
  ClientMetric(DoubleBinaryOperator sum, String... metrics) {
    this.sum = sum;
    this.metrics = List.of(metrics);
  }

  /** Returns the values that can be computed from the metrics that the client reported. */
  static Map<ClientMetric, Double> of(Map<PushedMetrics.Key, Double> values) {
    Map<ClientMetric, Double> figures = new EnumMap<>(ClientMetric.class);
    for (ClientMetric each : values()) {
      for (String metric : each.metrics) {
        List<Double> reported = reported(PREFIX + metric, values);
        if (!reported.isEmpty()) {
          double all = reported.stream().mapToDouble(v -> v).reduce(each.sum).orElseThrow();
          figures.put(each, all);
          break;
        }
      }
    }
    return figures;
  }

  /**
   * Returns the values of a metric. If the client reports both a total and its parts, only the
   * total is returned, which is the value with the fewest attributes.
   */
  private static List<Double> reported(String metric, Map<PushedMetrics.Key, Double> values) {
    List<Map.Entry<PushedMetrics.Key, Double>> all = new ArrayList<>();
    values.entrySet().stream()
        .filter(each -> each.getKey().metric().equals(metric))
        .filter(each -> Double.isFinite(each.getValue()))
        .forEach(all::add);
    int fewest =
        all.stream()
            .map(each -> each.getKey().attributes().size())
            .min(Comparator.naturalOrder())
            .orElse(0);
    return all.stream()
        .filter(each -> each.getKey().attributes().size() == fewest)
        .map(Map.Entry::getValue)
        .toList();
  }
}
