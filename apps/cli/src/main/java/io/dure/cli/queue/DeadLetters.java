package io.dure.cli.queue;

import static io.dure.text.ProgramName.DURE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.admin.DeadLetter;
import io.dure.admin.Position;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.Positions;
import io.dure.cli.client.ShareGroups;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.CommandWords;
import io.dure.rpc.AdminRequest;
import io.dure.text.TimeExpression;
import java.time.Duration;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Reads the dead letters of one group, up to the end that their topic had when it was opened. */
final class DeadLetters implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(200);
  private static final int FETCH_WAIT_MS = 10;

  private final ClusterOptions cluster;
  private final String group;
  private final String topic;
  private final Consumer<byte[], byte[]> consumer;
  private final List<Position.Resolved<TopicPartition>> ranges;

  /** Selects the dead letters that were written at or after {@code sinceMs}. */
  DeadLetters(ClusterOptions cluster, Admin admin, String group, String topic, long sinceMs)
      throws ExecutionException, InterruptedException {
    this.cluster = cluster;
    this.group = group;
    this.topic = topic;
    Position start = sinceMs > 0 ? new Position.Since(sinceMs) : new Position.Earliest();
    ranges = Positions.resolve(admin, start, ShareGroups.partitions(admin, List.of(topic)));
    Map<String, Object> settings = cluster.connection().client();
    settings.remove("group.id");
    settings.put("auto.offset.reset", "earliest");
    settings.put("allow.auto.create.topics", false);
    settings.put("enable.auto.commit", false);
    settings.put("fetch.max.wait.ms", FETCH_WAIT_MS);
    var bytes = new ByteArrayDeserializer();
    consumer = new KafkaConsumer<>(settings, bytes, bytes);
  }

  /** Returns the group's dead-letter topic, and fails if it has none. */
  static String topicOf(ClusterOptions cluster, Admin admin, String group)
      throws ExecutionException, InterruptedException {
    ShareGroups.describe(admin, group);
    return cluster
        .connection()
        .dureAdmin()
        .call(new AdminRequest.DescribeQueue(group))
        .deadLetterTopic()
        .orElseThrow(() ->
            new CommandException(
                "queue %s has no dead-letter topic; set one with %s queue create --dead-letter-topic NAME %s"
                    .formatted(group, DURE, CommandWords.last(group))));
  }

  /** Parses the value of {@code --since}; returns 0 if it is not given. */
  static long sinceMs(Optional<String> since) {
    try {
      long nowMs = System.currentTimeMillis();
      return since.map(it -> TimeExpression.parse(it, nowMs, ZoneId.systemDefault())).orElse(0L);
    } catch (IllegalArgumentException e) {
      throw new CommandException("--since: " + e.getMessage());
    }
  }

  /** Returns the exclusive offset at which reading stops in each partition. */
  Map<TopicPartition, Long> ends() {
    return ranges.stream()
        .collect(Collectors.toMap(Position.Resolved::partition, Position.Resolved::end));
  }

  interface Action {
    void accept(DeadLetter letter, ConsumerRecord<byte[], byte[]> record)
        throws ExecutionException, InterruptedException;
  }

  /** Passes each dead letter to the action, in order within each partition. */
  void forEach(Action action) throws ExecutionException, InterruptedException {
    Map<TopicPartition, Long> remaining = new HashMap<>(ends());
    consumer.assign(List.copyOf(remaining.keySet()));
    ranges.forEach(range -> consumer.seek(range.partition(), range.offset()));
    long progressNs = System.nanoTime();
    while (true) {
      List<TopicPartition> finished =
          remaining.entrySet().stream()
              .filter(each -> consumer.position(each.getKey()) >= each.getValue())
              .map(Map.Entry::getKey)
              .toList();
      consumer.pause(finished);
      finished.forEach(remaining::remove);
      if (remaining.isEmpty()) {
        return;
      }
      for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
        var partition = new TopicPartition(topic, record.partition());
        Optional<DeadLetter> letter = DeadLetter.of(group, name -> lastHeader(record, name));
        if (letter.isPresent() && record.offset() < remaining.getOrDefault(partition, 0L)) {
          action.accept(letter.get(), record);
        }
        progressNs = System.nanoTime();
      }
      if (System.nanoTime() - progressNs > TimeUnit.MILLISECONDS.toNanos(cluster.timeoutMs)) {
        throw new org.apache.kafka.common.errors.TimeoutException(
            "Cannot read the dead letters in " + topic);
      }
    }
  }

  private static Optional<String> lastHeader(ConsumerRecord<byte[], byte[]> record, String name) {
    return Optional.ofNullable(record.headers().lastHeader(name))
        .map(Header::value)
        .map(value -> new String(value, UTF_8));
  }

  @Override
  public void close() {
    consumer.close();
  }
}
