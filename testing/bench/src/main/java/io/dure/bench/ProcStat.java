package io.dure.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
  private static final int CHILDREN_UTIME = 13;

  private ProcStat() {}

  /** Returns the total user and system CPU time of the processes, in seconds. */
  static double cpuSeconds(List<Long> pids) {
    return cpuSeconds(pids, UTIME);
  }

  /** Returns the total CPU time of this process's children that have exited, in seconds. */
  static double exitedChildrenCpuSeconds() {
    return cpuSeconds(List.of(ProcessHandle.current().pid()), CHILDREN_UTIME);
  }

  private static double cpuSeconds(List<Long> pids, int userField) {
    double ticks = 0;
    for (long pid : pids) {
      String stat = read(pid, "stat");
      if (!stat.isEmpty()) {
        // The name in parentheses may contain spaces, so count the fields after it.
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
        ticks += Long.parseLong(fields[userField]) + Long.parseLong(fields[userField + 1]);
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
    return pids.stream().mapToLong(pid -> counter(read(pid, "io"), "read_bytes:")).sum();
  }

  /** Returns the bytes that the processes have read or sent from files and sockets. */
  static long readCallBytes(List<Long> pids) {
    return pids.stream().mapToLong(pid -> counter(read(pid, "io"), "rchar:")).sum();
  }

  /**
   * Returns the bytes that a process has written to files, even if it has deleted them unflushed.
   */
  static long diskWrittenBytes(long pid) {
    return counter(read(pid, "io"), "write_bytes:");
  }

  /** Returns the number of bytes that Dure's event loops have read from disk. */
  static long loopReadBytes(long pid) throws IOException {
    try (Stream<Path> tasks = Files.list(Path.of("/proc/" + pid + "/task"))) {
      return tasks
          .map(task -> "task/" + task.getFileName())
          .filter(task -> read(pid, task + "/comm").startsWith("loop-"))
          .mapToLong(task -> counter(read(pid, task + "/io"), "read_bytes:"))
          .sum();
    }
  }

  static long counter(String text, String key) {
    return text.lines()
        .filter(line -> line.startsWith(key))
        .mapToLong(line -> Long.parseLong(line.substring(key.length()).strip()))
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

  /** Returns the size of the deleted files that a process keeps open, and thus allocated. */
  static long deletedOpenBytes(long pid) throws IOException {
    Map<Object, Object> sizes = new HashMap<>();
    try (Stream<Path> open = Files.list(Path.of("/proc/" + pid + "/fd"))) {
      for (Path descriptor : open.toList()) {
        try {
          Map<String, Object> file = Files.readAttributes(descriptor, "unix:fileKey,size");
          if (Files.readSymbolicLink(descriptor).toString().endsWith(" (deleted)")) {
            sizes.put(file.get("fileKey"), file.get("size"));
          }
        } catch (NoSuchFileException closed) {
          // It occupies no space anymore.
        }
      }
    }
    return sizes.values().stream().mapToLong(Long.class::cast).sum();
  }

  private static String read(long pid, String file) {
    Path path = Path.of("/proc", String.valueOf(pid), file);
    try {
      return Files.exists(path) ? Files.readString(path) : "";
    } catch (NoSuchFileException gone) {
      return "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
