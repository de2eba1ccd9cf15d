package io.dure.runtime.storage;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** Identifies a file system among those of all machines. */
final class VolumeIds {
  /**
   * These give each container or subvolume a device number of its own, although they share space.
   */
  private static final Set<String> VIRTUAL_DEVICES = Set.of("overlay", "btrfs");

  private VolumeIds() {}

  /** Returns Linux's ID of this boot, which containers share with their machine. */
  static Optional<String> bootId() {
    try {
      return Optional.of(Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip());
    } catch (IOException unavailable) {
      return Optional.empty();
    }
  }

  /** A file system that cannot be identified counts as a separate one. */
  static long of(Path directory) {
    try {
      FileStore store = Files.getFileStore(directory);
      Object device =
          VIRTUAL_DEVICES.contains(store.type())
              ? store.name()
              : Files.getAttribute(directory, "unix:dev");
      String machine = bootId().orElse(Long.toString(store.getTotalSpace()));
      return ((long) machine.hashCode() << 32) + device.hashCode();
    } catch (IOException | UnsupportedOperationException unavailable) {
      return UUID.randomUUID().getLeastSignificantBits();
    }
  }
}
