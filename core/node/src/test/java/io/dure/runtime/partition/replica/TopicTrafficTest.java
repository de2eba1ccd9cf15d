package io.dure.runtime.partition.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.model.Traffic;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class TopicTrafficTest {
  private static TopicId topic(int number) {
    return new TopicId(new UUID(5, number));
  }

  @Test
  void deletedTopicsAreForgottenButStayInTheTotal() {
    var traffic = new TopicTraffic(topic(0)::equals);
    for (int i = 0; i < 1_000; i++) {
      traffic.appended(topic(i), 1, 10);
    }
    traffic.fetched(new PartitionId(topic(0), 0), 7);

    Map<TopicId, Traffic> topics = new HashMap<>();
    traffic.addTo(topics);

    assertThat(topics).hasSizeLessThan(100).containsEntry(topic(0), new Traffic(1, 10, 7));
    assertThat(traffic.total()).isEqualTo(new Traffic(1_000, 10_000, 7));
  }
}
