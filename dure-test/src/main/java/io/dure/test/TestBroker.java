package io.dure.test;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/** One broker of a {@link TestCluster}, a process of its own. What goes wrong with it is real. */
public final class TestBroker {
  private static final int READY_WITHIN_S = 60;
  private static final int STOPPED_WITHIN_S = 20;
  private static final int TOLD_LINES = 40;

  /**
   * They start in two thirds of the time; only a long load would profit from the other compiler.
   */
  private static final String JVM_FLAGS =
      "-Xmx256m -XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-AOTReplayTraining";

  private final int id;
  private final String address;
  private final List<String> command;
  private final Path log;
  private final Path clock;
  private final AtomicInteger changes = new AtomicInteger();
  private volatile boolean frozen;
  private volatile Process process;
  private CompletableFuture<String> ready;

  /**
   * @param clock by how many milliseconds its clock is ahead of the machine's
   */
  TestBroker(int id, String address, List<String> command, Path log, Path clock) {
    this.id = id;
    this.address = address;
    this.command = List.copyOf(command);
    this.log = log;
    this.clock = clock;
    launch();
  }

  /** Starts the process without waiting for it. */
  void launch() {
    changes.incrementAndGet();
    frozen = false;
    var builder =
        new ProcessBuilder(command)
            .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()));
    builder
        .environment()
        .merge(
            "DURE_JVM_OPTS",
            JVM_FLAGS + " -Ddure.clock=" + clock.toUri(),
            (users, ours) -> ours + " " + users); // the later one of two flags counts
    try {
      process = builder.start();
    } catch (IOException e) {
      throw new UncheckedIOException("broker " + id + " cannot be started", e);
    }
    ready = new CompletableFuture<>();
    Process started = process;
    CompletableFuture<String> told = ready;
    var reader = new Thread(() -> awaitReadyLine(started, told), "dure-test-broker-" + id);
    reader.setDaemon(true);
    reader.start();
  }

  private void awaitReadyLine(Process started, CompletableFuture<String> told) {
    try (var lines =
        new BufferedReader(
            new InputStreamReader(started.getInputStream(), StandardCharsets.UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith("ready ")) {
          told.complete(line);
        }
      }
    } catch (IOException e) {
      // Killed in the middle of a line.
    }
    told.completeExceptionally(new IllegalStateException("it has ended"));
  }

  void awaitReady() {
    try {
      ready.get(READY_WITHIN_S, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new IllegalStateException("broker " + id + " does not serve:\n" + log(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while broker " + id + " was started", e);
    }
  }

  public int id() {
    return id;
  }

  /** HOST:PORT, the same after a restart. */
  public String address() {
    return address;
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  boolean isFrozen() {
    return frozen && isAlive();
  }

  /** Returns how often the process was started, frozen or thawed. */
  int changes() {
    return changes.get();
  }

  /** The end of what the broker has logged. */
  public String log() {
    try {
      List<String> lines = Files.readAllLines(log);
      return String.join("\n", lines.subList(Math.max(0, lines.size() - TOLD_LINES), lines.size()));
    } catch (IOException e) {
      return "no log: " + e.getMessage();
    }
  }

  /** As {@code kill -9}: nothing is said or written any more. Returns when the process is gone. */
  public void kill() {
    process.toHandle().destroyForcibly(); // Process.destroyForcibly closes the stream being read
    awaitEnd(STOPPED_WITHIN_S);
  }

  /** As a service manager stops it: it hands over what it leads first. */
  public void stop() {
    requestStop();
    awaitStop();
  }

  /** Sends SIGTERM without waiting. */
  void requestStop() {
    process.toHandle().destroy();
  }

  /** Waits for the end of the process, and kills it if that takes too long. */
  void awaitStop() {
    if (!awaitEnd(STOPPED_WITHIN_S)) {
      kill();
    }
  }

  private boolean awaitEnd(int withinSeconds) {
    try {
      return process.waitFor(withinSeconds, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Starts it again, with its data and its address. Returns when it serves. */
  public void restart() {
    if (process.isAlive()) {
      stop();
    }
    launch();
    awaitReady();
  }

  /**
   * The process stands still and keeps its connections, as on a machine that hangs, until {@link
   * #thaw}.
   */
  public void freeze() {
    signal("STOP");
    frozen = true;
    changes.incrementAndGet();
  }

  /** A frozen broker goes on, and does not know that time has passed. */
  public void thaw() {
    signal("CONT");
    if (frozen) {
      frozen = false;
      changes.incrementAndGet();
    }
  }

  private void signal(String name) {
    try {
      new ProcessBuilder("kill", "-" + name, Long.toString(process.pid())).start().waitFor();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public String toString() {
    return "broker " + id + " at " + address;
  }
}
