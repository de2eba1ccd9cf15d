package io.dure.console.node;

import io.dure.base.Latencies;
import io.dure.text.JsonWriter;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;

/**
 * The latest samples of a broker's metrics at one resolution. A sample is taken when the clock
 * enters a new interval, so the samples of all brokers cover the same times. Rates and percentiles
 * are computed from the counters over the whole interval. Guarded by the lock of {@link History}.
 */
final class SampleSeries {
  /** The values of a sample, in order. */
  static final List<String> COLUMNS =
      List.of(
          "t",
          "records",
          "inBytes",
          "outBytes",
          "requests",
          "produceP50",
          "produceP99",
          "commitP50",
          "commitP99",
          "flushP99",
          "refused",
          "connections",
          "heapMb",
          "diskPercent");

  private final long everyMs;
  private final long spanMs;
  private final ArrayDeque<double[]> samples = new ArrayDeque<>();
  private Optional<NodeMetrics> last = Optional.empty();
  private long lastMs;

  SampleSeries(long everyMs, long spanMs) {
    this.everyMs = everyMs;
    this.spanMs = spanMs;
  }

  void offer(NodeMetrics now, double diskPercent, long wallMs) {
    if (wallMs < lastMs) {
      samples.removeIf(sample -> sample[0] >= wallMs); // the clock was set back
    } else if (last.isPresent()) {
      if (wallMs / everyMs == lastMs / everyMs) {
        return;
      }
      if (samples.size() == spanMs / everyMs) {
        samples.removeFirst();
      }
      samples.addLast(between(last.get(), now, diskPercent, (wallMs - lastMs) / 1e3, wallMs));
    }
    last = Optional.of(now);
    lastMs = wallMs;
  }

  private static double[] between(
      NodeMetrics before, NodeMetrics now, double diskPercent, double seconds, long wallMs) {
    Latencies commits = now.commits().since(before.commits());
    Latencies flushes = now.flushes().since(before.flushes());
    Latencies produce = requests(now, "produce").since(requests(before, "produce"));
    long all = count(now) - count(before);
    Runtime jvm = Runtime.getRuntime();
    return new double[] {
      wallMs,
      (now.records() - before.records()) / seconds,
      (now.recordBytes() - before.recordBytes()) / seconds,
      (now.readBytes() - before.readBytes()) / seconds,
      all / seconds,
      produce.quantileMs(0.5),
      produce.quantileMs(0.99),
      commits.quantileMs(0.5),
      commits.quantileMs(0.99),
      flushes.quantileMs(0.99),
      (now.rejected() - before.rejected()) / seconds,
      now.connections(),
      (jvm.totalMemory() - jvm.freeMemory()) / 1048576.0,
      diskPercent
    };
  }

  private static Latencies requests(NodeMetrics nodeMetrics, String kind) {
    return nodeMetrics.requests().getOrDefault(kind, new Latencies());
  }

  private static long count(NodeMetrics nodeMetrics) {
    return nodeMetrics.requests().values().stream().mapToLong(Latencies::count).sum();
  }

  /** Writes the fields of the series, with the samples after {@code sinceMs} (exclusive). */
  JsonWriter write(JsonWriter json, long sinceMs) {
    json.array(
        "rows",
        into -> {
          for (double[] sample : samples) {
            if (sample[0] > sinceMs) {
              into.beginArray();
              for (double value : sample) {
                into.value(value);
              }
              into.endArray();
            }
          }
        });
    return json.put("everyMs", everyMs).put("spanMs", spanMs);
  }

  /** Returns the median of a column in the latest samples, or empty if there are fewer of them. */
  Optional<Double> median(String column, int count) {
    int index = COLUMNS.indexOf(column);
    List<Double> values =
        samples.reversed().stream().limit(count).map(sample -> sample[index]).sorted().toList();
    return values.size() < count ? Optional.empty() : Optional.of(values.get(count / 2));
  }
}
