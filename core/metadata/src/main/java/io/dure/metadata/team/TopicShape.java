package io.dure.metadata.team;

import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.TopicSettings;

/**
 * The properties of a topic that a {@link TopicRule} can restrict.
 *
 * @param replicas the replication factor
 * @param settings the effective settings, including the defaults of the brokers
 */
public record TopicShape(int partitions, int replicas, TopicSettings settings) {
  /** Returns the shape of a topic, whose replication factor is that of its weakest partition. */
  public static TopicShape of(TopicImage topic, TopicSettings settings) {
    int replicas = topic.partitions().stream().mapToInt(TopicShape::replicasOf).min().orElse(0);
    return new TopicShape(topic.partitions().size(), replicas, settings);
  }

  /** Returns the number of replicas that a partition has once its reassignment is complete. */
  public static int replicasOf(PartitionImage partition) {
    return (partition.target().isEmpty() ? partition.replicas() : partition.target()).size();
  }

  public TopicShape withReplicas(int count) {
    return new TopicShape(partitions, count, settings);
  }
}
