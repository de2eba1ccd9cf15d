package io.dure.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class GroupViewTest {
  @Test
  void aGroupThatHasCommittedNothingHasNoKnownLag() {
    assertThat(group(share(OptionalLong.empty())).lag()).isEmpty();
    assertThat(group(share(OptionalLong.empty()), share(OptionalLong.of(40))).lag()).hasValue(60);
    assertThat(group().lag()).hasValue(0);
  }

  private static GroupView group(GroupView.Share... shares) {
    return new GroupView("billing", "Stable", "Consumer", 1, List.of(shares));
  }

  private static GroupView.Share share(OptionalLong committed) {
    return new GroupView.Share(
        new TopicPartition("orders", 0), committed, OptionalLong.of(100), Optional.empty());
  }
}
