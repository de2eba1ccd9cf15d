package io.dure.cli.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class GroupViewTest {
  @Test
  void lagIsUnknownWithoutCommittedOffsets() {
    assertThat(group(partitionState(OptionalLong.empty())).lag()).isEmpty();
    assertThat(
            group(partitionState(OptionalLong.empty()), partitionState(OptionalLong.of(40))).lag())
        .hasValue(60);
    assertThat(group().lag()).hasValue(0);
  }

  @Test
  void emptyPartitionHasNoLagButDoesNotMakeAnUnknownLagKnown() {
    var empty =
        new GroupView.PartitionState(
            new TopicPartition("orders", 1),
            OptionalLong.empty(),
            OptionalLong.of(0),
            Optional.empty());

    assertThat(empty.lag()).hasValue(0);
    assertThat(group(empty).lag()).hasValue(0);
    assertThat(group(empty, partitionState(OptionalLong.empty())).lag()).isEmpty();
  }

  private static GroupView group(GroupView.PartitionState... partitions) {
    return new GroupView("billing", "Stable", "Consumer", 1, List.of(partitions), Optional.empty());
  }

  private static GroupView.PartitionState partitionState(OptionalLong committed) {
    return new GroupView.PartitionState(
        new TopicPartition("orders", 0), committed, OptionalLong.of(100), Optional.empty());
  }
}
