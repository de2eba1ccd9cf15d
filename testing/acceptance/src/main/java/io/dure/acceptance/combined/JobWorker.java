package io.dure.acceptance.combined;

import io.dure.acceptance.Clients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.errors.WakeupException;

/** A share consumer on a thread of its own, which acknowledges jobs as the ledger decides. */
final class JobWorker implements AutoCloseable {
  private final JobLedger ledger;
  private final KafkaShareConsumer<String, String> consumer;
  private final Thread thread = new Thread(this::run, "worker");

  JobWorker(JobLedger ledger, String bootstrap, Map<String, Object> security) {
    this.ledger = ledger;
    var settings = new HashMap<>(security);
    settings.put("share.acknowledgement.mode", "explicit");
    consumer = Clients.shareConsumer(bootstrap, QueueLoad.GROUP, settings);
    thread.setDaemon(true);
    thread.start();
  }

  private void run() {
    try {
      consumer.subscribe(List.of(QueueLoad.TOPIC));
      while (true) {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        consumer.poll(Duration.ofSeconds(1)).forEach(records::add);
        if (!records.isEmpty()) {
          process(records);
        }
      }
    } catch (WakeupException _) {
      // The worker has been closed.
    } catch (RuntimeException e) {
      ledger.addViolation("the worker failed: " + e);
    } finally {
      consumer.close(Duration.ofSeconds(3));
    }
  }

  private void process(List<ConsumerRecord<String, String>> records) {
    List<AcknowledgeType> outcomes = ledger.process(records);
    Map<Integer, List<Job>> finished = new HashMap<>();
    for (int i = 0; i < records.size(); i++) {
      ConsumerRecord<String, String> record = records.get(i);
      consumer.acknowledge(record, outcomes.get(i));
      if (outcomes.get(i) != AcknowledgeType.RELEASE) {
        finished.computeIfAbsent(record.partition(), _ -> new ArrayList<>()).add(Job.of(record));
      }
    }
    consumer
        .commitSync()
        .forEach((partition, error) -> {
          if (error.isEmpty()) {
            finished.getOrDefault(partition.partition(), List.of()).forEach(ledger::confirm);
          }
        });
  }

  @Override
  public void close() throws InterruptedException {
    if (thread.isAlive()) {
      consumer.wakeup();
      thread.join();
    }
  }
}
