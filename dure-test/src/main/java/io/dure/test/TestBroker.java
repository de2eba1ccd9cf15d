package io.dure.test;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/** One broker of a {@link TestCluster}, a process of its own. What goes wrong with it is real. */
public final class TestBroker {
  private static final Duration READY_WITHIN = Duration.ofSeconds(60);
  private static final Duration STOPPED_WITHIN = Duration.ofSeconds(20);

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
    process.awaitReady(READY_WITHIN);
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
    return process.logTail();
  }

  /** As {@code kill -9}: nothing is said or written any more. Returns when the process is gone. */
  public void kill() {
    process.kill();
  }

  /** As a service manager stops it: it hands over what it leads first. */
  public void stop() {
    requestStop();
    awaitStop();
  }

  /** Sends SIGTERM without waiting. */
  void requestStop() {
    process.requestStop();
  }

  /** Waits for the end of the process, and kills it if that takes too long. */
  void awaitStop() {
    process.awaitExitOrKill(STOPPED_WITHIN);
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
    process.freeze();
    frozen = true;
    changes.incrementAndGet();
  }

  /** A frozen broker goes on, and does not know that time has passed. */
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
