package io.dure.console.node;

import io.dure.base.NodeId;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Administers existing topics as a client would, but without authorization. All methods block, and
 * throw {@link ClusterClient.Rejected} if the cluster rejects a request.
 */
public interface TopicAdmin {
  /** The timestamp that selects the end offset in {@link #offsets}, as in ListOffsets. */
  long LATEST = -1;

  /** The timestamp that selects the start offset in {@link #offsets}, as in ListOffsets. */
  long EARLIEST = -2;

  /**
   * Returns the first offset at or after the timestamp for each partition, or -1 if there is none.
   * Partitions whose leader does not respond are omitted.
   */
  Map<TopicPartition, Long> offsets(Collection<TopicPartition> partitions, long timestampMs);

  /** Overrides a setting, or removes the override if the value is empty. */
  void configure(String topic, String key, Optional<String> value);

  /** Increases the number of partitions to {@code count}. */
  void addPartitions(String topic, int count);

  /** Deletes the records before these offsets. */
  void deleteRecords(Map<TopicPartition, Long> offsets);

  /** Starts moving a partition to these replicas. The first is the preferred leader. */
  void reassign(TopicPartition partition, List<NodeId> replicas);
}
