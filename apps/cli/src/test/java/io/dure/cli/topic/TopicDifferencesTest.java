package io.dure.cli.topic;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Test;

class TopicDifferencesTest {
  private static final Optional<Map<String, String>> SETTINGS =
      Optional.of(
          Map.of(
              "retention.ms",
              "86400000",
              "cleanup.policy",
              "compact,delete",
              "min.insync.replicas",
              "1"));

  private static NewTopic wanted(int partitions, int replicas, Map<String, String> settings) {
    return new NewTopic("carts", partitions, (short) replicas).configs(settings);
  }

  @Test
  void eachGivenOptionThatDiffersIsNamed() {
    assertThat(
            TopicDifferences.of(wanted(6, 1, Map.of("retention.ms", "2592000000")), 3, 3, SETTINGS))
        .containsExactly(
            "topic carts is unchanged and has 3 partitions, not 6",
            "topic carts is unchanged and has replication factor 3, not 1",
            "topic carts is unchanged and has retention.ms=1d, not 30d");
  }

  @Test
  void defaultsSpellingsAndTheThirdReplicaAreNoDifferences() {
    assertThat(TopicDifferences.of(wanted(-1, -1, Map.of()), 3, 3, SETTINGS)).isEmpty();
    assertThat(
            TopicDifferences.of(
                wanted(3, 2, Map.of("cleanup.policy", "compact, delete")), 3, 3, SETTINGS))
        .isEmpty();
    assertThat(
            TopicDifferences.of(wanted(3, 2, Map.of("min.insync.replicas", "1")), 3, 3, SETTINGS))
        .hasSize(1);
  }

  @Test
  void unreadableOrMistypedSettingsAreNotTakenAsEqual() {
    NewTopic topic = wanted(3, 3, Map.of("retension.ms", "1"));

    assertThat(TopicDifferences.of(topic, 3, 3, Optional.empty()))
        .singleElement()
        .asString()
        .contains("may differ");
    assertThat(TopicDifferences.of(topic, 3, 3, SETTINGS))
        .singleElement()
        .asString()
        .contains("no setting retension.ms");
  }
}
