package io.dure.cli.queue;

import io.dure.admin.DeadLetter.Source;
import io.dure.admin.Position;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.rpc.AdminRequest.RedriveRecords;
import io.dure.rpc.DeadRecords.State;
import io.dure.rpc.ShareRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.function.ToLongFunction;
import java.util.stream.Gatherers;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;

/** The distinct records to redrive, by partition, and the result of redriving them. */
final class Redrive {
  static final int MAX_RECORDS = 1_000_000;

  /** The cluster's admin API. */
  interface Broker {
    RedriveRecords.Response redrive(
        TopicPartition partition, Optional<String> topicId, List<Long> offsets)
        throws ExecutionException, InterruptedException;
  }

  /** The records of one partition. */
  private static final class Part {
    /** The records that may be dead. */
    final NavigableSet<Long> offsets = new TreeSet<>();

    final Map<State, Set<Long>> refused = new EnumMap<>(State.class);

    /** The ID that the last record's dead letter states. It is valid for all earlier offsets. */
    Optional<String> topicId = Optional.empty();

    long redriven;

    Set<Long> with(State state) {
      return state.isRedrivable() ? offsets : refused.computeIfAbsent(state, _ -> new HashSet<>());
    }

    void refuse(long offset, State state) {
      offsets.remove(offset);
      with(state).add(offset);
    }
  }

  private final Map<TopicPartition, Part> parts =
      new TreeMap<>(
          Comparator.comparing(TopicPartition::topic).thenComparing(TopicPartition::partition));
  private int size;

  private static <T> List<List<T>> batches(List<T> all) {
    return all.stream().gather(Gatherers.windowFixed(ShareRequest.Redrive.MAX_OFFSETS)).toList();
  }

  void add(Source source, State state) {
    Part part = parts.computeIfAbsent(source.partition(), _ -> new Part());
    if (state.isRedrivable() && part.offsets.higher(source.offset()) == null) {
      part.topicId = source.topicId();
    }
    if (part.with(state).add(source.offset()) && ++size > MAX_RECORDS) {
      throw new CommandException(
          "more than %d records are selected; select fewer with --since or --last"
              .formatted(MAX_RECORDS));
    }
  }

  List<TopicPartition> partitions() {
    return List.copyOf(parts.keySet());
  }

  /**
   * Counts the records that are no longer in the log as deleted.
   *
   * @param logs the ranges of the partitions that still exist
   */
  void keepWithin(List<Position.Resolved<TopicPartition>> logs) {
    Map<TopicPartition, Position.Resolved<TopicPartition>> byPartition = new HashMap<>();
    logs.forEach(log -> byPartition.put(log.partition(), log));
    parts.forEach((partition, part) -> {
      Position.Resolved<TopicPartition> log = byPartition.get(partition);
      List.copyOf(part.offsets).stream()
          .filter(it -> log == null || it < log.start() || it >= log.end())
          .forEach(it -> part.refuse(it, State.DELETED));
    });
  }

  /** Redrives the records in batches. After a failure, the counts cover the completed batches. */
  void run(Broker broker) throws ExecutionException, InterruptedException {
    for (Map.Entry<TopicPartition, Part> each : parts.entrySet()) {
      for (List<Long> offsets : batches(List.copyOf(each.getValue().offsets))) {
        send(broker, each.getKey(), each.getValue(), offsets);
      }
    }
  }

  private static void send(Broker broker, TopicPartition partition, Part part, List<Long> offsets)
      throws ExecutionException, InterruptedException {
    try {
      RedriveRecords.Response response = broker.redrive(partition, part.topicId, offsets);
      part.redriven += response.redriven();
      for (int i = 0; i < response.states().size(); i++) {
        if (!response.states().get(i).isRedrivable()) {
          part.refuse(offsets.get(i), response.states().get(i));
        }
      }
    } catch (OffsetOutOfRangeException deleted) {
      // The response does not name the deleted records, so they are found by bisection.
      if (offsets.size() == 1) {
        part.refuse(offsets.getFirst(), State.DELETED);
      } else {
        send(broker, partition, part, offsets.subList(0, offsets.size() / 2));
        send(broker, partition, part, offsets.subList(offsets.size() / 2, offsets.size()));
      }
    }
  }

  /** Returns the number of selected records that may be dead. */
  long available() {
    return parts.values().stream().mapToLong(part -> part.offsets.size()).sum();
  }

  long sum(ToLongFunction<Row> count) {
    return rows().stream().mapToLong(count).sum();
  }

  /** The counts after {@code redriven} are the reasons why records are not redriven. */
  record Row(
      String topic,
      int partition,
      long records,
      long redriven,
      long pending,
      long deleted,
      long completed,
      long replaced,
      long unread) {}

  List<Row> rows() {
    var rows = new ArrayList<Row>();
    parts.forEach((at, it) ->
        rows.add(
            new Row(
                at.topic(),
                at.partition(),
                it.offsets.size() + it.refused.values().stream().mapToLong(Set::size).sum(),
                it.redriven,
                it.with(State.PENDING).size(),
                it.with(State.DELETED).size(),
                it.with(State.COMPLETED).size(),
                it.with(State.REPLACED).size(),
                it.with(State.UNREAD).size())));
    return rows;
  }

  void printTable(TerminalOutput output) {
    var cells = new ArrayList<List<Cell>>();
    for (Row row : rows()) {
      long deleted = row.deleted() + row.replaced();
      cells.add(
          List.of(
              new Cell(row.topic() + "-" + row.partition(), Style.NAME),
              Cell.of(row.records()),
              Cell.of(row.redriven()),
              Cell.of(row.pending()),
              new Cell(String.valueOf(deleted), deleted > 0 ? Style.WARN : Style.PLAIN),
              Cell.of(row.completed() + row.unread())));
    }
    if (!cells.isEmpty()) {
      output.table(
          List.of("PARTITION", "RECORDS", "REDRIVEN", "ALREADY PENDING", "DELETED", "NOT DEAD"),
          cells);
    }
  }
}
