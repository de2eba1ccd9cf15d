package io.dure.share.api;

import static io.dure.broker.operation.Permission.group;
import static io.dure.broker.operation.Permission.topic;
import static io.dure.security.AclOperation.DESCRIBE;
import static io.dure.security.AclOperation.READ;
import static io.dure.share.api.DeniedException.handler;
import static io.dure.share.api.DeniedException.throwIfPresent;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.operation.Operations;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Denial;
import io.dure.broker.request.RequestContext;
import io.dure.metadata.Access;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.FeatureLevel;
import io.dure.metadata.TopicImage;
import io.dure.rpc.AdminRequest.DescribeDeadRecords;
import io.dure.rpc.AdminRequest.DescribeQueue;
import io.dure.rpc.AdminRequest.RedriveRecords;
import io.dure.rpc.DeadRecords;
import io.dure.rpc.DeadRecords.State;
import io.dure.rpc.QueueReport;
import io.dure.rpc.ShareKey;
import io.dure.rpc.ShareRequest;
import io.dure.rpc.ShareRequest.FindDead;
import io.dure.rpc.ShareRequest.ListSummaries;
import io.dure.rpc.ShareRequest.Redrive;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.partition.api.Partitions.Leadership;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.text.PrintableText;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes share groups and redrives their records, for the command line and the console. */
public final class QueueAdminRequests {
  /** Longer than the leader's own timeout, so that the client receives the leader's error. */
  public static final long REDRIVE_TIMEOUT_MS = 12_000;

  private final Cluster cluster;
  private final QueueReports reports;

  public QueueAdminRequests(Cluster cluster, QueueReports reports) {
    this.cluster = cluster;
    this.reports = reports;
  }

  public void addTo(Operations table) {
    table
        .read(DescribeQueue.class, group(DESCRIBE).and(topic(DESCRIBE)), handler(this::describe))
        .read(
            DescribeDeadRecords.class,
            group(DESCRIBE).and(topic(DESCRIBE)),
            handler(this::findDead))
        .change(
            RedriveRecords.class,
            group(READ).and(topic(READ)),
            (it, _, _) -> Optional.of(change(it)),
            handler(this::redrive));
  }

  private Async<QueueReport> describe(DescribeQueue request, RequestContext context) {
    Access access = context.access();
    throwIfPresent(Denial.of(access, DESCRIBE, ResourceType.GROUP, request.groupId()));
    Predicate<String> visible = topic -> access.allowsQuietly(DESCRIBE, ResourceType.TOPIC, topic);
    Async<QueueReport> report =
        reports.build(
            request.groupId(), visible, access.allowsQuietlyOnCluster(DESCRIBE), context.loop());
    return request.withAges()
        ? report.then(it -> new QueueRecordRequests(cluster, reports).addAges(it, context.loop()))
        : report;
  }

  private Async<DeadRecords> findDead(DescribeDeadRecords request, RequestContext context) {
    var target =
        new Target(request.groupId(), request.topic(), request.partition(), request.topicId());
    return target
        .locate(DESCRIBE, context)
        .then(location ->
            switch (location) {
              case Absent it -> Async.of(DeadRecords.all(request.offsets(), it.state()));
              case Found it -> findDead(request, it);
            });
  }

  private Async<DeadRecords> findDead(DescribeDeadRecords request, Found partition) {
    if (!FeatureLevel.RELEASE_0_2.isReached(cluster.image())) {
      return Async.of(DeadRecords.all(request.offsets(), State.UNKNOWN));
    }
    var find = new FindDead(partition.key(), request.offsets(), request.listFrom());
    return ask(partition, find, "Try again shortly.")
        .map(it -> {
          throwIfPresent(failure(it.errorCode(), it.message()));
          return it.records();
        });
  }

  private Async<RedriveRecords.Response> redrive(RedriveRecords request, RequestContext context) {
    return new Target(request.groupId(), request.topic(), request.partition(), request.topicId())
        .locate(READ, context)
        .map(location ->
            switch (location) {
              case Absent it -> throw new DeniedException(it.denial());
              case Found it -> it;
            })
        .then(it ->
            ask(
                it,
                new Redrive(it.key(), request.offsets()),
                "The records may have been redriven."))
        .map(it -> {
          throwIfPresent(failure(it.errorCode(), it.message()));
          return new RedriveRecords.Response(it.redriven(), it.states());
        });
  }

  private sealed interface Location {}

