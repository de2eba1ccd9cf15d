package io.dure.sim.mirror;

import io.dure.sim.SimRng;
import io.dure.sim.mirror.SourcePermissions.Permission;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.kafka.common.protocol.ApiKeys;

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
    every(2_000, (topic, _) -> applications.deleteOffsets(topic));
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
    profile.misbehaviors().forEach(this::begin);
  }

  private void begin(Misbehavior misbehavior) {
    switch (misbehavior) {
      case QUOTAS -> every(1_500, (_, log) -> throttle(source.brokers.get(log.leader())));
      case POLICY_CHANGES -> every(500, (topic, _) -> changes.changePolicy(topic));
      case END_GAPS -> every(400, changes::leaveEndGap);
      case DENIALS -> every(600, (topic, _) -> deny(topic));
      case RESTORES -> every(1_200, this::restore);
      case PENDING_OFFSETS -> every(1_500, (_, log) -> applications.commitSlowly(log));
      case RECREATIONS -> source.beforeRequest = this::recreateBefore;
      case LOCAL_COMMITS -> {} // GroupOffsets commits them.
    }
  }

  /** Misbehaves once more before the last switch, when no other fault hides the effect. */
  void misbehaveOnce() {
    SourceTopic topic = changes.anyTopic();
    SourceLog log = rng.pick(topic.logs);
    when(rng.below(2) == 0, () -> applications.deleteOffsets(topic));
    when(rng.below(2) == 0, () -> source.queues.delete(topic));
    when(profile.has(Misbehavior.QUOTAS), () -> throttle(source.brokers.get(log.leader())));
    when(profile.has(Misbehavior.PENDING_OFFSETS), () -> applications.commitSlowly(log));
    when(
        profile.has(Misbehavior.END_GAPS),
        () -> source.topics.values().forEach(it -> changes.leaveEndGap(it, rng.pick(it.logs))));
  }

  private void throttle(SourceBroker broker) {
    broker.throttledUntilMs = source.scheduler.nowMs() + rng.between(50, 1_200);
    source.log(() -> "broker %d throttles until %d".formatted(broker.id, broker.throttledUntilMs));
  }

  /** Replaces the missing permission. Half of the time, none is missing afterward. */
  private void deny(SourceTopic topic) {
    if (rng.below(2) == 0) {
      source.log(() -> "grants all permissions");
      source.permissions.grantAll();
      return;
    }
    deny(topic, rng.pick(List.of(Permission.values())));
  }

  /** Sometimes removes a permission without which the operator can still promote. */
  void denyPermanently() {
    if (profile.has(Misbehavior.DENIALS) && rng.below(2) == 0) {
      deny(
          changes.anyTopic(),
          rng.pick(
              List.of(
                  Permission.DESCRIBE_CONFIGS,
                  Permission.DESCRIBE_GROUP,
                  Permission.DESCRIBE_CLUSTER)));
    }
  }

  private void deny(SourceTopic topic, Permission permission) {
    String resource =
        switch (permission) {
          case READ_TOPIC, DESCRIBE_TOPIC, DESCRIBE_CONFIGS -> topic.name;
          case DESCRIBE_GROUP -> SourceApplications.groupOf(topic.name);
          case DESCRIBE_CLUSTER -> SourceCluster.CLUSTER_ID;
        };
    source.log(() -> "denies %s on %s".formatted(permission, resource));
    source.permissions.deny(new SourcePermissions.Denial(permission, resource));
  }

  /** Restarts all brokers from a snapshot in which one partition has fewer records. */
  private void restore(SourceTopic topic, SourceLog log) {
    source.log(() -> "is restored from a snapshot");
    for (SourceBroker broker : source.brokers) {
      broker.restart();
      broker.state = SourceBroker.Health.DOWN;
    }
    changes.restore(topic, log);
    source.publish(false);
    source.scheduler.afterMs(
        rng.between(20, 400), () -> when(source.faulty, () -> setReachable(true)));
  }

  /** These requests identify a topic only by its name. */
  private void recreateBefore(ApiKeys api) {
    boolean isByName =
        Set.of(ApiKeys.DESCRIBE_CONFIGS, ApiKeys.LIST_OFFSETS, ApiKeys.OFFSET_FETCH).contains(api);
    if (source.faulty
        && isByName
        && profile.release().hasTopicIds()
        && rng.below(api == ApiKeys.DESCRIBE_CONFIGS ? 12 : 120) == 0) {
      String name = changes.anyTopic().name;
      changes.recreate(source.topics.get(name));
      source.publish(false);
      SourceTopic topic = source.topics.get(name);
      applications.commit(topic, rng.pick(topic.logs));
      source.coverage.count(Coverage.Case.RECREATIONS_BETWEEN_READS);
    }
  }

  void end() {
    source.faulty = false;
    source.permissions.grantAll();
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
          switch (rng.below(16)) {
            case 0, 1 -> applications.write(log);
            case 2, 3 -> applications.commit(topic, log);
            case 4 -> changes.changeSettings(topic);
            case 5 -> changes.addPartition(topic);
            case 6 -> changes.deleteRecords(log, log.end());
            case 7 -> when(profile.truncates(), () -> changes.truncate(log));
            case 8 -> when(profile.recreates(), () -> changes.recreate(topic));
            case 9 -> moveCoordinator(source.group(SourceApplications.groupOf(topic.name)));
            case 10 -> changes.changePolicy(topic);
            case 11 -> when(profile.has(Misbehavior.DENIALS), () -> deny(topic));
            case 12 -> when(profile.has(Misbehavior.RESTORES), () -> restore(topic, log));
            case 13 ->
                when(
                    profile.has(Misbehavior.PENDING_OFFSETS), () -> applications.commitSlowly(log));
            case 14 -> applications.deleteOffsets(topic);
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
