package io.dure.test;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A broker in a {@link TestCluster}. It runs in a separate process, so its failures are real rather
 * than simulated.
 */
public final class TestBroker {
  private static final Duration READY_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

  private final int id;
  private final String address;
  private final BrokerCommand command;
  private final Path log;
  private final AtomicInteger changes = new AtomicInteger();
  private volatile boolean frozen;
  private volatile BrokerProcess process;

  /** Starts the process without waiting for it. */
  TestBroker(int id, String address, BrokerCommand command, Path log) {
    this.id = id;
    this.address = address;
    this.command = command;
    this.log = log;
    launch();
  }

  /** Starts the process without waiting for it. */
  void launch() {
    changes.incrementAndGet();
    frozen = false;
    process = BrokerProcess.start(command, log);
  }

  void awaitReady() {
    process.awaitReady(READY_TIMEOUT);
  }

  public int id() {
    return id;
  }

  /** Returns the broker's HOST:PORT, which stays the same across restarts. */
  public String address() {
    return address;
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  boolean isFrozen() {
    return frozen && isAlive();
  }

  /** Returns the number of times that the process was started, frozen or thawed. */
  int changes() {
    return changes.get();
  }

  /** Returns the tail of the broker's log. */
  public String log() {
    return process.logTail();
  }

  /**
   * Kills the broker like {@code kill -9}, so that it sends and writes nothing further. Returns
   * when the process has exited.
   */
  public void kill() {
    process.kill();
  }

  /**
   * Stops the broker gracefully, as a service manager would. The broker first transfers leadership
   * of its partitions.
   */
  public void stop() {
    requestStop();
    awaitStop();
  }

  /** Sends SIGTERM without waiting. */
  void requestStop() {
    process.requestStop();
  }

  /** Waits for the process to exit, and kills it if that takes too long. */
  void awaitStop() {
    process.awaitExitOrKill(STOP_TIMEOUT);
  }

  /** Restarts the broker with the same data and address. Returns when it is ready. */
  public void restart() {
    if (process.isAlive()) {
      stop();
    }
    launch();
    awaitReady();
  }

  /**
   * Suspends the process until {@link #thaw} is called. Its connections stay open, as on a machine
   * that hangs.
   */
  public void freeze() {
    process.freeze();
    frozen = true;
    changes.incrementAndGet();
  }

  /** Resumes a frozen broker, which is unaware that time has passed. */
  public void thaw() {
    process.thaw();
    if (frozen) {
      frozen = false;
      changes.incrementAndGet();
    }
  }

  @Override
  public String toString() {
    return "broker " + id + " at " + address;
  }
}
