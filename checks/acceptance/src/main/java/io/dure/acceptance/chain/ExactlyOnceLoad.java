package io.dure.acceptance.chain;

import io.dure.acceptance.Await;
import io.dure.acceptance.Brokers;
import io.dure.acceptance.Child;
import io.dure.acceptance.Clients;
import io.dure.acceptance.Findings;
import io.dure.acceptance.Stage;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * A load whose result is known: numbered inputs, which processes of {@link Processor} take to
 * another topic in transactions. Each must be there exactly once.
 */
public final class ExactlyOnceLoad {
  private static final int PARTITIONS = 6;
  private static final int PER_TURN = 10;
  private static final long TURN_MS = 20;

  private final Stage stage;
  private final Findings findings;
  private final Brokers brokers;
  private final AtomicInteger acknowledged = new AtomicInteger();
  private final List<String> refusals = new CopyOnWriteArrayList<>();
  private final List<String> said = new CopyOnWriteArrayList<>();
  private final Thread feed;
  private volatile boolean stopped;
  private volatile int inputs;

  /** Creates the topics and starts to send up to {@code maxInputs} records, 500 a second. */
  public ExactlyOnceLoad(Stage stage, Brokers brokers, int maxInputs) throws Exception {
    this.stage = stage;
    this.findings = stage.findings();
    this.brokers = brokers;
    try (Admin admin = Clients.admin(brokers.bootstrap())) {
      Clients.create(admin, PARTITIONS, Processor.IN, Processor.OUT);
    }
    KafkaProducer<String, String> producer =
        stage.own(Clients.producer(brokers.bootstrap(), Map.of()));
    this.feed = new Thread(() -> feed(producer, maxInputs), "feed");
    feed.setDaemon(true);
    feed.start();
  }

  private void feed(KafkaProducer<String, String> producer, int maxInputs) {
    for (int i = 0; i < maxInputs && !stopped; i++) {
      producer.send(
          new ProducerRecord<>(Processor.IN, "k" + i, "v" + i),
          (_, e) -> {
            if (e == null) {
              acknowledged.incrementAndGet();
            } else {
              refusals.add(e.toString());
            }
          });
      inputs = i + 1;
      if (i % PER_TURN == 0) {
        try {
          Thread.sleep(TURN_MS);
        } catch (InterruptedException e) {
          return;
        }
      }
    }
    producer.flush();
  }

  /**
   * Starts a process that takes inputs.
   *
   * @param protocol of its group: classic or consumer
   */
  public Child processor(String name, String transactionalId, String protocol) throws Exception {
    return stage.own(
        Child.start(
            stage.folder(),
            name,
            line -> said.add(name + ": " + line),
            Processor.class,
            List.of(brokers.bootstrap(), transactionalId, protocol)));
  }

  /** Waits until the process has committed its first transaction. */
  public void awaitRuns(String name, Duration atMost) throws Exception {
    String line = name + ": runs";
    long tookMs = Await.until(line, atMost, () -> said.contains(line), () -> "said: " + said);
    findings.progress("%s (waited %d ms)", line, tookMs);
  }

  /** What the processes said, each line with its process's name before it. */
  public List<String> said() {
    return List.copyOf(said);
  }

  public boolean isSending() {
    return feed.isAlive();
  }

  /** Sends no further inputs, and returns the number that were sent. */
  public int stopSending() throws InterruptedException {
    stopped = true;
    feed.join();
    return inputs;
  }

  /** Waits until all is there, and claims that each input is, once. */
  public void check(Duration atMost) throws Exception {
    feed.join();
    Await.until(
        "all inputs are acknowledged",
        atMost,
        () -> acknowledged.get() >= inputs,
        () -> acknowledged + " are, " + refusals);
    findings.claim(refusals.isEmpty(), "no input was refused", refusals.toString());
    awaitOutputs(atMost);
    compare(atMost);
  }

  private void awaitOutputs(Duration atMost) throws Exception {
    var seen = new AtomicInteger();
    try (KafkaConsumer<String, String> consumer = Clients.consumer(brokers.bootstrap(), Map.of())) {
      consumer.assign(Clients.partitions(Processor.OUT, PARTITIONS));
      Await.until(
          "all outputs are there",
          atMost,
          () -> seen.addAndGet(consumer.poll(Duration.ofMillis(200)).count()) >= inputs,
          () -> seen + " are");
    }
  }

  private void compare(Duration atMost) throws Exception {
    Map<String, Integer> times = new HashMap<>();
    for (ConsumerRecord<String, String> record :
        Clients.readAll(
            brokers.bootstrap(), Clients.partitions(Processor.OUT, PARTITIONS), atMost)) {
      times.merge(record.value(), 1, Integer::sum);
    }
    var wrong = new HashMap<String, Integer>();
    for (int i = 0; i < inputs; i++) {
      int seen = times.getOrDefault("done v" + i, 0);
      if (seen != 1) {
        wrong.put("v" + i, seen);
      }
    }
    findings.claim(
        wrong.isEmpty() && times.size() == inputs,
        "each of %,d inputs is seen downstream once".formatted(inputs),
        times.size() + " different ones are there; not once: " + wrong);
  }
}
