package io.dure.group.share;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.rpc.ShareRequest.DeliveryState;
import io.dure.rpc.ShareSummary;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The durable state of a share group. Only {@link #apply} changes it. */
final class ShareGroup {
  /** The epoch of a group that never had a member, as in Kafka. */
  static final int INITIAL_EPOCH = 1;

  static final Comparator<PartitionId> PARTITION_ORDER =
      Comparator.comparing((PartitionId id) -> id.topic().value())
          .thenComparingInt(PartitionId::index);

  private final String id;
  private final Map<String, ShareMember> members = new TreeMap<>();

  /** The number of members that subscribe to each topic. */
  private final Map<String, Integer> subscribers = new TreeMap<>();

  private final NavigableMap<PartitionId, StoredPartition> partitions =
      new TreeMap<>(PARTITION_ORDER);

  /** Empty during the replay of a compacted log, in which this record need not be the first. */
  private Optional<ShareRecord.GroupStored> stored = Optional.empty();

  private long contentBytes;
  private long pagesBytes;

  ShareGroup(String id) {
    this.id = id;
  }

  String id() {
    return id;
  }

  int epoch() {
    return stored.map(ShareRecord.GroupStored::epoch).orElse(INITIAL_EPOCH);
  }

  long topicsHash() {
    return stored.map(ShareRecord.GroupStored::topicsHash).orElse(0L);
  }

  /** Returns Kafka's name for the state of the group. */
  String stateName() {
    return isEmpty() ? "Empty" : "Stable";
  }

  boolean isEmpty() {
    return members.isEmpty();
  }

  Collection<ShareMember> members() {
    return members.values();
  }

  Optional<ShareMember> member(String memberId) {
    return Optional.ofNullable(members.get(memberId));
  }

  Set<String> subscribedTopics() {
    return subscribers.keySet();
  }

  Optional<StoredPartition> partition(PartitionId partition) {
    return Optional.ofNullable(partitions.get(partition));
  }

  Optional<StateHeader> firstHeaderOf(TopicId topic) {
    var first = new PartitionId(topic, 0);
    var last = new PartitionId(topic, Integer.MAX_VALUE);
    for (StoredPartition partition : partitions.subMap(first, true, last, true).values()) {
      if (partition.header().isPresent()) {
        return partition.header();
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the state of a partition that was added after the group started on its topic, until
   * state is stored for it. All records of such a partition are new to the group.
   */
  Optional<ShareSummary> implicitSummary(PartitionId partition) {
    return firstHeaderOf(partition.topic())
        .filter(
            it -> partition.index() >= it.initialPartitions() && !partitions.containsKey(partition))
        .map(_ -> ShareSummary.at(0));
  }

  /** Returns the state of a partition as it leaves its topic for another. */
  DeliveryState export(PartitionId id) {
    return partition(id)
        .map(StoredPartition::state)
        .orElseGet(() -> new DeliveryState(implicitSummary(id), List.of(), List.of()))
        .leaving(id.topic());
  }

  List<PartitionId> storedPartitions() {
    return List.copyOf(partitions.keySet());
  }

  /** Returns the heap usage, or 0 if no record of the group remains. */
  long sizeBytes() {
    return stored.isEmpty() && contentBytes == 0 ? 0 : ShareSize.ofGroup(id) + contentBytes;
  }

  /** Returns the part of the heap usage that grows with the pending records. */
  long pagesBytes() {
    return pagesBytes;
  }

  void apply(ShareRecord record) {
    switch (record) {
      case ShareRecord.GroupStored r -> stored = Optional.of(r);
      case ShareRecord.GroupForgotten _ -> stored = Optional.empty();
      case ShareRecord.MemberStored r -> {
        remove(r.member().id());
        add(r.member());
      }
      case ShareRecord.MemberForgotten r -> remove(r.memberId());
      case ShareRecord.HeaderStored r ->
          change(r.partition(), it -> it.setHeader(Optional.of(r.header())));
      case ShareRecord.HeaderForgotten r ->
          change(r.partition(), it -> it.setHeader(Optional.empty()));
      case ShareRecord.PageStored r -> change(r.partition(), it -> it.put(r.page()));
      case ShareRecord.PageForgotten r -> change(r.partition(), it -> it.remove(r.from()));
    }
  }

  private void add(ShareMember member) {
    members.put(member.id(), member);
    member.topics().forEach(topic -> subscribers.merge(topic, 1, Integer::sum));
    contentBytes += ShareSize.ofMember(id, member);
  }

  private void remove(String memberId) {
    ShareMember member = members.remove(memberId);
    if (member != null) {
      for (String topic : member.topics()) {
        subscribers.merge(topic, -1, Integer::sum);
        subscribers.remove(topic, 0);
      }
      contentBytes -= ShareSize.ofMember(id, member);
    }
  }

  private void change(PartitionId key, Consumer<StoredPartition> change) {
    StoredPartition partition = partitions.computeIfAbsent(key, _ -> new StoredPartition(id));
    contentBytes -= sizeOf(partition);
    pagesBytes -= ShareSize.beyondFirstPage(id, partition.pagesBytes());
    change.accept(partition);
    pagesBytes += ShareSize.beyondFirstPage(id, partition.pagesBytes());
    contentBytes += sizeOf(partition);
    if (partition.isUnused()) {
      partitions.remove(key);
    }
  }

  private long sizeOf(StoredPartition partition) {
    return partition.isUnused()
        ? 0
        : ShareSize.ofPartition(id, partition.pagesBytes()) + partition.earlierTopicsBytes();
  }
}
