package io.dure.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** Waits for the work that a turn leaves behind, so that it does not affect the next turn. */
final class Leftovers {
  private static final long SAMPLE_MS = 200;
  private static final int MAX_SAMPLES = 15;

  /** The machine counts as idle below this share of one core. */
  private static final double IDLE_CORES = 0.25;

  private Leftovers() {}

  /** Deletes a directory with its contents, if it exists. */
  static void delete(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return;
    }
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    }
  }

  /** Writes the page cache to disk. */
  static void sync() throws IOException, InterruptedException {
    new ProcessBuilder("sync").start().waitFor();
  }

  /**
   * Waits up to three seconds until the machine is idle, then syncs. Brokers delete files in the
   * background, and a deleted file needs no writeback.
   */
  static void await() throws IOException, InterruptedException {
    for (int sample = 0; sample < MAX_SAMPLES; sample++) {
      double before = ProcStat.machineBusySeconds();
      Thread.sleep(SAMPLE_MS);
      if (ProcStat.machineBusySeconds() - before < IDLE_CORES * SAMPLE_MS / 1e3) {
        break;
      }
    }
    sync();
  }
}
