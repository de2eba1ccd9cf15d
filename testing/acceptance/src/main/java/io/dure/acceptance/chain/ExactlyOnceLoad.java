package io.dure.acceptance.chain;

import io.dure.acceptance.Await;
import io.dure.acceptance.Brokers;
import io.dure.acceptance.Checks;
import io.dure.acceptance.Child;
import io.dure.acceptance.Clients;
import io.dure.acceptance.ScenarioContext;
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
 * A verifiable workload: numbered input records, which {@link Processor} processes copy to another
 * topic in transactions. Each must appear there exactly once.
 */
public final class ExactlyOnceLoad {
  private static final int PARTITIONS = 6;
  private static final int BATCH_SIZE = 10;
  private static final long BATCH_PAUSE_MS = 20;

  private final ScenarioContext context;
  private final Checks checks;
  private final Brokers brokers;
  private final AtomicInteger acknowledged = new AtomicInteger();
  private final List<String> rejections = new CopyOnWriteArrayList<>();
  private final List<String> output = new CopyOnWriteArrayList<>();
  private final Thread feed;
  private volatile boolean stopped;
  private volatile int inputs;

  /** Creates the topics and starts sending up to {@code maxInputs} records, 500 per second. */
  public ExactlyOnceLoad(ScenarioContext context, Brokers brokers, int maxInputs) throws Exception {
    this.context = context;
    this.checks = context.checks();
    this.brokers = brokers;
    try (Admin admin = Clients.admin(brokers.bootstrap())) {
      Clients.create(admin, PARTITIONS, Processor.IN, Processor.OUT);
    }
    KafkaProducer<String, String> producer =
        context.register(Clients.producer(brokers.bootstrap(), Map.of()));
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
              rejections.add(e.toString());
            }
          });
      inputs = i + 1;
      if (i % BATCH_SIZE == 0) {
        try {
          Thread.sleep(BATCH_PAUSE_MS);
        } catch (InterruptedException e) {
          return;
        }
      }
    }
    producer.flush();
  }

  /**
   * Starts a processor.
   *
   * @param protocol the group protocol: classic or consumer
   */
  public Child processor(String name, String transactionalId, String protocol) throws Exception {
    return context.register(
        Child.start(
            context.directory(),
            name,
            line -> output.add(name + ": " + line),
            Processor.class,
            List.of(brokers.bootstrap(), transactionalId, protocol)));
  }

  /** Waits until the process has committed its first transaction. */
  public void awaitFirstCommit(String name, Duration timeout) throws Exception {
    String line = name + ": runs";
    long tookMs =
        Await.until(line, timeout, () -> output.contains(line), () -> "output: " + output);
    checks.progress("%s (waited %d ms)", line, tookMs);
  }

  /** Returns the output of all processors, each line prefixed with the process name. */
  public List<String> output() {
    return List.copyOf(output);
  }

  public boolean isSending() {
    return feed.isAlive();
  }

  /** Stops sending, and returns the number of inputs sent. */
  public int stopSending() throws InterruptedException {
    stopped = true;
    feed.join();
    return inputs;
  }

  /** Waits for all outputs, and checks that each input appears exactly once. */
  public void check(Duration timeout) throws Exception {
    feed.join();
    Await.until(
        "all inputs are acknowledged",
        timeout,
        () -> acknowledged.get() >= inputs,
        () -> acknowledged + " acknowledged, errors: " + rejections);
    checks.check(rejections.isEmpty(), "no input was rejected", rejections.toString());
    awaitOutputs(timeout);
    compare(timeout);
  }

  private void awaitOutputs(Duration timeout) throws Exception {
    var seen = new AtomicInteger();
    try (KafkaConsumer<String, String> consumer = Clients.consumer(brokers.bootstrap(), Map.of())) {
      consumer.assign(Clients.partitions(Processor.OUT, PARTITIONS));
      Await.until(
          "all outputs are consumed",
          timeout,
          () -> seen.addAndGet(consumer.poll(Duration.ofMillis(200)).count()) >= inputs,
          () -> seen + " consumed");
    }
  }

  private void compare(Duration timeout) throws Exception {
    Map<String, Integer> times = new HashMap<>();
    for (ConsumerRecord<String, String> record :
        Clients.readAll(
            brokers.bootstrap(), Clients.partitions(Processor.OUT, PARTITIONS), timeout)) {
      times.merge(record.value(), 1, Integer::sum);
    }
    var wrong = new HashMap<String, Integer>();
    for (int i = 0; i < inputs; i++) {
      int seen = times.getOrDefault("done v" + i, 0);
      if (seen != 1) {
        wrong.put("v" + i, seen);
      }
    }
    checks.check(
        wrong.isEmpty() && times.size() == inputs,
        "each of %,d inputs is seen downstream once".formatted(inputs),
        times.size() + " distinct outputs; missing or duplicated: " + wrong);
  }
}
