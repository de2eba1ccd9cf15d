package io.dure.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.SteadyLoad;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests topics with two replicas on three brokers, with writes throughout. */
@Timeout(180)
class TwoReplicasIT {
  private static final int PARTITIONS = 6;

  @TempDir Path directory;

  private static DureProcess.Result dure(ClusterFork cluster, String command) throws Exception {
    return DureProcess.run(cluster.address(1), "", command.split(" ", -1));
  }

  private static void awaitInSync(Admin admin) {
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .until(() ->
            admin.describeTopics(List.of("t")).allTopicNames().get().get("t").partitions().stream()
                .allMatch(it -> it.isr().size() == 2));
  }

  /** Fails unless each partition acknowledges a record. */
  private static void writeToAll(KafkaProducer<String, String> producer, List<String> acknowledged)
      throws Exception {
    for (int partition = 0; partition < PARTITIONS; partition++) {
      String value = "probe" + acknowledged.size();
      producer.send(new ProducerRecord<>("t", partition, null, value)).get(30, TimeUnit.SECONDS);
      acknowledged.add(value);
    }
  }

  @Test
  void allPartitionsAcceptWritesDuringAKillAndARollingRestart() throws Exception {
    List<String> acknowledged = new ArrayList<>();
    try (var cluster = ClusterFork.start(3, directory, "console=127.0.0.1:0");
        Admin admin = cluster.admin();
        var producer =
            new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap()),
                new StringSerializer(),
                new StringSerializer())) {
      assertThat(dure(cluster, "topic create t -p 6 -r 2").errors()).contains("on one disk only");
      assertThat(dure(cluster, "topic create both -p 3 -r 2 -c min.insync.replicas=2").errors())
          .contains("writes are rejected");
      var load = new SteadyLoad(cluster.bootstrap(), "t", PARTITIONS, 5);
      try (load) {
        writeToAll(producer, acknowledged);
        cluster.broker(3).kill();
        writeToAll(producer, acknowledged);

        assertThat(admin.listPartitionReassignments().reassignments().get().keySet())
            .noneMatch(it -> it.topic().equals("t"));
        assertThat(dure(cluster, "doctor").out())
            .contains(
                "4 partitions store new records on one disk only",
                "2 partitions are rejecting writes");
        assertThat(cluster.broker(1).metrics() + cluster.broker(2).metrics())
            .containsPattern("dure_partitions_on_one_disk [1-4]");

        cluster.broker(3).restart();
        for (int broker = 1; broker <= 3; broker++) {
          awaitInSync(admin);
          cluster.broker(broker).stop();
          writeToAll(producer, acknowledged);
          cluster.broker(broker).restart();
        }
        awaitInSync(admin);
      }

      acknowledged.addAll(load.acknowledged());
      assertThat(load.errors()).isEmpty();
      assertThat(
              dure(cluster, "consume t --to-end")
                  .out()
                  .lines()
                  .map(String::strip)
                  .sorted()
                  .toList())
          .isEqualTo(acknowledged.stream().sorted().toList());
    }
  }
}
