package io.dure.metadata.team;

import io.dure.metadata.TopicSettings;
import java.util.Map;

/**
 * A topic as a client knows it, for checking it against a team that the controller does not have
 * yet.
 *
 * @param settings the values that differ from Kafka's defaults
 */
public record PlannedTopic(int partitions, int replicas, Map<String, String> settings) {
  public TopicShape shape() {
    return new TopicShape(partitions, replicas, TopicSettings.of(settings));
  }
}
