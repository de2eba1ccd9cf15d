package io.dure.share.api;

import static io.dure.broker.operation.Permission.group;
import static io.dure.broker.operation.Permission.topic;
import static io.dure.security.AclOperation.DESCRIBE;
import static io.dure.security.AclOperation.READ;
import static io.dure.share.api.DeniedException.handler;
import static io.dure.share.api.DeniedException.throwIfPresent;

import io.dure.broker.operation.Operations;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Denial;
import io.dure.broker.request.RequestContext;
import io.dure.metadata.Access;
import io.dure.rpc.AdminRequest.DescribeDeadRecords;
import io.dure.rpc.AdminRequest.DescribeQueue;
import io.dure.rpc.AdminRequest.RedriveRecords;
import io.dure.rpc.DeadRecords;
import io.dure.rpc.DeadRecords.State;
import io.dure.rpc.QueueReport;
import io.dure.rpc.ShareRequest;
import io.dure.rpc.ShareRequest.FindDead;
import io.dure.rpc.ShareRequest.Redrive;
import io.dure.runtime.loop.Async;
import io.dure.security.ResourceType;
import io.dure.share.api.RecordLocation.Absent;
import io.dure.share.api.RecordLocation.Found;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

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
    return new RecordTarget(
            cluster,
            reports,
            request.groupId(),
            request.topic(),
            request.partition(),
            request.topicId())
        .follow(context)
        .then(location ->
            switch (location) {
              case Absent it -> Async.of(DeadRecords.all(request.offsets(), it.state()));
              case Found it -> findDead(request, it).map(found -> asNamed(request, it, found));
            });
  }

  private Async<DeadRecords> findDead(DescribeDeadRecords request, Found partition) {
    var find = new FindDead(partition.key(), request.offsets(), request.listFrom());
    return ask(partition, find, "Try again shortly.")
        .map(it -> {
          throwIfPresent(failure(it.errorCode(), it.message()));
          return it.records();
        });
  }

  /** Translates the leader's response to the topic that the client has named. */
  private static DeadRecords asNamed(
      DescribeDeadRecords request, Found partition, DeadRecords found) {
    List<State> states =
        IntStream.range(0, found.states().size())
            .mapToObj(i ->
                request.offsets().get(i) < partition.end() ? found.states().get(i) : State.REPLACED)
            .toList();
    Optional<String> topic =
        Optional.of(partition.topic()).filter(it -> !it.equals(request.topic()));
    return new DeadRecords(states, found.listed(), topic);
  }

  private Async<RedriveRecords.Response> redrive(RedriveRecords request, RequestContext context) {
    var target =
        new RecordTarget(
            cluster,
            reports,
            request.groupId(),
            request.topic(),
            request.partition(),
            request.topicId());
    return target
        .locate(READ, context)
        .map(location ->
            switch (location) {
              case Absent it -> throw new DeniedException(it.denial());
              case Found it when request.offsets().stream().anyMatch(at -> at >= it.end()) ->
                  throw new DeniedException(target.replaced().denial());
              case Found it -> it;
            })
        .then(it -> {
          throwIfPresent(QueueReports.mirrored(cluster.image(), it.topic()));
          return ask(
              it, new Redrive(it.key(), request.offsets()), "The records may have been redriven.");
        })
        .map(it -> {
          throwIfPresent(failure(it.errorCode(), it.message()));
          return new RedriveRecords.Response(it.redriven(), it.states());
        });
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
