package io.dure.metadata;

import io.dure.base.Check;
import io.dure.base.PartitionId;
import io.dure.base.SortedTree;
import io.dure.base.TopicId;
import io.dure.security.Acl;
import io.dure.security.AclSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.ToIntFunction;

/** Applies one batch of records to a {@link MirrorsImage}, for {@link ImageBuilder}. */
final class MirrorsBuilder {
  /** A request is retried for much less time than it takes to delete this many mirrors. */
  private static final int MAX_RETIRED_IDS = 64;

  private SortedTree<String, MirrorImage> byName;
  private SortedTree<TopicId, MirroredTopic> topics;
  private SortedTree<PartitionId, MirroredPartition> partitions;
  private final Map<UUID, AclSet> acls;
  private final List<UUID> retiredIds;
  private Optional<ProducerIdRange> producerIds;

  MirrorsBuilder(MirrorsImage base) {
    byName = base.byName();
    topics = base.topics();
    partitions = base.partitions();
    acls = new HashMap<>(base.acls());
    retiredIds = new ArrayList<>(base.retiredIds());
    producerIds = base.producerIds();
  }

  /**
   * Applies a record.
   *
   * @param partitionCount returns the number of partitions of a live or retained topic, or else 0
   */
  void apply(MetadataRecord.OfMirror record, ToIntFunction<TopicId> partitionCount) {
    switch (record) {
      case MetadataRecord.MirrorChanged r -> byName = byName.with(r.mirror().name(), r.mirror());
      case MetadataRecord.MirrorRemoved r -> remove(r.name(), partitionCount);
      case MetadataRecord.MirrorIdRetired r -> {
        retiredIds.add(r.mirror());
        if (retiredIds.size() > MAX_RETIRED_IDS) {
          retiredIds.removeFirst();
        }
      }
      case MetadataRecord.MirroredTopicChanged r -> topics = topics.with(r.topic().id(), r.topic());
      case MetadataRecord.MirroredTopicRemoved r -> topics = topics.without(r.topic());
      case MetadataRecord.MirroredPartitionChanged r ->
          partitions = partitions.with(r.partition(), r.state());
      case MetadataRecord.MirroredAclChanged r -> {
        AclSet owned = acls.getOrDefault(r.mirror(), AclSet.EMPTY);
        acls.put(r.mirror(), r.owned() ? owned.with(r.acl()) : owned.without(r.acl()));
      }
      case MetadataRecord.ProducerIdRangeSet r -> producerIds = Optional.of(r.range());
    }
  }

  private void remove(String name, ToIntFunction<TopicId> partitionCount) {
    Check.that(byName.get(name).isPresent(), "mirror %s does not exist", name);
    UUID id = byName.get(name).orElseThrow().id();
    byName = byName.without(name);
    acls.remove(id);
    for (MirroredTopic topic : topics.values()) {
      if (topic.mirror().equals(id)) {
        int count = partitionCount.applyAsInt(topic.id());
        removePartitions(topic.id(), count);
        if (count == 0) {
          topics = topics.without(topic.id());
        }
      }
    }
  }

  /** Drops the states of the topic's partitions, and its entry if its mirror is gone as well. */
  void onErased(TopicImage erased) {
    removePartitions(erased.id(), erased.partitions().size());
    UUID mirror = topics.get(erased.id()).orElseThrow().mirror();
    if (byName.values().stream().noneMatch(it -> it.id().equals(mirror))) {
      topics = topics.without(erased.id());
    }
  }

  private void removePartitions(TopicId topic, int count) {
    for (int i = 0; i < count; i++) {
      partitions = partitions.without(new PartitionId(topic, i));
    }
  }

  boolean contains(TopicId topic) {
    return topics.get(topic).isPresent();
  }

  /**
   * Ends the ownership of the ACL, so that no mirror deletes it if an operator creates it again.
   */
  void onDeleted(Acl acl) {
    acls.replaceAll((_, owned) -> owned.without(acl));
  }

  MirrorsImage finish() {
    return new MirrorsImage(
        byName, topics, partitions, Map.copyOf(acls), List.copyOf(retiredIds), producerIds);
  }
}
