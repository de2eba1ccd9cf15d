package io.dure.acceptance.mirror;

import static io.dure.acceptance.mirror.Side.first;

import com.fasterxml.jackson.databind.JsonNode;
import io.dure.acceptance.Await;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Repartitioned;

/** Cases in which the source deletes records before they are copied. */
final class RetentionCases {
  private static final int PARTITIONS = 8;
  private static final long RETENTION_MS = 30_000;

  /** With records of 10 KB, this is 0.5 MB/s. */
  private static final long INTERVAL_MS = 20;

  private RetentionCases() {}

  /** A group still needs the deleted records. */
  static void overtaken(Clusters c) throws Exception {
    String topic = "overtaken";
    c.source().create(topic);
    c.source().write(topic, "0", "1");
    c.source().commit(topic, topic, 1);
    Mirror mirror = c.mirror(topic);
    c.awaitCopied(topic);
    c.checkEventually("the offset is copied", () -> c.copy().committed(topic, topic) == 1);
    mirror.run("pause");
    c.source().write(topic, "2", "3", "4", "5");
    c.source().deleteRecords(topic, 4);
    mirror.run("resume");
    c.checkStop(mirror, topic, "RECORDS_DELETED", 2);
    LossCases.checkKept(c, topic, "0", "1");
    mirror.run("resume", "--skip-deleted");
    c.checkCopied("--skip-deleted continues at the source's start", topic);
    mirror.erase();
  }

  /** The oldest segments expire at 0.5 MB/s during a first copy at 1 MB/s. */
  static void expiring(Clusters c) throws Exception {
    String topic = "expiring";
    Side source = c.source();
    source.create(new NewTopic(topic, PARTITIONS, (short) 1).configs(Map.of("segment.ms", "1000")));
    Mirror mirror = c.named(topic);
    String value = "x".repeat(10_000);
    try (var producer = source.producer(Map.of())) {
      long startMs = System.currentTimeMillis() - RETENTION_MS;
      long backlog = RETENTION_MS / INTERVAL_MS;
      for (int i = 0; i < backlog * 3 / 2; i++) {
        if (i == backlog) {
          producer.flush();
          source.set(topic, "retention.ms", Long.toString(RETENTION_MS));
          c.mirror(topic, "--rate-limit", "1MB");
        }
        long timeMs = startMs + i * INTERVAL_MS;
        Thread.sleep(Math.max(0, timeMs - System.currentTimeMillis()));
        producer.send(new ProducerRecord<>(topic, i % PARTITIONS, timeMs, "k", value));
      }
    }
    source.set(topic, "retention.ms", "-1");
    checkContinued(c, mirror, topic);
  }

  /** Kafka Streams, with its defaults, purges a repartition topic while Dure is down. */
  static void purged(Clusters c) throws Exception {
    String input = "purged-input";
    String topic = "purged-step-repartition";
    Side source = c.source();
    source.create(input);
    source.write(input, "0", "1");
    var builder = new StreamsBuilder();
    builder.stream(input, Consumed.with(Serdes.String(), Serdes.String()))
        .repartition(Repartitioned.with(Serdes.String(), Serdes.String()).withName("step"))
        .foreach((_, _) -> {});
    var settings = new Properties();
    settings.put("application.id", "purged");
    settings.put("bootstrap.servers", source.bootstrap());
    settings.put("state.dir", c.context().directory().resolve("streams").toString());
    Mirror mirror = c.mirror("purged");
    try (var streams = new KafkaStreams(builder.build(), settings)) {
      streams.start();
      c.checkEventually("two records are copied", () -> c.copy().offsets(first(topic)).end() == 2);
      c.dure().kill(1);
      source.write(input, "2", "3");
      Await.until(
          "Streams purges the topic", Side.TIMEOUT, () -> source.offsets(first(topic)).start() > 2);
      source.write(input, "4");
      Await.until("Streams writes", Side.TIMEOUT, () -> source.offsets(first(topic)).end() == 5);
    } finally {
      if (!c.dure().isAlive(1)) {
        c.dure().restart(1);
      }
    }
    checkContinued(c, mirror, topic);
  }

  private static void checkContinued(Clusters c, Mirror mirror, String topic) throws Exception {
    c.checkCopied("the copy continues without an operator", topic);
    JsonNode status = mirror.await("the lag is 0", it -> it.path("lag").asLong(-1) == 0);
    c.check(
        status.findValues("skipped").stream().anyMatch(it -> it.asLong() > 0),
        "the skipped offsets are counted",
        status);
    mirror.erase();
  }
}
