package io.dure.metadata;

import io.dure.base.TopicId;
import io.dure.config.TopicKeys;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * One topic: its partitions by index, and its overrides.
 *
 * @param usesDefaultReplicationFactor whether it uses the default replication factor rather than
 *     one chosen by a client
 */
public record TopicImage(
    TopicId id,
    String name,
    boolean internal,
    List<PartitionImage> partitions,
    Map<String, String> configs,
    boolean usesDefaultReplicationFactor) {
  public TopicImage {
    partitions = List.copyOf(partitions);
    configs = Map.copyOf(configs);
  }

  /**
   * Returns how many of {@code replicas} replicas must store a record durably before it is
   * committed: a majority, or {@code min.insync.replicas} if that is larger, but never more than
   * the number of replicas.
   */
  public int commitQuorum(int replicas) {
    return commitQuorum(configs, replicas);
  }

  static int commitQuorum(Map<String, String> configs, int replicas) {
    int wanted = TopicKeys.MIN_INSYNC_REPLICAS.get(configs);
    return Math.min(replicas, Math.max(replicas / 2 + 1, wanted));
  }

  /** Appends the records that create this topic. */
  void addRecords(List<MetadataRecord> records) {
    records.add(new MetadataRecord.TopicCreated(id, name, internal));
    if (usesDefaultReplicationFactor) {
      records.add(new MetadataRecord.DefaultReplicationFactorSet(id, true));
    }
    new TreeMap<>(configs)
        .forEach((key, value) ->
            records.add(new MetadataRecord.TopicConfigured(id, key, Optional.of(value))));
    partitions.forEach(partition -> partition.addRecords(records));
  }
}
