package io.dure.it.storage;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A control group that limits the write bandwidth of its processes on one loop device. The test is
 * skipped without the {@code blkio} controller of cgroup v1 or the {@code io} controller of cgroup
 * v2. No existing group is changed.
 */
public final class DiskThrottle {
  private DiskThrottle() {}

  public static ControlGroup of(LoopVolume volume, long bytesPerSecond) throws IOException {
    long device = (Long) Files.getAttribute(volume.path(), "unix:dev");
    long major = (device >> 8) & 0xfff;
    long minor = (device & 0xff) | ((device >> 12) & 0xfff00);
    Optional<Path> version1 = ControlGroup.own("blkio").filter(Files::isWritable);
    if (version1.isPresent()) {
      return ControlGroup.create(
          version1.get(),
          "blkio.throttle.write_bps_device",
          "%d:%d %d".formatted(major, minor, bytesPerSecond));
    }
    Optional<Path> version2 = parentWithIoController();
    assumeTrue(version2.isPresent(), "skipped: no writable control group has an I/O controller");
    return ControlGroup.create(
        version2.orElseThrow(), "io.max", "%d:%d wbps=%d".formatted(major, minor, bytesPerSecond));
  }

  /**
   * Returns the nearest group whose children have the controller. In cgroup v2, a group with
   * processes cannot be one, except for the root.
   */
  private static Optional<Path> parentWithIoController() throws IOException {
    for (Path at = ControlGroup.own("").orElse(Path.of(ControlGroup.ROOT));
        at.startsWith(ControlGroup.ROOT);
        at = at.getParent()) {
      if (ControlGroup.delegates(at, "io")) {
        return Optional.of(at);
      }
    }
    return Optional.empty();
  }
}
