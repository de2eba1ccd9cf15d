package io.dure.cli.records;

import io.dure.admin.KeyIndex;
import io.dure.admin.KeyLocation.Extent;
import io.dure.admin.KeyLocation.Newest;
import io.dure.cli.client.FailureText;
import io.dure.cli.terminal.Plural;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/**
 * Reads a topic to its current end, and notes its keys in an index.
 *
 * @param timeoutMs the time without progress after which the scan fails
 * @param messages receives the progress of a long scan, and the cause of a failure
 */
record KeyScan(
    Map<String, Object> clientSettings,
    String topic,
    int partitionCount,
    int timeoutMs,
    Consumer<String> messages) {
  private static final long FIRST_PROGRESS_NS = TimeUnit.SECONDS.toNanos(3);
  private static final long PROGRESS_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);

  /** Stops early if the index becomes full. */
  Extent fill(KeyIndex index) {
    List<TopicPartition> partitions =
        IntStream.range(0, partitionCount).mapToObj(it -> new TopicPartition(topic, it)).toList();
    try (var committed = consumer(false);
        var uncommitted = consumer(true)) {
      Map<TopicPartition, Long> stable = committed.endOffsets(partitions);
      Map<TopicPartition, Long> ends = uncommitted.endOffsets(partitions);
      read(committed, committed.beginningOffsets(partitions), stable, index, _ -> true);
      // A transaction that is still open can add a value, but its tombstones may be aborted.
      read(uncommitted, stable, ends, index, record -> record.value() != null);
      return index.isFull() ? Extent.INCOMPLETE : Extent.COMPLETE;
    } catch (TopicAuthorizationException denied) {
      return Extent.DENIED;
    } catch (KafkaException e) {
      messages.accept("warning: cannot read all of " + topic + ": " + FailureText.message(e));
      return Extent.INCOMPLETE;
    }
  }

  private KafkaConsumer<byte[], byte[]> consumer(boolean uncommitted) {
    var settings = new HashMap<>(clientSettings);
    settings.keySet().removeIf(name -> name.startsWith("group."));
    settings.put("auto.offset.reset", "earliest");
    settings.put("allow.auto.create.topics", false);
    settings.put("enable.auto.commit", false);
    settings.put("fetch.max.wait.ms", ConsumeCommand.TAIL_FETCH_WAIT_MS);
    settings.put("max.poll.records", 10_000);
    return ConsumeCommand.consumer(settings, uncommitted);
  }

  private void read(
      KafkaConsumer<byte[], byte[]> consumer,
      Map<TopicPartition, Long> starts,
      Map<TopicPartition, Long> ends,
      KeyIndex index,
      Predicate<ConsumerRecord<byte[], byte[]>> counts) {
    consumer.assign(starts.keySet());
    starts.forEach(consumer::seek);
    var limits = new ConsumeEnds(ends);
    long total = remaining(consumer, ends);
    long left = total;
    long advancedNs = System.nanoTime();
    long progressNs = advancedNs + FIRST_PROGRESS_NS;
    while (!index.isFull() && !limits.pauseFinished(consumer)) {
      for (ConsumerRecord<byte[], byte[]> record : consumer.poll(ConsumeLoop.POLL)) {
        if (record.key() != null && counts.test(record)) {
          index.add(
              record.key(),
              new Newest(record.partition(), record.timestamp(), record.value() == null));
        }
      }
      long before = left;
      left = remaining(consumer, ends);
      long nowNs = System.nanoTime();
      if (left < before) {
        advancedNs = nowNs;
      } else if (nowNs - advancedNs > TimeUnit.MILLISECONDS.toNanos(timeoutMs)) {
        var stalled = new ArrayList<>(consumer.assignment());
        stalled.removeAll(consumer.paused());
        throw new KafkaException(
            "%s returned no records for %d ms"
                .formatted(Plural.shortList("partition", stalled), timeoutMs));
      }
      if (nowNs - progressNs > 0) {
        progressNs = nowNs + PROGRESS_INTERVAL_NS;
        messages.accept(
            "searching %s for the partitions of the keys: %d%% (--key-search never skips this)"
                .formatted(topic, 100 * (total - left) / total));
      }
    }
  }

  /** Returns the number of offsets that remain to be read. */
  private static long remaining(KafkaConsumer<?, ?> consumer, Map<TopicPartition, Long> ends) {
    return ends.entrySet().stream()
        .mapToLong(end -> Math.max(0, end.getValue() - consumer.position(end.getKey())))
        .sum();
  }
}
