package io.dure.operations;

import io.dure.base.NodeId;
import io.dure.doctor.Finding;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.VotingSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Finds the leaderless partitions in which so many replicas have failed that no election can
 * succeed, even if every offline broker returns. Such replicas have no leader to recover from.
 */
final class LostReplicas {
  private static final int MAX_NAMES = 5;

  /** The directories of the failed replicas that are not lost, by broker. */
  private final Map<NodeId, Set<String>> failed = new HashMap<>();

  private final List<String> partitions = new ArrayList<>();
  private final Set<NodeId> brokers = new TreeSet<>();

  LostReplicas(Survey survey, List<TopicImage> topics) {
    survey
        .nodes()
        .forEach((id, report) -> failed.put(id, new HashSet<>(report.status().failedReplicas())));
    for (TopicImage topic : topics) {
      topic.partitions().stream()
          .filter(it -> it.leader().isEmpty() && it.epoch() >= 0)
          .forEach(it -> examine(topic, it));
    }
  }

  private void examine(TopicImage topic, PartitionImage partition) {
    String directory = topic.storageName() + "-" + partition.id().index();
    Set<NodeId> lost = new HashSet<>();
    for (VotingSet set : partition.votingSets()) {
      List<NodeId> excluded =
          set.voters().stream().filter(it -> failedOn(it).contains(directory)).toList();
      if (set.voters().size() - excluded.size() < set.requiredResponses()) {
        lost.addAll(excluded);
      }
    }
    if (!lost.isEmpty()) {
      partitions.add(topic.name() + "-" + partition.id().index());
      brokers.addAll(lost);
      lost.forEach(it -> failedOn(it).remove(directory));
    }
  }

  private Set<String> failedOn(NodeId broker) {
    return failed.computeIfAbsent(broker, _ -> new HashSet<>());
  }

  /** Returns the directories of a broker's failed replicas that the finding does not cover. */
  List<String> otherFailures(NodeId broker) {
    return failedOn(broker).stream().sorted().toList();
  }

  Set<String> partitions() {
    return Set.copyOf(partitions);
  }

  Optional<Finding> finding() {
    if (partitions.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        Finding.of(
            Finding.Code.REPLICAS_LOST,
            Finding.Severity.HIGH,
            "count",
            String.valueOf(partitions.size()),
            "partitions",
            partitions.stream().limit(MAX_NAMES).collect(Collectors.joining(", "))
                + (partitions.size() > MAX_NAMES ? ", …" : ""),
            "brokers",
            brokers.stream()
                .map(it -> String.valueOf(it.value()))
                .collect(Collectors.joining(", "))));
  }
}
