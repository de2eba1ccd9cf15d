package io.dure.bench;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Pre-faults free memory. A virtual machine may return unused memory to its host, and the next
 * program that touches it waits up to 2 s per GiB, which would penalize a random turn. Returning
 * the memory can stall the disk for 100 ms at a time, so this is used only for workloads that fill
 * the page cache.
 */
final class FreeMemory {
  private static final long MAX_BYTES = 3L << 29;
  private static final int SHARE = 3;

  private FreeMemory() {}

  /**
   * Briefly touches a third of the free memory, so that the next workload does not have to wait for
   * it.
   */
  static void prefault() throws IOException {
    long free =
        Files.readString(Path.of("/proc/meminfo"))
            .lines()
            .filter(line -> line.startsWith("MemAvailable:"))
            .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
            .findFirst()
            .orElse(0);
    long bytes = Math.min(free / SHARE, MAX_BYTES);
    if (bytes > 0) {
      try (Arena memory = Arena.ofConfined()) {
        memory.allocate(bytes); // allocation zeroes the memory
      }
    }
  }
}
