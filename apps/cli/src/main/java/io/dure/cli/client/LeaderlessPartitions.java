package io.dure.cli.client;

import static io.dure.text.ProgramName.DURE;

import io.dure.cli.terminal.Plural;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;

/** Finds the partitions without a leader, which the timeouts of Kafka's clients do not name. */
final class LeaderlessPartitions {
  private static final int TIMEOUT_MS = 2_000;

  private final Map<String, Object> settings;

  /** A command may report one timeout for each partition or record. */
  private final Map<List<String>, List<String>> foundByTopics = new HashMap<>();

  LeaderlessPartitions(Map<String, Object> settings) {
    this.settings = settings;
  }

  /** Returns an error message, or empty if all partitions have leaders or that is unknown. */
  synchronized Optional<String> describe(List<String> topics) {
    List<String> found =
        topics.isEmpty() ? List.of() : foundByTopics.computeIfAbsent(topics, this::find);
    if (found.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        "the request timed out: %s %s no leader.%nRun %s doctor to find the cause."
            .formatted(
                Plural.shortList("partition", found), found.size() == 1 ? "has" : "have", DURE));
  }

  private List<String> find(List<String> topics) {
    try (Admin admin = Admin.create(settings)) {
      Map<String, TopicDescription> described =
          admin
              .describeTopics(topics, new DescribeTopicsOptions().timeoutMs(TIMEOUT_MS))
              .allTopicNames()
              .toCompletionStage()
              .toCompletableFuture()
              .join();
      return described.values().stream()
          .flatMap(topic ->
              topic.partitions().stream()
                  .filter(it -> it.leader() == null || it.leader().isEmpty())
                  .map(it -> topic.name() + "-" + it.partition()))
          .toList();
    } catch (CompletionException | KafkaException unknown) {
      return List.of();
    }
  }
}
