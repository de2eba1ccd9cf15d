package io.dure.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Measures the live heap of a running JVM with {@code jcmd} after a full collection. */
final class LiveHeap {
  private static final int BYTES_COLUMN = 2;
  private static final int TIMEOUT_SECONDS = 60;

  private LiveHeap() {}

  /** Returns the live bytes of each process. */
  static long[] bytes(List<Long> pids) throws IOException, InterruptedException {
    long[] bytes = new long[pids.size()];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = bytes(pids.get(i));
    }
    return bytes;
  }

  private static String histogram(long pid) throws IOException, InterruptedException {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    Path output = Files.createTempFile("dure-histogram", ".txt");
    try {
      Process process =
          new ProcessBuilder(jcmd, "" + pid, "GC.class_histogram")
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS) || process.exitValue() != 0) {
        process.destroyForcibly();
        throw new IOException(
            ("jcmd failed to measure the heap of broker process %d; check that it is still"
                    + " running: %s")
                .formatted(pid, Files.readString(output).lines().limit(3).toList()));
      }
      return Files.readString(output);
    } finally {
      Files.delete(output);
    }
  }

  private static long bytes(long pid) throws IOException, InterruptedException {
    // Exclude the filler objects that the collector puts into gaps.
    return histogram(pid)
        .lines()
        .filter(
            line -> line.matches(" *\\d+: +\\d+ .*") && !line.contains("jdk.internal.vm.Filler"))
        .mapToLong(line -> Long.parseLong(line.trim().split(" +", -1)[BYTES_COLUMN]))
        .sum();
  }
}
