package io.dure.it.mirror;

import static io.dure.it.fixture.MirrorPair.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.MirrorPair;
import io.dure.rpc.MirrorState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests with broker processes that a copy is compacted only by its source's current settings. */
@Tag("soak")
class MirrorCompactionIT {
  private static final List<String> TOPICS = List.of("orders", "prices");

  /** Writes a record whose timestamp makes it the first of a segment. */
  private static void write(MirrorPair.Side side, String topic, int index) throws Exception {
    try (var producer = side.producer(Map.of())) {
      producer.send(new ProducerRecord<>(topic, 0, 1_000_000L * (index + 1), "k", "v")).get();
    }
  }

  @Test
  void copyKeepsTheRecordsThatFollowAChangeOfThePolicy(@TempDir Path directory) throws Exception {
    try (var pair = new MirrorPair(directory)) {
      MirrorPair.Side source = pair.source;
      MirrorPair.Side target = pair.target;
      target.ok("config set broker 1 log.cleaner.backoff.ms=50");
      source.ok("config set broker 1 log.cleaner.backoff.ms=3600000");
      source.ok(
          "topic create orders prices -p 1 -c cleanup.policy=compact -c retention.ms=-1 -c segment.ms=1 -c min.cleanable.dirty.ratio=0");
      pair.mirror(0);
      source.ok("config set topic orders cleanup.policy=delete");
      for (int i = 0; i < 5; i++) {
        for (String topic : TOPICS) {
          write(source, topic, i);
        }
      }
      target.awaitMirror(MirrorState.IN_SYNC, 5);

      await()
          .atMost(TIMEOUT)
          .pollInterval(Duration.ofSeconds(2))
          .untilAsserted(() ->
              assertThat(target.ok("consume prices --to-end").lines().count()).isBetween(1L, 2L));
      assertThat(target.read("any")).hasSize(5);
    }
  }
}
