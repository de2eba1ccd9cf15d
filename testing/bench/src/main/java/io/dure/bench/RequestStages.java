package io.dure.bench;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;

/**
 * Adds the mean time of each stage of a produce request to a measurement, from Dure's metrics. Each
 * stage includes the next: the request in the broker, a partition's commit, and a disk task.
 */
final class RequestStages {
  private static final Map<String, String> METRICS = new LinkedHashMap<>();

  static {
    METRICS.put("in broker ms", "dure_request_seconds_#{kind=\"produce\"}");
    METRICS.put("commit ms", "dure_commit_seconds_#");
    METRICS.put("flush ms", "dure_flush_seconds_#");
  }

  private RequestStages() {}

  static Figures of(Cluster cluster, Callable<Figures> load) throws Exception {
    if (cluster.system() != Cluster.System.DURE || cluster.hasTls()) {
      return load.call();
    }
    Map<String, Double> before = read(cluster);
    Figures figures = load.call();
    Map<String, Double> added = read(cluster);
    before.forEach((name, value) -> added.merge(name, -value, Double::sum));
    METRICS.forEach((stage, name) ->
        figures.put(
            stage,
            1e3 * added.get(name.replace("#", "sum")) / added.get(name.replace("#", "count"))));
    return figures;
  }

  /** Returns the sums of all brokers by series. */
  private static Map<String, Double> read(Cluster cluster) throws IOException {
    Map<String, Double> sums = new HashMap<>();
    for (int node = 1; node <= cluster.nodes(); node++) {
      URI page = URI.create("http://" + cluster.secondAddress(node) + "/metrics");
      try (InputStream in = page.toURL().openStream()) {
        new String(in.readAllBytes(), StandardCharsets.UTF_8)
            .lines()
            .filter(line -> line.matches("dure_\\w+_seconds_(sum|count)\\b.*"))
            .map(line -> line.split(" ", 2))
            .forEach(it -> sums.merge(it[0], Double.parseDouble(it[1]), Double::sum));
      }
    }
    return sums;
  }
}
