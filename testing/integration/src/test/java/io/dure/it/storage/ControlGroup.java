package io.dure.it.storage;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.awaitility.Awaitility;

/** A control group that a test creates for its own processes, and removes afterward. */
public record ControlGroup(Path path) implements AutoCloseable {
  static final String ROOT = "/sys/fs/cgroup";

  /** Returns the group of this process in a hierarchy. That of cgroup v2 has an empty name. */
  static Optional<Path> own(String hierarchy) throws IOException {
    Path groups = Path.of("/proc/self/cgroup");
    return (Files.exists(groups) ? Files.readAllLines(groups) : List.<String>of())
        .stream()
            .map(line -> line.split(":", 3))
            .filter(fields -> fields[1].equals(hierarchy))
            .map(fields -> Path.of(ROOT, hierarchy, fields[2]))
            .findFirst();
  }

  /** Returns whether this process can create children with a controller in a group of cgroup v2. */
  static boolean delegates(Path group, String controller) throws IOException {
    Path enabled = group.resolve("cgroup.subtree_control");
    return Files.isWritable(enabled)
        && List.of(Files.readString(enabled).strip().split(" ")).contains(controller);
  }

  static ControlGroup create(Path parent, String file, String limit) throws IOException {
    Path group = Files.createDirectory(parent.resolve("dure-" + UUID.randomUUID()));
    try {
      Files.writeString(group.resolve(file), limit);
    } catch (IOException e) {
      Files.delete(group);
      throw e;
    }
    return new ControlGroup(group);
  }

  /** Creates a child of this process's group, and skips the test if that is impossible. */
  static ControlGroup withMemoryLimit(long bytes) throws IOException {
    Optional<Path> version1 = own("memory").filter(Files::isWritable);
    if (version1.isPresent()) {
      return create(version1.get(), "memory.limit_in_bytes", Long.toString(bytes));
    }
    Optional<Path> version2 = own("");
    assumeTrue(
        version2.isPresent() && delegates(version2.get(), "memory"),
        "skipped: the test's control group cannot have children with a memory limit");
    return create(version2.orElseThrow(), "memory.max", Long.toString(bytes));
  }

  /** Returns the memory of the group, including its page cache. */
  long usedBytes() throws IOException {
    Path version2 = path.resolve("memory.current");
    return Long.parseLong(
        Files.readString(Files.exists(version2) ? version2 : path.resolve("memory.usage_in_bytes"))
            .strip());
  }

  /** Returns a command prefix that runs a command in the group. */
  public List<String> wrapper() {
    return List.of(
        "sh", "-c", "echo $$ > \"$0\" && exec \"$@\"", path.resolve("cgroup.procs").toString());
  }

  /**
   * Returns a command prefix that runs a command in this group of cgroup v1, and hides all other
   * groups from it, as a container runtime does.
   */
  List<String> containerWrapper() {
    String script =
        "echo $$ > \"$0/cgroup.procs\" && mount --bind \"$0\" %s/memory && exec \"$@\""
            .formatted(ROOT);
    return List.of("unshare", "--mount", "sh", "-c", script, path.toString());
  }

  /** The processes must have been stopped. */
  @Override
  public void close() {
    Awaitility.await()
        .atMost(Duration.ofSeconds(30))
        .ignoreExceptions()
        .until(() -> Files.deleteIfExists(path));
  }
}
