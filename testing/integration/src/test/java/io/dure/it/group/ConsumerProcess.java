package io.dure.it.group;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * A consumer in a separate process, which a test can kill. It also exits when the test process
 * exits.
 */
public final class ConsumerProcess {
  private ConsumerProcess() {}

  /**
   * Consumes until the process is killed or standard input is closed. The arguments are the
   * bootstrap servers, the group and the topic.
   */
  public static void main(String[] args) {
    Thread reader = Thread.currentThread();
    Thread.ofPlatform().daemon().start(() -> interruptAtEndOfInput(reader));
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers",
            args[0],
            "group.id",
            args[1],
            "group.protocol",
            "consumer",
            "key.deserializer",
            StringDeserializer.class,
            "value.deserializer",
            StringDeserializer.class);
    try (var consumer = new KafkaConsumer<String, String>(config)) {
      consumer.subscribe(List.of(args[2]));
      while (!Thread.interrupted()) {
        consumer.poll(Duration.ofMillis(200));
      }
    } catch (InterruptException e) {
      // The test has finished.
    }
  }

  private static void interruptAtEndOfInput(Thread reader) {
    try {
      System.in.readAllBytes();
    } catch (IOException e) {
      // Treated as the end of the input.
    }
    reader.interrupt();
  }
}
