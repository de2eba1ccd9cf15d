package io.dure.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.model.PointRef;
import io.dure.model.RestoreOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backs up broker processes to a directory, and restores them. */
class BackupIT {
  private static final TopicPartition INPUT = new TopicPartition("input", 0);

  @TempDir Path directory;

  @Test
  void newClusterHasCommittedTransactionsAndGroupsAtEqualOffsets() throws Exception {
    PointRef point;
    Map<Integer, List<BackupClient.Row>> input;
    Map<Integer, List<BackupClient.Row>> output;
    try (ClusterFork source = start(3, "source");
        var client = new BackupClient(source);
        var producer = client.producer(Map.of("transactional.id", "app"))) {
      client.create("input", 1, Map.of("retention.ms", "-1"));
      client.create("output", 3, Map.of());
      client.produce("input", 0, 500);
      producer.initTransactions();
      process(producer, 1);
      producer.commitTransaction();
      process(producer, 2);
      producer.abortTransaction();
      process(producer, 3);
      producer.commitTransaction();
      input = client.read("input");
      output = client.read("output");
      process(producer, 4);
      point = client.takePoint();
      producer.commitTransaction();
    }

    try (ClusterFork target = start(3, "target");
        var client = new BackupClient(target);
        var producer = client.producer(Map.of("transactional.id", "app"))) {
      assertThat(client.restore(point, RestoreOptions.CLUSTER)).isEmpty();

      assertThat(client.read("input")).isEqualTo(input);
      assertThat(client.read("output")).isEqualTo(output);
      assertThat(client.offsets("app")).isEqualTo(Map.of(INPUT, 3L));
      producer.initTransactions();
      process(producer, 5);
      producer.commitTransaction();
      assertThat(client.values("output"))
          .containsExactly("1", "3", "5", "1", "3", "5", "1", "3", "5");
    }
  }

  /** Begins a transaction that writes to each partition of the output, and commits an offset. */
  @SuppressWarnings("removal") // a producer without a consumer has no other source of the metadata
  private static void process(KafkaProducer<String, String> producer, int number) throws Exception {
    producer.beginTransaction();
    for (int partition = 0; partition < 3; partition++) {
      producer.send(new ProducerRecord<>("output", partition, "key", "" + number)).get();
    }
    producer.sendOffsetsToTransaction(
        Map.of(INPUT, new OffsetAndMetadata(number)), new ConsumerGroupMetadata("app"));
  }

  private Path store() {
    return directory.resolve("store");
  }

  private ClusterFork start(int brokers, String name, String... more) throws IOException {
    List<String> settings =
        new ArrayList<>(
            List.of(
                "backup.url=file://" + Files.createDirectories(store()),
                "internal.backup.chunk.bytes=4096",
                "auto.create.topics.enable=false"));
    settings.addAll(List.of(more));
    return ClusterFork.start(
        brokers, Files.createDirectories(directory.resolve(name)), settings.toArray(String[]::new));
  }
}
