package io.dure.runtime.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file that a broker of release 0.4.0 or earlier locks while its io_uring writes may be in
 * progress. Such a write can outlive a killed process and its lock on the directory, and would then
 * overwrite what the next process has recovered or appended.
 */
final class WritesLock {
  private static final Logger LOG = LoggerFactory.getLogger(WritesLock.class);

  static final String NAME = ".lock.writes";

  private WritesLock() {}

  /** Blocks until the writes of earlier processes have ended. Requires the directory's lock. */
  static void awaitRelease(Path root) throws IOException {
    Path file = root.resolve(NAME);
    if (Files.exists(file)) {
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
        if (channel.tryLock() == null) {
          LOG.warn(
              "waiting for the disk to complete the previous broker's writes to {}",
              PinnedDirectory.withLocations(root.toString()));
          channel.lock().release();
        }
      }
    }
  }
}
