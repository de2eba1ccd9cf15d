package io.dure.sim.queue;

import static io.dure.sim.queue.DeliveryRules.violation;

import io.dure.base.PartitionId;
import io.dure.log.format.LogRecord;
import io.dure.share.core.Acknowledgement;
import io.dure.sim.Violation;
import io.dure.sim.broker.RecordLog;
import io.dure.sim.queue.History.Events;
import io.dure.sim.queue.History.RecordId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/** The committed dead letters, by the record that they refer to. Checks each one's content. */
final class DeadLetters {
  private static final String PREFIX = "__dlq.errors.";
  private static final String REJECTED = "Offset rejected by client.";
  private static final String EXCEEDED = "Offset delivery count exceeded the threshold.";

  private final QueueProfile profile;
  private final History history;
  private final CommittedRecords logs;
  private final List<PartitionId> sources;
  private final List<PartitionId> partitions;
  private final int[] readEnds;
  private final Map<RecordId, List<Long>> commitsNs = new HashMap<>();

  DeadLetters(
      QueueProfile profile,
      History history,
      CommittedRecords logs,
      List<PartitionId> sources,
      List<PartitionId> partitions) {
    this.profile = profile;
    this.history = history;
    this.logs = logs;
    this.sources = sources;
    this.partitions = partitions;
    this.readEnds = new int[partitions.size()];
  }

  /** Reads and checks the dead letters that were committed since the last call. */
  void update() {
    for (PartitionId partition : partitions) {
      List<LogRecord> letters = logs.of(partition);
      for (LogRecord letter : letters.subList(readEnds[partition.index()], letters.size())) {
        var id =
            new RecordId(
                sources.get(Integer.parseInt(header(letter, "partition"))),
                Long.parseLong(header(letter, "offset")));
        long committedNs = logs.committedNs(partition, letter.offset());
        commitsNs.computeIfAbsent(id, _ -> new ArrayList<>()).add(committedNs);
        if (partition.index() != id.partition().index() % partitions.size()
            || !header(letter, "topic").equals(QueueProfile.TOPIC)
            || !header(letter, "group").equals(QueueProfile.GROUP)
            || !hasCause(letter, history.of(id), committedNs)
            || !hasContent(letter, id, committedNs)) {
          throw violation(
              "a dead letter describes its record and the failure",
              id,
              List.of(describe(letter), History.format(committedNs), history.of(id)));
        }
      }
      readEnds[partition.index()] = letters.size();
    }
  }

  private boolean hasCause(LogRecord letter, Events events, long committedNs) {
    int count = Integer.parseInt(header(letter, "delivery.count"));
    return events.deliveries().stream().anyMatch(each -> each.count() == count)
        && switch (header(letter, "message")) {
          case REJECTED ->
              events.submitted(Acknowledgement.Type.REJECT).anyMatch(ns -> ns < committedNs);
          case EXCEEDED -> count == profile.deliveryLimit();
          default -> false;
        };
  }

  private boolean hasContent(LogRecord letter, RecordId id, long committedNs) {
    boolean hasCopyError = RecordLog.header(letter, PREFIX + "copy.error").isPresent();
    if (!profile.copiesRecord() || hasCopyError) {
      return letter.key().isEmpty()
          && letter.value().isEmpty()
          && (!hasCopyError || history.deletedNs(id) < committedNs);
    }
    LogRecord record = logs.of(id.partition()).get((int) id.offset());
    return letter.key().equals(record.key())
        && letter.value().equals(record.value())
        && describe(letter).containsAll(describe(record));
  }

  private static List<String> describe(LogRecord record) {
    return record.headers().stream()
        .map(each -> each.key() + "=" + RecordLog.header(record, each.key()).orElse(""))
        .toList();
  }

  private static String header(LogRecord letter, String name) {
    return RecordLog.header(letter, PREFIX + name)
        .orElseThrow(() -> new Violation("a dead letter has no header " + PREFIX + name));
  }

  /** Returns the times at which the dead letters of a record were committed. */
  LongStream committedNs(RecordId id) {
    return commitsNs.getOrDefault(id, List.of()).stream().mapToLong(Long::longValue);
  }

  long count() {
    return commitsNs.size();
  }
}
