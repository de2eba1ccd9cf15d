package io.dure.sim.backup;

import static io.dure.sim.Violation.require;
import static io.dure.sim.backup.Applications.COPIES;
import static io.dure.sim.backup.Applications.EVENTS;
import static io.dure.sim.backup.Applications.INPUT;
import static io.dure.sim.backup.Applications.OUTPUT;
import static io.dure.sim.backup.Applications.REPARTITION;
import static io.dure.sim.backup.Deployment.requireEqual;

import io.dure.group.GroupPositions;
import io.dure.log.format.LogRecord;
import io.dure.sim.broker.RecordLog;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.IntFunction;

/**
 * Everything from which the {@link Applications} would continue.
 *
 * @param history the visible records of a partition, including those that have been deleted
 * @param counts the contents of a partition of the changelog
 */
record ApplicationState(
    BiFunction<String, Integer, List<LogRecord>> history,
    IntFunction<Map<String, String>> counts,
    Map<Applications.Source, Long> offsets) {

  /** Replays the partitions of {@code __consumer_offsets}, for the groups and the queue. */
  static Map<Applications.Source, Long> offsetsIn(List<RecordLog> shards) {
    Map<Applications.Source, Long> offsets = new LinkedHashMap<>();
    for (RecordLog shard : shards) {
      var positions = new GroupPositions();
      shard.entries().forEach(it -> positions.replay(it.record));
      positions.forEachOffset((group, topic, partition, it) ->
          offsets.put(new Applications.Source(group, topic, partition), it.offset()));
      positions
          .deliveryStates(_ -> 1)
          .forEach((group, starts) ->
              starts
                  .values()
                  .forEach(
                      it -> offsets.put(new Applications.Source(group, INPUT, 0), it.start())));
    }
    return offsets;
  }

  long offsetOf(Applications.Source source) {
    return offsets.getOrDefault(source, 0L);
  }

  boolean isFinished() {
    return Applications.SOURCES.stream()
        .allMatch(source ->
            history.apply(source.topic(), source.partition()).stream()
                .allMatch(it -> it.offset() < offsetOf(source)));
  }

  /** Checks that the results are exactly those of the records below the groups' offsets. */
  void check(String subject) {
    List<String> consumed = new ArrayList<>();
    List<String> repartitioned = new ArrayList<>();
    List<String> results = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      for (LogRecord record : consumed(Applications.COUNTER, INPUT, i)) {
        consumed.add(Applications.idOf(i, record));
      }
      repartitioned.addAll(values(REPARTITION, i));
      Map<String, String> state = new TreeMap<>();
      for (LogRecord record : consumed(Applications.COUNTER, REPARTITION, i)) {
        Optional<String> count = Applications.count(state, RecordLog.text(record.key()));
        results.add(Applications.idOf(i, record) + "=" + count.orElse("0"));
      }
      requireEqual(state, counts.apply(i), "the state matches the offsets", subject);
    }
    requireSame(consumed, repartitioned, "each input is repartitioned once", subject);
    requireSame(results, values(OUTPUT, 0), "each record is counted once", subject);
    Set<String> copies = new HashSet<>(values(COPIES, 0));
    for (LogRecord event : consumed(Applications.COPIER, EVENTS, 0)) {
      require(
          copies.contains(Applications.idOf(0, event)),
          "no offset covers input whose output is missing",
          () -> subject + " lacks the copy of event " + event.offset());
    }
  }

  private static void requireSame(
      List<String> expected, List<String> found, String rule, String subject) {
    Map<String, Integer> surplus = new TreeMap<>();
    found.forEach(it -> surplus.merge(it, 1, Integer::sum));
    expected.forEach(it -> surplus.merge(it, -1, Integer::sum));
    surplus.values().removeIf(it -> it == 0);
    require(surplus.isEmpty(), rule, () -> subject + " has the surplus " + surplus);
  }

  private List<LogRecord> consumed(String group, String topic, int partition) {
    long offset = offsetOf(new Applications.Source(group, topic, partition));
    return history.apply(topic, partition).stream().filter(it -> it.offset() < offset).toList();
  }

  private List<String> values(String topic, int partition) {
    return history.apply(topic, partition).stream().map(it -> RecordLog.text(it.value())).toList();
  }
}
