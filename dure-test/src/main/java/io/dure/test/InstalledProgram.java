package io.dure.test;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.Optional;

/**
 * Locates the broker installation: either the directory specified by the {@code dure.test.home}
 * property, or the archive in the {@code dure-runtime} artifact, which is unpacked once per
 * machine.
 */
final class InstalledProgram {
  private static final String HOME = "dure.test.home";

  private InstalledProgram() {}

  /** Returns the script that starts brokers and runs commands. */
  static synchronized Path launcher() {
    return Optional.ofNullable(System.getProperty(HOME))
        .map(home -> Path.of(home, "bin", "dure"))
        .orElseGet(InstalledProgram::unpacked);
  }

  private static Path unpacked() {
    String platform = platform();
    String name = "/io/dure/runtime/" + platform;
    try (InputStream version = InstalledProgram.class.getResourceAsStream(name + ".version")) {
      if (version == null) {
        throw new IllegalStateException(
            "The Dure runtime for "
                + platform
                + " is not on the class path. Add the artifact io.dure:dure-runtime with the"
                + " classifier "
                + platform
                + ", or specify the directory of a Dure installation with -D"
                + HOME
                + "=DIR.");
      }
      Path caches = Path.of(System.getProperty("user.home"), ".cache", "dure");
      Path home = caches.resolve(new String(version.readAllBytes()).strip());
      var programs = new UnpackedPrograms(caches);
      if (!Files.exists(home)) {
        unpack(name + ".tar.gz", caches, home);
        programs.deleteUnused();
      }
      programs.markUsed(home);
      return home.resolve("bin").resolve("dure");
    } catch (IOException e) {
      throw new UncheckedIOException("failed to unpack the Dure runtime", e);
    }
  }

  /**
   * Unpacks the archive. If several test runs start concurrently, one unpacks it and the others
   * wait.
   */
  private static void unpack(String archive, Path caches, Path home) throws IOException {
    Files.createDirectories(caches);
    try (FileChannel channel =
        FileChannel.open(
            caches.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      channel.lock(); // until the channel is closed
      if (Files.exists(home)) {
        return;
      }
      Path part = Files.createTempDirectory(caches, "unpacking-");
      Path file = part.resolve("archive");
      try (InputStream packed = InstalledProgram.class.getResourceAsStream(archive)) {
        Files.copy(packed, file);
      }
      Path directory = Files.createDirectory(part.resolve("dure"));
      run("tar", "-xzf", file.toString(), "--strip-components=1", "-C", directory.toString());
      new UnpackedPrograms(caches).markUsed(directory); // its modification time is from the archive
      Files.move(directory, home, StandardCopyOption.ATOMIC_MOVE);
      Files.delete(file);
      Files.delete(part);
    }
  }

  private static void run(String... command) throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes());
    try {
      if (process.waitFor() != 0) {
        throw new IOException(String.join(" ", command) + " failed: " + output);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  /** Returns the platform name as used in the artifact's classifiers, for example linux-x64. */
  private static String platform() {
    String processor = System.getProperty("os.arch").toLowerCase(Locale.ROOT);
    boolean arm = processor.equals("aarch64") || processor.equals("arm64");
    return System.getProperty("os.name").toLowerCase(Locale.ROOT).split(" ")[0]
        + (arm ? "-arm64" : "-x64");
  }
}
