package io.dure.group;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The offsets of a group: committed offsets, and pending offsets that producers have sent in
 * transactions that are still open. Confined to its shard.
 *
 * <p>For each partition, the commit that is later in the log wins, regardless of which takes effect
 * first. A transaction that ends late therefore does not overwrite a later non-transactional
 * commit, and a log in which compaction has kept only the last record of each partition yields the
 * same state. Deleting a partition's offset also deletes its pending offsets.
 *
 * <p>Topics are identified by their storage names. For the same reason, a record replaces whatever
 * has its key, even the offset of another topic, and a tombstone removes only that.
 */
final class GroupOffsets {
  /**
   * An offset with its position in the log.
   *
   * @param order increases with each record, in log order
   */
  private record OrderedOffset(long order, StoredOffset offset, OffsetSlot slot) {}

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
      return placed == null
          ? 0
          : GroupSize.ofOffset(groupId, placed.offset().metadata())
              + GroupSize.ofSlot(placed.slot());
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

    void remove(String topic, int partition, OffsetSlot slot) {
      Map<Integer, OrderedOffset> ofTopic = topics.get(topic);
      if (ofTopic != null && get(topic, partition).filter(it -> it.slot.equals(slot)).isPresent()) {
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

  /** Includes the topics that have a {@link OffsetSlot.Named} slot. Usually empty. */
  private Set<String> renamed = Collections.emptySet();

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

  void store(long order, GroupRecord.OffsetStored record) {
    committed.put(record.topic(), record.partition(), place(order, record));
  }

  /** Stores a pending offset; {@link #complete} commits or drops it. */
  void storePending(long order, long producerId, GroupRecord.OffsetStored record) {
    OrderedOffset placed = place(order, record);
    if (pending.isEmpty()) {
      pending = new HashMap<>(2);
    }
    pending
        .computeIfAbsent(producerId, _ -> new OffsetMap())
        .put(record.topic(), record.partition(), placed);
  }

  /** Takes the record's slot from any other topic. */
  private OrderedOffset place(long order, GroupRecord.OffsetStored record) {
    String topic = record.topic();
    int partition = record.partition();
    if (!slot(topic, partition).equals(Optional.of(record.slot()))) {
      record.slot().nameInKey(topic).ifPresent(name -> forget(name, partition));
      if (record.slot() instanceof OffsetSlot.Named) {
        renamed = renamed.isEmpty() ? new HashSet<>(2) : renamed;
        renamed.add(topic);
      }
    }
    return new OrderedOffset(order, record.offset(), record.slot());
  }

  /** Ends the producer's transaction: commits its pending offsets, or drops them. */
  void complete(long producerId, boolean commit) {
    OffsetMap its = pending.remove(producerId);
    if (its != null && commit) {
      its.topics.forEach((topic, partitions) ->
          partitions.forEach((p, placed) -> committed.putIfLater(topic, p, placed)));
    }
  }

  /** Removes the offsets that have this topic name in Kafka's key. */
  void forget(String name, int partition) {
    candidates(name).forEach(topic -> remove(topic, partition, OffsetSlot.of(name, topic)));
  }

  /** Removes a partition's offsets if they are in the slot. */
  void remove(String topic, int partition, OffsetSlot slot) {
    committed.remove(topic, partition, slot);
    pending.values().forEach(its -> its.remove(topic, partition, slot));
    pending.values().removeIf(its -> its.topics.isEmpty());
    if (renamed.contains(topic) && maps().noneMatch(its -> its.topics.containsKey(topic))) {
      renamed.remove(topic);
    }
  }

  /** Returns the topics that may have this name in their keys. */
  private List<String> candidates(String name) {
    return Stream.concat(Stream.of(name), renamed.stream()).toList();
  }

  private Stream<OffsetMap> maps() {
    return Stream.concat(Stream.of(committed), pending.values().stream());
  }

  /** Returns the slot of a partition's offsets, committed or pending. */
  Optional<OffsetSlot> slot(String topic, int partition) {
    return committed
        .get(topic, partition)
        .or(() -> maps().flatMap(its -> its.get(topic, partition).stream()).findAny())
        .map(OrderedOffset::slot);
  }

  /** Returns whether another topic has the key that this slot would give the topic. */
  boolean isTakenByOther(OffsetSlot slot, String topic, int partition) {
    Optional<String> name = slot.nameInKey(topic);
    return name.map(this::candidates).orElse(List.of()).stream()
        .filter(other -> !other.equals(topic))
        .anyMatch(other -> slot(other, partition).flatMap(it -> it.nameInKey(other)).equals(name));
  }

  /** Returns the record that deletes the offsets of a partition that {@link #has} some. */
  GroupRecord tombstone(String topic, int partition) {
    return slot(topic, partition)
        .orElseThrow()
        .nameInKey(topic)
        .<GroupRecord>map(name -> new GroupRecord.OffsetForgotten(groupId, name, partition))
        .orElseGet(() -> new GroupRecord.RetainedOffsetForgotten(groupId, topic, partition));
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
