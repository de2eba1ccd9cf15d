package io.dure.cli.group;

import io.dure.admin.Total;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.OptionalDetails;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * The age of a group's oldest unconsumed record in each partition. Kafka's protocol provides the
 * timestamp at an offset only by fetching the record, so this requires permission to read the
 * topic.
 *
 * @param ageMs omits the partitions whose time lag is unknown; 0 if there is no unconsumed record
 */
record TimeLags(Map<TopicPartition, Long> ageMs) {
  private static final Duration POLL_TIMEOUT = Duration.ofMillis(50);
  private static final int PARTITION_FETCH_BYTES = 32 * 1024;

  Optional<Long> of(TopicPartition partition) {
    return Optional.ofNullable(ageMs.get(partition));
  }

  /** Returns the largest time lag, which is a lower bound if that of a partition is unknown. */
  Total max(GroupView group) {
    return new Total(
        ageMs.values().stream().max(Long::compare).orElse(0L),
        group.partitionStates().size() - ageMs.size());
  }

  static TimeLags read(ClusterOptions cluster, GroupView group) {
    Map<TopicPartition, Long> ageMs = new HashMap<>();
    Map<TopicPartition, Long> behind = new HashMap<>();
    for (GroupView.PartitionState state : group.partitionStates()) {
      if (state.lag().orElse(0L) > 0) {
        behind.put(state.partition(), state.committed().orElseThrow() + state.deleted());
      } else if (state.lag().isPresent()) {
        ageMs.put(state.partition(), 0L);
      }
    }
    if (!behind.isEmpty()) {
      KafkaConsumer<byte[], byte[]> consumer = consumer(cluster);
      try {
        consumer.assign(behind.keySet());
        behind.forEach(consumer::seek);
        fetch(consumer, OptionalDetails.timeoutMs(cluster), ageMs);
      } catch (KafkaException e) {
        // The remaining time lags are shown as unknown.
      } finally {
        consumer.close(CloseOptions.timeout(Duration.ZERO));
      }
    }
    return new TimeLags(ageMs);
  }

  private static void fetch(
      KafkaConsumer<byte[], byte[]> consumer, int timeoutMs, Map<TopicPartition, Long> ageMs) {
    long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    Set<TopicPartition> pending = new HashSet<>(consumer.assignment());
    while (!pending.isEmpty() && System.nanoTime() - deadlineNs < 0) {
      try {
        ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL_TIMEOUT);
        for (TopicPartition partition : List.copyOf(pending)) {
          if (!records.records(partition).isEmpty()) {
            long timestampMs = records.records(partition).getFirst().timestamp();
            if (timestampMs >= 0) {
              ageMs.put(partition, Math.max(0, System.currentTimeMillis() - timestampMs));
            }
            pending.remove(partition);
          } else if (consumer.currentLag(partition).orElse(1) == 0) {
            // The remaining offsets were transaction markers, or their records were deleted.
            ageMs.put(partition, 0L);
            pending.remove(partition);
          }
        }
      } catch (TopicAuthorizationException e) {
        pending.removeIf(partition -> e.unauthorizedTopics().contains(partition.topic()));
      }
      consumer.assign(pending);
    }
  }

  private static KafkaConsumer<byte[], byte[]> consumer(ClusterOptions cluster) {
    Map<String, Object> settings = cluster.connection().client();
    settings.remove(ConsumerConfig.GROUP_ID_CONFIG);
    settings.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
    settings.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
    settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
    settings.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_uncommitted");
    settings.put(ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG, PARTITION_FETCH_BYTES);
    settings.put(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, (int) POLL_TIMEOUT.toMillis());
    return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }
}
