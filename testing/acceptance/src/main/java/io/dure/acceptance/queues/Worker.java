package io.dure.acceptance.queues;

import io.dure.acceptance.Clients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;

/** A process that does jobs until it is killed, and prints an {@link Event} for each step. */
public final class Worker {
  private static final Duration WORK_PER_JOB = Duration.ofNanos(500_000);
  private static final Map<String, Object> SETTINGS =
      Map.of(
          "share.acknowledgement.mode", "explicit",
          "share.acquire.mode", "record_limit",
          "max.poll.records", 200);

  private Worker() {}

  /** Runs the worker. The argument is the bootstrap servers. */
  public static void main(String[] args) throws InterruptedException {
    try (KafkaShareConsumer<String, String> consumer =
        Clients.shareConsumer(args[0], Jobs.GROUP, SETTINGS)) {
      consumer.subscribe(List.of(Jobs.TOPIC));
      while (!System.out.checkError()) {
        long polledNs = System.nanoTime();
        ConsumerRecords<String, String> records = consumer.poll(Duration.ofSeconds(1));
        if (!records.isEmpty()) {
          receive(records, polledNs);
          process(consumer, records);
        }
      }
    }
  }

  private static void receive(ConsumerRecords<String, String> records, long polledNs)
      throws InterruptedException {
    List<Integer> jobs = new ArrayList<>();
    boolean fatal = false;
    for (ConsumerRecord<String, String> record : records) {
      int job = Integer.parseInt(record.value());
      jobs.add(job);
      fatal |= Jobs.isFatal(job) && record.deliveryCount().orElseThrow() == 1;
    }
    report(Event.Type.RECEIVED, jobs);
    System.out.println(new Event(Event.Type.POLLED, polledNs, jobs).toLine());
    if (fatal) {
      report(Event.Type.HANGING, jobs);
      Thread.sleep(Duration.ofMinutes(1));
      throw new IllegalStateException("the scenario did not kill this worker");
    }
  }

  private static void process(
      KafkaShareConsumer<String, String> consumer, ConsumerRecords<String, String> records)
      throws InterruptedException {
    Thread.sleep(WORK_PER_JOB.multipliedBy(records.count()));
    Map<Integer, List<Integer>> byPartition = new HashMap<>();
    for (ConsumerRecord<String, String> record : records) {
      int job = Integer.parseInt(record.value());
      if (Jobs.isPoison(job)) {
        consumer.acknowledge(record, AcknowledgeType.RELEASE);
      } else {
        consumer.acknowledge(record, AcknowledgeType.ACCEPT);
        byPartition.computeIfAbsent(record.partition(), _ -> new ArrayList<>()).add(job);
      }
    }
    byPartition.values().forEach(jobs -> report(Event.Type.PROCESSED, jobs));
    consumer
        .commitSync()
        .forEach((partition, error) -> {
          if (error.isEmpty()) {
            report(
                Event.Type.CONFIRMED, byPartition.getOrDefault(partition.partition(), List.of()));
          }
        });
  }

  private static void report(Event.Type type, List<Integer> jobs) {
    System.out.println(new Event(type, System.nanoTime(), jobs).toLine());
  }
}
