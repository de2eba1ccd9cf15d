package io.dure.share.api;

import static io.dure.broker.operation.Permission.topic;
import static io.dure.security.AclOperation.DESCRIBE;
import static io.dure.share.api.DeniedException.throwIfPresent;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Denial;
import io.dure.broker.request.RequestContext;
import io.dure.metadata.Access;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.backup.RestoredTopic;
import io.dure.model.CopySeal;
import io.dure.rpc.DeadRecords.State;
import io.dure.rpc.ShareKey;
import io.dure.rpc.ShareRequest.ListSummaries;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.partition.api.Partitions.Leadership;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.share.api.RecordLocation.Absent;
import io.dure.share.api.RecordLocation.Found;
import io.dure.text.PrintableText;
import io.dure.wire.WireError;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A share-partition as a client names it.
 *
 * <p>The stored header lists up to 16 earlier IDs of the topic, by which a redrive recognizes the
 * dead letters that were written there. Such a letter refers to this topic only below the end of
 * the restore point or of the mirror's seal, because later offsets are used again. Only the last
 * transfer's end is known. A lookup that does not find the ID under the letter's topic name
 * searches the group's other topics, and returns the name that it has found.
 *
 * @param topicId the ID that a dead letter states. A restored or mirrored topic has a new one, but
 *     the same records and the same state
 */
record RecordTarget(
    Cluster cluster,
    QueueReports reports,
    String groupId,
    String topic,
    int index,
    Optional<String> topicId) {
  /** Finds the leader if the group has state for the partition, which a leader would create. */
  Async<RecordLocation> locate(AclOperation operation, RequestContext context) {
    ClusterImage image = cluster.image();
    throwIfPresent(
        Denial.of(context.access(), operation, ResourceType.GROUP, groupId)
            .or(() -> Denial.of(context.access(), operation, ResourceType.TOPIC, topic))
            .or(() -> QueueReports.disabled(image)));
    Optional<TopicImage> current = image.topic(topic);
    if (current.isEmpty() || index < 0 || index >= current.get().partitions().size()) {
      if (current.isPresent() && !names(current.get().id())) {
        return Async.of(replaced());
      }
      String text = "Partition " + name() + " does not exist.";
      return Async.of(
          new Absent(State.DELETED, new Denial(WireError.UNKNOWN_TOPIC_OR_PARTITION, text)));
    }
    var key = new ShareKey(groupId, new PartitionId(current.get().id(), index));
    return reports.stored(groupId, context.loop()).map(it -> locate(key, it, context.loop()));
  }

  private RecordLocation locate(ShareKey key, ListSummaries.Response stored, Loop loop) {
    PartitionId id = key.partition();
    if (!hasRecords(id, stored)) {
      return replaced();
    }
    if (!isRead(id, stored)) {
      String text = "The share group does not read " + name() + ".";
      return new Absent(State.UNREAD, new Denial(WireError.INVALID_REQUEST, text));
    }
    Optional<Leadership> leader = cluster.leaderForClients(id);
    if (leader.isEmpty()) {
      String text = "Partition " + name() + " has no leader. Try again shortly.";
      throw new DeniedException(new Denial(WireError.LEADER_NOT_AVAILABLE, text));
    }
    long end = names(id.topic()) ? Long.MAX_VALUE : copiedEnd(cluster.image(), id);
    return new Found(topic, key, end, leader.get().leader(), loop);
  }

  /**
   * Returns the offset from which a partition has records of its own, where the topic that it was
   * copied from had others or none. Returns {@link Long#MAX_VALUE} if no such offset is known.
   */
  private static long copiedEnd(ClusterImage image, PartitionId id) {
    List<Long> restored =
        image.backup().restored().get(id.topic()).map(RestoredTopic::ends).orElse(List.of());
    return id.index() < restored.size()
        ? restored.get(id.index())
        : image.mirrors().finalSeal(id).map(CopySeal::end).orElse(Long.MAX_VALUE);
  }

  /** Like {@link #locate}, but also finds a topic that was restored under another name. */
  Async<RecordLocation> follow(RequestContext context) {
    return locate(DESCRIBE, context)
        .then(named ->
            named instanceof Found || topicId.isEmpty()
                ? Async.of(named)
                : reports
                    .stored(groupId, context.loop())
                    .map(stored -> otherName(stored, context.access()))
                    .then(other ->
                        other
                            .map(it ->
                                new RecordTarget(cluster, reports, groupId, it, index, topicId))
                            .map(it -> it.locate(DESCRIBE, context))
                            .orElse(Async.of(named))));
  }

  private Optional<String> otherName(ListSummaries.Response stored, Access access) {
    return stored.partitions().keySet().stream()
        .filter(id -> id.index() == index && isRead(id, stored) && hasRecords(id, stored))
        .flatMap(id -> cluster.image().topic(id.topic()).stream())
        .map(TopicImage::name)
        .filter(name -> access.allowsQuietly(DESCRIBE, ResourceType.TOPIC, name))
        .min(Comparator.naturalOrder());
  }

  private static boolean isRead(PartitionId id, ListSummaries.Response stored) {
    return stored.partitions().getOrDefault(id, Optional.empty()).isPresent();
  }

  private boolean hasRecords(PartitionId id, ListSummaries.Response stored) {
    return names(id.topic())
        || stored.earlierTopics().getOrDefault(id, List.of()).stream().anyMatch(this::names);
  }

  private boolean names(TopicId id) {
    return topicId.map(id.toString()::equals).orElse(true);
  }

  /** Returns the location of a record that only an earlier topic with this name has had. */
  Absent replaced() {
    String text =
        "The record was in an earlier topic with this name; %s does not have it.".formatted(name());
    return new Absent(State.REPLACED, new Denial(WireError.UNKNOWN_TOPIC_ID, text));
  }

  private String name() {
    return PrintableText.escape(topic) + "-" + index;
  }
}
