package io.dure.it.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.SecureFork;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;

/**
 * A sample of every kind of data that a broker stores: records in every codec, a compacted topic, a
 * committed, an aborted and an open transaction, settings, and the offsets of both group types.
 *
 * <p>The main method stores the data with a released version, kills the broker, and archives its
 * data directory and backup for {@link ReleasedDataIT}: {@code SampleData DURE_DIRECTORY PORT
 * ARCHIVE}. The source of its mirror listens on the next port.
 */
final class SampleData {
  private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");
  private static final int PER_CODEC = 40;
  private static final int KEYS = 10;
  private static final int ROUNDS = 100;

  /** Padding that fills several segments, because the active segment is not compacted. */
  private static final String FILL = "value ".repeat(500);

  private static final Duration WAIT = Duration.ofSeconds(60);

  private static final TopicPartition PLAIN = new TopicPartition("plain", 0);
  private static final TopicPartition COMPACTED = new TopicPartition("compacted", 0);
  private static final TopicPartition TRANSACTIONS = new TopicPartition("transactions", 0);

  private SampleData() {}

  public static void main(String[] args) throws Exception {
    Path directory = Files.createTempDirectory("released-");
    String address = "127.0.0.1:" + args[1];
    String sourceAddress = "127.0.0.1:" + (Integer.parseInt(args[1]) + 1);
    TieredSampleData.link(Files.createDirectory(directory.resolve("store")));
    List<String> options = new ArrayList<>(TieredSampleData.OPTIONS);
    options.addAll(TeamSampleData.OPTIONS);
    Process broker = start(args[0], address, directory.resolve("data"), options);
    Process source =
        start(args[0], sourceAddress, directory.resolve("source"), TieredSampleData.OPTIONS);
    try {
      store(address);
      FeatureSampleData.store(address, sourceAddress);
      TieredSampleData.store(address);
      MeasuredSampleData.store(address);
      TeamSampleData.store(address);
      ValidatedSampleData.store(address, sourceAddress);
      RestoredSampleData.store(address, sourceAddress);
      NewerSampleData.store(address);
    } finally {
      broker.destroyForcibly().waitFor();
      source.destroyForcibly().waitFor();
    }
    archive(directory, args[2], "data", "store");
  }

  /** Runs a command whose arguments have no spaces, and returns its output. */
  static String run(String bootstrap, String line) throws Exception {
    return SecureFork.assertSuccess(DureProcess.run(bootstrap, "", line.split(" ", -1))).out();
  }

  static void archive(Path directory, String archive, String... names) throws Exception {
    var tar = new ProcessBuilder("tar", "--sparse", "--owner=0", "--group=0", "-czf", archive);
    tar.command().addAll(List.of("-C", directory.toString()));
    tar.command().addAll(List.of(names));
    assertThat(tar.inheritIO().start().waitFor()).isZero();
  }

  static Process start(String home, String address, Path data, List<String> options)
      throws IOException {
    var builder = new ProcessBuilder(home + "/dure", "start", "--node", "1", "--listen", address);
    builder.command().addAll(List.of("--console", "off", "--data", data.toString()));
    builder.command().addAll(options);
    return builder.redirectError(Path.of(data + ".log").toFile()).start();
  }

  // ---- storing ----

