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
 * One run of a broker in a process of its own; a restart is another instance. It is for setups that
 * {@link TestCluster} does not offer, and its caller has to end it. An interrupt ends any wait and
 * leaves the thread's flag set. Thread-safe.
 */
public final class BrokerProcess {
  private static final Duration KILLED_WITHIN = Duration.ofSeconds(60);
  private static final int LOG_TAIL_LINES = 40;

  private final Process process;
  private final Path log;

  /** The line by which the broker reports that it serves clients; empty if it exits before. */
  private final CompletableFuture<Optional<String>> readyLine = new CompletableFuture<>();

  private BrokerProcess(Process process, Path log) {
    this.process = process;
    this.log = log;
  }

  /**
   * Starts a broker and does not wait for it.
   *
   * @param log the file to which its standard error is appended
   */
  public static BrokerProcess start(BrokerCommand command, Path log) {
    return start(command.toProcessBuilder(), log);
  }

  /** As above, for a broker with another command line, such as Apache Kafka's. */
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
      throw new UncheckedIOException("the broker cannot be started", e);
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
   * Waits until the broker serves clients.
   *
   * @return the line that it printed then, with its node id and addresses
   * @throws IllegalStateException with the end of the log, if it exits first or the timeout expires
   */
  public String awaitReady(Duration timeout) {
    return awaitReadyOrExit(timeout).orElseThrow(() -> failure("exited before it was ready"));
  }

  /** As {@link #awaitReady}, but returns an empty value if the broker exits first. */
  public Optional<String> awaitReadyOrExit(Duration timeout) {
    try {
      return readyLine.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw failure("is not ready after " + timeout.toSeconds() + " s");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for a broker", e);
    }
  }

  private IllegalStateException failure(String problem) {
    return new IllegalStateException(
        "the broker " + problem + "; " + log.getFileName() + " ends with:\n" + logTail());
  }

  /**
   * Returns whether the broker has reported that it serves clients, even if it has exited since.
   */
  public boolean wasReady() {
    return readyLine.getNow(Optional.empty()).isPresent();
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  public long pid() {
    return process.pid();
  }

  /** Returns the last lines of the log file, which may include those of earlier runs. */
  public String logTail() {
    try {
      List<String> lines = Files.readAllLines(log);
      int first = Math.max(0, lines.size() - LOG_TAIL_LINES);
      return String.join("\n", lines.subList(first, lines.size()));
    } catch (IOException e) {
      return "no log: " + e.getMessage();
    }
  }

  /** Sends SIGKILL and waits until the process has exited. */
  public void kill() {
    process.toHandle().destroyForcibly(); // Process.destroyForcibly closes the stream being read
    awaitExit(KILLED_WITHIN);
  }

  /** Sends SIGTERM and does not wait. */
  public void requestStop() {
    process.toHandle().destroy();
  }

  /** Sends SIGTERM and waits as {@link #awaitExitOrKill} does. */
  public OptionalInt stop(Duration timeout) {
    requestStop();
    return awaitExitOrKill(timeout);
  }

  /** Returns the exit status, or an empty value if the process was killed after the timeout. */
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

  /** Sends SIGSTOP: the process keeps its connections but does not run until {@link #thaw}. */
  public void freeze() {
    signal("STOP");
  }

  /** Sends SIGCONT. */
  public void thaw() {
    signal("CONT");
  }

  private void signal(String name) {
    try {
      new ProcessBuilder("kill", "-" + name, Long.toString(pid())).start().waitFor();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
