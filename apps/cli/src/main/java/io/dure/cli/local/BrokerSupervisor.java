package io.dure.cli.local;

import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Watches the brokers of {@code dure up}: waits for their startup, reports those that exit, and
 * restarts them when the user presses Enter. Confined to the main thread.
 */
final class BrokerSupervisor {
  /** Long enough for brokers that are starting on an overloaded machine. */
  private static final long READY_TIMEOUT_MS = 120_000;

  private static final long PROGRESS_INTERVAL_MS = 10_000;
  private static final long STARTUP_POLL_INTERVAL_MS = 50;

  private enum State {
    RUNNING,
    EXITED,
    RESTARTING
  }

  /** A broker's latest process, and the state that was last reported for it. */
  private record Watched(BrokerProcess process, State state) {}

  /**
   * The receivers of messages.
   *
   * @param exits receives the report of a broker that has exited
   * @param events receives restarts and instructions
   * @param progress receives the reports of a slow startup
   */
  record Output(Consumer<String> exits, Consumer<String> events, Consumer<String> progress) {}

  private final BrokerProcesses processes;
  private final List<Watched> brokers = new ArrayList<>();
  private final EnterKey enter;
  private final Output output;

  BrokerSupervisor(
      BrokerProcesses processes, List<BrokerProcess> started, EnterKey enter, Output output) {
    this.processes = processes;
    this.enter = enter;
    this.output = output;
    started.forEach(process -> brokers.add(new Watched(process, State.RUNNING)));
  }

  /**
   * Waits until all brokers are ready. Fails as soon as one of them exits, because the others would
   * wait for it.
   *
   * @param clockMs a monotonic clock
   */
  void awaitStartup(LongSupplier clockMs) throws InterruptedException {
    long startedMs = clockMs.getAsLong();
    long reportedMs = 0;
    while (true) {
      brokers.forEach(broker -> broker.process().requireNotFailed());
      List<BrokerProcess> starting =
          brokers.stream().map(Watched::process).filter(process -> !process.wasReady()).toList();
      if (starting.isEmpty()) {
        return;
      }
      long waitedMs = clockMs.getAsLong() - startedMs;
      if (waitedMs >= READY_TIMEOUT_MS) {
        throw starting
            .getFirst()
            .failure("was not ready within " + READY_TIMEOUT_MS / 1_000 + " s");
      }
      if (waitedMs - reportedMs >= PROGRESS_INTERVAL_MS) {
        reportedMs = waitedMs;
        output
            .progress()
            .accept(
                "waiting for %s to start (%d s of at most %d s); see %s"
                    .formatted(
                        Plural.list("broker", starting.stream().map(BrokerProcess::node).toList()),
                        waitedMs / 1_000,
                        READY_TIMEOUT_MS / 1_000,
                        starting.getFirst().log()));
      }
      starting.getFirst().awaitReadyOrExit(STARTUP_POLL_INTERVAL_MS);
    }
  }

  /**
   * Handles what has happened since the last call, without blocking.
   *
   * @return false if all brokers have exited and no user can restart them
   * @throws CommandException if a restart is requested while the command is shutting down
   */
  boolean poll() {
    // Handle the key first, so that it applies only to exits that the user has been told about.
    if (enter.poll()) {
      brokers.replaceAll(broker ->
          broker.state() == State.EXITED
              ? new Watched(processes.restart(broker.process()), State.RESTARTING)
              : broker);
    }
    brokers.replaceAll(broker -> new Watched(broker.process(), advance(broker)));
    return brokers.stream().anyMatch(broker -> broker.state() != State.EXITED)
        || (!processes.isShuttingDown() && enter.isAvailable());
  }

  private State advance(Watched broker) {
    BrokerProcess process = broker.process();
    if (broker.state() != State.EXITED && !process.alive()) {
      if (!processes.isShuttingDown()) {
        reportExit(process, broker.state());
      }
      return State.EXITED;
    }
    if (broker.state() == State.RESTARTING && process.wasReady()) {
      output.events().accept("broker " + process.node() + " restarted  pid " + process.pid());
      return State.RUNNING;
    }
    return broker.state();
  }

  private void reportExit(BrokerProcess process, State before) {
    String exited = "exited with status " + process.exitStatus();
    output
        .exits()
        .accept(
            before == State.RESTARTING
                ? process.describe(exited + " while restarting")
                : "broker " + process.node() + " " + exited + "; see " + process.log());
    output
        .events()
        .accept(
            enter.isAvailable()
                ? "  press Enter to restart it"
                : "  to restart it, run in another terminal: " + process.command());
  }
}
