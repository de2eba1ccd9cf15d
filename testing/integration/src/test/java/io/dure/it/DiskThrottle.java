package io.dure.it;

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
 * skipped without the {@code blkio} controller of cgroup v1.
 */
record DiskThrottle(Path group) implements AutoCloseable {
  static DiskThrottle of(LoopVolume volume, long bytesPerSecond) throws IOException {
    Optional<Path> own =
        Files.readAllLines(Path.of("/proc/self/cgroup")).stream()
            .map(line -> line.split(":", 3))
            .filter(fields -> fields[1].equals("blkio"))
            .map(fields -> Path.of("/sys/fs/cgroup/blkio", fields[2]))
            .filter(Files::isWritable)
            .findFirst();
    assumeTrue(own.isPresent(), "skipped: the current user cannot throttle a device");
    Path group = Files.createDirectory(own.orElseThrow().resolve("dure-" + UUID.randomUUID()));
    long device = (Long) Files.getAttribute(volume.path(), "unix:dev");
    long major = (device >> 8) & 0xfff;
    long minor = (device & 0xff) | ((device >> 12) & 0xfff00);
    Files.writeString(
        group.resolve("blkio.throttle.write_bps_device"),
        "%d:%d %d".formatted(major, minor, bytesPerSecond));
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
