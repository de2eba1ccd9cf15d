package io.dure.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The writes that a block device has completed, for all processes of the machine. */
record DeviceWrites(long operations, long bytes) {
  private static final int SECTOR_BYTES = 512;

  /** Reads the counters of the directory's device. They are 0 if it has no block device. */
  static DeviceWrites of(Path directory) throws IOException {
    Path stat = Path.of("/sys/dev/block", number(directory), "stat");
    if (!Files.exists(stat)) {
      return new DeviceWrites(0, 0);
    }
    String[] fields = Files.readString(stat).strip().split(" +", -1);
    return new DeviceWrites(Long.parseLong(fields[4]), Long.parseLong(fields[6]) * SECTOR_BYTES);
  }

  /** Returns the directory's device as MAJOR:MINOR. */
  static String number(Path directory) throws IOException {
    long device = (Long) Files.getAttribute(directory, "unix:dev");
    return ((device >> 8) & 0xfff) + ":" + ((device & 0xff) | ((device >> 12) & 0xfff00));
  }

  DeviceWrites since(DeviceWrites earlier) {
    return new DeviceWrites(operations - earlier.operations, bytes - earlier.bytes);
  }
}
