package io.dure.metadata;

import io.dure.base.SortedTree;
import io.dure.base.TopicId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The topics of an image by ID, name and storage name. Immutable.
 *
 * @param byId all topics, including the deleted ones
 * @param byName the live topics
 * @param displaced the topics that {@code byName} does not have under their storage name, by
 *     storage name. It is usually empty
 * @param partitions the number of partitions of all topics
 * @param deletedPartitions the number of partitions of the deleted topics
 * @param heapBytes the {@link MetadataSize} of all topics
 */
record TopicIndex(
    SortedTree<TopicId, TopicImage> byId,
    SortedTree<String, TopicImage> byName,
    SortedTree<String, TopicImage> displaced,
    int partitions,
    int deletedPartitions,
    long heapBytes) {
  static final TopicIndex EMPTY =
      new TopicIndex(
          SortedTree.empty(Comparator.comparing(TopicId::value)),
          SortedTree.empty(Comparator.<String>naturalOrder()),
          SortedTree.empty(Comparator.<String>naturalOrder()),
          0,
          0,
          0);

  /**
   * Adds a topic or replaces its earlier state. If its names or its deletion have changed, the
   * earlier state must first be removed with {@link #without}.
   */
  TopicIndex with(TopicImage topic) {
    Optional<TopicImage> earlier = byId.get(topic.id());
    int added = topic.partitions().size() - earlier.map(it -> it.partitions().size()).orElse(0);
    return new TopicIndex(
        byId.with(topic.id(), topic),
        topic.isDeleted() ? byName : byName.with(topic.name(), topic),
        isDisplaced(topic) ? displaced.with(topic.storageName(), topic) : displaced,
        partitions + added,
        deletedPartitions + (topic.isDeleted() ? added : 0),
        heapBytes + MetadataSize.of(topic) - earlier.map(MetadataSize::of).orElse(0L));
  }

  /** Removes a topic, given its state in this index. */
  TopicIndex without(TopicImage topic) {
    int removed = topic.partitions().size();
    return new TopicIndex(
        byId.without(topic.id()),
        topic.isDeleted() ? byName : byName.without(topic.name()),
        isDisplaced(topic) ? displaced.without(topic.storageName()) : displaced,
        partitions - removed,
        deletedPartitions - (topic.isDeleted() ? removed : 0),
        heapBytes - MetadataSize.of(topic));
  }

  private static boolean isDisplaced(TopicImage topic) {
    return topic.isDeleted() || !topic.storageName().equals(topic.name());
  }

  Optional<TopicImage> byStorageName(String storageName) {
    return displaced
        .get(storageName)
        .or(() -> byName.get(storageName).filter(topic -> !isDisplaced(topic)));
  }

  boolean hasDeleted() {
    return byId.size() > byName.size();
  }

  /** Returns the deleted topics, sorted by storage name. */
  List<TopicImage> deleted() {
    return hasDeleted()
        ? displaced.values().stream().filter(TopicImage::isDeleted).toList()
        : List.of();
  }
}
