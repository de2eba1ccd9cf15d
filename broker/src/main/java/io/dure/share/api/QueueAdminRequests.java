package io.dure.share.api;

import static io.dure.broker.operation.Permission.group;
import static io.dure.broker.operation.Permission.topic;
import static io.dure.security.AclOperation.DESCRIBE;
import static io.dure.security.AclOperation.READ;

import io.dure.base.PartitionId;
import io.dure.broker.operation.Operations;
import io.dure.broker.request.Access;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Denial;
import io.dure.broker.request.RequestContext;
import io.dure.metadata.ClusterImage;
import io.dure.rpc.AdminRequest.DescribeQueue;
import io.dure.rpc.AdminRequest.RedriveRecords;
import io.dure.rpc.QueueReport;
import io.dure.rpc.ShareKey;
import io.dure.rpc.ShareRequest.Redrive;
import io.dure.runtime.partition.api.Partitions.Leadership;
import io.dure.security.ResourceType;
import io.dure.text.PrintableText;
import io.dure.wire.WireError;
import java.util.Optional;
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
    Denial.of(access, DESCRIBE, ResourceType.GROUP, request.groupId())
        .ifPresentOrElse(
            rejected,
            () -> reports.build(request.groupId(), visible, context.loop(), done, rejected));
  }

  void redrive(
      RedriveRecords request,
      RequestContext context,
      Consumer<RedriveRecords.Response> done,
      Consumer<Denial> rejected) {
    ClusterImage image = cluster.image();
    Optional<Denial> denial =
        Denial.of(context.access(), READ, ResourceType.GROUP, request.groupId())
            .or(() -> Denial.of(context.access(), READ, ResourceType.TOPIC, request.topic()))
            .or(() -> QueueReports.disabled(image));
    if (denial.isPresent()) {
      rejected.accept(denial.get());
      return;
    }
    String name = PrintableText.escape(request.topic()) + "-" + request.partition();
    Optional<PartitionId> partition =
        image
            .topic(request.topic())
            .filter(it -> request.partition() >= 0 && request.partition() < it.partitions().size())
            .map(it -> new PartitionId(it.id(), request.partition()));
    if (partition.isEmpty()) {
      rejected.accept(
          new Denial(
              WireError.UNKNOWN_TOPIC_OR_PARTITION, "Partition " + name + " does not exist."));
      return;
    }
    Optional<Leadership> leader = cluster.leaderForClients(partition.get());
    if (leader.isEmpty()) {
      rejected.accept(
          new Denial(
              WireError.LEADER_NOT_AVAILABLE,
              "Partition " + name + " has no leader. Try again shortly."));
      return;
    }
    cluster
        .requests()
        .request(
            leader.get().leader(),
            new Redrive(new ShareKey(request.groupId(), partition.get()), request.offsets()),
            cluster.nowMs() + REDRIVE_TIMEOUT_MS,
            context.loop(),
            response ->
                failure(response, name)
                    .ifPresentOrElse(
                        rejected,
                        () ->
                            done.accept(
                                new RedriveRecords.Response(response.orElseThrow().redriven()))));
  }

  private static Optional<Denial> failure(Optional<Redrive.Response> response, String partition) {
    if (response.isEmpty()) {
      return Optional.of(
          new Denial(
              WireError.REQUEST_TIMED_OUT,
              "The leader of "
                  + partition
                  + " did not respond. The records may have been redriven."));
    }
    WireError error = WireError.of(response.get().errorCode());
    return error == WireError.NONE
        ? Optional.empty()
        : Optional.of(
            new Denial(error, response.get().message().orElseGet(() -> error.describe(null))));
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
