package io.dure.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** A directory whose device limits bytes and operations, as a cloud volume does. Requires root. */
final class LimitedVolume implements AutoCloseable {
  enum Kind {
    /**
     * A {@code blkio} control group for each broker, on the machine's disk. It grants its limits in
     * bursts, and does not charge the kernel's background writeback, so it does not limit Apache
     * Kafka.
     */
    CGROUP,
    /** A new ext4 file system on {@code limited-volume.c}, which charges every transfer. */
    MODEL
  }

  /** Group 0 is that of this process. */
  private static final int MAX_NODE = 9;

  private static final Path BLKIO = Path.of("/sys/fs/cgroup/blkio");

  private final Path directory;
  private final Map<Integer, Path> groups = new HashMap<>();
  private final ArrayDeque<Callable<?>> cleanUp = new ArrayDeque<>();

  LimitedVolume(Path parent) throws IOException {
    Path created = Files.createTempDirectory(parent, "bench-volume-");
    cleanUp.push(() -> Files.deleteIfExists(created));
    directory = created;
  }

  Path directory() {
    return directory;
  }

  /** Limits this process, and the brokers that it starts with a {@link #wrapper}. */
  void limit(Kind kind, long bytesPerSecond, int operationsPerSecond) throws Exception {
    switch (kind) {
      case CGROUP -> joinGroup(bytesPerSecond, operationsPerSecond);
      case MODEL -> mountModel(bytesPerSecond, operationsPerSecond);
    }
  }

  private void joinGroup(long bytesPerSecond, int operationsPerSecond) throws IOException {
    Path before =
        Files.readAllLines(Path.of("/proc/self/cgroup")).stream()
            .filter(line -> line.contains(":blkio:"))
            .map(line -> Path.of(BLKIO.toString(), line.split(":", 3)[2]))
            .findFirst()
            .orElseThrow(
                () -> new IOException("this system has no blkio controller; use --volume model"));
    for (int node = 0; node <= MAX_NODE; node++) {
      Path group = Files.createDirectory(before.resolve(directory.getFileName() + "-" + node));
      groups.put(node, group.resolve("cgroup.procs"));
      cleanUp.push(() -> Files.deleteIfExists(group));
      String device = DeviceWrites.number(directory) + " ";
      Files.writeString(group.resolve("blkio.throttle.write_bps_device"), device + bytesPerSecond);
      Files.writeString(
          group.resolve("blkio.throttle.write_iops_device"), device + operationsPerSecond);
    }
    String pid = String.valueOf(ProcessHandle.current().pid());
    Files.writeString(Objects.requireNonNull(groups.get(0)), pid);
    cleanUp.push(() -> Files.writeString(before.resolve("cgroup.procs"), pid));
  }

  /** Returns the words that precede the command of a broker. */
  List<String> wrapper(int node) {
    Path group = groups.get(node);
    return group == null
        ? List.of()
        : List.of("sh", "-c", "echo $$ > \"$0\" && exec \"$@\"", group.toString());
  }

  private void mountModel(long bytesPerSecond, int operationsPerSecond) throws Exception {
    Path program = temporaryFile(directory.resolveSibling(directory.getFileName() + ".bin"));
    Path image = temporaryFile(Path.of("/dev/shm", directory.getFileName() + ".img"));
    Path source = Path.of(System.getenv("DURE_HOME"), "testing/bench/limited-volume.c");
    run("cc", "-O2", "-D_GNU_SOURCE", "-o", program, source, "-lfuse3", "-lm");
    run("truncate", "--size=100G", image);
    run("mkfs.ext4", "-q", "-E", "lazy_itable_init=0", image);
    run(program, image, image, bytesPerSecond, operationsPerSecond);
    cleanUp.push(() -> run("umount", "--lazy", image));
    Path loop = Path.of(run("losetup", "--find", "--show", "--direct-io=on", image));
    cleanUp.push(() -> run("losetup", "--detach", loop));
    // A cloud volume has no volatile cache to flush.
    Path cache = Path.of("/sys/block/" + loop.getFileName(), "queue/write_cache");
    Files.writeString(cache, "write through");
    cleanUp.push(() -> Files.writeString(cache, "write back"));
    run("mount", "-o", "discard", loop, directory);
    cleanUp.push(() -> run("umount", "--lazy", directory));
  }

  private Path temporaryFile(Path path) throws IOException {
    Files.createFile(path);
    cleanUp.push(() -> Files.deleteIfExists(path));
    return path;
  }

  private static String run(Object... command) throws IOException, InterruptedException {
    List<String> words = Stream.of(command).map(String::valueOf).toList();
    Process process = new ProcessBuilder(words).redirectErrorStream(true).start();
    String output =
        new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    if (process.waitFor() != 0) {
      throw new IOException(String.join(" ", words) + " failed: " + output);
    }
    return output;
  }

  @Override
  public synchronized void close() {
    // A control group can be removed only when its processes have ended.
    ProcessHandle.current()
        .children()
        .filter(ProcessHandle::destroyForcibly)
        .forEach(it -> it.onExit().join());
    while (!cleanUp.isEmpty()) {
      try {
        cleanUp.pop().call();
      } catch (Exception e) {
        System.err.println("could not clean up: " + e);
      }
    }
  }
}
