package io.dure.operations;

import io.dure.base.NodeId;
import io.dure.metadata.ClusterImage;
import io.dure.rpc.ConsoleRequest.Sizes;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import io.dure.text.Bytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The topics that take the most space on one broker, with their sizes in bytes, largest first. */
record LargestTopics(List<Map.Entry<String, Long>> topics) {
  private static final int MAX_TOPICS = 3;
  private static final int MAX_PARTITIONS_PER_REQUEST = 2_000;

  /**
   * Measures a broker's replicas. Blocks, and returns empty if it does not respond or has no data.
   */
  static Optional<LargestTopics> read(NodeView node, ClusterImage image, NodeId broker) {
    List<TopicPartition> hosted =
        image.topics().stream()
            .flatMap(topic ->
                topic.partitions().stream()
                    .filter(it -> it.hasMember(broker))
                    .map(it -> new TopicPartition(topic.name(), it.id().index())))
            .toList();
    Map<String, Long> bytes = new HashMap<>();
    for (int i = 0; i < hosted.size(); i += MAX_PARTITIONS_PER_REQUEST) {
      var batch = hosted.subList(i, Math.min(hosted.size(), i + MAX_PARTITIONS_PER_REQUEST));
      Optional<Sizes.Response> sizes = node.request(broker, new Sizes(List.copyOf(batch)));
      if (sizes.isEmpty()) {
        return Optional.empty();
      }
      sizes.get().bytes().forEach((it, size) -> bytes.merge(it.topic(), size, Long::sum));
    }
    List<Map.Entry<String, Long>> largest =
        bytes.entrySet().stream()
            .filter(it -> it.getValue() > 0)
            .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
            .limit(MAX_TOPICS)
            .toList();
    return largest.isEmpty() ? Optional.empty() : Optional.of(new LargestTopics(largest));
  }

  /** Lists the topics. A hidden one keeps its place, so that no other appears to be the largest. */
  String text(Predicate<String> showsTopic) {
    return topics.stream()
        .map(it ->
            showsTopic.test(it.getKey())
                ? it.getKey() + " (" + Bytes.text(it.getValue()) + ")"
                : "…")
        .collect(Collectors.joining(", "));
  }
}
