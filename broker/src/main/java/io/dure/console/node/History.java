package io.dure.console.node;

import io.dure.base.JsonWriter;
import io.dure.base.Latencies;
import java.util.ArrayDeque;
import java.util.Optional;

/**
 * The metrics of this broker for the last {@value #MINUTES} minutes, sampled every {@value
 * #INTERVAL_MS} ms by a dedicated virtual thread. Thread-safe.
 */
public final class History implements AutoCloseable {
  static final int MINUTES = 15;
  public static final long INTERVAL_MS = 2_000;
  private static final int MAX_SAMPLES = (int) (MINUTES * 60_000 / INTERVAL_MS);

  /** The columns of {@link #write}, in order. */
  private static final String[] COLUMNS = {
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
    "heapMb"
  };

  private final NodeView nodeView;
  private final ArrayDeque<double[]> samples = new ArrayDeque<>(MAX_SAMPLES);
  private Optional<NodeMetrics> last = Optional.empty();
  private long lastMs;
  private Optional<Thread> sampler = Optional.empty();

  public History(NodeView nodeView) {
    this.nodeView = nodeView;
  }

  public synchronized void start() {
    if (sampler.isEmpty()) {
      sampler = Optional.of(Thread.ofVirtual().name("console-history").start(this::sampleLoop));
    }
  }

  private void sampleLoop() {
    try {
      while (true) {
        NodeMetrics now = nodeView.metrics();
        sample(now, nodeView.wallMs());
        Thread.sleep(INTERVAL_MS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // closed
    }
  }

  synchronized void sample(NodeMetrics now, long wallMs) {
    if (last.isPresent() && wallMs > lastMs) {
      if (samples.size() == MAX_SAMPLES) {
        samples.removeFirst();
      }
      samples.addLast(between(last.get(), now, (wallMs - lastMs) / 1e3, wallMs));
    }
    last = Optional.of(now);
    lastMs = wallMs;
  }

  private static double[] between(
      NodeMetrics before, NodeMetrics now, double seconds, long wallMs) {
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
      (jvm.totalMemory() - jvm.freeMemory()) / 1048576.0
    };
  }

  private static Latencies requests(NodeMetrics nodeMetrics, String kind) {
    return nodeMetrics.requests().getOrDefault(kind, new Latencies());
  }

  private static long count(NodeMetrics nodeMetrics) {
    return nodeMetrics.requests().values().stream().mapToLong(Latencies::count).sum();
  }

  /** Returns the samples after {@code sinceMs} (exclusive) as column names and rows. */
  public synchronized String write(long sinceMs) {
    var json = new JsonWriter().begin();
    json.array(
        "columns",
        into -> {
          for (String column : COLUMNS) {
            into.item(column);
          }
        });
    json.array(
        "rows",
        into -> {
          for (double[] sample : samples) {
            if (sample[0] > sinceMs) {
              into.beginArray();
              for (double value : sample) {
                into.item(value);
              }
              into.endArray();
            }
          }
        });
    return json.end().toString();
  }

  /** Returns the latest value of a column, or -1 if there is no sample. */
  public synchronized double newest(String column) {
    for (int i = 0; i < COLUMNS.length; i++) {
      if (COLUMNS[i].equals(column) && !samples.isEmpty()) {
        return samples.getLast()[i];
      }
    }
    return -1;
  }

  @Override
  public synchronized void close() {
    sampler.ifPresent(Thread::interrupt);
  }
}
