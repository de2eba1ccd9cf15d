package io.dure.mirror.coordinator;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MirrorImage;
import io.dure.metadata.MirroredPartition;
import io.dure.metadata.MirroredTopic;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.mirror.core.MirrorSelection;
import io.dure.mirror.source.SourcePartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The topics of a mirror in one image.
 *
 * @param readOnly the topics that are being copied, sorted by name
 * @param switched the topics that have become writable, sorted by name. They may have been deleted
 */
record MirrorTopics(
    ClusterImage image,
    MirrorImage mirror,
    Map<String, MirroredTopic> readOnly,
    Map<String, MirroredTopic> switched) {

  /**
   * A partition of a read-only topic.
   *
   * @param switching whether the promotion or failover in progress covers it
   */
  record Partition(
      SourcePartition source,
      PartitionId id,
      Optional<NodeId> leader,
      MirroredPartition state,
      boolean switching) {}

  static MirrorTopics of(ClusterImage image, MirrorImage mirror) {
    return of(image, mirror, image.mirrors().topicsOf(mirror));
  }

  /** Returns the selected topics that any mirror has created from this mirror's source. */
  static MirrorTopics ofSource(ClusterImage image, MirrorImage mirror, MirrorSelection selection) {
    List<MirroredTopic> topics =
        image.mirrors().all().stream()
            .filter(it -> it.sourceClusterId().equals(mirror.sourceClusterId()))
            .flatMap(it -> image.mirrors().topicsOf(it).stream())
            .filter(
                it -> selection.copiesTopic(it.name(), false) && image.topic(it.id()).isPresent())
            .toList();
    return of(image, mirror, topics);
  }

  private static MirrorTopics of(
      ClusterImage image, MirrorImage mirror, List<MirroredTopic> topics) {
    Map<String, MirroredTopic> readOnly = new TreeMap<>();
    Map<String, MirroredTopic> switched = new TreeMap<>();
    for (MirroredTopic topic : topics) {
      if (topic.phase().isWritable()) {
        switched.put(topic.name(), topic);
      } else if (image.topic(topic.id()).isPresent()) {
        readOnly.put(topic.name(), topic);
      }
    }
    return new MirrorTopics(image, mirror, readOnly, switched);
  }

  /** Returns whether the mirror has created a topic with this name. */
  boolean contains(String name) {
    return readOnly.containsKey(name) || switched.containsKey(name);
  }

  /** Returns the copy of a read-only topic. */
  TopicImage local(MirroredTopic topic) {
    return image.topic(topic.id()).orElseThrow();
  }

  /** Returns the partitions of the read-only topics. */
  List<Partition> partitions() {
    List<Partition> partitions = new ArrayList<>();
    for (MirroredTopic topic : readOnly.values()) {
      for (PartitionImage partition : local(topic).partitions()) {
        partitions.add(
            new Partition(
                new SourcePartition(topic.name(), partition.id().index()),
                partition.id(),
                partition.leader(),
                image.mirrors().partition(partition.id()),
                topic.phase().isSwitching()));
      }
    }
    return partitions;
  }

  List<Partition> switchingPartitions() {
    return partitions().stream().filter(Partition::switching).toList();
  }
}
