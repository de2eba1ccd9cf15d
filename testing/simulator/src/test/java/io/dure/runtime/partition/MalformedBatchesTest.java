package io.dure.runtime.partition;

import static io.dure.log.format.RawBatches.GZIP;
import static io.dure.log.format.RawBatches.compress;
import static io.dure.log.format.RawBatches.compressed;
import static io.dure.log.format.RawBatches.record;
import static io.dure.log.format.RawBatches.records;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import ch.qos.logback.classic.Level;
import io.dure.base.Modified;
import io.dure.base.PartitionId;
import io.dure.config.StorageKeys;
import io.dure.log.format.RawBatches;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.repair.Scrubber;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a log with the malformed batches that release 0.2.0 accepted. */
@Tag("slow")
class MalformedBatchesTest {

  private final SimCluster cluster =
      new SimCluster(21, 3, 1)
          .withTuning(
              settings -> Modified.of(settings).with(StorageKeys.SCRUB_INTERVAL_MS, 20_000L).get())
          .startAll();
  private final SimClient client = new SimClient(cluster);

  @Test
  void eachReplicaReportsThemOnceAndRepairsNothing() {
    byte[] two = compress(GZIP, records(0, 1));
    List<String> messages =
        scrub(
            List.of(
                RawBatches.batch(GZIP, 2, two),
                compressed(GZIP, 1, record(0, 5_000, new byte[1])),
                compressed(GZIP, 1, record(0, 6_000, new byte[1])),
                compressed(GZIP, 5, records(0, 1, 2, 3, 9)),
                compressed(GZIP, 2, two),
                RawBatches.batch(GZIP, 2, Arrays.copyOf(two, 20)),
                compressed(GZIP, 3, records(0, 2, 2)),
                compressed(GZIP, 2, records(0, 1)),
                compressed(GZIP, 1, record(0, -300, new byte[1]))));

    assertThat(messages).hasSize(3 * 6);
    assertThat(messages.stream().distinct())
        .allMatch(it -> it.startsWith("topic t, partition 0: "))
        .satisfiesExactly(
            it -> assertThat(it).contains("offset 2 ", "newest record has 6000", "retention.ms"),
            it -> assertThat(it).contains("offset 4 ", "offset delta 9", "groups to 9,"),
            it -> assertThat(it).contains("offset 9 ", "negative size", "groups to 11,"),
            it -> assertThat(it).contains("offset 11 ", "ends prematurely", "groups to 13,"),
            it -> assertThat(it).contains("offset 13 ", "record 2 has the offset delta 2"),
            it -> assertThat(it).contains("offset 18 ", "newest record has 700", "too early"));
    assertThat(cluster.alive()).hasSize(3);
  }

  @Test
  void reportSaysWhereItHasStopped() {
    List<String> messages =
        scrub(Stream.generate(() -> compressed(GZIP, 2, records(0, 9))).limit(12).toList());

    assertThat(messages.stream().distinct())
        .hasSize(11)
        .last(STRING)
        .contains("from offset 20 on were not examined");
  }

  /** Appends the batches without validation, and returns what the scrubbers log about them. */
  private List<String> scrub(List<ByteBuffer> batches) {
    client.awaitServing();
    var partition =
        new PartitionId(
            client.createTopic("t", 1, 3, Map.of("retention.ms", Optional.of("-1"))), 0);
    for (ByteBuffer batch : batches) {
      var response = client.send(client.awaitLeader(partition), partition, batch, 5_000);
      client.awaitResponse(response);
      assertThat(response.get()).isInstanceOf(AppendOutcome.Committed.class);
    }
    return CapturedErrors.during(
        Scrubber.class.getName(), Level.INFO, () -> cluster.runForMs(60_000));
  }
}
