package io.dure.cli.local;

import io.dure.cli.terminal.CommandException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The broker processes that a command has started, by node ID. No process can be started after
 * {@link #beginShutdown}, so that no broker outlives the command. Thread-safe, because a shutdown
 * hook may call {@link #beginShutdown} at any time.
 */
public final class BrokerProcesses {
  private final List<String> program;
  private final Map<Integer, BrokerProcess> started = new TreeMap<>();
  private boolean shuttingDown;

  public BrokerProcesses() {
    this(BrokerProgram.of(System.getenv()));
  }

  BrokerProcesses(List<String> program) {
    this.program = List.copyOf(program);
  }

  /**
   * Starts a broker without waiting for it. The process replaces any earlier one with the same node
   * ID.
   */
  public synchronized BrokerProcess start(BrokerProcess.Plan plan, Path log) {
    if (shuttingDown) {
      throw new CommandException(
          "broker " + plan.node() + " was not started because the command is shutting down");
    }
    BrokerProcess broker = BrokerProcess.start(program, plan, log);
    started.put(plan.node(), broker);
    return broker;
  }

  /** Starts a broker that has exited again, with the same options. */
  BrokerProcess restart(BrokerProcess exited) {
    return start(exited.plan(), exited.log());
  }

  public synchronized Optional<BrokerProcess> get(int node) {
    return Optional.ofNullable(started.get(node));
  }

  public synchronized boolean isShuttingDown() {
    return shuttingDown;
  }

  /**
   * Prevents further processes from starting, and returns the started processes without stopping
   * them.
   */
  public synchronized List<BrokerProcess> beginShutdown() {
    shuttingDown = true;
    return List.copyOf(started.values());
  }
}
