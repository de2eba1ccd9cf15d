package io.dure.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reads the resource usage of processes from {@code /proc}. A process that has exited counts as
 * zero.
 */
final class ProcStat {
  /** Linux reports CPU time to user space in hundredths of a second. */
  private static final double TICKS_PER_SECOND = 100;

  private static final int UTIME = 11;

  private ProcStat() {}

  /** Returns the total user and system CPU time of the processes, in seconds. */
  static double cpuSeconds(List<Long> pids) {
    double ticks = 0;
    for (long pid : pids) {
      String stat = read(pid, "stat");
      if (!stat.isEmpty()) {
        // The name in parentheses may contain spaces, so count the fields after it.
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
        ticks += Long.parseLong(fields[UTIME]) + Long.parseLong(fields[UTIME + 1]);
      }
    }
    return ticks / TICKS_PER_SECOND;
  }

  /** Returns the CPU time of the whole machine without idle, I/O wait and stolen time. */
  static double machineBusySeconds() throws IOException {
    return machineSeconds(1, 2, 3, 6, 7);
  }

  /** Returns the time for which the host has withheld a runnable core, summed over the cores. */
  static double machineStolenSeconds() throws IOException {
    return machineSeconds(8);
  }

  private static double machineSeconds(int... columns) throws IOException {
    // The first line is: cpu user nice system idle iowait irq softirq steal ...
    String[] fields = Files.readAllLines(Path.of("/proc/stat")).getFirst().split(" +", -1);
    return IntStream.of(columns).mapToLong(i -> Long.parseLong(fields[i])).sum() / TICKS_PER_SECOND;
  }

  /** Returns the total number of bytes that the processes have read from disk. */
  static long diskReadBytes(List<Long> pids) {
    return pids.stream()
        .flatMap(pid -> read(pid, "io").lines())
        .filter(line -> line.startsWith("read_bytes:"))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
        .sum();
  }

  /** Returns the average resident memory of the processes, in MB. */
  static double residentMb(List<Long> pids) {
    return pids.stream()
            .mapToLong(pid ->
                read(pid, "status")
                    .lines()
                    .filter(line -> line.startsWith("VmRSS:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                    .findFirst()
                    .orElse(0))
            .average()
            .orElse(0)
        / 1024;
  }

  /** Returns the total number of open files and sockets of the processes. */
  static long openFiles(List<Long> pids) throws IOException {
    long count = 0;
    for (long pid : pids) {
      try (Stream<Path> open = Files.list(Path.of("/proc", String.valueOf(pid), "fd"))) {
        count += open.count();
      }
    }
    return count;
  }

  private static String read(long pid, String file) {
    Path path = Path.of("/proc", String.valueOf(pid), file);
    try {
      return Files.exists(path) ? Files.readString(path) : "";
    } catch (java.nio.file.NoSuchFileException gone) {
      return "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
