package io.dure.sim.history;

import io.dure.config.Feature;
import io.dure.config.Scope;
import io.dure.runtime.loop.Async;
import io.dure.sim.SimRng;
import io.dure.sim.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.kafka.common.requests.FindCoordinatorRequest;

/**
 * One run. In each phase, clients write and settings change, often under faults. Then hours or days
 * pass, and everything that has expired must be removed.
 */
final class HistoryWorld {
  private static final int PHASES = 3;
  private static final long TRAFFIC_MS = 800;
  private static final long HOUR_MS = 3_600_000;

  /** Alone or together, these pauses are on both sides of the defaults of a day and a week. */
  private static final List<Integer> PAUSE_HOURS = List.of(1, 14, 14, 14, 50, 100, 200, 1_000);

  private final Run run;
  private final SimRng rng;
  private final Operator operator;
  private final TransactionalIds transactionalIds;
  private final GroupOffsets offsets;
  private final DeletedTopics deletedTopics;
  private final RestorePoints points;
  private final List<Topic> topics = new ArrayList<>();
  private final boolean hasGroups;

  HistoryWorld(Run run) {
    this.run = run;
    rng = run.rng;
    operator = new Operator(run);
    transactionalIds = new TransactionalIds(run);
    offsets = new GroupOffsets(run, topicName(0));
    deletedTopics = new DeletedTopics(run);
    points = new RestorePoints(run);
    hasGroups = rng.chance(300);
  }

  Simulation.Stats run() {
    try {
      start();
      for (int phase = 0; phase < PHASES; phase++) {
        runTraffic();
        if (rng.chance(150)) {
          String name = "deleted-" + phase;
          deletedTopics.delete(name, operator.createTopic(name, false).topic());
        }
        if (hasGroups && rng.chance(400)) {
          new GroupSession(run, topicName(0)).check();
        }
        topics.forEach(Topic::checkKept);
        transactionalIds.checkKept();
        pauseAndSettle();
      }
      return run.stats();
    } finally {
      run.store.close();
    }
  }

  private static String topicName(int index) {
    return "topic-" + index;
  }

  private void start() {
    if (!run.hasOneBroker()) {
      run.events.count(Event.RUNS_WITH_THREE_BROKERS);
    }
    if (rng.chance(200)) {
      run.events.count(Event.RUNS_FROM_AN_EARLIER_LEVEL);
      run.cluster.beginAtLevel(Feature.LOWEST_DURE_VERSION);
    }
    boolean hasBackup = rng.chance(300);
    operator.start(hasBackup);
    for (int index = 0; index < 2; index++) {
      String name = topicName(index);
      var ledger = new Ledger(run, name, operator.createTopic(name, hasBackup && rng.chance(750)));
      List<Producer.Kind> kinds =
          Stream.generate(() -> rng.pick(List.of(Producer.Kind.values())))
              .limit(rng.between(1, 3))
              .toList();
      topics.add(new Topic(run, ledger, kinds, transactionalIds));
      if (kinds.contains(Producer.Kind.TRANSACTIONAL_PRODUCERS)) {
        operator.findCoordinator(FindCoordinatorRequest.CoordinatorType.TRANSACTION);
      }
    }
    if (hasGroups) {
      operator.findCoordinator(FindCoordinatorRequest.CoordinatorType.GROUP);
      run.complete(
          "the group is configured",
          () -> operator.replace(Scope.GROUP, GroupSession.GROUP, run.draws.subset(Scope.GROUP)));
    }
  }

  private void runTraffic() {
    if (rng.chance(300)) {
      operator.restartWithOtherSettings();
    }
    if (rng.chance(300)) {
      run.finalizeUpgrade();
    }
    List<Async<?>> work = new ArrayList<>();
    topics.forEach(it -> work.add(it.traffic(TRAFFIC_MS)));
    work.add(changeSettings());
    if (hasGroups) {
      work.add(offsets.commit());
    }
    var isDone = new AtomicBoolean();
    Async.all(work, it -> it).whenDone(_ -> isDone.set(true));
    if (rng.chance(run.hasOneBroker() ? 350 : 600)) {
      run.runFaults(TRAFFIC_MS);
    }
    run.await("all requests complete", isDone::get);
    operator.awaitSettings();
  }

  /** A resource changes at most once in a phase, so that no delayed request undoes a later one. */
  private Async<?> changeSettings() {
    List<Async<Async.Unit>> changes = new ArrayList<>();
    changes.add(operator.change(Scope.BROKER, SettingHistory.BROKERS));
    topics.forEach(it -> changes.add(operator.change(Scope.TOPIC, it.name())));
    if (hasGroups) {
      changes.add(operator.change(Scope.GROUP, GroupSession.GROUP));
    }
    changes.removeIf(_ -> rng.chance(500));
    return Async.each(
        changes, 1, change -> run.pause(rng.between(0, TRAFFIC_MS / 4)).then(_ -> change));
  }

  private void pauseAndSettle() {
    long fromMs = run.wallMs();
    run.skipMs(rng.pick(PAUSE_HOURS) * HOUR_MS);
    var pause =
        new Pause(
            fromMs,
            run.wallMs(),
            topics.stream()
                .flatMap(it -> it.currentLogs().stream())
                .filter(log -> !log.isBuffering() || !log.needsFlush())
                .toList());
    run.awaitNone(() -> topics.stream().flatMap(it -> it.overdue(pause).stream()).findFirst());
    // The checks that remove too much need time too.
    run.scheduler.runForMs(300);
    run.awaitNone(() ->
        points
            .overdue(pause)
            .or(() -> deletedTopics.overdue(pause))
            .or(() -> offsets.overdue(pause))
            .or(() -> transactionalIds.overdue(pause)));
    topics.forEach(Topic::checkKept);
    topics.forEach(it -> it.onSettled(pause));
  }
}
