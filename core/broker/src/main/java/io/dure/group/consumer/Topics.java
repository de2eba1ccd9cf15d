package io.dure.group.consumer;

import io.dure.base.Identity;
import io.dure.base.NodeId;
import io.dure.base.TopicId;
import io.dure.group.member.Hashes;
import io.dure.group.member.PartitionSet;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The cluster's topics, their partitions, and the racks of their replicas. */
public final class Topics {
  private final ClusterImage image;

  /** The cached result of {@link #createdSince}, which most groups request. */
  private Optional<Created> created = Optional.empty();

  private record Created(ClusterImage since, List<TopicImage> topics) {}

  public Topics(ClusterImage image) {
    this.image = image;
  }

  Optional<TopicImage> named(String name) {
    return image.topic(name);
  }

  Optional<TopicImage> of(TopicId id) {
    return image.topic(id);
  }

  public Optional<String> nameOf(TopicId id) {
    return image.topic(id).map(TopicImage::name);
  }

  /** Returns the partitions whose topic was deleted and that are therefore no longer consumed. */
  PartitionSet<TopicId> deleted(PartitionSet<TopicId> partitions) {
    var deleted = new PartitionSet.Builder<TopicId>();
    partitions.forEach((topic, partition) -> {
      if (of(topic).isEmpty()) {
        deleted.add(topic, partition);
      }
    });
    return deleted.build();
  }

  Collection<TopicImage> all() {
    return image.topics();
  }

  /** Returns the topics that are not in the earlier image, or were restored under another name. */
  List<TopicImage> createdSince(ClusterImage earlier) {
    if (created.isEmpty() || !Identity.same(created.get().since(), earlier)) {
      List<TopicImage> topics =
          image.changedSince(earlier).changedTopics().stream()
              .filter(topic ->
                  earlier.topic(topic.id()).filter(it -> it.name().equals(topic.name())).isEmpty())
              .toList();
      created = Optional.of(new Created(earlier, topics));
    }
    return created.get().topics();
  }

  long imageEnd() {
    return image.endOffset();
  }

  ClusterImage image() {
    return image;
  }

  /** Returns the racks of the brokers that host a replica of the partition. */
  Set<String> racks(PartitionImage partition) {
    Set<String> racks = new TreeSet<>();
    for (NodeId node : partition.replicas()) {
      image.broker(node).flatMap(BrokerImage::rack).ifPresent(racks::add);
    }
    return racks;
  }

  /**
   * Returns a hash of the given topics. It changes when a topic is created, deleted, recreated,
   * gains partitions or moves to other racks.
   */
  public long hash(Set<String> names) {
    return hash(names.stream().flatMap(name -> named(name).stream()).toList());
  }

  long hash(List<TopicImage> topics) {
    return topics.stream().mapToLong(topic -> Hashes.mixed(hashOf(topic))).sum();
  }

  private long hashOf(TopicImage topic) {
    long hash = topic.id().value().getMostSignificantBits();
    hash = Hashes.mixed(hash ^ topic.id().value().getLeastSignificantBits());
    hash = Hashes.mixed(hash + topic.partitions().size());
    for (PartitionImage partition : topic.partitions()) {
      hash = Hashes.mixed(hash + racks(partition).hashCode());
    }
    return hash;
  }
}
