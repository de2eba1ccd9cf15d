package io.dure.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The cumulative resource usage of the threads of some processes, read from {@code /proc}. Threads
 * that have exited are not included.
 *
 * @param byThread the user and system CPU time by thread name
 * @param waits the number of voluntary context switches
 * @param calls the number of read and write system calls ({@code syscr}, {@code syscw})
 */
record ThreadStat(Map<String, Double> byThread, long waits, long calls) {
  private static final double NS = 1e9;

  static ThreadStat of(List<Long> pids) throws IOException {
    Map<String, Double> seconds = new TreeMap<>();
    long waits = 0;
    long calls = 0;
    for (long pid : pids) {
      Path process = Path.of("/proc", String.valueOf(pid));
      calls += number(process.resolve("io"), "syscr:") + number(process.resolve("io"), "syscw:");
      try (Stream<Path> tasks = Files.list(process.resolve("task"))) {
        for (Path task : tasks.toList()) {
          String name = text(task.resolve("comm")).strip();
          String[] run = text(task.resolve("schedstat")).split(" ");
          if (!run[0].isBlank()) {
            seconds.merge(name, Long.parseLong(run[0]) / NS, Double::sum);
          }
          waits += number(task.resolve("status"), "voluntary_ctxt_switches:");
        }
      }
    }
    return new ThreadStat(seconds, waits, calls);
  }

  /** Returns the usage since {@code before}. */
  ThreadStat since(ThreadStat before) {
    Map<String, Double> used = new TreeMap<>();
    byThread.forEach(
        (name, s) -> used.put(name, Math.max(0, s - before.byThread.getOrDefault(name, 0.0))));
    return new ThreadStat(used, waits - before.waits, calls - before.calls);
  }

  /** Returns the CPU time by thread name without digits. */
  Map<String, Double> cpuSeconds() {
    Map<String, Double> sums = new TreeMap<>();
    byThread.forEach((name, seconds) -> sums.merge(kindOf(name), seconds, Double::sum));
    return sums;
  }

  DoubleSummaryStatistics threadsNamed(String kind) {
    return byThread.entrySet().stream()
        .filter(each -> kindOf(each.getKey()).equals(kind))
        .collect(Collectors.summarizingDouble(Map.Entry::getValue));
  }

  private static String kindOf(String thread) {
    return thread.replaceAll("[-#_ ]*[0-9]+", "");
  }

  double total() {
    return byThread.values().stream().mapToDouble(Double::doubleValue).sum();
  }

  private static long number(Path file, String key) {
    return text(file)
        .lines()
        .filter(line -> line.startsWith(key))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
        .findFirst()
        .orElse(0);
  }

  private static String text(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException gone) {
      return "";
    }
  }
}
