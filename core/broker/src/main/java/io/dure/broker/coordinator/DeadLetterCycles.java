package io.dure.broker.coordinator;

import io.dure.base.PartitionId;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.CompletionCounter;
import io.dure.broker.request.InternalTopics;
import io.dure.config.ShareGroupKeys;
import io.dure.config.TopicKeys;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ConfigResource;
import io.dure.rpc.ShareRequest.ListSummaries;
import io.dure.runtime.loop.Loop;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * One search for a path on which a share group would receive its own dead letters. It goes from the
 * group's topics to the groups that write dead letters to them, and so on. It misses concurrent
 * changes and groups without a coordinator, so leaders also end cycles. Confined to one event loop.
 */
public final class DeadLetterCycles {
  private static final long TIMEOUT_MS = 2_000;

  private final Cluster cluster;
  private final ClusterImage image;
  private final Loop loop;
  private final String groupId;
  private final String target;
  private final CompletionCounter pending;
  private final Set<String> visited = new HashSet<>();
  private Optional<String> rejection = Optional.empty();

  private DeadLetterCycles(
      Cluster cluster, Loop loop, String groupId, String target, Consumer<Optional<String>> done) {
    this.cluster = cluster;
    this.image = cluster.image();
    this.loop = loop;
    this.groupId = groupId;
    this.target = target;
    this.pending = new CompletionCounter(() -> done.accept(rejection));
  }

  /** Finds out why the group cannot read the topics. Calls {@code done} on the calling loop. */
  public static void ofTopics(
      Cluster cluster,
      Loop loop,
      String groupId,
      Collection<String> topics,
      Consumer<Optional<String>> done) {
    var search =
        new DeadLetterCycles(cluster, loop, groupId, targetOf(cluster.image(), groupId), done);
    if (!search.target.isEmpty()) {
      topics.forEach(search::visit);
    }
    search.pending.close();
  }

  /** Finds out why the group cannot have the dead-letter topic. */
  public static void ofTarget(
      Cluster cluster, Loop loop, String groupId, String target, Consumer<Optional<String>> done) {
    var search = new DeadLetterCycles(cluster, loop, groupId, target, done);
    search.visitTopicsOf(groupId);
    search.pending.close();
  }

  private static String targetOf(ClusterImage image, String groupId) {
    return ShareGroupKeys.DEAD_LETTER_TOPIC.get(image.configs().of(ConfigResource.group(groupId)));
  }

  private void visit(String topic) {
    if (topic.equals(target)) {
      rejection =
          Optional.of(
              ("The share group would receive its own dead letters from '%s', directly or through"
                      + " other groups. Choose another dead-letter topic, or do not read this one.")
                  .formatted(target));
    } else if (image
            .topic(topic)
            .filter(it -> TopicKeys.DEAD_LETTER_QUEUE.get(it.configs()))
            .isPresent()
        && visited.add(topic)) {
      image.configs().names(ConfigResource.Kind.GROUP).stream()
          .filter(it -> !it.equals(groupId) && targetOf(image, it).equals(topic))
          .forEach(this::visitTopicsOf);
    }
  }

  private void visitTopicsOf(String group) {
    Coordinators.partitionFor(image, InternalTopics.OFFSETS, group)
        .flatMap(cluster::leaderForClients)
        .ifPresent(coordinator -> {
          pending.open();
          long deadlineMs = cluster.nowMs() + TIMEOUT_MS;
          cluster
              .requests()
              .request(
                  coordinator.leader(), new ListSummaries(group), deadlineMs, loop, this::onTopics);
        });
  }

  private void onTopics(Optional<ListSummaries.Response> response) {
    response.stream()
        .flatMap(it -> it.partitions().keySet().stream())
        .map(PartitionId::topic)
        .distinct()
        .flatMap(id -> image.topic(id).stream())
        .forEach(topic -> visit(topic.name()));
    pending.close();
  }
}
