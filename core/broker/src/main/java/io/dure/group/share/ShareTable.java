package io.dure.group.share;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.memory.MemoryBudget;
import io.dure.rpc.MirrorRequest.LocalGroup;
import io.dure.rpc.MirrorRequest.LocalOffset;
import io.dure.rpc.ShareKey;
import io.dure.rpc.ShareRequest.DeliveryState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.ToIntFunction;

/** The share groups of a shard, and their memory accounting. */
public final class ShareTable {
  private final Map<String, ShareGroup> groups = new TreeMap<>();
  private final MemoryBudget memory;
  private long pagesBytes;

  public ShareTable(MemoryBudget memory) {
    this.memory = memory;
  }

  /** Applies a record: once when it is produced, and again on every replay. */
  public void apply(ShareRecord record) {
    ShareGroup group = groups.computeIfAbsent(record.groupId(), ShareGroup::new);
    long before = group.sizeBytes();
    pagesBytes -= group.pagesBytes();
    group.apply(record);
    pagesBytes += group.pagesBytes();
    long after = group.sizeBytes();
    memory.add(record.groupId(), after - before);
    if (after == 0) {
      groups.remove(record.groupId());
    }
  }

  public boolean contains(String groupId) {
    return groups.containsKey(groupId);
  }

  /** Returns the topics to which the members of a group subscribe. */
  public Set<String> subscribedTopics(String groupId) {
    return find(groupId).map(ShareGroup::subscribedTopics).orElse(Set.of());
  }

  /**
   * Visits the topic of each partition for which a group has state, and whether that state is an
   * unused copy, or an unused reset, which is how a copied start offset is stored.
   */
  public void forEachTopic(String groupId, BiConsumer<TopicId, Boolean> visitor) {
    for (PartitionId id : find(groupId).map(ShareGroup::storedPartitions).orElse(List.of())) {
      Optional<StateHeader> header =
          find(new ShareKey(groupId, id)).flatMap(StoredPartition::header);
      visitor.accept(
          id.topic(), header.filter(it -> it.owner().isEmpty() || it.isCopy()).isPresent());
    }
  }

  /** Returns the states of each group, for all partitions of the topics for which it has any. */
  public Map<String, Map<PartitionId, DeliveryState>> export(
      ToIntFunction<TopicId> partitionCount) {
    Map<String, Map<PartitionId, DeliveryState>> all = new TreeMap<>();
    for (ShareGroup group : groups.values()) {
      Map<PartitionId, DeliveryState> states = new LinkedHashMap<>();
      for (TopicId topic :
          group.storedPartitions().stream().map(PartitionId::topic).distinct().toList()) {
        for (int i = 0; i < partitionCount.applyAsInt(topic); i++) {
          var id = new PartitionId(topic, i);
          states.put(id, group.export(id));
        }
      }
      all.put(group.id(), states);
    }
    return all;
  }

  /** Returns the start offsets that each group has for these topics. */
  public List<LocalGroup> localOffsets(Set<TopicId> topics) {
    List<LocalGroup> all = new ArrayList<>();
    for (ShareGroup group : groups.values()) {
      Map<PartitionId, LocalOffset> starts = new LinkedHashMap<>();
      for (PartitionId id : group.storedPartitions()) {
        group
            .partition(id)
            .filter(it -> topics.contains(id.topic()) && it.summary().isPresent())
            .ifPresent(it ->
                starts.put(id, new LocalOffset(it.summary().orElseThrow().start(), it.isCopy())));
      }
      all.add(new LocalGroup(group.id(), true, !group.isEmpty(), starts));
    }
    return all;
  }

  public int size() {
    return groups.size();
  }

  Optional<ShareGroup> find(String groupId) {
    return Optional.ofNullable(groups.get(groupId));
  }

  Optional<StoredPartition> find(ShareKey key) {
    return find(key.groupId()).flatMap(group -> group.partition(key.partition()));
  }

  List<ShareGroup> all() {
    return List.copyOf(groups.values());
  }

  /** Returns the sum of {@link ShareGroup#pagesBytes}. */
  long pagesBytes() {
    return pagesBytes;
  }

  MemoryBudget memory() {
    return memory;
  }
}
