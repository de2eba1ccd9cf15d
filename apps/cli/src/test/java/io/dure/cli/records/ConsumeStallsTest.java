package io.dure.cli.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.model.TierUsage;
import io.dure.rpc.BackupAdminRequest.DescribeTiers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class ConsumeStallsTest {
  private static final TopicPartition DAMAGED = new TopicPartition("logs", 0);
  private static final TopicPartition OTHER = new TopicPartition("logs", 1);
  private static final long END = 1_000;

  private final MockConsumer<byte[], byte[]> consumer = new MockConsumer<>("earliest");
  private final List<String> warnings = new ArrayList<>();
  private Optional<TierUsage.Lost> lost = Optional.of(new TierUsage.Lost(100, 200));
  private long nowMs;
  private int requests;
  private final ConsumeStalls stalls =
      new ConsumeStalls(consumer, _ -> describe(), warnings::add, "", () -> nowMs);

  ConsumeStallsTest() {
    consumer.assign(List.of(DAMAGED, OTHER));
    consumer.updateEndOffsets(Map.of(DAMAGED, END, OTHER, END));
    consumer.seek(DAMAGED, 100);
    consumer.seek(OTHER, END);
  }

  private DescribeTiers.Response describe() {
    requests++;
    var usage = new TierUsage(0, 0, Optional.empty(), Optional.of("The cause."), lost);
    return new DescribeTiers.Response(Map.of("logs", Map.of(0, usage)));
  }

  private void pollFor(long ms) throws InterruptedException {
    for (long untilMs = nowMs + ms; nowMs < untilMs; ) {
      nowMs += 200;
      stalls.check();
    }
  }

  @Test
  void lostObjectIsReportedOnceWithTheOffsetAfterIt() throws Exception {
    pollFor(2 * ConsumeStalls.MIN_INTERVAL_MS);
    assertThat(String.join(" ", warnings))
        .contains(
            "logs-0 waits at offset 100: The cause.",
            "accept-damage",
            "--partition 0 --offset 200");

    warnings.clear();
    pollFor(120_000);
    assertThat(warnings).isEmpty();
  }

  @Test
  void readIsBlockedOnlyWhileAllUnfinishedPartitionsAreAtLostObjects() throws Exception {
    pollFor(10_000);
    assertThat(stalls.isBlocked()).isFalse();

    consumer.pause(List.of(OTHER));
    assertThatThrownBy(stalls::requireNotBlocked).hasMessageContaining("partition logs-0");

    consumer.seek(DAMAGED, 200);
    assertThat(stalls.isBlocked()).isFalse();
  }

  @Test
  void failingStoreIsReportedButDoesNotEndTheRead() throws Exception {
    lost = Optional.empty();
    consumer.pause(List.of(OTHER));

    pollFor(120_000);

    assertThat(warnings).containsExactly("warning: logs-0 waits at offset 100: The cause.");
    assertThat(stalls.isBlocked()).isFalse();
  }

  @Test
  void lostObjectAtAnotherOffsetIsIgnoredAndRequestsBecomeRare() throws Exception {
    consumer.seek(DAMAGED, 200);

    pollFor(300_000);

    assertThat(warnings).isEmpty();
    assertThat(requests).isBetween(1, 15);
  }

  @Test
  void partitionsAtTheirEndsCauseNoRequests() throws Exception {
    consumer.seek(DAMAGED, END);

    pollFor(60_000);

    assertThat(requests).isZero();
  }
}
