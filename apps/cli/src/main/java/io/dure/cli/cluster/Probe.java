package io.dure.cli.cluster;

import static io.dure.text.ProgramName.DURE;

import io.dure.cli.client.FailureText;
import io.dure.cli.client.RequiredAccess;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Produces a single record to the least healthy partition of a topic, and consumes it again. */
final class Probe {
  private static final String VALUE = "dure doctor test record";
  private static final int MAX_CAUSES = 10;

  private final Map<String, Object> client;
  private final String topic;
  private final String user;
  private final int timeoutMs;

  /**
   * The result of a probe.
   *
   * @param partition empty if the topic's metadata could not be read
   * @param failure the reason, or empty if the record was read back
   */
  record Result(Optional<Integer> partition, Optional<String> failure) {}

  Probe(Map<String, Object> client, String topic, String user, int timeoutMs) {
    this.client = client;
    this.topic = topic;
    this.user = user;
    this.timeoutMs = timeoutMs;
  }

  Result run() {
    Optional<Integer> partition = Optional.empty();
    RecordMetadata written;
    try (KafkaProducer<String, String> producer = producer()) {
      int index = leastHealthy(producer.partitionsFor(topic));
      partition = Optional.of(index);
      var record = new ProducerRecord<String, String>(topic, index, null, VALUE);
      written = producer.send(record).get(timeoutMs, TimeUnit.MILLISECONDS);
    } catch (ExecutionException | KafkaException e) {
      return new Result(partition, Optional.of(reason(e, "--write")));
    } catch (TimeoutException e) {
      return new Result(partition, Optional.of("not acknowledged within " + timeoutMs + " ms"));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new Result(partition, Optional.of("interrupted"));
    }
    try {
      return new Result(partition, read(written));
    } catch (KafkaException e) {
      return new Result(partition, Optional.of(reason(e, "--read")));
    }
  }

  /** Returns the first partition without a leader, or else the first with the smallest ISR. */
  static int leastHealthy(List<PartitionInfo> partitions) {
    return partitions.stream()
        .min(Comparator.comparingInt(Probe::health).thenComparingInt(PartitionInfo::partition))
        .map(PartitionInfo::partition)
        .orElse(0);
  }

  private static int health(PartitionInfo partition) {
    Node leader = partition.leader();
    return leader == null || leader.isEmpty() ? -1 : partition.inSyncReplicas().length;
  }

  /**
   * Describes a failure, without a final period. A denial names the missing ACL, because the
   * client's message may not: a producer is first denied a producer ID.
   *
   * @param aclOption the option of {@code acl add} that permits the failed operation
   */
  String reason(Throwable failure, String aclOption) {
    boolean denied =
        Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
            .limit(MAX_CAUSES)
            .anyMatch(AuthorizationException.class::isInstance);
    if (denied) {
      return "the user is not authorized; an administrator can run '%s acl add %s %s'"
          .formatted(DURE, user, RequiredAccess.grant(aclOption, topic));
    }
    Throwable cause = failure.getCause();
    Throwable shown = failure instanceof ExecutionException && cause != null ? cause : failure;
    return FailureText.message(shown).replaceFirst("\\.$", "");
  }

  private KafkaProducer<String, String> producer() {
    var settings = new HashMap<>(client);
    settings.put("max.block.ms", timeoutMs);
    settings.put("delivery.timeout.ms", timeoutMs);
    settings.put("request.timeout.ms", Math.max(1, timeoutMs / 2));
    settings.put("linger.ms", 0);
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  private Optional<String> read(RecordMetadata written) {
    var partition = new TopicPartition(written.topic(), written.partition());
    try (var consumer =
        new KafkaConsumer<>(
            new HashMap<>(client), new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(partition));
      consumer.seek(partition, written.offset());
      long untilNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
      while (System.nanoTime() < untilNs) {
        for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(200))) {
          if (record.offset() == written.offset()) {
            return Optional.empty();
          }
        }
      }
      return Optional.of(
          "written to %s at offset %d, but not read back within %d ms"
              .formatted(partition, written.offset(), timeoutMs));
    }
  }
}
