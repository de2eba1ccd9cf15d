package io.dure.runtime.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;

/**
 * Reads how much more memory Linux could give this process without swapping or killing a process:
 * the least that the machine and each of the process's control groups have left. The page cache
 * counts as available.
 *
 * @param root the root of the file system that has {@code proc} and {@code sys}
 */
record AvailableMemory(Path root) {
  /** The names of a control group's files, and the prefix of its totals in {@code memory.stat}. */
  private record Layout(String mount, List<String> limits, String usage, String prefix) {}

  private static final Layout VERSION_1 =
      new Layout(
          "sys/fs/cgroup/memory",
          List.of("memory.limit_in_bytes"),
          "memory.usage_in_bytes",
          "total_");
  private static final Layout VERSION_2 =
      new Layout("sys/fs/cgroup", List.of("memory.max", "memory.high"), "memory.current", "");

  /** Returns the bytes, or empty if a file cannot be read or understood. This call blocks. */
  OptionalLong bytes() {
    try {
      long least = field(Files.readAllLines(root.resolve("proc/meminfo")), "MemAvailable:") << 10;
      Path groups = root.resolve("proc/self/cgroup");
      for (String line : Files.exists(groups) ? Files.readAllLines(groups) : List.<String>of()) {
        String[] parts = line.split(":", 3);
        if (parts.length == 3 && parts[1].isEmpty()) {
          least = leftInGroups(VERSION_2, parts[2], least);
        } else if (parts.length == 3 && List.of(parts[1].split(",", -1)).contains("memory")) {
          least = leftInGroups(VERSION_1, parts[2], least);
        }
      }
      return OptionalLong.of(Math.max(0, least));
    } catch (IOException | IllegalArgumentException _) {
      return OptionalLong.empty();
    }
  }

  /**
   * Examines a group and its ancestors. A container may see its own group at the mount point, where
   * the directories of the group's path do not exist.
   */
  private long leftInGroups(Layout layout, String path, long atMost) throws IOException {
    Path mount = root.resolve(layout.mount());
    Path own = Path.of(mount + path).normalize();
    long least = atMost;
    for (Path group = own.startsWith(mount) ? own : mount;
        group != null && group.startsWith(mount);
        group = group.getParent()) {
      long limit = limit(layout, group);
      if (limit < Long.MAX_VALUE / 2) { // version 1 shows no limit as nearly the largest number
        least = Math.min(least, limit - unreclaimable(layout, group));
      }
    }
    return least;
  }

  private static long limit(Layout layout, Path group) throws IOException {
    long limit = Long.MAX_VALUE;
    for (String name : layout.limits()) {
      Path file = group.resolve(name);
      String text = Files.exists(file) ? Files.readString(file).strip() : "max";
      limit = text.equals("max") ? limit : Math.min(limit, Long.parseLong(text));
    }
    return limit;
  }

  private static long unreclaimable(Layout layout, Path group) throws IOException {
    List<String> statistics = Files.readAllLines(group.resolve("memory.stat"));
    return Long.parseLong(Files.readString(group.resolve(layout.usage())).strip())
        - field(statistics, layout.prefix() + "active_file")
        - field(statistics, layout.prefix() + "inactive_file");
  }

  private static long field(List<String> lines, String name) throws IOException {
    for (String line : lines) {
      if (line.startsWith(name + " ")) {
        return Long.parseLong(line.substring(name.length()).replace("kB", "").strip());
      }
    }
    throw new IOException(name + " is not reported");
  }
}
