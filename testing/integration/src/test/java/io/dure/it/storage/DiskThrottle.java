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

/**
 * A control group that limits the write bandwidth of its processes on one loop device. The test is
 * skipped without the {@code blkio} controller of cgroup v1 or the {@code io} controller of cgroup
 * v2. No existing group is changed.
 */
record DiskThrottle(Path group) implements AutoCloseable {
  private static final String ROOT = "/sys/fs/cgroup";

  static DiskThrottle of(LoopVolume volume, long bytesPerSecond) throws IOException {
    long device = (Long) Files.getAttribute(volume.path(), "unix:dev");
    long major = (device >> 8) & 0xfff;
    long minor = (device & 0xff) | ((device >> 12) & 0xfff00);
    Optional<Path> version1 = ownGroup("blkio").filter(Files::isWritable);
    if (version1.isPresent()) {
      return create(
          version1.get(),
          "blkio.throttle.write_bps_device",
          "%d:%d %d".formatted(major, minor, bytesPerSecond));
    }
    Optional<Path> version2 = parentWithIoController();
    assumeTrue(version2.isPresent(), "skipped: no writable control group has an I/O controller");
    return create(
        version2.orElseThrow(), "io.max", "%d:%d wbps=%d".formatted(major, minor, bytesPerSecond));
  }

  /** Returns the group of this process in a hierarchy. That of cgroup v2 has an empty name. */
  private static Optional<Path> ownGroup(String hierarchy) throws IOException {
    return Files.readAllLines(Path.of("/proc/self/cgroup")).stream()
        .map(line -> line.split(":", 3))
        .filter(fields -> fields[1].equals(hierarchy))
        .map(fields -> Path.of(ROOT, hierarchy, fields[2]))
        .findFirst();
  }

  /**
   * Returns the nearest group whose children have the controller. In cgroup v2, a group with
   * processes cannot be one, except for the root.
   */
  private static Optional<Path> parentWithIoController() throws IOException {
    for (Path at = ownGroup("").orElse(Path.of(ROOT)); at.startsWith(ROOT); at = at.getParent()) {
      Path enabled = at.resolve("cgroup.subtree_control");
      if (Files.isWritable(enabled)
          && List.of(Files.readString(enabled).strip().split(" ")).contains("io")) {
        return Optional.of(at);
      }
    }
    return Optional.empty();
  }

  private static DiskThrottle create(Path parent, String file, String limit) throws IOException {
    Path group = Files.createDirectory(parent.resolve("dure-" + UUID.randomUUID()));
    try {
      Files.writeString(group.resolve(file), limit);
    } catch (IOException e) {
      Files.delete(group);
      throw e;
    }
    return new DiskThrottle(group);
  }

  /** Returns a command prefix that runs a command in the group. */
  List<String> wrapper() {
    return List.of(
        "sh", "-c", "echo $$ > \"$0\" && exec \"$@\"", group.resolve("cgroup.procs").toString());
  }

  /** The processes must have been stopped. */
  @Override
  public void close() {
    Awaitility.await()
        .atMost(Duration.ofSeconds(30))
        .ignoreExceptions()
        .until(() -> Files.deleteIfExists(group));
  }
}
