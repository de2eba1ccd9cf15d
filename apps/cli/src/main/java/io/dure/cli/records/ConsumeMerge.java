package io.dure.cli.records;

import io.dure.cli.terminal.TerminalOutput;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.TopicPartition;

/**
 * Prints the records of several partitions by their timestamps, for {@code dure consume --merge}.
 * Each partition keeps its order. A record is printed when every other partition has a later one or
 * has ended, so memory holds at most one fetch of each.
 */
final class ConsumeMerge {
  private static final int ALL_FETCH_BYTES = 32 << 20;

  /** The selected records of one partition that have not been printed. */
  private record Waiting(TopicPartition partition, int index, Queue<ConsumedRecord> records) {}

  private final Consumer<byte[], byte[]> consumer;
  private final ConsumeSelection selection;
  private final ConsumeStalls stalls;
  private final ConsumeEnds ends;

  /** The partitions whose next record is unknown. */
  private final Map<TopicPartition, Waiting> unknown = new HashMap<>();

  private final Queue<Waiting> known =
      new PriorityQueue<>(
          Comparator.comparingLong((Waiting it) -> it.records().element().raw().timestamp())
              .thenComparingInt(Waiting::index));
  private long left;

  /**
   * @param consumer has been assigned the partitions, and is at their first records
   */
  ConsumeMerge(
      Consumer<byte[], byte[]> consumer,
      ConsumeSelection selection,
      ConsumeStalls stalls,
      List<TopicPartition> partitions,
      ConsumeEnds ends) {
    this.consumer = consumer;
    this.selection = selection;
    this.stalls = stalls;
    this.ends = ends;
    partitions.forEach(it -> unknown.put(it, new Waiting(it, unknown.size(), new ArrayDeque<>())));
  }

  /** Returns the size of a partition's fetch with which those of all fit in memory. */
  static int fetchBytes(int partitions) {
    return Math.clamp(ALL_FETCH_BYTES / Math.max(1, partitions), 4 << 10, 1 << 20);
  }

  /** Returns false if not all output was written. */
  boolean run(ConsumeLoop.Printer printer, long max) throws InterruptedException {
    left = max;
    while (left > 0 && !(known.isEmpty() && unknown.isEmpty())) {
      read();
      if (!TerminalOutput.standard().buffered(() -> print(printer))) {
        return false;
      }
    }
    return true;
  }

  private void read() throws InterruptedException {
    dropFinished();
    if (unknown.isEmpty()) {
      return;
    }
    ConsumerRecords<byte[], byte[]> polled = consumer.poll(ConsumeLoop.POLL);
    for (TopicPartition partition : polled.partitions()) {
      Waiting waiting = Objects.requireNonNull(unknown.get(partition));
      polled.records(partition).stream()
          .filter(ends::includes)
          .forEach(it -> selection.select(it).ifPresent(waiting.records()::add));
      if (!waiting.records().isEmpty()) {
        consumer.pause(List.of(partition));
        unknown.remove(partition);
        known.add(waiting);
      }
    }
    stalls.check();
    stalls.requireNotBlocked();
  }

  private void dropFinished() {
    List<TopicPartition> finished =
        unknown.keySet().stream().filter(it -> consumer.position(it) >= ends.end(it)).toList();
    consumer.pause(finished);
    finished.forEach(unknown::remove);
  }

  private boolean print(ConsumeLoop.Printer printer) {
    for (; left > 0 && unknown.isEmpty() && !known.isEmpty(); left--) {
      Waiting first = known.remove();
      if (!printer.print(first.records().remove())) {
        return false;
      }
      if (first.records().isEmpty()) {
        consumer.resume(List.of(first.partition()));
        unknown.put(first.partition(), first);
      } else {
        known.add(first);
      }
    }
    return true;
  }
}
