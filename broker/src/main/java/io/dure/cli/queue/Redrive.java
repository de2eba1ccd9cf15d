package io.dure.cli.queue;

import io.dure.admin.Position;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.TerminalOutput;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import io.dure.rpc.ShareRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;

/** The distinct records to redrive, by partition, and the result of redriving them. */
final class Redrive {
  static final int MAX_RECORDS = 1_000_000;

  /** The cluster's admin API. */
  interface Broker {
    /** Redrives all of the offsets or none, and returns the number that were not pending. */
    int redrive(TopicPartition partition, List<Long> offsets)
        throws ExecutionException, InterruptedException;
  }

  /** The records of one partition. */
  private static final class Part {
    final NavigableSet<Long> offsets = new TreeSet<>();
    long redriven;
    long pending;
    long deleted;

    long records() {
      return offsets.size() + deleted;
    }
  }

  private final Map<TopicPartition, Part> parts =
      new TreeMap<>(
          Comparator.comparing(TopicPartition::topic).thenComparing(TopicPartition::partition));
  private int size;

  void add(TopicPartition partition, long offset) {
    if (parts.computeIfAbsent(partition, _ -> new Part()).offsets.add(offset)
        && ++size > MAX_RECORDS) {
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
      int before = part.offsets.size();
      part.offsets.removeIf(it -> log == null || it < log.start() || it >= log.end());
      part.deleted += before - part.offsets.size();
    });
  }

  /** Redrives the records in batches. After a failure, the counts cover the completed batches. */
  void run(Broker broker) throws ExecutionException, InterruptedException {
    for (Map.Entry<TopicPartition, Part> each : parts.entrySet()) {
      List<Long> offsets = List.copyOf(each.getValue().offsets);
      for (int from = 0; from < offsets.size(); from += ShareRequest.Redrive.MAX_OFFSETS) {
        int to = Math.min(offsets.size(), from + ShareRequest.Redrive.MAX_OFFSETS);
        send(broker, each.getKey(), each.getValue(), offsets.subList(from, to));
      }
    }
  }

  private static void send(Broker broker, TopicPartition partition, Part part, List<Long> offsets)
      throws ExecutionException, InterruptedException {
    try {
      int redriven = broker.redrive(partition, offsets);
      part.redriven += redriven;
      part.pending += offsets.size() - redriven;
    } catch (OffsetOutOfRangeException deleted) {
      // The response does not name the deleted records, so they are found by bisection.
      if (offsets.size() == 1) {
        part.offsets.remove(offsets.getFirst());
        part.deleted++;
      } else {
        send(broker, partition, part, offsets.subList(0, offsets.size() / 2));
        send(broker, partition, part, offsets.subList(offsets.size() / 2, offsets.size()));
      }
    }
  }

  /** Returns the number of selected records that are still in the log. */
  long available() {
    return sum(part -> part.offsets.size());
  }

  long redriven() {
    return sum(part -> part.redriven);
  }

  /** Returns the number of records that were still pending, so that nothing changed for them. */
  long pending() {
    return sum(part -> part.pending);
  }

  long deleted() {
    return sum(part -> part.deleted);
  }

  private long sum(ToLongFunction<Part> count) {
    return parts.values().stream().mapToLong(count).sum();
  }

  record Row(
      String topic, int partition, long records, long redriven, long pending, long deleted) {}

  List<Row> rows() {
    var rows = new ArrayList<Row>();
    parts.forEach((at, it) ->
        rows.add(
            new Row(
                at.topic(), at.partition(), it.records(), it.redriven, it.pending, it.deleted)));
    return rows;
  }

  void printTable(TerminalOutput output) {
    var rows = new ArrayList<List<Cell>>();
    parts.forEach((partition, part) ->
        rows.add(
            List.of(
                new Cell(partition.toString(), Style.NAME),
                Cell.of(part.records()),
                Cell.of(part.redriven),
                Cell.of(part.pending),
                new Cell(
                    String.valueOf(part.deleted), part.deleted > 0 ? Style.WARN : Style.PLAIN))));
    if (!rows.isEmpty()) {
      output.table(List.of("PARTITION", "RECORDS", "REDRIVEN", "ALREADY PENDING", "DELETED"), rows);
    }
  }
}
