package io.dure.bench;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;

/**
 * A topic that is ready for pre-encoded requests, which are never retried.
 *
 * @param leaders the partitions that each broker leads
 * @param initialEnds the end offset of each partition before the load
 */
record LoadTopic(
    Clients clients,
    String name,
    Map<Node, List<Integer>> leaders,
    Map<Integer, Long> initialEnds) {
  static final int PARTITIONS = 6;

  /** Creates the topic if necessary, and waits until each partition has accepted a record. */
  static LoadTopic create(Clients clients, String name)
      throws ExecutionException, InterruptedException {
    clients.createTopic(name, PARTITIONS);
    Map<Node, List<Integer>> leaders = clients.leaders(name);
    int partitions = leaders.values().stream().mapToInt(List::size).sum();
    Map<Integer, Long> ends = new HashMap<>();
    try (var producer = clients.producer(Map.of("acks", "all", "linger.ms", 0))) {
      for (int partition = 0; partition < partitions; partition++) {
        // Every topic accepts a tombstone.
        var record = new ProducerRecord<byte[], byte[]>(name, partition, new byte[1], null);
        ends.put(partition, producer.send(record).get().offset() + 1);
      }
    }
    return new LoadTopic(clients, name, clients.leaders(name), ends);
  }

  /** Throws unless the end offsets have advanced by that number of records in total. */
  void verifyAppended(long acknowledged) throws ExecutionException, InterruptedException {
    Map<TopicPartition, OffsetSpec> latest = new HashMap<>();
    for (int partition : initialEnds.keySet()) {
      latest.put(new TopicPartition(name, partition), OffsetSpec.latest());
    }
    try (Admin admin = clients.admin()) {
      long appended =
          admin.listOffsets(latest).all().get().entrySet().stream()
              .mapToLong(end -> end.getValue().offset() - initialEnds.get(end.getKey().partition()))
              .sum();
      if (appended != acknowledged) {
        throw new IllegalStateException(
            "%d records were acknowledged, but the end offsets of topic %s advanced by %d"
                .formatted(acknowledged, name, appended));
      }
    }
  }
}
