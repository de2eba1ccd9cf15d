package io.dure.group.share;

import io.dure.base.TopicId;
import io.dure.metadata.ClusterImage;
import java.util.Collection;
import java.util.List;
import java.util.stream.IntStream;

/** A topic, all of whose partitions are assigned to each member that subscribes to it. */
public record AssignedTopic(TopicId id, String name, int partitionCount) {
  /** Returns the topics with these names that exist. */
  static List<AssignedTopic> of(Collection<String> names, ClusterImage image) {
    return names.stream()
        .flatMap(name -> image.topic(name).stream())
        .map(topic -> new AssignedTopic(topic.id(), topic.name(), topic.partitions().size()))
        .toList();
  }

  /** Returns a hash that changes when a topic is created, deleted, recreated or extended. */
  static long hash(List<AssignedTopic> topics) {
    long hash = 0;
    for (AssignedTopic topic : topics) {
      hash = mix(hash, topic.id.value().getMostSignificantBits());
      hash = mix(hash, topic.id.value().getLeastSignificantBits());
      hash = mix(hash, topic.partitionCount);
    }
    return hash;
  }

  private static long mix(long hash, long value) {
    long product = (hash + value + 1) * 0x9e3779b97f4a7c15L;
    return product ^ (product >>> 32);
  }

  public List<Integer> partitions() {
    return IntStream.range(0, partitionCount).boxed().toList();
  }
}
