package io.dure.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

/** Kafka's reassignment tool lists every replica of a topic that it moves. */
class ThrottledReplicasTest {
  private static final String MANY = "0:1,".repeat(50_000);

  @Test
  void longListIsValidatedWithoutRecursion() throws ConfigException {
    assertThat(TopicKeys.LEADER_THROTTLED.read(MANY + "1:2")).contains("0:1", "1:2");
    assertThatThrownBy(() -> TopicKeys.LEADER_THROTTLED.read(MANY + "1"))
        .isInstanceOf(ConfigException.class);
  }
}
