package io.dure.test;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A single run of a broker in a separate process; a restart creates a new instance. Intended for
 * setups that {@link TestCluster} does not support. The caller must stop the process. An interrupt
 * ends any wait and leaves the thread's interrupt flag set. Thread-safe.
 */
public final class BrokerProcess {
  private static final Duration KILL_TIMEOUT = Duration.ofSeconds(60);
  private static final int LOG_TAIL_LINES = 40;

  private final Process process;
  private final Path log;

  /**
   * The line that the broker prints when it is ready to serve clients, or empty if it exits first.
   */
  private final CompletableFuture<Optional<String>> readyLine = new CompletableFuture<>();

  private BrokerProcess(Process process, Path log) {
    this.process = process;
    this.log = log;
  }

  /**
   * Starts a broker without waiting for it to become ready.
   *
   * @param log the file to which its standard error is appended
   */
  public static BrokerProcess start(BrokerCommand command, Path log) {
    return start(command.toProcessBuilder(), log);
  }

  /**
   * Starts a broker with an arbitrary command line, such as Apache Kafka's, without waiting for it.
   */
  public static BrokerProcess start(ProcessBuilder builder, Path log) {
    builder.redirectInput(new File("/dev/null"));
    builder.redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()));
    try {
      var broker = new BrokerProcess(builder.start(), log);
      var reader = new Thread(broker::readOutput, "dure-test-broker-" + broker.pid());
      reader.setDaemon(true);
      reader.start();
      return broker;
    } catch (IOException e) {
      throw new UncheckedIOException("failed to start the broker", e);
    }
  }

  private void readOutput() {
    try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith("ready ")) {
          readyLine.complete(Optional.of(line));
        }
      }
    } catch (IOException e) {
      // The process was killed in the middle of a line.
    }
    readyLine.complete(Optional.empty());
  }

  /**
   * Waits until the broker is ready to serve clients.
   *
   * @return the ready line, which contains the broker's ID and addresses
   * @throws IllegalStateException if the broker exits first or the timeout expires; the message
   *     includes the tail of the log
   */
  public String awaitReady(Duration timeout) {
    return awaitReadyOrExit(timeout).orElseThrow(() -> failure("exited before it was ready"));
  }

  /** Like {@link #awaitReady}, but returns empty if the broker exits first. */
  public Optional<String> awaitReadyOrExit(Duration timeout) {
    try {
      return readyLine.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw failure("was not ready after " + timeout.toSeconds() + " s");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for a broker", e);
    }
  }

  private IllegalStateException failure(String problem) {
    return new IllegalStateException(
        "the broker " + problem + "; " + log.getFileName() + " ends with:\n" + logTail());
  }

  /** Returns whether the broker has reported that it is ready, even if it has since exited. */
  public boolean wasReady() {
    return readyLine.getNow(Optional.empty()).isPresent();
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  public long pid() {
    return process.pid();
  }

  /** Returns the last lines of the log file, which may include lines from earlier runs. */
  public String logTail() {
    try {
      List<String> lines = Files.readAllLines(log);
      int first = Math.max(0, lines.size() - LOG_TAIL_LINES);
      return String.join("\n", lines.subList(first, lines.size()));
    } catch (IOException e) {
      return "failed to read the log: " + e.getMessage();
    }
  }

  /** Sends SIGKILL and waits until the process has exited. */
  public void kill() {
    process
        .toHandle()
        .destroyForcibly(); // Process.destroyForcibly would close the stream being read
    awaitExit(KILL_TIMEOUT);
  }

  /** Sends SIGTERM without waiting. */
  public void requestStop() {
    process.toHandle().destroy();
  }

  /** Sends SIGTERM and waits as {@link #awaitExitOrKill} does. */
  public OptionalInt stop(Duration timeout) {
    requestStop();
    return awaitExitOrKill(timeout);
  }

  /**
   * Waits for the process to exit. Returns its exit status, or empty if it was killed after the
   * timeout.
   */
  public OptionalInt awaitExitOrKill(Duration timeout) {
    if (awaitExit(timeout)) {
      return OptionalInt.of(process.exitValue());
    }
    kill();
    return OptionalInt.empty();
  }

  private boolean awaitExit(Duration timeout) {
    try {
      return process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /**
   * Sends SIGSTOP. The process keeps its connections but does not run until {@link #thaw} is
   * called.
   */
  public void freeze() {
    signal("STOP");
  }

  /** Sends SIGCONT. */
  public void thaw() {
    signal("CONT");
  }

  private void signal(String name) {
    try {
      // Every shell has a kill command, but not every system has the program.
      new ProcessBuilder("/bin/sh", "-c", "kill -" + name + " " + pid()).start().waitFor();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
