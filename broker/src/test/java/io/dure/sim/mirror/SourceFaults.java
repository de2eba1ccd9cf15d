package io.dure.sim.mirror;

import io.dure.sim.SimRng;
import java.util.List;
import java.util.function.BiConsumer;

/** Changes the source and injects its faults at random times, until it is stopped. */
final class SourceFaults {
  private final SourceCluster source;
  private final SourceChanges changes;
  private final SourceApplications applications;
  private final MirrorProfile profile;
  private final SimRng rng;

  SourceFaults(
      SourceCluster source, SourceChanges changes, SourceApplications applications, SimRng rng) {
    this.source = source;
    this.changes = changes;
    this.applications = applications;
    this.profile = source.profile;
    this.rng = rng;
  }

  void begin() {
    source.faulty = true;
    every(60, changes::compact);
    every(500, (_, log) -> elect(log));
    every(700, (topic, _) -> changes.changeSettings(topic));
    every(
        600,
        (_, log) -> changes.deleteRecords(log, profile.outruns() ? log.end() : log.servedEnd - 20));
    every(2_500, (topic, _) -> changes.addPartition(topic));
    every(2_500, (_, _) -> changes.addTopic());
    every(1_500, (_, _) -> rng.pick(source.brokers).evictSessions());
    every(
        1_500, (topic, _) -> moveCoordinator(source.group(SourceApplications.groupOf(topic.name))));
    every(3_000, (_, _) -> interrupt(rng.pick(source.brokers)));
    if (profile.truncates()) {
      every(1_200, (_, log) -> changes.truncate(log));
    }
    if (profile.recreates()) {
      every(2_500, (topic, _) -> changes.recreate(topic));
    }
    if (profile.corrupts()) {
      every(1_500, (_, log) -> log.corrupt = true);
    }
  }

  void end() {
    source.faulty = false;
    source.brokers.forEach(broker -> broker.state = SourceBroker.Health.UP);
    logs().stream()
        .filter(log -> log.corrupt)
        .forEach(log -> log.elect(source.anyBroker(), log.end()));
    logs().forEach(SourceLog::commitAll);
    source.publish();
  }

  /** Changes a topic whose copy is being sealed, which the promotion must notice or include. */
  void disturb(SourceTopic topic) {
    source.scheduler.afterMs(
        rng.between(0, 25),
        () -> {
          if (!source.faulty || topic.deleted) {
            return;
          }
          SourceLog log = rng.pick(topic.logs);
          switch (rng.below(12)) {
            case 0, 1 -> applications.write(log);
            case 2, 3 -> applications.commit(topic, log);
            case 4 -> changes.changeSettings(topic);
            case 5 -> changes.addPartition(topic);
            case 6 -> changes.deleteRecords(log, log.end());
            case 7 -> when(profile.truncates(), () -> changes.truncate(log));
            case 8 -> when(profile.recreates(), () -> changes.recreate(topic));
            case 9 -> moveCoordinator(source.group(SourceApplications.groupOf(topic.name)));
            default -> {}
          }
        });
  }

  private static void when(boolean enabled, Runnable fault) {
    if (enabled) {
      fault.run();
    }
  }

  private void every(long ms, BiConsumer<SourceTopic, SourceLog> fault) {
    source.scheduler.afterMs(
        rng.between(1, 2 * ms),
        () -> {
          if (source.faulty) {
            SourceTopic topic = changes.anyTopic();
            fault.accept(topic, rng.pick(topic.logs));
            every(ms, fault);
          }
        });
  }

  private List<SourceLog> logs() {
    return source.topics.values().stream().flatMap(it -> it.logs.stream()).toList();
  }

  private void elect(SourceLog log) {
    log.elect(source.anyBroker(), log.end() - rng.below(6));
    source.log(() -> "%s: elects broker %d".formatted(log, log.leader()));
    source.publish();
    source.scheduler.afterMs(
        rng.between(1, 100),
        () -> {
          log.commitAll();
          source.wakeFetches();
        });
  }

  private void moveCoordinator(SourceGroup group) {
    group.coordinator = source.anyBroker();
    group.coordinatorEpoch++;
    source.log(() -> "%s moves to broker %d".formatted(group.id, group.coordinator));
    source.publish();
  }

  private void interrupt(SourceBroker broker) {
    setHealth(
        broker, rng.below(2) == 0 ? SourceBroker.Health.DOWN : SourceBroker.Health.UNREACHABLE);
    if (broker.state == SourceBroker.Health.DOWN) {
      broker.evictSessions();
      logs().stream().filter(log -> log.leader() == broker.id).forEach(this::elect);
      source.groups.values().stream()
          .filter(it -> it.coordinator == broker.id)
          .forEach(this::moveCoordinator);
    }
    source.scheduler.afterMs(
        rng.between(20, 1_000),
        () -> when(source.faulty, () -> setHealth(broker, SourceBroker.Health.UP)));
  }

  private void setHealth(SourceBroker broker, SourceBroker.Health health) {
    source.log(() -> "broker %d is %s".formatted(broker.id, health));
    broker.state = health;
    source.publish();
  }

  /** Makes all brokers unreachable or reachable. */
  void setReachable(boolean reachable) {
    source.brokers.forEach(
        it -> setHealth(it, reachable ? SourceBroker.Health.UP : SourceBroker.Health.UNREACHABLE));
  }
}