  static void store(String bootstrap) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
      Map<String, String> forEver = Map.of("retention.ms", "-1", "max.message.bytes", "500000");
      Map<String, String> compacted =
          Map.of(
              "cleanup.policy",
              "compact",
              "segment.bytes",
              "1048576",
              "min.cleanable.dirty.ratio",
              "0.01");
      admin
          .createTopics(
              List.of(
                  new NewTopic("plain", 1, (short) 1).configs(forEver),
                  new NewTopic("compacted", 1, (short) 1).configs(compacted),
                  new NewTopic("transactions", 1, (short) 1).configs(forEver)))
          .all()
          .get(60, TimeUnit.SECONDS);
    }
    for (String codec : CODECS) {
      try (var producer = producer(bootstrap, Map.of("compression.type", codec))) {
        for (int i = 0; i < PER_CODEC; i++) {
          var sent = new ProducerRecord<>("plain", "key " + i, codec + " " + i);
          sent.headers().add("number", Integer.toString(i).getBytes(StandardCharsets.UTF_8));
          producer.send(sent);
        }
      }
    }
    try (var producer = producer(bootstrap, Map.of())) {
      for (int i = 0; i < KEYS * ROUNDS; i++) {
        producer.send(new ProducerRecord<>("compacted", "key " + i % KEYS, FILL + i));
      }
    }
    awaitCompaction(bootstrap);
    commit(bootstrap, "classic", 77);
    commit(bootstrap, "consumer", 99);
    transactions(bootstrap);
  }

  private static void awaitCompaction(String bootstrap) {
    Awaitility.await("the topic is compacted")
        .atMost(WAIT)
        .until(() -> read(bootstrap, COMPACTED, 1).size() <= KEYS * ROUNDS / 2);
  }

  private static void commit(String bootstrap, String protocol, long offset) {
    try (var consumer =
        consumer(bootstrap, Map.of("group.id", protocol, "group.protocol", protocol))) {
      consumer.subscribe(List.of("plain"));
      long untilNs = System.nanoTime() + WAIT.toNanos();
      while (consumer.assignment().isEmpty() && System.nanoTime() < untilNs) {
        consumer.poll(Duration.ofMillis(100));
      }
      consumer.commitSync(Map.of(PLAIN, new OffsetAndMetadata(offset, "read by " + protocol)));
    }
  }

  /** Runs three transactions. The last one is left open, as if its producer had been killed. */
  private static void transactions(String bootstrap) {
    KafkaProducer<String, String> producer = producer(bootstrap, transactional());
    producer.initTransactions();
    for (String outcome : List.of("committed", "aborted", "open")) {
      producer.beginTransaction();
      for (int i = 0; i < 5; i++) {
        producer.send(new ProducerRecord<>("transactions", outcome + " " + i));
      }
      producer.flush();
      switch (outcome) {
        case "committed" -> producer.commitTransaction();
        case "aborted" -> producer.abortTransaction();
        default -> {}
      }
    }
  }

  private static Map<String, Object> transactional() {
    return Map.of("transactional.id", "accounts", "transaction.timeout.ms", 600_000);
  }

  // ---- checking ----

  /** Verifies that all data is present, and that the same clients can continue to use it. */
  static void check(String bootstrap) throws Exception {
    List<ConsumerRecord<String, String>> plain = read(bootstrap, PLAIN, CODECS.size() * PER_CODEC);
    for (int i = 0; i < plain.size(); i++) {
      int number = i % PER_CODEC;
      assertThat(plain.get(i).key()).isEqualTo("key " + number);
      assertThat(plain.get(i).value()).isEqualTo(CODECS.get(i / PER_CODEC) + " " + number);
      assertThat(plain.get(i).headers().lastHeader("number").value())
          .asString(StandardCharsets.UTF_8)
          .isEqualTo(Integer.toString(number));
    }
    Map<String, String> latest = new HashMap<>();
    read(bootstrap, COMPACTED, KEYS).forEach(record -> latest.put(record.key(), record.value()));
    for (int key = 0; key < KEYS; key++) {
      assertThat(latest).containsEntry("key " + key, FILL + (KEYS * (ROUNDS - 1) + key));
    }
    checkGroups(bootstrap);
    checkTransactions(bootstrap);
  }

  private static void checkGroups(String bootstrap) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
      for (var expected : Map.of("classic", 77L, "consumer", 99L).entrySet()) {
        String group = expected.getKey();
        OffsetAndMetadata committed =
            admin
                .listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get(60, TimeUnit.SECONDS)
                .get(PLAIN);
        assertThat(committed)
            .isEqualTo(
                new OffsetAndMetadata(
                    expected.getValue(), committed.leaderEpoch(), "read by " + group));
      }
      var topic = new ConfigResource(ConfigResource.Type.TOPIC, "plain");
      assertThat(
              admin
                  .describeConfigs(List.of(topic))
                  .all()
                  .get(60, TimeUnit.SECONDS)
                  .get(topic)
                  .get("max.message.bytes")
                  .value())
          .isEqualTo("500000");
    }
  }

  private static void checkTransactions(String bootstrap) {
    List<String> committed = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      committed.add("committed " + i);
    }
    assertThat(values(read(bootstrap, TRANSACTIONS, 5)))
        .startsWith(committed.toArray(String[]::new));
    try (var producer = producer(bootstrap, transactional())) {
      producer.initTransactions(); // aborts the open transaction
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("transactions", "after the upgrade"));
      producer.commitTransaction();
    }
    assertThat(values(read(bootstrap, TRANSACTIONS, 6)))
        .startsWith(committed.toArray(String[]::new))
        .endsWith("after the upgrade")
        .noneMatch(value -> value.startsWith("aborted") || value.startsWith("open"));
  }

  static List<String> values(List<ConsumerRecord<String, String>> records) {
    return records.stream().map(ConsumerRecord::value).toList();
  }

  /**
   * Reads committed records from the beginning to the end, and waits for at least {@code least}
   * records.
   */
  static List<ConsumerRecord<String, String>> read(
      String bootstrap, TopicPartition partition, int least) {
    List<ConsumerRecord<String, String>> all = new ArrayList<>();
    try (var consumer = consumer(bootstrap, Map.of("isolation.level", "read_committed"))) {
      consumer.assign(List.of(partition));
      consumer.seekToBeginning(List.of(partition));
      long end = consumer.endOffsets(List.of(partition)).get(partition);
      long untilNs = System.nanoTime() + WAIT.toNanos();
      while ((all.size() < least || consumer.position(partition) < end)
          && System.nanoTime() < untilNs) {
        consumer.poll(Duration.ofMillis(200)).forEach(all::add);
      }
    }
    assertThat(all).as("records of %s", partition).hasSizeGreaterThanOrEqualTo(least);
    return all;
  }

  static KafkaProducer<String, String> producer(String bootstrap, Map<String, Object> more) {
    return new KafkaProducer<>(
        settings(bootstrap, more), new StringSerializer(), new StringSerializer());
  }

  private static KafkaConsumer<String, String> consumer(
      String bootstrap, Map<String, Object> more) {
    var settings = settings(bootstrap, more);
    settings.put("enable.auto.commit", "false");
    return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
  }

  private static Properties settings(String bootstrap, Map<String, Object> more) {
    var settings = new Properties();
    settings.put("bootstrap.servers", bootstrap);
    settings.putAll(more);
    return settings;
  }
}
