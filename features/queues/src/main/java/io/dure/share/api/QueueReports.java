package io.dure.share.api;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.broker.coordinator.Coordinators;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.CompletionCounter;
import io.dure.broker.request.Denial;
import io.dure.broker.request.InternalTopics;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.FeatureLevel;
import io.dure.metadata.TopicImage;
import io.dure.rpc.QueueReport;
import io.dure.rpc.ShareKey;
import io.dure.rpc.ShareRequest;
import io.dure.rpc.ShareRequest.DescribePartitions;
import io.dure.rpc.ShareRequest.ExportState;
import io.dure.rpc.ShareRequest.ListSummaries;
import io.dure.rpc.ShareStatus;
import io.dure.rpc.ShareSummary;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.partition.api.Partitions.Leadership;
import io.dure.share.core.ShareDefaults;
import io.dure.share.core.ShareSettings.OffsetReset;
import io.dure.share.host.DeadLetterResumer;
import io.dure.text.PrintableText;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Builds the report on a share group from the summaries of its coordinator and the state of its
 * partitions' leaders. Works on any broker. Stateless.
 */
public final class QueueReports {
  /** The timeout for the coordinator, including retries, and then for each leader. */
  private static final long TIMEOUT_MS = 2_000;

  private static final long RETRY_MS = 100;

  private final Cluster cluster;
  private final ShareDefaults defaults;

  public QueueReports(Cluster cluster, ShareDefaults defaults) {
    this.cluster = cluster;
    this.defaults = defaults;
  }

  /** Returns the error for a cluster whose feature level does not allow share groups. */
  static Optional<Denial> disabled(ClusterImage image) {
    return FeatureLevel.SHARE_GROUPS
        .rejection(image)
        .map(text -> new Denial(WireError.UNSUPPORTED_VERSION, text));
  }

  /** Rejects a change of single records in a mirror's copy, which the next copy would undo. */
  static Optional<Denial> mirrored(ClusterImage image, String topic) {
    return image
        .topic(topic)
        .filter(it -> image.mirrors().isReadOnly(it.id()))
        .map(it ->
            new Denial(
                WireError.POLICY_VIOLATION,
                "Topic '%s' is a read-only copy, and its mirror would undo this change. Make the change in the source cluster, or after a promotion or failover."
                    .formatted(it.name())));
  }

  /**
   * Reports on the group's partitions in the selected topics. Must be called on {@code loop}, which
   * also runs exactly one of the callbacks.
   *
   * @param namesGroups whether a problem may name other groups
   */
  public void build(
      String groupId,
      Predicate<String> topics,
      boolean namesGroups,
      Loop loop,
      Consumer<QueueReport> done,
      Consumer<Denial> failed) {
    var build = new Build(groupId, topics, namesGroups, loop, done);
    stored(groupId, loop, it -> build.askLeaders(it.partitions()), failed);
  }

  /** Like the other {@code build}, as a step that fails with a {@link DeniedException}. */
  Async<QueueReport> build(
      String groupId, Predicate<String> topics, boolean namesGroups, Loop loop) {
    return DeniedException.step(
        (done, failed) -> build(groupId, topics, namesGroups, loop, done, failed));
  }

  /** Requests the group's partitions and their summaries from its coordinator. */
  Async<ListSummaries.Response> stored(String groupId, Loop loop) {
    return DeniedException.step((done, failed) -> stored(groupId, loop, done, failed));
  }

  private void stored(
      String groupId, Loop loop, Consumer<ListSummaries.Response> done, Consumer<Denial> failed) {
    var request = new ListSummaries(groupId);
    var lookup =
        new Lookup<>(groupId, request, ListSummaries.Response::errorCode, loop, done, failed);
    disabled(cluster.image()).ifPresentOrElse(failed, lookup::askCoordinator);
  }

  /** Requests the complete states of the group's partitions from its coordinator. */
  void export(
      String groupId, Loop loop, Consumer<ExportState.Response> done, Consumer<Denial> failed) {
    var request = new ExportState(groupId);
    new Lookup<>(groupId, request, ExportState.Response::errorCode, loop, done, failed)
        .askCoordinator();
  }

  /** A request to a group's coordinator, with retries. */
  private final class Lookup<R> {
    private final String groupId;
    private final ShareRequest<R> request;
    private final Function<R, Short> errorCode;
    private final Loop loop;
    private final Consumer<R> done;
    private final Consumer<Denial> failed;
    private final long coordinatorDeadlineMs = cluster.nowMs() + TIMEOUT_MS;

    Lookup(
        String groupId,
        ShareRequest<R> request,
        Function<R, Short> errorCode,
        Loop loop,
        Consumer<R> done,
        Consumer<Denial> failed) {
      this.groupId = groupId;
      this.request = request;
      this.errorCode = errorCode;
      this.loop = loop;
      this.done = done;
      this.failed = failed;
    }

    void askCoordinator() {
      Optional<PartitionId> shard =
          Coordinators.partitionFor(cluster.image(), InternalTopics.OFFSETS, groupId);
      if (shard.isEmpty() && cluster.isCurrent()) {
        onError(WireError.GROUP_ID_NOT_FOUND);
        return;
      }
      Optional<NodeId> coordinator = shard.flatMap(QueueReports.this::leader);
      if (coordinator.isEmpty()) {
        onError(WireError.COORDINATOR_NOT_AVAILABLE);
        return;
      }
      cluster
          .requests()
          .request(coordinator.get(), request, coordinatorDeadlineMs, loop, this::onResponse);
    }

