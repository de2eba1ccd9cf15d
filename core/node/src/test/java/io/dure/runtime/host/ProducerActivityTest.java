package io.dure.runtime.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.TopicId;
import io.dure.rpc.TopicProducer;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ProducerActivityTest {
  private static final TopicId TOPIC = topic(0);

  private final ProducerActivity activity = new ProducerActivity();
  private final ProducerActivity.Client client =
      new ProducerActivity.Client("test", "User:ann", "127.0.0.1");

  private static TopicId topic(int index) {
    return new TopicId(new UUID(7, index));
  }

  @Test
  void steadyProducerHasItsRateAndDropsToZeroWhenIdle() {
    for (long ms = 0; ms < 45_000; ms += 100) {
      activity.count(TOPIC, client, 5, 200, ms);
    }

    assertThat(activity.of(TOPIC, 45_000, 1_045_000))
        .containsExactly(
            new TopicProducer(
                "test", client.principal(), "127.0.0.1", 2_250, 50, 2_000, 1_044_900));
    assertThat(activity.of(TOPIC, 65_000, 1_065_000))
        .containsExactly(
            new TopicProducer("test", client.principal(), "127.0.0.1", 2_250, 0, 0, 1_044_900));
  }

  @Test
  void fullTableEvictsLongestIdleProducers() {
    for (int i = 1; i <= ProducerActivity.MAX_ENTRIES; i++) {
      activity.count(TOPIC, client, 1, 1, i);
      activity.count(topic(i), client, 1, 1, i);
    }

    assertThat(activity.of(topic(1), 10_000, 0)).isEmpty();
    assertThat(activity.of(topic(ProducerActivity.MAX_ENTRIES), 10_000, 0)).hasSize(1);
    assertThat(activity.of(TOPIC, 10_000, 0).getFirst().records())
        .isEqualTo(ProducerActivity.MAX_ENTRIES);
  }

  @Test
  void reportsOfOneClientFromSeveralBrokersAreAdded() {
    var other = new TopicProducer("b", "User:x", "h", 1, 1, 25, 1);

    assertThat(
            TopicProducer.merge(
                List.of(
                    other,
                    new TopicProducer("a", "User:x", "h", 1, 2, 10, 9),
                    new TopicProducer("a", "User:x", "h", 3, 4, 20, 5))))
        .containsExactly(new TopicProducer("a", "User:x", "h", 4, 6, 30, 9), other);
  }
}
