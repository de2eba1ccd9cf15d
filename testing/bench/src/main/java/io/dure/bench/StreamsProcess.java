package io.dure.bench;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;

/** A process that runs {@link StreamsInstance}, and the records that it has reported. */
final class StreamsProcess implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final long POLL_MS = 50;

  /** A processed record. Both times are from this process's {@link System#nanoTime}. */
  record Processed(int task, long sentNs, long reportedNs) {}

  private final Process process;
  private final Path errors;
  private final Queue<Processed> processed = new ConcurrentLinkedQueue<>();
  private volatile boolean ready;

  StreamsProcess(Cluster cluster, String topic, String name) throws IOException {
    Path directory = Files.createDirectory(cluster.directory().resolve(topic + "-" + name));
    var command =
        new ArrayList<>(
            List.of(
                Cluster.java(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                // A killed process does not delete RocksDB's native library.
                "-Djava.io.tmpdir=" + directory,
                "-cp",
                System.getProperty("java.class.path"),
                StreamsInstance.class.getName(),
                name,
                topic));
    cluster.clients().connection().forEach((key, value) -> command.add(key + "=" + value));
    errors = directory.resolve("errors");
    process = new ProcessBuilder(command).redirectError(errors.toFile()).start();
    Thread.ofPlatform().daemon().start(this::read);
  }

  private void read() {
    try (BufferedReader lines = process.inputReader()) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.equals(StreamsInstance.READY)) {
          ready = true;
        } else {
          String[] parts = line.split(" ", 2);
          processed.add(
              new Processed(
                  Integer.parseInt(parts[0]), Long.parseLong(parts[1]), System.nanoTime()));
        }
      }
    } catch (IOException e) {
      // The process was killed.
    }
  }

  void awaitReady() throws IOException, InterruptedException {
    await("warm up", () -> ready);
  }

  /** Makes the instance join its group, without waiting. */
  void join() throws IOException {
    process.getOutputStream().write('\n');
    process.getOutputStream().flush();
  }

  /** Returns the records so far, in the order of their processing. */
  List<Processed> processed() {
    return List.copyOf(processed);
  }

  /** Polls the condition. Throws if the process exits, or after a timeout. */
  void await(String what, BooleanSupplier condition) throws IOException, InterruptedException {
    long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
    while (!condition.getAsBoolean()) {
      if (!process.isAlive() || System.nanoTime() > deadlineNs) {
        throw new IllegalStateException(
            "a Streams instance did not " + what + ":\n" + Files.readString(errors));
      }
      Thread.sleep(POLL_MS);
    }
  }

  /** Sends SIGKILL and waits for the process to exit. */
  void kill() {
    process.destroyForcibly().onExit().join();
  }

  @Override
  public void close() {
    kill();
  }
}
