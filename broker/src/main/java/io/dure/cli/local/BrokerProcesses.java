package io.dure.cli.local;

import io.dure.cli.terminal.CommandException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The broker processes that a command has started, by node id. After {@link #end} no further one is
 * started, so that none outlives the command. Thread-safe, as a shutdown hook may call {@link #end}
 * at any moment.
 */
public final class BrokerProcesses {
  private final Supplier<Path> launcher;
  private final Map<Integer, BrokerProcess> started = new TreeMap<>();
  private boolean ending;

  public BrokerProcesses() {
    this(BrokerProcess::launcher);
  }

  BrokerProcesses(Supplier<Path> launcher) {
    this.launcher = launcher;
  }

  /** Starts a broker without waiting for it. It replaces an earlier process of the same node id. */
  public synchronized BrokerProcess start(BrokerProcess.Plan plan, Path log) {
    if (ending) {
      throw new CommandException(
          "broker " + plan.node() + " is not started, as the command is being stopped");
    }
    BrokerProcess broker = BrokerProcess.start(launcher.get(), plan, log);
    started.put(plan.node(), broker);
    return broker;
  }

  public synchronized Optional<BrokerProcess> get(int node) {
    return Optional.ofNullable(started.get(node));
  }

  public synchronized boolean isEnding() {
    return ending;
  }

  /** Prevents that further processes are started, and returns the started ones, which still run. */
  public synchronized List<BrokerProcess> end() {
    ending = true;
    return List.copyOf(started.values());
  }
}
