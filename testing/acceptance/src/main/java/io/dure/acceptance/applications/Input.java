package io.dure.acceptance.applications;

import io.dure.acceptance.Clients;
import io.dure.acceptance.ScenarioContext;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** A topic that receives the numbers from 0. One thread writes at a time. */
final class Input {
  static final String TOPIC = "numbers";

  private final KafkaProducer<String, String> producer;
  private final AtomicInteger count = new AtomicInteger();

  Input(ScenarioContext context, String bootstrap) {
    producer = context.register(Clients.producer(bootstrap, Map.of("linger.ms", 0)));
  }

  /** Returns how many numbers have been acknowledged. */
  int count() {
    return count.get();
  }

  void write(int numbers) throws Exception {
    for (int i = 0; i < numbers; i++) {
      String number = count.toString();
      producer.send(new ProducerRecord<>(TOPIC, number, number)).get();
      count.incrementAndGet();
    }
  }

  /** Writes about 20 numbers a second, also to a table, until the result is closed. */
  AutoCloseable keepWriting(Postgres database) {
    var stop = new CountDownLatch(1);
    var writer =
        new FutureTask<>(() -> {
          while (!stop.await(50, TimeUnit.MILLISECONDS)) {
            database.insert(count());
            write(1);
          }
          return count();
        });
    Thread.ofPlatform().daemon().start(writer);
    return () -> {
      stop.countDown();
      writer.get();
    };
  }
}