  /** The group has no such partition. A lookup reports the state, and a change the denial. */
  private record Absent(State state, Denial denial) implements Location {}

  /**
   * The partition has state and a leader.
   *
   * @param loop receives the leader's responses
   */
  private record Found(String name, ShareKey key, NodeId leader, Loop loop) implements Location {}

  /** A share-partition as a client names it. */
  private final class Target {
    private final String groupId;
    private final String topic;
    private final int index;
    private final Optional<String> topicId;
    private final String name;

    Target(String groupId, String topic, int index, Optional<String> topicId) {
      this.groupId = groupId;
      this.topic = topic;
      this.index = index;
      this.topicId = topicId;
      this.name = PrintableText.escape(topic) + "-" + index;
    }

    /** Finds the leader if the group has state for the partition, which a leader would create. */
    Async<Location> locate(AclOperation operation, RequestContext context) {
      ClusterImage image = cluster.image();
      throwIfPresent(
          Denial.of(context.access(), operation, ResourceType.GROUP, groupId)
              .or(() -> Denial.of(context.access(), operation, ResourceType.TOPIC, topic))
              .or(() -> QueueReports.disabled(image)));
      Optional<TopicImage> current = image.topic(topic);
      if (current.isEmpty() || index < 0 || index >= current.get().partitions().size()) {
        if (current.isPresent() && !namesAnyOf(Stream.of(current.get().id()))) {
          return Async.of(replaced());
        }
        String text = "Partition " + name + " does not exist.";
        return Async.of(
            new Absent(State.DELETED, new Denial(WireError.UNKNOWN_TOPIC_OR_PARTITION, text)));
      }
      var key = new ShareKey(groupId, new PartitionId(current.get().id(), index));
      return reports.stored(groupId, context.loop()).map(it -> locate(key, it, context.loop()));
    }

    private boolean namesAnyOf(Stream<TopicId> ids) {
      return topicId.isEmpty() || ids.anyMatch(it -> it.toString().equals(topicId.get()));
    }

    private Location replaced() {
      String text = "The record's topic was deleted; " + name + " belongs to a new topic.";
      return new Absent(State.REPLACED, new Denial(WireError.UNKNOWN_TOPIC_ID, text));
    }

    /** A restored or mirrored topic has a new ID, but the same records and the same state. */
    private Location locate(ShareKey key, ListSummaries.Response stored, Loop loop) {
      List<TopicId> earlier = stored.earlierTopics().getOrDefault(key.partition(), List.of());
      if (!namesAnyOf(Stream.concat(Stream.of(key.partition().topic()), earlier.stream()))) {
        return replaced();
      }
      if (stored.partitions().getOrDefault(key.partition(), Optional.empty()).isEmpty()) {
        String text = "The share group does not read " + name + ".";
        return new Absent(State.UNREAD, new Denial(WireError.INVALID_REQUEST, text));
      }
      Optional<Leadership> leader = cluster.leaderForClients(key.partition());
      if (leader.isEmpty()) {
        String text = "Partition " + name + " has no leader. Try again shortly.";
        throw new DeniedException(new Denial(WireError.LEADER_NOT_AVAILABLE, text));
      }
      return new Found(name, key, leader.get().leader(), loop);
    }
  }

  /** Sends a request to the leader. The advice is for the client if no response arrives. */
  private <R> Async<R> ask(Found partition, ShareRequest<R> request, String advice) {
    long deadlineMs = cluster.nowMs() + REDRIVE_TIMEOUT_MS;
    Async<Optional<R>> sent =
        (done, _) ->
            cluster
                .requests()
                .request(partition.leader(), request, deadlineMs, partition.loop(), done);
    var timedOut =
        new Denial(
            WireError.REQUEST_TIMED_OUT,
            "The leader of " + partition.name() + " did not respond. " + advice);
    return sent.map(it -> it.orElseThrow(() -> new DeniedException(timedOut)));
  }

  private static Optional<Denial> failure(short code, Optional<String> message) {
    return Optional.of(WireError.of(code))
        .filter(error -> error != WireError.NONE)
        .map(error -> new Denial(error, message.orElseGet(() -> error.describe(null))));
  }

  private static String change(RedriveRecords request) {
    return "redrove %s-%d at %s %s for share group %s"
        .formatted(
            request.topic(),
            request.partition(),
            request.offsets().size() == 1 ? "offset" : "offsets",
            request.offsets().stream().map(String::valueOf).collect(Collectors.joining(", ")),
            request.groupId());
  }
}
