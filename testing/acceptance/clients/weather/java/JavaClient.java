import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * The Java client for the fault injection test (see RecordTracker). Compatible with Java 8 and
 * kafka-clients 2.8. The arguments are consumer settings.
 */
final class JavaClient {
  private static final int PARTITIONS = 3;
  private static final String TOPIC = System.getenv("TOPIC");
  private static volatile boolean ended;

  private JavaClient() {}

  public static void main(String[] args) throws Exception {
    Thread writer = new Thread(JavaClient::write);
    Thread reader = new Thread(() -> read(args));
    writer.start();
    reader.start();
    while (System.in.read() >= 0) {}
    ended = true;
    writer.join();
    reader.join();
  }

  private static synchronized void say(String line) {
    System.out.println(line);
  }

  private static Properties settings() {
    Properties settings = new Properties();
    settings.put("bootstrap.servers", System.getenv("BOOTSTRAP"));
    settings.put("client.id", System.getenv("CLIENT_ID"));
    return settings;
  }

  private static void write() {
    Properties settings = settings();
    settings.put("acks", "all");
    settings.put("enable.idempotence", "true");
    settings.put("key.serializer", "org.apache.kafka.common.serialization.StringSerializer");
    settings.put("value.serializer", "org.apache.kafka.common.serialization.StringSerializer");
    if (Boolean.getBoolean("transactions")) {
      writeInTransactions(settings);
      return;
    }
    try (KafkaProducer<String, String> producer = new KafkaProducer<>(settings)) {
      for (int number = 0; !ended; number++) {
        for (int partition = 0; partition < PARTITIONS; partition++) {
          String value = partition + "-" + number;
          producer.send(
              new ProducerRecord<>(TOPIC, partition, null, value),
              (where, failure) ->
                  say(
                      failure == null
                          ? "acked " + value
                          : "not written: " + value + " " + failure));
        }
        Thread.sleep(500);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Writes one transaction per number. A failed transaction is aborted and retried, as the
   * producer's documentation recommends.
   */
  private static void writeInTransactions(Properties settings) {
    settings.put("transactional.id", TOPIC);
    try (KafkaProducer<String, String> producer = new KafkaProducer<>(settings)) {
      producer.initTransactions();
      for (int number = 0; !ended; number++) {
        while (!isCommitted(producer, number)) {
          say("aborted: " + number);
        }
        for (int partition = 0; partition < PARTITIONS; partition++) {
          say("acked " + partition + "-" + number);
        }
        Thread.sleep(500);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      say("the producer failed: " + e);
      System.exit(1);
    }
  }

  private static boolean isCommitted(KafkaProducer<String, String> producer, int number) {
    try {
      producer.beginTransaction();
      for (int partition = 0; partition < PARTITIONS; partition++) {
        producer.send(new ProducerRecord<>(TOPIC, partition, null, partition + "-" + number));
      }
      while (true) {
        try {
          producer.commitTransaction();
          return true;
        } catch (TimeoutException e) {
          say("retrying the commit: " + e);
        }
      }
    } catch (ProducerFencedException e) {
      throw e;
    } catch (KafkaException e) {
      say("aborting: " + e);
      producer.abortTransaction();
      return false;
    }
  }

  private static void read(String[] more) {
    Properties settings = settings();
    settings.put("group.id", System.getenv("GROUP"));
    settings.put("enable.auto.commit", "false");
    settings.put("auto.offset.reset", "earliest");
    settings.put("key.deserializer", "org.apache.kafka.common.serialization.StringDeserializer");
    settings.put("value.deserializer", "org.apache.kafka.common.serialization.StringDeserializer");
    for (String setting : more) {
      settings.put(
          setting.substring(0, setting.indexOf('=')), setting.substring(setting.indexOf('=') + 1));
    }
    try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(settings)) {
      Map<TopicPartition, OffsetAndMetadata> read = new HashMap<>();
      consumer.subscribe(
          Arrays.asList(TOPIC, System.getenv("DOOMED")),
          new ConsumerRebalanceListener() {
            /**
             * Commits before revocation, because the consumer resumes from the offsets committed by
             * then and would reread later ones.
             */
            @Override
            public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
              if (!read.isEmpty()) {
                commit(consumer, read);
                read.clear();
              }
            }

            @Override
            public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}
          });
      long committedAt = System.nanoTime();
      while (!ended) {
        for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(200))) {
          say(
              "read "
                  + record.topic()
                  + " "
                  + record.partition()
                  + " "
                  + record.offset()
                  + " "
                  + record.value());
          read.put(
              new TopicPartition(record.topic(), record.partition()),
              new OffsetAndMetadata(record.offset() + 1));
        }
        if (System.nanoTime() - committedAt > 1_000_000_000L && !read.isEmpty()) {
          commit(consumer, read);
          read.clear();
          committedAt = System.nanoTime();
        }
      }
    } catch (RuntimeException e) {
      say("the consumer failed: " + e);
      System.exit(1);
    }
  }

  private static void commit(
      KafkaConsumer<String, String> consumer, Map<TopicPartition, OffsetAndMetadata> read) {
    try {
      consumer.commitSync(read);
      read.forEach((partition, offset) ->
          say(
              "committed "
                  + partition.topic()
                  + " "
                  + partition.partition()
                  + " "
                  + offset.offset()));
    } catch (KafkaException e) {
      say("not committed: " + e);
    }
  }
}
