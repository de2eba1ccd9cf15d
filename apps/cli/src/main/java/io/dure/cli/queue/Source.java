package io.dure.cli.queue;

import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * The position of a record that may be dead.
 *
 * @param topicId empty unless a dead letter states it
 */
record Source(TopicPartition partition, Optional<String> topicId, long offset) {}
