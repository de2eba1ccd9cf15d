package io.dure.bench;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A virtual machine may give memory that it does not use back to its host. The first program that
 * uses it again waits for it, up to 2 s per GiB, and whose turn that is depends on chance. Giving
 * it back may hold the disk up for 100 ms at a time, so this is only for loads that fill the page
 * cache.
 */
final class FreeMemory {
  private static final long MOST_BYTES = 3L << 29;
  private static final int SHARE = 3;

  private FreeMemory() {}

  /**
   * Uses a third of the free memory for a moment, so that those who follow need not wait for it.
   */
  static void fetch() throws IOException {
    long free =
        Files.readString(Path.of("/proc/meminfo"))
            .lines()
            .filter(line -> line.startsWith("MemAvailable:"))
            .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
            .findFirst()
            .orElse(0);
    long bytes = Math.min(free / SHARE, MOST_BYTES);
    if (bytes > 0) {
      try (Arena memory = Arena.ofConfined()) {
        memory.allocate(bytes); // which fills it with zeros
      }
    }
  }
}
