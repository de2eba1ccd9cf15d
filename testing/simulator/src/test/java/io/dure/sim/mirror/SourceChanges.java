package io.dure.sim.mirror;

import io.dure.sim.SimRng;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The changes to the source's topics: creation, settings, compaction, deletion and truncation. */
final class SourceChanges {
  private static final int MAX_TOPICS = 4;
  private static final int MAX_PARTITIONS = 3;
  private static final long FAR_OFFSET = 5L << 30;

  private final SourceCluster source;
  private final SourceApplications applications;
  private final SimRng rng;

  SourceChanges(SourceCluster source, SourceApplications applications, SimRng rng) {
    this.source = source;
    this.applications = applications;
    this.rng = rng;
    source.addGroup(SourceApplications.SHARED_GROUP);
    source.addGroup(SourceApplications.MEMBERLESS_GROUP);
    for (int i = 0; i < MAX_TOPICS; i++) {
      source.addGroup(SourceApplications.groupOf("t" + i));
    }
  }

  SourceTopic anyTopic() {
    return rng.pick(List.copyOf(source.topics.values()));
  }

  /** Creates a topic that has been in use for some time. */
  void addTopic() {
    if (source.topics.size() >= MAX_TOPICS) {
      return;
    }
    SourceTopic topic = create("t" + source.topics.size(), 1 + rng.below(2));
    for (SourceLog log : topic.logs) {
      for (int i = rng.pick(List.of(0, 10, 40)); i > 0; i--) {
        applications.write(log);
        switch (rng.below(40)) {
          case 0, 1 -> log.elect(source.anyBroker(), log.end());
          case 2, 3, 4 -> compact(topic, log);
          case 5, 6 -> deleteRecords(log, log.end());
          case 7 -> applications.writeAfterGap(log, topic.isCompacted() ? FAR_OFFSET / 2 : 0, 2);
          default -> {}
        }
      }
    }
    source.publish();
  }

  private SourceTopic create(String name, int partitions) {
    Map<String, String> settings =
        switch (rng.below(6)) {
          case 0, 1 ->
              Map.of(
                  "cleanup.policy",
                  "compact,delete",
                  "delete.retention.ms",
                  rng.pick(List.of("300", "1200")));
          case 2 -> Map.of("cleanup.policy", "compact,delete");
          // The source deletes whole segments, so it keeps records for much longer than this.
          case 3 -> Map.of("retention.ms", "1000");
          default -> Map.of();
        };
    SourceTopic topic = source.create(name, settings);
    topic.changesPolicy = source.profile.has(Misbehavior.POLICY_CHANGES) && rng.below(4) > 0;
    source.log(() -> "creates %s with %s".formatted(name, new TreeMap<>(settings)));
    for (int i = 0; i < partitions; i++) {
      addLog(topic, rng.below(6) == 0 ? FAR_OFFSET : 0);
    }
    return topic;
  }

  private void addLog(SourceTopic topic, long start) {
    topic.logs.add(
        new SourceLog(
            source.scheduler, topic.name + "-" + topic.logs.size(), start, source.anyBroker()));
  }

  /** Replaces a topic. Often the new logs continue exactly where a copy of the old ones ends. */
  void recreate(SourceTopic old) {
    SourceTopic topic = create(old.name, 0);
    topic.inUse = old.inUse;
    for (SourceLog before : old.logs.subList(0, 1 + rng.below(old.logs.size()))) {
      addLog(topic, before.start());
      SourceLog log = topic.logs.getLast();
      log.elect(before.leader(), log.end());
      if (rng.below(3) > 0 && before.end() - before.start() < 1_000) {
        while (log.epoch() < before.epoch()) {
          log.elect(log.leader(), log.end());
        }
        fill(log, before.end() + rng.pick(List.of(0, 5)));
      }
    }
    source.publish();
  }

  private void fill(SourceLog log, long end) {
    while (log.end() < end) {
      applications.writeAfterGap(log, 0, 1);
    }
  }

