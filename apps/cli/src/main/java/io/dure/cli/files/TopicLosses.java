package io.dure.cli.files;

import io.dure.cli.client.ClusterView;
import io.dure.cli.client.PartitionStats;
import io.dure.cli.config.RetentionPreview;
import io.dure.cli.terminal.Plural;
import io.dure.cli.topic.TopicGroups;
import io.dure.rpc.AdminRequest.ListDeletedTopics;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** States which records the changes of topics would delete, and whether keys would move. */
final class TopicLosses {
  private static final int MAX_GROUPS = 5;

  private final ClusterState state;
  private final Map<String, Change> changes = new HashMap<>();
  private final Map<String, List<AlterConfigOp>> settings = new HashMap<>();
  private final Map<String, Change> created = new HashMap<>();
  private final Set<String> deleted = new HashSet<>();

  /** Whether each topic that gains partitions is compacted. */
  private final Map<String, Boolean> grown = new HashMap<>();

  TopicLosses(ClusterState state) {
    this.state = state;
  }

  void ofSettings(Change change, List<AlterConfigOp> operations) {
    changes.put(change.name, change);
    settings.put(change.name, operations);
  }

  void ofNewPartitions(Change change, boolean isCompacted) {
    changes.put(change.name, change);
    grown.put(change.name, isCompacted);
  }

  void ofCreation(Change change) {
    created.put(change.name, change);
  }

  void ofDeletion(Change change) {
    changes.put(change.name, change);
    deleted.add(change.name);
  }

  /** Adds the consequences to the changes. */
  void estimate() throws ExecutionException, InterruptedException {
    if (!created.isEmpty()) {
      addRestorable();
    }
    RetentionPreview.Estimate retention =
        RetentionPreview.ofTopics(state.admin, settings, state.cluster);
    var lost = new HashMap<String, Long>();
    var ends = new HashMap<>(retention.ends());
    retention
        .losses()
        .forEach((topic, loss) -> {
          RetentionPreview.effects(loss).forEach(change(topic)::loses);
          lost.put(topic, loss.deleted() + loss.compacted());
        });
    count(ends)
        .forEach((topic, count) -> {
          if (count.equals(Optional.of(0L))) {
            return;
          }
          String records =
              count
                  .map(it -> "about " + Plural.count(it, "record"))
                  .orElse("an unknown number of records");
          if (deleted.contains(topic)) {
            change(topic)
                .loses(
                    "deletes "
                        + records
                        + "; topic restore can undo this within restore.window.ms");
            lost.put(topic, count.orElse(Long.MAX_VALUE));
          } else {
            change(topic)
                .loses(
                    "moves most keys to other partitions, so new records lose their order with "
                        + records
                        + (grown.getOrDefault(topic, false)
                            ? ", and compaction keeps the old values"
                            : ""));
          }
        });
    if (!lost.isEmpty()) {
      addReaders(lost, ends);
    }
  }

  /** An empty topic would hide an accidental deletion until the restore window has ended. */
  private void addRestorable() throws ExecutionException, InterruptedException {
    try {
      state
          .cluster
          .connection()
          .dureAdmin()
          .call(new ListDeletedTopics(Optional.empty()))
          .topics()
          .stream()
          .map(it -> it.name())
          .distinct()
          .filter(created::containsKey)
          .forEach(name ->
              Objects.requireNonNull(created.get(name))
                  .loses(
                      "replaces a deleted topic with an empty one; to get its records back, run "
                          + state.cluster.command("topic restore " + name)));
    } catch (UnsupportedVersionException _) {
      // Apache Kafka keeps no deleted topics.
    }
  }

  /** Counts the records of the topics that grow or are deleted, and adds the ends of the latter. */
  private Map<String, Optional<Long>> count(Map<TopicPartition, Long> ends)
      throws ExecutionException, InterruptedException {
    var topics = new HashSet<>(deleted);
    topics.addAll(grown.keySet());
    List<ClusterView.Partition> partitions = ClusterView.partitions(state.admin, topics);
    var stats = PartitionStats.read(state.admin, partitions, _ -> 0, state.cluster.timeoutMs);
    var counts = new HashMap<String, Optional<Long>>();
    for (ClusterView.Partition each : partitions) {
      PartitionStats now = stats.getOrDefault(each.topicPartition(), PartitionStats.UNKNOWN);
      counts.merge(each.topic(), now.records(), (a, b) -> a.flatMap(sum -> b.map(it -> sum + it)));
      if (deleted.contains(each.topic())) {
        now.end().ifPresent(end -> ends.put(each.topicPartition(), end));
      }
    }
    return counts;
  }

  /** A group's lag behind the end of the lost records is the number that it has not read. */
  private void addReaders(Map<String, Long> lost, Map<TopicPartition, Long> ends)
      throws InterruptedException {
    int timeoutMs = state.cluster.timeoutMs;
    var stats = PartitionStats.ranges(state.admin, ends.keySet());
    stats.replaceAll((partition, it) ->
        new PartitionStats(
            it.start(),
            Optional.ofNullable(ends.get(partition)),
            Optional.empty(),
            Optional.empty()));
    Collection<GroupListing> listed = TopicGroups.list(state.admin, timeoutMs);
    TopicGroups groups = TopicGroups.read(state.admin, listed, stats, timeoutMs);
    TopicGroups queues = TopicGroups.readQueues(state.admin, listed, timeoutMs);
    lost.forEach((topic, count) -> {
      addUnread(topic, "group %s has not read %d of the lost records", groups.of(topic), count);
      if (deleted.contains(topic)) {
        addUnread(
            topic, "queue %s has not finished %d of the lost records", queues.of(topic), count);
      }
    });
  }

  private void addUnread(String topic, String sentence, List<TopicGroups.Group> groups, long lost) {
    List<TopicGroups.Group> behind =
        groups.stream().filter(it -> Math.min(lost, it.lag().orElse(0L)) > 0).toList();
    behind.stream()
        .limit(MAX_GROUPS)
        .forEach(it ->
            change(topic)
                .loses(sentence.formatted(it.id(), Math.min(lost, it.lag().orElseThrow()))));
    if (behind.size() > MAX_GROUPS) {
      change(topic).loses("and " + (behind.size() - MAX_GROUPS) + " more");
    }
  }

  private Change change(String topic) {
    return Objects.requireNonNull(changes.get(topic));
  }
}
