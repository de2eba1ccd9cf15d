package io.dure.runtime.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file that is locked while asynchronous writes to a data directory may be in progress. Such a
 * write can outlive a killed process and its lock on the directory, and would then overwrite what
 * the next process has recovered or appended.
 */
public final class WritesLock {
  private static final Logger LOG = LoggerFactory.getLogger(WritesLock.class);

  static final String NAME = ".lock.writes";

  private WritesLock() {}

  /** Returns the file, which is created if necessary, or empty if that fails. */
  public static Optional<Path> create(Path root) {
    try {
      return Optional.of(Files.write(root.resolve(NAME), new byte[0]));
    } catch (IOException e) {
      LOG.warn("{}", FileErrors.failed("create", root.resolve(NAME), e).getMessage());
      return Optional.empty();
    }
  }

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
