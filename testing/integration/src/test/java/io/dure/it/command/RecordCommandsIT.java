package io.dure.it.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.DureProcess.Result;
import io.dure.schema.FakeRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests the ranges, filters and formats of {@code consume} and {@code produce} with a broker. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class RecordCommandsIT {
  private final long startMs = System.currentTimeMillis() - 3_600_000;
  private ClusterFork cluster;
  private Admin admin;
  private KafkaProducer<byte[], byte[]> producer;

  /** Writes the numbers 0 to 99 to two topics in turn, with timestamps one second apart. */
  @BeforeAll
  void startOneBroker(@TempDir Path directory) throws Exception {
    cluster = ClusterFork.start(1, directory, "group.initial.rebalance.delay.ms=0");
    Map<String, Object> client = Map.of("bootstrap.servers", cluster.bootstrap());
    admin = Admin.create(client);
    admin
        .createTopics(
            List.of("even", "odd", "source", "copy", "spread", "typed").stream()
                .map(name -> new NewTopic(name, 2, (short) 1))
                .toList())
        .all()
        .get();
    producer = new KafkaProducer<>(client, new ByteArraySerializer(), new ByteArraySerializer());
    for (int i = 0; i < 100; i++) {
      var _ =
          producer.send(
              new ProducerRecord<>(
                  i % 2 == 0 ? "even" : "odd",
                  i / 2 % 2,
                  startMs + i * 1_000L,
                  (i < 10 ? "early" : "late").getBytes(UTF_8),
                  Integer.toString(i).getBytes(UTF_8)));
    }
    producer.flush();
  }

  @AfterAll
  void stopCluster() {
    producer.close();
    admin.close();
    cluster.close();
  }

  @Test
  void lastFindsTheNewestMatchesOfAllTopicsInOrder() throws Exception {
    assertThat(dure("", "consume even odd --last 3 --key early").out()).isEqualTo("7\n8\n9\n");
  }

  @Test
  void sinceIsInclusiveAndUntilIsExclusive() throws Exception {
    String range = "--since " + (startMs + 10_000) + " --until " + (startMs + 14_000);

    assertThat(dure("", "consume even odd " + range).out().lines())
        .containsExactlyInAnyOrder("10", "11", "12", "13");
  }

  @Test
  void offsetSelectsARecordOfOnePartition() throws Exception {
    assertThat(dure("", "consume odd -p 1 --offset 2 -n 1 --format %t/%p/%o=%v").out())
        .isEqualTo("odd/1/2=11\n");
  }

  @Test
  void groupCommitsNothingBeyondUntil() throws Exception {
    assertThat(dure("", "consume even -g replay --until " + (startMs + 5_000)).out().lines())
        .containsExactlyInAnyOrder("0", "2", "4");

    var committed = admin.listConsumerGroupOffsets("replay").partitionsToOffsetAndMetadata().get();
    assertThat(committed.get(new TopicPartition("even", 0)).offset()).isEqualTo(2);
    assertThat(committed.get(new TopicPartition("even", 1)).offset()).isEqualTo(1);
  }

  @Test
  @Tag("soak")
  void largeFileIsWrittenWithTheSettingsOfATransactionalApplication(@TempDir Path directory)
      throws Exception {
    var topic =
        new NewTopic("large", 1, (short) 1).configs(Map.of("max.message.bytes", "10000000"));
    admin.createTopics(List.of(topic)).all().get();
    Path file = Files.write(directory.resolve("value"), new byte[2_000_000]);
    Path settings = Files.writeString(directory.resolve("settings"), "transactional.id=app");

    Result result = dure("", "produce large --file " + file + " --command-config " + settings);

    assertThat(result.out()).isEqualTo("1 record acknowledged\n");
    assertThat(result.errors()).contains("transactional.id is ignored");
  }

  @Test
  void recordsWithoutAKeyAreSpread() throws Exception {
    assertThat(dure("a\nb\nc\nd\n", "produce spread -o json").out().lines())
        .hasSize(4)
        .filteredOn(line -> line.contains("\"partition\":1"))
        .hasSize(2);
  }

  @Test
  void jsonOutputReproducesTheRecords() throws Exception {
    byte[] binary = {0, (byte) 0xff, '\n'};
    var first = new ProducerRecord<>("source", 1, startMs, binary, binary);
    first.headers().add("h", binary).add("h", null).add("", new byte[0]);
    producer.send(first).get();
    producer.send(new ProducerRecord<>("source", 1, new byte[0], null)).get();
    producer.send(new ProducerRecord<>("source", 1, null, new byte[0])).get();
    String printed = dure("", "consume source -e -o json").out();

    assertThat(dure(printed, "produce copy --input json --keep-partitions --keep-timestamps").out())
        .isEqualTo("3 records acknowledged\n");
    assertThat(dure("", "consume copy -e -o json").out())
        .isEqualTo(printed.replace("source", "copy"));
  }

  @Test
  @Tag("soak")
  void tombstoneReachesItsKeyDespiteAbortedAndOpenTransactions() throws Exception {
    var topic = new NewTopic("state", 4, (short) 1).configs(Map.of("cleanup.policy", "compact"));
    admin.createTopics(List.of(topic)).all().get();
    byte[] key = "k".getBytes(UTF_8);
    producer.send(new ProducerRecord<>("state", 1, key, key)).get();
    var bytes = new ByteArraySerializer();
    Map<String, Object> settings =
        Map.of("bootstrap.servers", cluster.bootstrap(), "transactional.id", "state");
    try (var transactional = new KafkaProducer<>(settings, bytes, bytes)) {
      transactional.initTransactions();
      transactional.beginTransaction();
      transactional.send(new ProducerRecord<>("state", 1, key, null)).get();
      transactional.send(new ProducerRecord<>("state", 2, key, key)).get();
      transactional.abortTransaction();
      transactional.beginTransaction();
      transactional.send(new ProducerRecord<>("state", 1, key, null)).get();
      transactional.send(new ProducerRecord<>("state", 3, key, key)).get();

      Result result = dure("", "produce state --key k --tombstone -o json");

      assertThat(result.out().lines()).hasSize(2);
      assertThat(result.errors()).contains("values in partitions 1, 3");
      transactional.abortTransaction();
    }
  }

  @Test
  void filterSeesDecodedRecordsAndReportsUndecodableOnes() throws Exception {
    try (var registry = new FakeRegistry()) {
      for (String name : List.of("avro", "protobuf", "protobufNested", "json")) {
        producer.send(new ProducerRecord<>("typed", 0, null, registry.record(name))).get();
      }
      producer.send(new ProducerRecord<>("typed", 0, null, new byte[] {0, 0, 0, 0, 99})).get();

      Result result =
          dure(
              "",
              "consume typed -e -o json --field state=PAID --schema-registry " + registry.url());

      assertThat(result.out().lines())
          .hasSize(2)
          .allMatch(
              line -> line.contains("\"valueBase64\":") && line.contains("\"valueDecoded\":{"));
      assertThat(result.errors()).contains("schema 99: the schema registry does not have");
    }
  }

  private Result dure(String input, String words) throws Exception {
    Result result = DureProcess.run(cluster.bootstrap(), input, words.split(" "));
    assertThat(result.status()).as(result.errors()).isZero();
    return result;
  }
}
