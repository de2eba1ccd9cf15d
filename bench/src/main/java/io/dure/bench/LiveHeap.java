package io.dure.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/** The objects that a running JVM keeps, as {@code jcmd} counts them after a full collection. */
final class LiveHeap {
  private static final int BYTES_COLUMN = 2;

  private LiveHeap() {}

  /** Their bytes, for each of the processes. */
  static long[] bytes(List<Long> pids) throws IOException {
    long[] bytes = new long[pids.size()];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = bytes(pids.get(i));
    }
    return bytes;
  }

  private static long bytes(long pid) throws IOException {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    Process process = new ProcessBuilder(jcmd, "" + pid, "GC.class_histogram").start();
    // The collector fills gaps that it does not close with such objects.
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
        .lines()
        .filter(
            line -> line.matches(" *\\d+: +\\d+ .*") && !line.contains("jdk.internal.vm.Filler"))
        .mapToLong(line -> Long.parseLong(line.trim().split(" +", -1)[BYTES_COLUMN]))
        .sum();
  }
}
