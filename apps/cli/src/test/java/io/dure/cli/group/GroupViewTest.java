package io.dure.cli.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.cli.client.GroupExplanation;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class GroupViewTest {
  @Test
  void lagIsUnknownWithoutCommittedOffsets() {
    assertThat(group(partitionState(Optional.empty())).lag().text()).isEqualTo("unknown");
    assertThat(
            group(partitionState(Optional.empty()), partitionState(Optional.of(40L))).lag().text())
        .isEqualTo("at least 60");
    assertThat(group().lag().text()).isEqualTo("0");
  }

  @Test
  void emptyPartitionHasNoLagButDoesNotMakeAnUnknownLagKnown() {
    var empty =
        new GroupView.PartitionState(
            new TopicPartition("orders", 1),
            Optional.empty(),
            Optional.of(0L),
            Optional.of(0L),
            Optional.empty());

    assertThat(empty.lag()).contains(0L);
    assertThat(group(empty).lag().text()).isEqualTo("0");
    assertThat(group(empty, partitionState(Optional.empty())).lag().text()).isEqualTo("unknown");
  }

  private static GroupView group(GroupView.PartitionState... partitions) {
    return new GroupView(
        "billing",
        "Stable",
        "Consumer",
        1,
        List.of(partitions),
        Optional.empty(),
        GroupExplanation.NONE);
  }

  private static GroupView.PartitionState partitionState(Optional<Long> committed) {
    return new GroupView.PartitionState(
        new TopicPartition("orders", 0),
        committed,
        Optional.of(10L),
        Optional.of(100L),
        Optional.empty());
  }
}
