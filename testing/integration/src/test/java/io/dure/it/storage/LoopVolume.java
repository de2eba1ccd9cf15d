package io.dure.it.storage;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.awaitility.Awaitility;

/**
 * An ext4 file system (or that of {@code -Dfilesystem=xfs}) on a loop device, which can discard all
 * data that is only in the page cache. The test is skipped if the current user cannot mount file
 * systems.
 */
public record LoopVolume(Path image, Path path) implements AutoCloseable {
  private static final long BYTES = 32L << 30;

  /**
   * The Linux ioctl that shuts down a file system immediately, and its flag for not flushing
   * anything first.
   */
  private static final long EXT4_IOC_SHUTDOWN = 0x8004587DL;

  private static final int NO_LOG_FLUSH = 2;

  public static LoopVolume mount(Path directory) throws Exception {
    var volume = new LoopVolume(directory.resolve("image"), directory.resolve("volume"));
    Files.createDirectories(volume.path);
    try (var sparse = new RandomAccessFile(volume.image.toFile(), "rw")) {
      sparse.setLength(BYTES);
    }
    boolean mounted =
        run("unshare", "--mount", "true")
            && run(
                "mkfs." + System.getProperty("filesystem", "ext4"), "-q", volume.image.toString())
            && volume.mountImage();
    assumeTrue(mounted, "skipped: the current user cannot mount a file system");
    return volume;
  }

  private boolean mountImage() throws InterruptedException {
    return run("mount", "-o", "loop", image.toString(), path.toString());
  }

  /**
   * Discards data that was not written to the device, and remounts the file system. It must not be
   * in use by any process.
   */
  void remount() throws Throwable {
    requireMounted();
    shutDown();
    close();
    // A killed process's mount namespace can keep the file system, which a mount would then reuse.
    Awaitility.await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> run("sh", "-c", "[ -z \"$(losetup -j \"$0\")\" ]", image.toString()));
    assertThat(mountImage()).as("the file system is remounted").isTrue();
  }

  /**
   * Remounts like {@link #remount}, and returns a command prefix that runs a command with a new
   * boot ID.
   */
  List<String> simulatePowerLoss() throws Throwable {
    remount();
    String bootId = UUID.randomUUID().toString();
    Path file = Files.writeString(image.resolveSibling(bootId), bootId + "\n");
    return List.of(
        "unshare",
        "--mount",
        "sh",
        "-c",
        "mount --bind \"$0\" /proc/sys/kernel/random/boot_id && exec \"$@\"",
        file.toString());
  }

  /** Blocks all writes to the file system until the result is closed. */
  AutoCloseable freeze() throws Exception {
    requireMounted();
    assumeTrue(run("fsfreeze", "--freeze", path.toString()), "skipped: fsfreeze is unavailable");
    return () -> assertThat(run("fsfreeze", "--unfreeze", path.toString())).isTrue();
  }

  /**
   * The operations affect the file system that contains the path, which must be the loop device.
   */
  private void requireMounted() throws IOException {
    assertThat(Files.getAttribute(path, "unix:dev"))
        .isNotEqualTo(Files.getAttribute(image, "unix:dev"));
  }

  private void shutDown() throws Throwable {
    MethodHandle open = function("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
    MethodHandle ioctl =
        function("ioctl", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, ADDRESS));
    MethodHandle close = function("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
    try (Arena memory = Arena.ofConfined()) {
      int directory = (int) open.invoke(memory.allocateFrom(path.toString()), 0);
      MemorySegment flags = memory.allocateFrom(JAVA_INT, NO_LOG_FLUSH);
      int result = (int) ioctl.invoke(directory, EXT4_IOC_SHUTDOWN, flags);
      assertThat((int) close.invoke(directory)).isZero();
      assertThat(result).as("the file system is shut down").isZero();
    }
  }

  private static MethodHandle function(String name, FunctionDescriptor signature) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature);
  }

  /** Waits until a killed broker's files are closed. */
  @Override
  public void close() {
    Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> run("umount", path.toString()));
  }

  private static boolean run(String... command) throws InterruptedException {
    try {
      return new ProcessBuilder(command).redirectErrorStream(true).start().waitFor() == 0;
    } catch (IOException notInstalled) {
      return false;
    }
  }
}
