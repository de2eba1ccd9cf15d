package io.dure.cli.queue;

import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * The position of a record that may be dead.
 *
 * @param topicId empty unless a dead letter states it
 */
record Source(TopicPartition partition, Optional<String> topicId, long offset) {
  /** Returns this position in a topic that has been restored from its own. */
  Source in(String topic) {
    return new Source(new TopicPartition(topic, partition.partition()), topicId, offset);
  }
}
