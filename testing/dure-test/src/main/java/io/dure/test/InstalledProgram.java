package io.dure.test;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * Locates the broker installation: either the directory specified by the {@code dure.test.home}
 * property, or the archive in the {@code dure-runtime} artifact, which is unpacked once per
 * machine. An installation contains either a launcher with its own Java runtime, or only Dure's
 * jars, which run on an installed JDK.
 */
final class InstalledProgram {
  private static final String HOME = "dure.test.home";
  private static final String RESOURCES = "/io/dure/runtime/";
  private static final String PORTABLE = "portable";

  /** On a larger machine, the JVM selects G1. */
  private static final String COLLECTOR =
      Runtime.getRuntime().availableProcessors() < 4 ? "-XX:+UseSerialGC" : "";

  /**
   * Runs its first argument as the JVM, and applies DURE_JVM_OPTS as the launcher does. A collector
   * in these options replaces the default.
   */
  private static final String JAVA_SCRIPT =
      "set -f; gc="
          + COLLECTOR
          + "; for each in $DURE_JVM_OPTS; do"
          + " case $each in -XX:+Use*GC) gc= ;; esac; done;"
          + " exec \"$0\" $gc -XX:+ExitOnOutOfMemoryError"
          + " --enable-native-access=ALL-UNNAMED $DURE_JVM_OPTS \"$@\"";

  private InstalledProgram() {}

  /** Returns the command that starts a broker. It accepts the options of {@code dure start}. */
  static synchronized List<String> startCommand() {
    String home = System.getProperty(HOME);
    return startCommand(home == null ? unpacked() : Path.of(home));
  }

  private static List<String> startCommand(Path home) {
    Path launcher = home.resolve("bin").resolve("dure");
    if (Files.exists(launcher)) {
      return List.of(launcher.toString(), "start");
    }
    Path jar = home.resolve("dure.jar");
    if (!Files.exists(jar)) {
      throw new IllegalStateException(
          home
              + " contains neither bin/dure nor dure.jar. Set -D"
              + HOME
              + " to a Dure installation, or to target/app of a checkout.");
    }
    String java = BrokerJdk.find().toString();
    return List.of(
        "/bin/sh", "-c", JAVA_SCRIPT, java, "-cp", jar.toString(), "io.dure.server.Main");
  }

  private static Path unpacked() {
    String platform = platform();
    boolean isBundled =
        InstalledProgram.class.getResource(RESOURCES + platform + ".version") != null;
    String name = RESOURCES + (isBundled ? platform : PORTABLE);
    try (InputStream version = InstalledProgram.class.getResourceAsStream(name + ".version")) {
      if (version == null) {
        throw new IllegalStateException(
            "The Dure runtime for "
                + platform
                + " is not on the class path. Add the artifact io.dure:dure-runtime with the"
                + " classifier "
                + (platform.startsWith("linux") ? platform + " or " + PORTABLE : PORTABLE)
                + ", or specify the directory of a Dure installation with -D"
                + HOME
                + "=DIR.");
      }
      Path caches = Path.of(System.getProperty("user.home"), ".cache", "dure");
      Path home =
          caches.resolve(new String(version.readAllBytes(), StandardCharsets.UTF_8).strip());
      var programs = new UnpackedPrograms(caches);
      if (!Files.exists(home)) {
        unpack(name + (isBundled ? ".tar.gz" : ".zip"), caches, home);
        programs.deleteUnused();
      }
      programs.markUsed(home);
      return home;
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
      if (archive.endsWith(".zip")) {
        unzip(file, directory);
      } else {
        run("tar", "-xzf", file.toString(), "--strip-components=1", "-C", directory.toString());
      }
      new UnpackedPrograms(caches).markUsed(directory); // its modification time is from the archive
      Files.move(directory, home, StandardCopyOption.ATOMIC_MOVE);
      Files.delete(file);
      Files.delete(part);
    }
  }

  private static void unzip(Path file, Path directory) throws IOException {
    try (var zip = new ZipInputStream(Files.newInputStream(file))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path target = directory.resolve(entry.getName()).normalize();
        if (!target.startsWith(directory.normalize())) {
          throw new IOException("invalid name in the archive: " + entry.getName());
        }
        if (!entry.isDirectory()) {
          Files.createDirectories(target.resolveSibling(""));
          Files.copy(zip, target);
        }
      }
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
