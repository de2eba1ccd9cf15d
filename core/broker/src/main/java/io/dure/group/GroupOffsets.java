package io.dure.group;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The offsets of a group: committed offsets, and pending offsets that producers have sent in
 * transactions that are still open. Confined to its shard.
 *
 * <p>For each partition, the commit that is later in the log wins, regardless of which takes effect
 * first. A transaction that ends late therefore does not overwrite a later non-transactional
 * commit, and a log in which compaction has kept only the last record of each partition yields the
 * same state. Deleting a partition's offset also deletes its pending offsets.
 */
final class GroupOffsets {
  /**
   * An offset with its position in the log.
   *
   * @param order increases with each record, in log order
   */
  private record OrderedOffset(long order, StoredOffset offset) {}

  /** Offsets by topic and partition. A topic without offsets has no entry. */
  private final class OffsetMap {
    private final Map<String, Map<Integer, OrderedOffset>> topics = new TreeMap<>();
    private long sizeBytes;

    void put(String topic, int partition, OrderedOffset placed) {
      if (!topics.containsKey(topic)) {
        sizeBytes += GroupSize.ofTopic(topic);
      }
      OrderedOffset replaced =
          topics.computeIfAbsent(topic, _ -> new TreeMap<>()).put(partition, placed);
      sizeBytes += bytesOf(placed) - bytesOf(replaced);
    }

    private long bytesOf(@Nullable OrderedOffset placed) {
      return placed == null ? 0 : GroupSize.ofOffset(groupId, placed.offset().metadata());
    }

    /** Returns an upper bound on the size that these offsets would add. */
    long growth(List<GroupCommand.OffsetToCommit> offsets) {
      Set<String> newTopics = new HashSet<>();
      long bytes = 0;
      for (GroupCommand.OffsetToCommit each : offsets) {
        String topic = each.key().storageName();
        if (!topics.containsKey(topic) && newTopics.add(topic)) {
          bytes += GroupSize.ofTopic(topic);
        }
        long before = bytesOf(get(topic, each.key().partition()).orElse(null));
        bytes += Math.max(GroupSize.ofOffset(groupId, each.metadata()) - before, 0);
      }
      return bytes;
    }

    void putIfLater(String topic, int partition, OrderedOffset placed) {
      if (get(topic, partition).filter(other -> other.order() > placed.order()).isEmpty()) {
        put(topic, partition, placed);
      }
    }

    Optional<OrderedOffset> get(String topic, int partition) {
      return Optional.ofNullable(topics.getOrDefault(topic, Map.of()).get(partition));
    }

    void remove(String topic, int partition) {
      Map<Integer, OrderedOffset> ofTopic = topics.get(topic);
      if (ofTopic != null) {
        sizeBytes -= bytesOf(ofTopic.remove(partition));
        if (ofTopic.isEmpty()) {
          sizeBytes -= GroupSize.ofTopic(topic);
          topics.remove(topic);
        }
      }
    }

    void forEach(Visitor visitor) {
      topics.forEach((topic, partitions) ->
          partitions.forEach((p, placed) -> visitor.visit(topic, p, placed.offset())));
    }
  }

  /** A callback for each offset. */
  interface Visitor {
    void visit(String topic, int partition, StoredOffset offset);
  }

  private final OffsetMap committed = new OffsetMap();
  private final String groupId;

  /** Allocated on the first write. */
  private Map<Long, OffsetMap> pending = Collections.emptyMap();

  GroupOffsets(String groupId) {
    this.groupId = groupId;
  }

  /** Returns the estimated heap usage of all offsets, committed and pending. */
  long sizeBytes() {
    long bytes = committed.sizeBytes;
    for (OffsetMap its : pending.values()) {
      bytes += GroupSize.TRANSACTION_BYTES + its.sizeBytes;
    }
    return bytes;
  }

  /** Returns an upper bound on the size that these offsets would add once they are committed. */
  long growth(List<GroupCommand.OffsetToCommit> offsets) {
    return committed.growth(offsets);
  }

  /** Returns an upper bound on the size that these offsets would add while they are pending. */
  long pendingGrowth(long producerId, List<GroupCommand.OffsetToCommit> offsets) {
    OffsetMap its = pending.get(producerId);
    return its == null
        ? GroupSize.TRANSACTION_BYTES + new OffsetMap().growth(offsets)
        : its.growth(offsets);
  }

  void store(long order, String topic, int partition, StoredOffset offset) {
    committed.put(topic, partition, new OrderedOffset(order, offset));
  }

  /** Stores a pending offset; {@link #complete} commits or drops it. */
  void storePending(long order, long producerId, String topic, int partition, StoredOffset offset) {
    if (pending.isEmpty()) {
      pending = new HashMap<>(2);
    }
    pending
        .computeIfAbsent(producerId, _ -> new OffsetMap())
        .put(topic, partition, new OrderedOffset(order, offset));
  }

  /** Ends the producer's transaction: commits its pending offsets, or drops them. */
  void complete(long producerId, boolean commit) {
    OffsetMap its = pending.remove(producerId);
    if (its != null && commit) {
      its.topics.forEach((topic, partitions) ->
          partitions.forEach((p, placed) -> committed.putIfLater(topic, p, placed)));
    }
  }

  void forget(String topic, int partition) {
    committed.remove(topic, partition);
    pending.values().forEach(its -> its.remove(topic, partition));
    pending.values().removeIf(its -> its.topics.isEmpty());
  }

  Optional<StoredOffset> get(String topic, int partition) {
    return committed.get(topic, partition).map(OrderedOffset::offset);
  }

  /** Returns whether the partition has an offset, committed or pending. */
  boolean has(String topic, int partition) {
    return get(topic, partition).isPresent() || hasPending(topic, partition);
  }

  /** Returns whether an open transaction may change this partition's offset. */
  boolean hasPending(String topic, int partition) {
    return pending.values().stream().anyMatch(its -> its.get(topic, partition).isPresent());
  }

  /** Returns whether there is no offset, committed or pending. */
  boolean isEmpty() {
    return committed.topics.isEmpty() && pending.isEmpty();
  }

  /** Visits the committed offsets, by topic and partition. */
  void forEach(Visitor visitor) {
    committed.forEach(visitor);
  }

  /**
   * Visits each partition that has an offset once, with the committed offset if there is one and a
   * pending offset otherwise.
   */
  void forEachPartition(Visitor visitor) {
    var all = new OffsetMap();
    pending
        .values()
        .forEach(its ->
            its.topics.forEach((topic, partitions) ->
                partitions.forEach((p, placed) -> all.put(topic, p, placed))));
    committed.topics.forEach(
        (topic, partitions) -> partitions.forEach((p, placed) -> all.put(topic, p, placed)));
    all.forEach(visitor);
  }
}
