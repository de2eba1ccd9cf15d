package io.dure.console.metrics;

import io.dure.base.Latencies;
import io.dure.console.node.LocalNode;
import io.dure.metadata.team.TeamsImage;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Collects the metrics of one request in the model of the Prometheus library, which writes the text
 * format and adds {@code _total} to counters. Not thread-safe.
 */
final class Series {
  private static final double[] BOUNDS = bounds();

  private final MetricSnapshots.Builder all = MetricSnapshots.builder();
  private final List<Labelled> labelled = new ArrayList<>();

  private final TeamsImage teams;

  Series(TeamsImage teams) {
    this.teams = teams;
  }

  /** Adds the label {@code team} to the series of a team's group, so that alerts can be routed. */
  private Labels labelsOf(List<String> names, List<String> values) {
    Labels labels = Labels.of(names, values);
    return Optional.ofNullable(labels.get("group"))
        .flatMap(teams::ofTopic)
        .map(it -> labels.add("team", it.name()))
        .orElse(labels);
  }

  /** A gauge with labels, whose values are added one by one. */
  final class Labelled {
    private final GaugeSnapshot.Builder gauge;
    private final List<String> labels;

    private Labelled(GaugeSnapshot.Builder gauge, List<String> labels) {
      this.gauge = gauge;
      this.labels = labels;
    }

    void set(String labelValue, double value) {
      set(List.of(labelValue), value);
    }

    void set(List<String> labelValues, double value) {
      gauge.dataPoint(
          GaugeDataPointSnapshot.builder()
              .labels(labelsOf(labels, labelValues))
              .value(value)
              .build());
    }
  }

  private static double[] bounds() {
    var bounds = new double[Latencies.buckets()];
    for (int i = 0; i < bounds.length; i++) {
      bounds[i] = Latencies.boundSeconds(i);
    }
    return bounds;
  }

  void gauge(String name, String help, double value) {
    all.metricSnapshot(
        GaugeSnapshot.builder()
            .name(name)
            .help(help)
            .dataPoint(GaugeDataPointSnapshot.builder().value(value).build())
            .build());
  }

  void counter(String name, String help, double value) {
    all.metricSnapshot(
        CounterSnapshot.builder()
            .name(name)
            .help(help)
            .dataPoint(CounterDataPointSnapshot.builder().value(value).build())
            .build());
  }

  void histogram(String name, String help, Latencies latencies) {
    all.metricSnapshot(
        HistogramSnapshot.builder()
            .name(name)
            .help(help)
            .dataPoint(point(latencies, Labels.EMPTY))
            .build());
  }

  void histograms(String name, String help, String label, Map<String, Latencies> byLabel) {
    var histogram = HistogramSnapshot.builder().name(name).help(help);
    byLabel.forEach(
        (value, latencies) -> histogram.dataPoint(point(latencies, Labels.of(label, value))));
    all.metricSnapshot(histogram.build());
  }

  private static HistogramDataPointSnapshot point(Latencies latencies, Labels labels) {
    var counts = new long[Latencies.buckets()];
    for (int i = 0; i < counts.length; i++) {
      counts[i] = latencies.countIn(i);
    }
    return HistogramDataPointSnapshot.builder()
        .labels(labels)
        .classicHistogramBuckets(ClassicHistogramBuckets.of(BOUNDS, counts))
        .sum(latencies.sumSeconds())
        .build();
  }

  /** Adds a counter with the labels "quota" and "client". */
  void throttled(String name, String help, List<LocalNode.Throttled> clients) {
    var counter = CounterSnapshot.builder().name(name).help(help);
    for (LocalNode.Throttled each : clients) {
      counter.dataPoint(
          CounterDataPointSnapshot.builder()
              .labels(Labels.of("quota", each.quota(), "client", each.client()))
              .value(each.seconds())
              .build());
    }
    all.metricSnapshot(counter.build());
  }

  /** Adds a gauge with the labels "peer" and "direction". */
  void links(String name, String help, List<LocalNode.Link> links) {
    var gauge = GaugeSnapshot.builder().name(name).help(help);
    for (LocalNode.Link link : links) {
      gauge.dataPoint(linkPoint(link.peer(), "out", link.sends()));
      gauge.dataPoint(linkPoint(link.peer(), "in", link.receives()));
    }
    all.metricSnapshot(gauge.build());
  }

  private static GaugeDataPointSnapshot linkPoint(int peer, String direction, boolean works) {
    return GaugeDataPointSnapshot.builder()
        .labels(Labels.of("peer", Integer.toString(peer), "direction", direction))
        .value(works ? 1 : 0)
        .build();
  }

  /** Adds a counter with one label. */
  void counters(String name, String help, String label, Map<String, Long> byLabel) {
    var counter = CounterSnapshot.builder().name(name).help(help);
    byLabel.forEach((labelValue, value) ->
        counter.dataPoint(
            CounterDataPointSnapshot.builder()
                .labels(labelsOf(List.of(label), List.of(labelValue)))
                .value(value.doubleValue())
                .build()));
    all.metricSnapshot(counter.build());
  }

  Labelled labelled(String name, String help, String... labels) {
    var fresh = new Labelled(GaugeSnapshot.builder().name(name).help(help), List.of(labels));
    labelled.add(fresh);
    return fresh;
  }

  MetricSnapshots all() {
    labelled.forEach(each -> all.metricSnapshot(each.gauge.build()));
    labelled.clear();
    return all.build();
  }
}
