package io.dure.server.directory;

import io.dure.runtime.storage.PinnedDirectory;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The thread that notices when the path of the data directory no longer names the locked directory.
 * The broker cannot damage the other directory meanwhile. It must still stop, because its next
 * start would not find what it writes from now on.
 */
public final class DirectoryWatch {
  private static final long CHECK_EVERY_MS = 250;

  private DirectoryWatch() {}

  /**
   * @param onDisplaced receives the message for the operator, at most once and on the new thread
   */
  public static void start(PinnedDirectory directory, Consumer<String> onDisplaced) {
    Thread.ofPlatform()
        .name("directory-watch")
        .daemon(true)
        .start(
            () -> awaitDisplacement(directory).map(DirectoryWatch::explain).ifPresent(onDisplaced));
  }

  private static Optional<String> awaitDisplacement(PinnedDirectory directory) {
    try {
      Optional<String> displacement = Optional.empty();
      while (displacement.isEmpty()) {
        Thread.sleep(CHECK_EVERY_MS);
        displacement = directory.displacement();
      }
      return displacement;
    } catch (InterruptedException e) {
      return Optional.empty();
    }
  }

  private static String explain(String displacement) {
    return displacement
        + ". The broker has changed only the locked directory, which has everything that it has"
        + " stored since its start. Check that the path names the intended directory, and start the"
        + " broker again";
  }
}
