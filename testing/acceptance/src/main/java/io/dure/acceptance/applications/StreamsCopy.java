package io.dure.acceptance.applications;

import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;

/**
 * Copies the input exactly once with Kafka Streams, and pauses once, after the record "3".
 * Arguments: BOOTSTRAP OUTPUT STATE_DIRECTORY PAUSE_MS.
 */
public final class StreamsCopy {
  private StreamsCopy() {}

  public static void main(String[] args) {
    var pauseMs = new AtomicLong(Long.parseLong(args[3]));
    var builder = new StreamsBuilder();
    var input = builder.<String, String>stream(Input.TOPIC);
    input.to(args[1]);
    input.filter((_, value) -> value.equals("3")).foreach((_, _) -> pause(pauseMs.getAndSet(0)));
    var settings =
        Map.of(
            "bootstrap.servers",
            args[0],
            "application.id",
            args[1],
            "state.dir",
            args[2],
            "processing.guarantee",
            "exactly_once_v2",
            "default.key.serde",
            Serdes.StringSerde.class,
            "default.value.serde",
            Serdes.StringSerde.class);
    new KafkaStreams(builder.build(), new StreamsConfig(settings)).start();
  }

  private static void pause(long ms) {
    try {
      Thread.sleep(ms);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
