package io.dure.cli.demo;

import io.dure.cli.client.FailureText;
import io.dure.cli.local.BrokerProgram;
import io.dure.cli.terminal.CommandException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * The workers of the demo's queue. Workers 1 and 2 are threads that release the poison order and
 * accept all others. Worker 3 is a {@code dure consume} process whose command hangs on its first
 * record, so that it can be killed while it holds a lock.
 */
final class QueueWorkers implements AutoCloseable {
  static final String GROUP = "order-workers";
  static final String POISON = "poison";

  private static final Duration POLL = Duration.ofMillis(100);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  /** Uses only shell builtins, because the system may have no other programs. */
  private static final String HANG = "echo held; kill -STOP $$";

  /**
   * @param count the delivery count that the broker reported
   */
  record Delivery(int worker, String order, int count, long atNs) {}

  private final DemoBrokers brokers;
  private final String topic;
  private final List<Delivery> deliveries = new CopyOnWriteArrayList<>();
  private final List<String> accepted = new CopyOnWriteArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private volatile Optional<Process> third = Optional.empty();
  private volatile Optional<String> failure = Optional.empty();
  private volatile boolean closed;

  QueueWorkers(DemoBrokers brokers, String topic) {
    this.brokers = brokers;
    this.topic = topic;
  }

  void launchThird() throws IOException {
    var command = new ArrayList<>(BrokerProgram.commandLine(System.getenv()));
    command.addAll(List.of("consume", topic, "--queue", GROUP, "--exec", HANG));
    // An empty client file keeps the user's profile and client file from being applied.
    Path settings = Files.writeString(brokers.directory().resolve("worker-3.properties"), "");
    command.addAll(List.of("-b", brokers.bootstrap(), "--command-config", settings.toString()));
    command.addAll(List.of("--timeout", "30s"));
    Runtime.getRuntime().addShutdownHook(new Thread(this::killThird));
    third = Optional.of(new ProcessBuilder(command).redirectError(log().toFile()).start());
  }

  private Path log() {
    return brokers.directory().resolve("worker-3.log");
  }

  void awaitThirdHoldsRecord() throws InterruptedException {
    Process process = third.orElseThrow();
    DemoBrokers.await(
        "worker 3 receives an order",
        () -> !process.isAlive() || process.getInputStream().available() > 0);
    if (!process.isAlive()) {
      throw new CommandException("worker 3 exited; see " + log());
    }
  }

  void killThird() {
    third.ifPresent(process -> {
      List<ProcessHandle> commands = process.descendants().toList();
      process.toHandle().destroyForcibly();
      commands.forEach(ProcessHandle::destroyForcibly);
    });
  }

  void startFirstTwo() {
    for (int worker : List.of(1, 2)) {
      threads.add(Thread.ofPlatform().daemon().name("worker-" + worker).start(() -> work(worker)));
    }
  }

  private void work(int worker) {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            brokers.bootstrap(),
            "client.id",
            "dure-demo-worker-" + worker,
            "group.id",
            GROUP,
            "share.acknowledgement.mode",
            "explicit",
            "share.acquire.mode",
            "record_limit",
            "max.poll.records",
            5,
            "fetch.max.wait.ms",
            50,
            "enable.metrics.push",
            false);
    var text = new StringDeserializer();
    try (var consumer = new KafkaShareConsumer<>(settings, text, text)) {
      consumer.subscribe(List.of(topic));
      while (!closed) {
        for (ConsumerRecord<String, String> record : consumer.poll(POLL)) {
          int count = record.deliveryCount().map(Short::intValue).orElse(0);
          deliveries.add(new Delivery(worker, record.value(), count, System.nanoTime()));
          boolean fails = record.value().equals(POISON);
          consumer.acknowledge(record, fails ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
          boolean confirmed = consumer.commitSync().values().stream().allMatch(Optional::isEmpty);
          if (confirmed && !fails) {
            accepted.add(record.value());
          }
        }
      }
    } catch (RuntimeException e) {
      failure = Optional.of("worker " + worker + " failed: " + FailureText.message(e));
    }
  }

  boolean hasFailed() {
    return failure.isPresent();
  }

  void requireNoFailure() {
    if (failure.isPresent()) {
      throw new CommandException(failure.get());
    }
  }

  /** Returns the deliveries of an order to workers 1 and 2, oldest first. */
  List<Delivery> deliveries(String order) {
    return deliveries.stream().filter(each -> each.order().equals(order)).toList();
  }

  /** Returns an order for each acceptance that the broker confirmed. */
  List<String> accepted() {
    return List.copyOf(accepted);
  }

  @Override
  public void close() {
    closed = true;
    killThird();
    try {
      for (Thread thread : threads) {
        thread.join(STOP_TIMEOUT);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