    private void onResponse(Optional<R> response) {
      WireError error =
          response
              .map(it -> WireError.of(errorCode.apply(it)))
              .orElse(WireError.COORDINATOR_NOT_AVAILABLE);
      if (error == WireError.NONE) {
        done.accept(response.orElseThrow());
      } else {
        onError(error);
      }
    }

    private void onError(WireError error) {
      if (error == WireError.GROUP_ID_NOT_FOUND || error == WireError.INVALID_GROUP_ID) {
        failed.accept(
            new Denial(
                WireError.GROUP_ID_NOT_FOUND,
                "Share group %s does not exist.".formatted(PrintableText.escape(groupId))));
      } else if (cluster.nowMs() + RETRY_MS < coordinatorDeadlineMs) {
        loop.schedule(RETRY_MS, this::askCoordinator);
      } else {
        failed.accept(
            new Denial(error, "The group's coordinator is not available. Try again shortly."));
      }
    }
  }

  private final class Build {
    private final String groupId;
    private final Predicate<String> topics;
    private final boolean namesGroups;
    private final Loop loop;
    private final Consumer<QueueReport> done;
    private final List<QueueReport.Partition> partitions = new ArrayList<>();

    /** If so, all records of a partition without a start offset count toward the lag. */
    private final boolean startsAtEarliest;

    Build(
        String groupId,
        Predicate<String> topics,
        boolean namesGroups,
        Loop loop,
        Consumer<QueueReport> done) {
      this.groupId = groupId;
      this.topics = topics;
      this.namesGroups = namesGroups;
      this.loop = loop;
      this.done = done;
      startsAtEarliest =
          defaults.forGroup(cluster.image(), groupId).offsetReset() instanceof OffsetReset.Earliest;
    }

    private void askLeaders(Map<PartitionId, Optional<ShareSummary>> stored) {
      ClusterImage image = cluster.image();
      Map<NodeId, List<Stored>> byLeader = new TreeMap<>();
      stored.forEach((id, summary) -> {
        Optional<String> topic = image.topic(id.topic()).map(TopicImage::name).filter(topics);
        if (topic.isPresent()) {
          var partition = new Stored(id, topic.get(), leader(id), summary);
          partition
              .leader()
              .ifPresentOrElse(
                  leader -> byLeader.computeIfAbsent(leader, _ -> new ArrayList<>()).add(partition),
                  () -> add(partition, Optional.empty()));
        }
      });
      var pending = new CompletionCounter(this::finish);
      byLeader.forEach((leader, led) -> {
        pending.open();
        cluster
            .requests()
            .request(
                leader,
                new DescribePartitions(groupId, led.stream().map(Stored::id).toList(), namesGroups),
                cluster.nowMs() + TIMEOUT_MS,
                loop,
                response -> {
                  led.forEach(
                      each -> add(each, response.map(it -> it.partitions().get(each.id()))));
                  pending.close();
                });
      });
      pending.close();
    }

    private void add(Stored stored, Optional<DescribePartitions.Partition> live) {
      Optional<ShareStatus> status =
          live.flatMap(DescribePartitions.Partition::status)
              .or(() ->
                  stored
                      .summary()
                      .map(it ->
                          live.map(log -> withoutDeleted(stored.id(), it, log.logStart()))
                              .orElse(it))
                      .or(() ->
                          live.filter(_ -> startsAtEarliest)
                              .map(log -> ShareSummary.at(log.logStart())))
                      .map(it -> new ShareStatus(it, 0, List.of(), Optional.empty())));
      partitions.add(
          new QueueReport.Partition(
              stored.topic(),
              stored.id().index(),
              stored.leader(),
              live.map(DescribePartitions.Partition::logEnd),
              status,
              live.flatMap(DescribePartitions.Partition::status).isPresent(),
              live.flatMap(DescribePartitions.Partition::loadProblem)));
    }

    /** Accounts for the records that were deleted while the share-partition was not loaded. */
    private ShareSummary withoutDeleted(PartitionId id, ShareSummary stored, long logStart) {
      boolean affectsDead = stored.dead() > 0 && logStart > stored.deadFrom().orElse(0L);
      if (logStart <= stored.start() && !affectsDead) {
        return stored;
      }
      if (logStart < stored.end()) {
        // Only the leader can determine which records are affected, for the next report.
        DeadLetterResumer.resume(cluster, new ShareKey(groupId, id), loop);
        return stored;
      }
      long deleted = stored.deleted() + stored.lag(logStart) - stored.archiving();
      return new ShareSummary(
          logStart,
          logStart,
          stored.archiving(),
          0,
          stored.archiving(),
          Optional.empty(),
          stored.failed(),
          deleted,
          0,
          stored.deadFrom().map(_ -> logStart),
          stored.incomplete());
    }

    private void finish() {
      partitions.sort(
          Comparator.comparing(QueueReport.Partition::topic)
              .thenComparingInt(QueueReport.Partition::index));
      Optional<String> deadLetterTopic =
          defaults.forGroup(cluster.image(), groupId).deadLetterTopic();
      done.accept(
          new QueueReport(groupId, List.copyOf(partitions), deadLetterTopic, cluster.wallMs()));
    }
  }

  /** A partition as its coordinator lists it. */
  private record Stored(
      PartitionId id, String topic, Optional<NodeId> leader, Optional<ShareSummary> summary) {}

  private Optional<NodeId> leader(PartitionId partition) {
    return cluster.leaderForClients(partition).map(Leadership::leader);
  }
}
