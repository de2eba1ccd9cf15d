package io.dure.share.api;

import static io.dure.broker.operation.Permission.group;
import static io.dure.broker.operation.Permission.topic;
import static io.dure.security.AclOperation.DESCRIBE;
import static io.dure.security.AclOperation.READ;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.broker.operation.Operations;
import io.dure.broker.request.Access;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Denial;
import io.dure.broker.request.RequestContext;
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
import io.dure.rpc.ShareRequest.Redrive;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.partition.api.Partitions.Leadership;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.text.PrintableText;
import io.dure.wire.WireError;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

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
        .read(DescribeQueue.class, group(DESCRIBE).and(topic(DESCRIBE)), this::describe)
        .read(DescribeDeadRecords.class, group(DESCRIBE).and(topic(DESCRIBE)), this::findDead)
        .change(
            RedriveRecords.class,
            group(READ).and(topic(READ)),
            (it, _, _) -> Optional.of(change(it)),
            this::redrive);
  }

  void describe(
      DescribeQueue request,
      RequestContext context,
      Consumer<QueueReport> done,
      Consumer<Denial> rejected) {
    Access access = context.access();
    Predicate<String> visible = topic -> access.allowsQuietly(DESCRIBE, ResourceType.TOPIC, topic);
    Consumer<QueueReport> next =
        request.withAges()
            ? it -> new QueueRecordRequests(cluster, reports).addAges(it, context.loop(), done)
            : done;
    Denial.of(access, DESCRIBE, ResourceType.GROUP, request.groupId())
        .ifPresentOrElse(
            rejected,
            () ->
                reports.build(
                    request.groupId(),
                    visible,
                    access.allowsQuietlyOnCluster(DESCRIBE),
                    context.loop(),
                    next,
                    rejected));
  }

  void findDead(
      DescribeDeadRecords request,
      RequestContext context,
      Consumer<DeadRecords> done,
      Consumer<Denial> rejected) {
    var target =
        new Target(request.groupId(), request.topic(), request.partition(), request.topicId());
    Consumer<State> all = state -> done.accept(DeadRecords.all(request.offsets(), state));
    target.locate(
        DESCRIBE,
        context,
        rejected,
        (state, _) -> all.accept(state),
        (key, leader) -> {
          if (!FeatureLevel.RELEASE_0_2.isReached(cluster.image())) {
            all.accept(State.UNKNOWN);
            return;
          }
          ask(
              leader,
              new FindDead(key, request.offsets(), request.listFrom()),
              context.loop(),
              () -> rejected.accept(target.timedOut("Try again shortly.")),
              it ->
                  failure(it.errorCode(), it.message())
                      .ifPresentOrElse(rejected, () -> done.accept(it.records())));
        });
  }

  void redrive(
      RedriveRecords request,
      RequestContext context,
      Consumer<RedriveRecords.Response> done,
      Consumer<Denial> rejected) {
    var target =
        new Target(request.groupId(), request.topic(), request.partition(), request.topicId());
    target.locate(
        READ,
        context,
        rejected,
        (_, denial) -> rejected.accept(denial),
        (key, leader) ->
            ask(
                leader,
                new Redrive(key, request.offsets()),
                context.loop(),
                () -> rejected.accept(target.timedOut("The records may have been redriven.")),
                it ->
                    failure(it.errorCode(), it.message())
                        .ifPresentOrElse(
                            rejected,
                            () ->
                                done.accept(
                                    new RedriveRecords.Response(it.redriven(), it.states())))));
  }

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
    void locate(
        AclOperation operation,
        RequestContext context,
        Consumer<Denial> rejected,
        BiConsumer<State, Denial> absent,
        BiConsumer<ShareKey, NodeId> found) {
      ClusterImage image = cluster.image();
      Optional<Denial> denial =
          Denial.of(context.access(), operation, ResourceType.GROUP, groupId)
              .or(() -> Denial.of(context.access(), operation, ResourceType.TOPIC, topic))
              .or(() -> QueueReports.disabled(image));
      Optional<TopicImage> current = image.topic(topic);
      if (denial.isPresent()) {
        rejected.accept(denial.get());
      } else if (current.isPresent()
          && topicId.filter(id -> !id.equals(current.get().id().toString())).isPresent()) {
        String text = "The record's topic was deleted; " + name + " belongs to a new topic.";
        absent.accept(State.REPLACED, new Denial(WireError.UNKNOWN_TOPIC_ID, text));
      } else if (current.isEmpty() || index < 0 || index >= current.get().partitions().size()) {
        String text = "Partition " + name + " does not exist.";
        absent.accept(State.DELETED, new Denial(WireError.UNKNOWN_TOPIC_OR_PARTITION, text));
      } else {
        var key = new ShareKey(groupId, new PartitionId(current.get().id(), index));
        reports.stored(
            groupId,
            context.loop(),
            stored -> {
              Optional<Leadership> leader = cluster.leaderForClients(key.partition());
              if (stored.getOrDefault(key.partition(), Optional.empty()).isEmpty()) {
                String text = "The share group does not read " + name + ".";
                absent.accept(State.UNREAD, new Denial(WireError.INVALID_REQUEST, text));
              } else if (leader.isEmpty()) {
                String text = "Partition " + name + " has no leader. Try again shortly.";
                rejected.accept(new Denial(WireError.LEADER_NOT_AVAILABLE, text));
              } else {
                found.accept(key, leader.get().leader());
              }
            },
            rejected);
      }
    }

    Denial timedOut(String detail) {
      return new Denial(
          WireError.REQUEST_TIMED_OUT, "The leader of " + name + " did not respond. " + detail);
    }
  }

  private <R> void ask(
      NodeId leader, ShareRequest<R> request, Loop loop, Runnable timedOut, Consumer<R> done) {
    long deadlineMs = cluster.nowMs() + REDRIVE_TIMEOUT_MS;
    cluster
        .requests()
        .request(leader, request, deadlineMs, loop, it -> it.ifPresentOrElse(done, timedOut));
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
