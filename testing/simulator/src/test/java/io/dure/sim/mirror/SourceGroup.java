package io.dure.sim.mirror;

import io.dure.sim.SimScheduler;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** A consumer group of the source, which has its own partition of the offsets topic. */
final class SourceGroup {
  /** A committed offset. Its metadata is unique. */
  record Commit(long offset, int leaderEpoch, String metadata) {}

  final String id;
  int coordinator;
  int coordinatorEpoch;
  boolean active;

  private final SimScheduler scheduler;
  private final Map<SourceLog, Timeline<Optional<Commit>>> commits = new LinkedHashMap<>();
  private final Map<SourceLog, Timeline<Optional<Commit>>> pending = new LinkedHashMap<>();

  SourceGroup(SimScheduler scheduler, String id, int coordinator) {
    this.scheduler = scheduler;
    this.id = id;
    this.coordinator = coordinator;
  }

  Timeline<Optional<Commit>> of(SourceLog log) {
    return commits.computeIfAbsent(log, _ -> new Timeline<>(scheduler, Optional.empty()));
  }

  /** Returns the offset that is in the group's open transaction. */
  Timeline<Optional<Commit>> pendingOf(SourceLog log) {
    return pending.computeIfAbsent(log, _ -> new Timeline<>(scheduler, Optional.empty()));
  }

  boolean hasTransaction() {
    return pending.values().stream().anyMatch(it -> it.current().isPresent());
  }

  void endTransaction(boolean commit) {
    pending.forEach((log, offset) -> {
      if (offset.current().isPresent()) {
        if (commit) {
          of(log).set(offset.current());
        }
        offset.set(Optional.empty());
      }
    });
  }
}
