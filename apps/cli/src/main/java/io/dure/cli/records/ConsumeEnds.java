package io.dure.cli.records;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** The exclusive offsets at which reading stops. A partition that is not listed is not read. */
record ConsumeEnds(Map<TopicPartition, Long> offsets) {
  boolean includes(ConsumerRecord<?, ?> record) {
    return record.offset() < end(new TopicPartition(record.topic(), record.partition()));
  }

  /** Pauses the partitions that have reached their end, and returns whether all of them have. */
  boolean pauseFinished(Consumer<?, ?> consumer) {
    Set<TopicPartition> assigned = consumer.assignment();
    List<TopicPartition> finished =
        assigned.stream().filter(each -> consumer.position(each) >= end(each)).toList();
    consumer.pause(finished);
    return !assigned.isEmpty() && finished.size() == assigned.size();
  }

  long end(TopicPartition partition) {
    return offsets.getOrDefault(partition, 0L);
  }
}
