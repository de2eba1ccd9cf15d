package io.dure.acceptance.queues;

import io.dure.acceptance.Child;
import io.dure.acceptance.ScenarioContext;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The worker processes. A killed worker is replaced at once. Used by the scenario's thread. */
final class Workers {
  static final int COUNT = 10;

  private final ScenarioContext context;
  private final String bootstrap;
  private final Ledger ledger;
  private final List<Child> running = new ArrayList<>();

  /** The jobs of each hanging worker, by its index. Written by the workers' reader threads. */
  private final Map<Integer, List<Integer>> hanging = new ConcurrentHashMap<>();

  private int kills;

  Workers(ScenarioContext context, String bootstrap, Ledger ledger) throws IOException {
    this.context = context;
    this.bootstrap = bootstrap;
    this.ledger = ledger;
    for (int index = 0; index < COUNT; index++) {
      running.add(start(index));
    }
  }

  private Child start(int index) throws IOException {
    return context.register(
        Child.start(
            context.directory(),
            "worker-" + index,
            line -> Event.parse(line).ifPresent(event -> onEvent(index, event)),
            Worker.class,
            List.of(bootstrap)));
  }

  private void onEvent(int index, Event event) {
    ledger.add(event);
    if (event.type() == Event.Type.HANGING) {
      hanging.put(index, event.jobs());
    }
  }

  /** Kills the workers that hang, and times the redelivery of their jobs. */
  void killHanging() throws IOException, InterruptedException {
    for (Map.Entry<Integer, List<Integer>> worker : Map.copyOf(hanging).entrySet()) {
      ledger.orphan(worker.getValue());
      kill(worker.getKey());
    }
  }

  /** Kills a worker with SIGKILL, whatever it is doing. */
  void kill(int index) throws IOException, InterruptedException {
    running.get(index).kill();
    hanging.remove(index);
    kills++;
    context
        .checks()
        .progress(
            "kill -9 of worker %d after %,d jobs; slowest redelivery so far: %d ms",
            index, ledger.processedCount(), ledger.slowestRedeliveryMs());
    running.set(index, start(index));
  }

  int kills() {
    return kills;
  }

  /** Throws if a worker has exited by itself, which means that its consumer failed. */
  void requireAlive() {
    for (Child worker : running) {
      if (!worker.isAlive()) {
        throw new IllegalStateException(worker + " exited:\n" + worker.errorTail());
      }
    }
  }

  /** Kills all workers and waits for their last reports. */
  void stop() throws InterruptedException {
    for (Child worker : running) {
      worker.kill();
    }
  }
}
