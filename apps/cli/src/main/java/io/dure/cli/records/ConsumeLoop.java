package io.dure.cli.records;

import io.dure.cli.terminal.StandardStreams;
import io.dure.cli.terminal.TerminalOutput;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;

/**
 * Prints records until a stop condition is reached. In a group, it commits only records that it has
 * printed. It stops at the first failed write.
 */
final class ConsumeLoop {
  static final Duration POLL = Duration.ofMillis(200);

  /**
   * The interval between commits. If the process is killed, records printed since the last commit
   * are read again.
   */
  private static final long COMMIT_INTERVAL_NS = Duration.ofSeconds(3).toNanos();

  /** A search without an end prints its warnings when it has caught up, or after this time. */
  private static final long WARNING_DELAY_NS = Duration.ofSeconds(10).toNanos();

  /** The destination of the records. */
  interface Printer {
    /** Prints a record, and returns false if writing fails. */
    boolean print(ConsumedRecord record);

    /** Prints what was held back, and returns false if writing fails. */
    default boolean finish() {
      return true;
    }
  }

  private final Consumer<byte[], byte[]> consumer;
  private final ConsumeSelection selection;
  private final ConsumeStalls stalls;
  private final Printer printer;
  private final long max;
  private final Map<TopicPartition, OffsetAndMetadata> printed = new HashMap<>();
  private final long startedNs = System.nanoTime();
  private boolean inGroup;
  private long count;
  private long committedNs = System.nanoTime();

  ConsumeLoop(
      Consumer<byte[], byte[]> consumer,
      ConsumeSelection selection,
      ConsumeStalls stalls,
      Printer printer,
      long max) {
    this.consumer = consumer;
    this.selection = selection;
    this.stalls = stalls;
    this.printer = printer;
    this.max = max;
  }

  void subscribe(List<String> topics) {
    inGroup = true;
    consumer.subscribe(topics, new CommitOnRevoke());
  }

  /** Returns false if not all output was written. */
  boolean run(Optional<ConsumeEnds> ends) throws InterruptedException {
    boolean written;
    try {
      written = read(ends);
    } catch (WakeupException stopped) {
      // Ctrl-C: the printed records are committed below.
      written = true;
    }
    if (inGroup && !printed.isEmpty()) {
      if (written
          ? StandardStreams.hasReaderDiscardedOutput()
          : StandardStreams.isOutputPipeClosed()) {
        // It is unknown how many of the printed records the pipe's reader has processed.
        printed.clear();
        return false;
      }
      consumer.commitSync(printed);
    }
    if (written && ends.isPresent()) {
      stalls.requireNotBlocked();
    }
    return written;
  }

  private boolean read(Optional<ConsumeEnds> ends) throws InterruptedException {
    while (count < max) {
      long countBefore = count;
      ConsumerRecords<byte[], byte[]> polled = consumer.poll(POLL);
      // A group writes each record separately, so that it notices early if the reader exits.
      if (!(inGroup
          ? print(polled, ends)
          : TerminalOutput.standard().buffered(() -> print(polled, ends)))) {
        return false;
      }
      if (count >= max) {
        return true;
      }
      stalls.check();
      if (ends.isPresent() && (ends.get().pauseFinished(consumer) || stalls.isBlocked())) {
        return true;
      }
      if (ends.isEmpty()
          && (polled.isEmpty() || System.nanoTime() - startedNs > WARNING_DELAY_NS)) {
        selection.warn(false);
      }
      boolean commitIsDue = inGroup && System.nanoTime() - committedNs > COMMIT_INTERVAL_NS;
      // While nothing is printed, there is no write that would detect a closed pipe.
      if (count > 0
          && (count == countBefore || commitIsDue)
          && StandardStreams.isOutputPipeClosed()) {
        return false;
      }
      if (commitIsDue) {
        committedNs = System.nanoTime();
        // If this commit fails, the next one includes these offsets.
        consumer.commitAsync(Map.copyOf(printed), (_, _) -> {});
      }
    }
    return true;
  }

  /** Prints the selected records up to the maximum, and returns false if writing fails. */
  private boolean print(ConsumerRecords<byte[], byte[]> polled, Optional<ConsumeEnds> ends) {
    for (TopicPartition partition : polled.partitions()) {
      long end = ends.map(it -> it.end(partition)).orElse(Long.MAX_VALUE);
      for (ConsumerRecord<byte[], byte[]> raw : polled.records(partition)) {
        Optional<ConsumedRecord> record =
            count < max && raw.offset() < end ? selection.select(raw) : Optional.empty();
        if (record.isEmpty()) {
          continue;
        }
        if (!printer.print(record.get())) {
          return false;
        }
        count++;
        if (inGroup) {
          printed.put(partition, new OffsetAndMetadata(raw.offset() + 1));
        }
      }
    }
    return true;
  }

  /** Commits the printed records of revoked partitions before other members read them. */
  private final class CommitOnRevoke implements ConsumerRebalanceListener {
    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
      Map<TopicPartition, OffsetAndMetadata> last = new HashMap<>(printed);
      last.keySet().retainAll(partitions);
      consumer.commitSync(last);
      printed.keySet().removeAll(partitions);
    }

    /**
     * Discards the offsets, because other members already own these partitions and may have
     * committed later offsets.
     */
    @Override
    public void onPartitionsLost(Collection<TopicPartition> partitions) {
      printed.keySet().removeAll(partitions);
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}
  }
}
