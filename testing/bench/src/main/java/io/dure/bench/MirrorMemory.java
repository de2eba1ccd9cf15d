package io.dure.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import org.apache.kafka.clients.admin.Admin;

/** Samples the memory of a broker while a mirror copies a backlog to it. */
final class MirrorMemory {
  private static final int SAMPLE_MS = 50;

  private MirrorMemory() {}

  /**
   * Returns the largest samples until the backlog is copied.
   *
   * @param console the address of the target's HTTP server
   */
  static Figures measure(Cluster target, String console, Backlog backlog) throws Exception {
    double share = 0;
    double resident = 0;
    try (Admin admin = target.clients().admin()) {
      // Reading the end offsets of many partitions is expensive, so it is done less often.
      for (int i = 1; i % 10 != 0 || backlog.copied(admin) < backlog.records(); i++) {
        share = Math.max(share, shareMib(console, "dure_memory_used_bytes"));
        resident = Math.max(resident, ProcStat.residentMb(target.pids()));
        Thread.sleep(SAMPLE_MS);
      }
    }
    return new Figures()
        .put("peak of the mirrors share MiB", share)
        .put("limit of the share MiB", shareMib(console, "dure_memory_limit_bytes"))
        .put("peak resident MB", resident);
  }

  private static double shareMib(String console, String metric) throws IOException {
    String name = metric + "{share=\"mirrors\"} ";
    try (InputStream in = URI.create("http://" + console + "/metrics").toURL().openStream()) {
      return new String(in.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> line.startsWith(name))
          .mapToDouble(line -> Double.parseDouble(line.substring(name.length())) / (1 << 20))
          .findFirst()
          .orElseThrow(() -> new IOException("the broker does not report " + name));
    }
  }
}
