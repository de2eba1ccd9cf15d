package io.dure.metadata;

import io.dure.base.PartitionId;
import io.dure.base.SortedTree;
import io.dure.base.TopicId;
import io.dure.model.CopySeal;
import io.dure.security.AclSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The mirrors of a cluster, and the state of the topics that they have created. Immutable.
 *
 * @param acls the ACLs that each mirror has created, by the mirror's ID
 * @param retiredIds the IDs of the most recently deleted mirrors
 * @param producerIds set together with the first mirror, and never changed
 */
public record MirrorsImage(
    SortedTree<String, MirrorImage> byName,
    SortedTree<TopicId, MirroredTopic> topics,
    SortedTree<PartitionId, MirroredPartition> partitions,
    Map<UUID, AclSet> acls,
    List<UUID> retiredIds,
    Optional<ProducerIdRange> producerIds) {

  static final MirrorsImage EMPTY =
      new MirrorsImage(
          SortedTree.empty(Comparator.<String>naturalOrder()),
          SortedTree.empty(Comparator.comparing(TopicId::value)),
          SortedTree.empty(
              Comparator.comparing((PartitionId it) -> it.topic().value())
                  .thenComparingInt(PartitionId::index)),
          Map.of(),
          List.of(),
          Optional.empty());

  public Collection<MirrorImage> all() {
    return byName.values();
  }

  public Optional<MirrorImage> mirror(String name) {
    return byName.get(name);
  }

  public Optional<MirrorImage> mirror(UUID id) {
    return all().stream().filter(it -> it.id().equals(id)).findFirst();
  }

  public Optional<MirroredTopic> topic(TopicId id) {
    return topics.get(id);
  }

  /** Returns the topics of a mirror, including those deleted after their switch, in linear time. */
  public List<MirroredTopic> topicsOf(MirrorImage mirror) {
    return topics.values().stream().filter(it -> it.mirror().equals(mirror.id())).toList();
  }

  public MirroredPartition partition(PartitionId id) {
    return partitions.get(id).orElse(MirroredPartition.INITIAL);
  }

  /** Returns the seal after which the log may have records that are not from the source. */
  public Optional<CopySeal> finalSeal(PartitionId id) {
    return topic(id.topic())
        .flatMap(topic ->
            switch (topic.phase()) {
              case FOLLOWING, CATCHING_UP, SEALING -> Optional.empty();
              case FAILING_OVER ->
                  mirror(topic.mirror()).flatMap(it -> partition(id).sealIn(it.step()));
              case PROMOTED, FAILED_OVER -> partition(id).seal();
            });
  }

  /** Returns whether only a mirror may change the topic's records. */
  public boolean isReadOnly(TopicId id) {
    return topics.get(id).filter(it -> !it.phase().isWritable()).isPresent();
  }

  /** Returns the name of the mirror that keeps a topic read-only, if there is one. */
  public Optional<String> ownerOf(TopicId id) {
    return topic(id)
        .filter(_ -> isReadOnly(id))
        .flatMap(it -> mirror(it.mirror()))
        .map(MirrorImage::name);
  }

  /**
   * Returns whether the topic may contain copied batches of another producer with this ID. Such a
   * producer must not write to it, because its batches could be discarded as duplicates.
   */
  public boolean mayClash(TopicId id, long producerId) {
    return producerId >= 0
        && topics.get(id).isPresent()
        && producerIds.filter(range -> range.contains(producerId)).isEmpty();
  }

  /** Returns the ACLs that the mirror has created, and may therefore delete. */
  public AclSet aclsOf(MirrorImage mirror) {
    return acls.getOrDefault(mirror.id(), AclSet.EMPTY);
  }

  /** Appends the records that rebuild this image, given all live and retained topics. */
  void addRecords(List<MetadataRecord> records, TopicIndex index) {
    producerIds.ifPresent(range -> records.add(new MetadataRecord.ProducerIdRangeSet(range)));
    retiredIds.forEach(id -> records.add(new MetadataRecord.MirrorIdRetired(id)));
    for (MirrorImage mirror : all()) {
      records.add(new MetadataRecord.MirrorChanged(mirror));
      aclsOf(mirror)
          .forEach(
              acl -> records.add(new MetadataRecord.MirroredAclChanged(mirror.id(), acl, true)));
    }
    for (MirroredTopic topic : topics.values()) {
      records.add(new MetadataRecord.MirroredTopicChanged(topic));
      for (PartitionImage partition :
          index.byId().get(topic.id()).map(TopicImage::partitions).orElse(List.of())) {
        partitions
            .get(partition.id())
            .ifPresent(state ->
                records.add(new MetadataRecord.MirroredPartitionChanged(partition.id(), state)));
      }
    }
  }
}