  void addPartition(SourceTopic topic) {
    if (topic.logs.size() < MAX_PARTITIONS) {
      addLog(topic, 0);
      source.log(() -> "adds " + topic.logs.getLast());
      source.publish();
    }
  }

  void changeSettings(SourceTopic topic) {
    var next = new TreeMap<>(topic.overrides.current());
    if (next.remove("max.message.bytes") == null) {
      next.put("max.message.bytes", Long.toString(rng.between(100_000, 900_000)));
    }
    topic.overrides.set(next);
    topic.readable.set(rng.below(2) == 0);
    source.log(() ->
        "%s has %s, and is readable: %s".formatted(topic.name, next, topic.readable.current()));
  }

  /** Begins or ends the compaction of a topic, or its retention by time. */
  void changePolicy(SourceTopic topic) {
    if (!topic.changesPolicy) {
      return;
    }
    var next = new TreeMap<>(topic.overrides.current());
    if (topic.isCompacted()) {
      next.remove("cleanup.policy");
      topic.logs.forEach(
          it -> it.formerlyCompactedEnd = Math.max(it.formerlyCompactedEnd, it.highestEnd()));
      source.coverage.count(Coverage.Case.ENDED_COMPACTIONS);
    } else if (next.remove("retention.ms") == null) {
      next.putAll(
          rng.below(4) == 0
              ? Map.of("retention.ms", "1000")
              : Map.of("cleanup.policy", "compact,delete"));
    }
    topic.overrides.set(next);
    source.log(() -> "%s has %s".formatted(topic.name, next));
  }

  void leaveEndGap(SourceTopic topic, SourceLog log) {
    if (topic.isCompacted()) {
      log.appendGap(1 + rng.below(5));
      source.log(() -> log + ": ends in a gap");
      source.wakeFetches();
    }
  }

  void compact(SourceTopic topic, SourceLog log) {
    if (topic.isCompacted()) {
      new SourceCleaner(log, source.wallMs(), topic.deleteRetentionMs())
          .cleanTo(log.end() - rng.below(12));
      source.log(() -> "%s: compacted to %d".formatted(log, log.cleanedEnd));
    }
  }

  /** Advances the log start offset, at most to {@code limit}. */
  void deleteRecords(SourceLog log, long limit) {
    log.deleteBefore(rng.below(5) == 0 ? limit : limit - rng.below(30));
    source.log(() -> log + ": deletes records");
  }

  /** Elects a leader that lacks the last batches. Often it writes as many records again. */
  void truncate(SourceLog log) {
    loseLastBatches(log, () -> log.elect(source.anyBroker(), log.end()));
  }

  /**
   * Like {@link #truncate}, but the new batches have the epoch of the lost ones. Compaction could
   * remove the only evidence of that, so a topic that may be compacted gets a new epoch.
   */
  void restore(SourceTopic topic, SourceLog log) {
    if (topic.mayBeCompacted()) {
      truncate(log);
      return;
    }
    int epoch = log.epoch();
    loseLastBatches(
        log,
        () -> {
          log.forgetLaterEpochs();
          while (log.epoch() < epoch) {
            log.elect(log.leader(), log.end());
          }
          log.commitAll();
          if (log.servedTruncatedUs == source.scheduler.nowUs()) {
            source.coverage.count(Coverage.Case.REUSED_EPOCHS);
          }
        });
  }

  private void loseLastBatches(SourceLog log, Runnable elect) {
    long end = log.end();
    long floor = Math.max(Math.max(log.start(), log.endAtCleaning), end - 12);
    List<Long> boundaries = List.copyOf(log.stored().subMap(floor, true, end, false).keySet());
    if (!boundaries.isEmpty()) {
      log.truncateTo(rng.pick(boundaries), source.scheduler.nowUs());
      elect.run();
      source.log(() -> "%s: truncated from %d".formatted(log, end));
      if (rng.below(2) == 0) {
        fill(log, end + rng.pick(List.of(0, 3)));
      }
      source.publish();
    }
  }
}
