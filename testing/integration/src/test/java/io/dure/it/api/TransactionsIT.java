package io.dure.it.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.it.fixture.ClusterFork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests transactions with unmodified clients and three broker processes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TransactionsIT {
  private static final long WAIT_S = 30;

  @SuppressWarnings("NullAway.Init")
  private ClusterFork cluster;

  @SuppressWarnings("NullAway.Init")
  private Admin admin;

  @BeforeAll
  void startThreeBrokers(@TempDir Path directory) {
    cluster =
        ClusterFork.start(
            3, directory, "transaction.abort.timed.out.transaction.cleanup.interval.ms=100");
    admin = Admin.create(Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, cluster.bootstrap()));
  }

  @AfterAll
  void stopCluster() {
    admin.close(Duration.ofSeconds(1));
    cluster.close();
  }

  @Test
  void readCommittedSkipsAbortedRecords() throws Exception {
    createTopic("mixed", 3);
    try (KafkaProducer<String, String> producer = producer("mixed", 60_000)) {
      producer.initTransactions();
      for (int round = 0; round < 20; round++) {
        producer.beginTransaction();
        for (int partition = 0; partition < 3; partition++) {
          producer.send(new ProducerRecord<>("mixed", partition, null, round + "/" + partition));
        }
        if (round % 3 == 2) {
          producer.flush();
          producer.abortTransaction();
        } else {
          producer.commitTransaction();
        }
      }
    }
    List<String> expected = new ArrayList<>();
    for (int round = 0; round < 20; round++) {
      for (int partition = 0; partition < 3 && round % 3 != 2; partition++) {
        expected.add(round + "/" + partition);
      }
    }

    assertThat(readCommitted("mixed", 3, expected.size()))
        .containsExactlyInAnyOrderElementsOf(expected);
  }

  @Test
  void secondProducerFencesTheFirst() throws Exception {
    createTopic("fenced", 1);
    try (KafkaProducer<String, String> zombie = producer("fenced", 60_000);
        KafkaProducer<String, String> next = producer("fenced", 60_000)) {
      zombie.initTransactions();
      zombie.beginTransaction();
      zombie.send(new ProducerRecord<>("fenced", "of the zombie")).get();
      next.initTransactions();
      next.beginTransaction();
      next.send(new ProducerRecord<>("fenced", "of the next")).get();

      assertThatThrownBy(zombie::commitTransaction)
          .isInstanceOfAny(ProducerFencedException.class, InvalidProducerEpochException.class);
      next.commitTransaction();
    }

    assertThat(readCommitted("fenced", 1, 1)).containsExactly("of the next");
  }

  @Test
  void timedOutTransactionIsAbortedAndUnblocksConsumers() throws Exception {
    createTopic("slow", 1);
    try (KafkaProducer<String, String> sleeper = producer("slow", 1_000);
        KafkaProducer<String, String> other = producer("other", 60_000)) {
      sleeper.initTransactions();
      sleeper.beginTransaction();
      sleeper.send(new ProducerRecord<>("slow", "never to be seen")).get();
      other.initTransactions();
      other.beginTransaction();
      other.send(new ProducerRecord<>("slow", "behind it")).get();
      other.commitTransaction();
      await(
          "the transaction is aborted",
          () -> describeTransaction("slow").state() == TransactionState.COMPLETE_ABORT);

      assertThat(readCommitted("slow", 1, 1)).containsExactly("behind it");
      assertThatThrownBy(sleeper::commitTransaction)
          .isInstanceOf(TransactionAbortableException.class);
      sleeper.abortTransaction();
    }
  }

  @Test
  void producerCanAbortAndContinueAfterTransactionTimeout() throws Exception {
    createTopic("late", 1);
    try (KafkaProducer<String, String> late = producer("late", 3_000)) {
      late.initTransactions();
      late.beginTransaction();
      late.send(new ProducerRecord<>("late", "never to be seen")).get();
      await(
          "the transaction is aborted",
          () -> describeTransaction("late").state() == TransactionState.COMPLETE_ABORT);

      assertThatThrownBy(late.send(new ProducerRecord<>("late", "too late"))::get)
          .hasCauseInstanceOf(TransactionAbortableException.class);
      late.abortTransaction();
      late.beginTransaction();
      late.send(new ProducerRecord<>("late", "of the next")).get();
      late.commitTransaction();
    }

    assertThat(readCommitted("late", 1, 1)).containsExactly("of the next");
  }

  @Test
  void ongoingTransactionIsDescribedAndListed() throws Exception {
    createTopic("seen", 2);
    try (KafkaProducer<String, String> producer = producer("seen-id", 60_000)) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("seen", 1, null, "x")).get();
      TransactionDescription ongoing = describeTransaction("seen-id");

      assertThat(ongoing.state()).isEqualTo(TransactionState.ONGOING);
      assertThat(ongoing.topicPartitions()).containsExactly(new TopicPartition("seen", 1));
      assertThat(ongoing.transactionTimeoutMs()).isEqualTo(60_000);
      // Each broker lists only its own transactions, and coordinators may be moving back to a
      // broker that another test has killed.
      Awaitility.await()
          .untilAsserted(() ->
              assertThat(admin.listTransactions().all().get())
                  .anyMatch(each ->
                      each.transactionalId().equals("seen-id")
                          && each.state() == TransactionState.ONGOING));
      producer.abortTransaction();
    }
  }

  /**
   * Runs consume-transform-produce with one transaction per batch. The processor is repeatedly
   * replaced by a new instance that redoes the aborted work, while brokers are killed in turn and
   * fenced producers keep writing.
   */
  @Test
  void processingIsExactlyOnceDespiteBrokerAndProcessorFailures() throws Exception {
    int inputs = 240;
    createTopic("in", 4);
    createTopic("out", 4);
    try (KafkaProducer<String, String> producer = nonTransactionalProducer()) {
      for (int i = 0; i < inputs; i++) {
        producer.send(new ProducerRecord<>("in", i % 4, null, "i" + i));
      }
    }
    var random = new Random(7);
    List<Processor> zombies = new ArrayList<>();
    long deadlineNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(4);
    int done = 0;
    int kills = 0;
    Processor processor = new Processor(cluster.bootstrap());
    while (done < inputs && System.nanoTime() < deadlineNs) {
      int copied = processor.copyBatch(random);
      if (copied < 0) {
        processor.close();
        processor = new Processor(cluster.bootstrap());
        continue;
      }
      done += copied;
      if (done > 50 * (kills + 1) && kills < 3) {
        kills++;
        int victim = kills;
        zombies.add(processor);
        processor.beginAndLeaveOpen();
        cluster.broker(victim).kill();
        processor = new Processor(cluster.bootstrap());
        processor.copyBatch(random);
        cluster.broker(victim).restart();
        cluster.broker(victim).awaitReady();
        zombies.forEach(Processor::tryToCommit);
      }
      done = (int) committed();
    }
    zombies.forEach(Processor::close);
    processor.close();

    List<String> expected = new ArrayList<>();
    for (int i = 0; i < inputs; i++) {
      expected.add("o" + i);
    }
    assertThat(done).as("the inputs that were committed before the deadline").isEqualTo(inputs);
    assertThat(kills).isEqualTo(3);
    assertThat(readCommitted("out", 4, inputs)).containsExactlyInAnyOrderElementsOf(expected);
  }

  private long committed() throws Exception {
    return admin
        .listConsumerGroupOffsets("chain")
        .partitionsToOffsetAndMetadata()
        .get(WAIT_S, TimeUnit.SECONDS)
        .values()
        .stream()
        .mapToLong(OffsetAndMetadata::offset)
        .sum();
  }

  /** One instance of the processor that copies records. All instances run on the test thread. */
  private final class Processor {
    private final KafkaProducer<String, String> producer = producer("chain", 30_000);
    private final KafkaConsumer<String, String> consumer;
    private boolean begun;

    Processor(String bootstrap) {
      consumer =
          new KafkaConsumer<>(
              consumerConfig(bootstrap, Map.of(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, 20)),
              new StringDeserializer(),
              new StringDeserializer());
      List<TopicPartition> all = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        all.add(new TopicPartition("in", i));
      }
      consumer.assign(all);
      producer.initTransactions();
      consumer
          .committed(Set.copyOf(all))
          .forEach((partition, offset) ->
              consumer.seek(partition, offset == null ? 0 : offset.offset()));
    }

    /**
     * Copies one batch; returns the number of records copied, or -1 if this instance cannot
     * continue.
     */
    int copyBatch(Random random) {
      try {
        ConsumerRecords<String, String> records = consumer.poll(Duration.ofMillis(300));
        if (records.isEmpty()) {
          return 0;
        }
        producer.beginTransaction();
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        for (ConsumerRecord<String, String> each : records) {
          String value = "o" + each.value().substring(1);
          producer.send(new ProducerRecord<>("out", each.partition(), null, value));
          offsets.put(
              new TopicPartition(each.topic(), each.partition()),
              new OffsetAndMetadata(each.offset() + 1));
        }
        producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
        if (random.nextInt(6) == 0) {
          producer.flush();
          producer.abortTransaction();
          return -1;
        }
        producer.commitTransaction();
        return records.count();
      } catch (KafkaException e) {
        return -1;
      }
    }

    void beginAndLeaveOpen() {
      try {
        producer.beginTransaction();
        begun = true;
        producer.send(new ProducerRecord<>("out", 0, null, "of a zombie"));
        producer.flush();
      } catch (KafkaException e) {
        begun = false;
      }
    }

    void tryToCommit() {
      try {
        if (begun) {
          producer.send(new ProducerRecord<>("out", 1, null, "of a zombie, later"));
          producer.commitTransaction();
        }
      } catch (KafkaException e) {
        begun = false; // fenced
      }
    }

    void close() {
      producer.close(Duration.ofSeconds(1));
      consumer.close();
    }
  }

  // ---- helpers

  private void createTopic(String name, int partitions) throws Exception {
    admin
        .createTopics(List.of(new NewTopic(name, partitions, (short) 3)))
        .all()
        .get(WAIT_S, TimeUnit.SECONDS);
  }

  private TransactionDescription describeTransaction(String id) {
    try {
      return admin.describeTransactions(List.of(id)).description(id).get(WAIT_S, TimeUnit.SECONDS);
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  private KafkaProducer<String, String> producer(String id, int timeoutMs) {
    Map<String, Object> config = new HashMap<>();
    config.put(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, cluster.bootstrap());
    config.put(ProducerConfig.TRANSACTIONAL_ID_CONFIG, id);
    config.put(ProducerConfig.TRANSACTION_TIMEOUT_CONFIG, timeoutMs);
    config.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, 20_000);
    config.put(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, 10_000);
    config.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, 20_000);
    return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
  }

  private KafkaProducer<String, String> nonTransactionalProducer() {
    return new KafkaProducer<>(
        Map.of(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, cluster.bootstrap()),
        new StringSerializer(),
        new StringSerializer());
  }

  private static Map<String, Object> consumerConfig(String bootstrap, Map<String, Object> more) {
    Map<String, Object> config = new HashMap<>(more);
    config.put(ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap);
    config.put(ConsumerConfig.GROUP_ID_CONFIG, "chain");
    config.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
    config.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
    config.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
    return config;
  }

  /**
   * Returns all committed records up to the last stable offset; waits until there are at least
   * {@code atLeast}.
   */
  private List<String> readCommitted(String topic, int partitions, int atLeast) {
    List<String> read = new ArrayList<>();
    try (var consumer =
        new KafkaConsumer<>(
            consumerConfig(cluster.bootstrap(), Map.of()),
            new StringDeserializer(),
            new StringDeserializer())) {
      List<TopicPartition> all = new ArrayList<>();
      for (int i = 0; i < partitions; i++) {
        all.add(new TopicPartition(topic, i));
      }
      consumer.assign(all);
      consumer.seekToBeginning(all);
      long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_S);
      while (System.nanoTime() < deadlineNs) {
        consumer.poll(Duration.ofMillis(200)).forEach(each -> read.add(each.value()));
        Map<TopicPartition, Long> ends = consumer.endOffsets(all);
        boolean atEnd = all.stream().allMatch(p -> consumer.position(p) >= ends.get(p));
        if (read.size() >= atLeast && atEnd) {
          break;
        }
      }
    }
    return read;
  }

  private static void await(String what, BooleanSupplier condition) throws InterruptedException {
    long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_S);
    while (!condition.getAsBoolean()) {
      assertThat(System.nanoTime()).as(what).isLessThan(deadlineNs);
      Thread.sleep(50);
    }
  }
}
