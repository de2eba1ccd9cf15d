package io.dure.cli.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.admin.OffsetReset;
import io.dure.admin.Position;
import io.dure.cli.client.Positions;
import io.dure.text.Json;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class OffsetResetTest {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

  private static OffsetReset<TopicPartition> reset(long previous, long offset) {
    return OffsetReset.to(
        Positions.requireInRange(new Position.Resolved<>(ORDERS, 10, 100, offset)),
        Optional.of(previous));
  }

  @Test
  void offsetOutsideThePartitionIsRejected() {
    assertThatThrownBy(() -> reset(50, 101))
        .hasMessageContainingAll(
            "out of range for orders-0", "start offset 10, end offset 100", "--to latest");
    assertThatThrownBy(() -> reset(50, 9)).hasMessageContaining("--to earliest");
  }

  @Test
  void timestampInMillisecondsIsRejectedWithIsoSuggestion() {
    assertThatThrownBy(() -> reset(50, 1_798_273_228_000L))
        .hasMessageEndingWith("--to 2026-12-26T08:20:28Z");
  }

  @Test
  void skippedAndRepeatedRecordsAreCounted() {
    assertThat(reset(50, 100).skipped()).contains(50L);
    assertThat(reset(50, 100).repeated()).contains(0L);
    assertThat(reset(50, 10).skipped()).contains(0L);
    assertThat(reset(50, 10).repeated()).contains(40L);
  }

  @Test
  void recordsThatDoNotExistAreNotCounted() {
    assertThat(reset(3, 12).skipped()).contains(2L);
    assertThat(reset(500, 90).repeated()).contains(10L);
  }

  @Test
  void countsAreUnknownWithoutAPreviousOffset() {
    assertThat(
            Json.write(
                GroupResetCommand.Row.of(
                    new OffsetReset<>(ORDERS, 0, 5, Optional.empty(), Optional.of(5L)))))
        .isEqualTo(
            "{\"topic\":\"orders\",\"partition\":0,\"offset\":5,\"previous\":null,\"skipped\":null,\"repeated\":null}");
  }
}
