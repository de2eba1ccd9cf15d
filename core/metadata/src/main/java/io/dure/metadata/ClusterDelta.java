package io.dure.metadata;

import java.util.List;

/**
 * The differences between an image and an earlier image. A topic that was deleted and recreated
 * with the same name is both removed and added, since its ID differs.
 *
 * @param changedBrokers new and changed brokers, in their current state
 * @param removedBrokers removed brokers, in their previous state
 * @param changedTopics new topics and topics with any change, including to settings and partitions,
 *     in their current state
 * @param removedTopics removed topics, in their previous state
 * @param changedPartitions new and changed partitions, in their current state
 * @param removedPartitions the partitions of the removed topics, in their previous state
 * @param brokerConfigsChanged whether a broker setting changed that may affect the effective
 *     settings of any topic
 */
public record ClusterDelta(
    List<BrokerImage> changedBrokers,
    List<BrokerImage> removedBrokers,
    List<TopicImage> changedTopics,
    List<TopicImage> removedTopics,
    List<PartitionImage> changedPartitions,
    List<PartitionImage> removedPartitions,
    boolean brokerConfigsChanged) {
  public ClusterDelta {
    changedBrokers = List.copyOf(changedBrokers);
    removedBrokers = List.copyOf(removedBrokers);
    changedTopics = List.copyOf(changedTopics);
    removedTopics = List.copyOf(removedTopics);
    changedPartitions = List.copyOf(changedPartitions);
    removedPartitions = List.copyOf(removedPartitions);
  }
}
