package io.dure.share.api;

import static io.dure.broker.operation.Permission.group;
import static io.dure.broker.operation.Permission.topic;
import static io.dure.security.AclOperation.DESCRIBE;
import static io.dure.security.AclOperation.READ;
import static io.dure.security.ResourceType.GROUP;
import static io.dure.security.ResourceType.TOPIC;
import static io.dure.share.api.DeniedException.handler;
import static io.dure.share.api.DeniedException.throwIfPresent;

import io.dure.base.PartitionId;
import io.dure.broker.operation.Operations;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Denial;
import io.dure.broker.request.RequestContext;
import io.dure.metadata.Access;
import io.dure.rpc.AdminRequest.ListQueuedRecords;
import io.dure.rpc.AdminRequest.RemedyRecord;
import io.dure.rpc.PeerRequest.Outcome;
import io.dure.rpc.QueueReport;
import io.dure.rpc.QueueReport.Partition;
import io.dure.rpc.QueuedRecord;
import io.dure.rpc.ShareKey;
import io.dure.rpc.ShareRequest;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import io.dure.runtime.loop.Loop;
import io.dure.text.PrintableText;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;

/** Lists and changes single records of share groups, through their partitions' leaders. */
public record QueueRecordRequests(Cluster cluster, QueueReports reports) {
  /** The number of partitions that are examined at a time for one request. */
  private static final int CONCURRENCY = 8;

  /** Short, because the ages are part of a report that must not wait for a leader's memory. */
  private static final long AGES_TIMEOUT_MS = 1_000;

  private static final String NO_RESPONSE = "The partition's leader did not respond.";

  private static final Comparator<QueuedRecord> OLDEST_FIRST =
      Comparator.<QueuedRecord>comparingLong(it -> it.timestampMs().orElse(0L))
          .thenComparing(QueuedRecord::topic)
          .thenComparingInt(QueuedRecord::partition)
          .thenComparingLong(QueuedRecord::offset);

  public void addTo(Operations table) {
    table
        .read(ListQueuedRecords.class, group(DESCRIBE).and(topic(READ)), handler(this::list))
        .change(
            RemedyRecord.class,
            group(READ).and(topic(READ)),
            (it, _, _) -> Optional.of(change(it)),
            handler(this::remedy));
  }

  private Async<ListQueuedRecords.Response> list(
      ListQueuedRecords request, RequestContext context) {
    Access access = context.access();
    Predicate<String> topics =
        name ->
            request
                .topic()
                .map(name::equals)
                .orElseGet(() -> access.allowsQuietly(DESCRIBE, TOPIC, name));
    throwIfPresent(
        Denial.of(access, DESCRIBE, GROUP, request.groupId())
            .or(() -> request.topic().flatMap(name -> Denial.of(access, READ, TOPIC, name))));
    return reports
        .build(request.groupId(), topics, false, context.loop())
        .then(report -> list(request, report, context));
  }

  private Async<ListQueuedRecords.Response> list(
      ListQueuedRecords request, QueueReport report, RequestContext context) {
    List<Partition> selected =
        report.partitions().stream()
            .filter(it -> request.partition().orElse(it.index()) == it.index())
            .toList();
    if (selected.isEmpty() && (request.topic().isPresent() || request.partition().isPresent())) {
      throw notConsumed(request.groupId());
    }
    List<QueuedRecord> records = new ArrayList<>();
    List<String> problems = new ArrayList<>();
    List<Partition> asked = new ArrayList<>();
    for (Partition each : selected) {
      if (!context.access().allowsQuietly(READ, TOPIC, each.topic())) {
        problems.add(name(each) + ": Listing records requires the Read permission on the topic.");
      } else if (each.logEnd().isEmpty()) {
        problems.add(name(each) + ": " + NO_RESPONSE);
      } else if (each.lag().orElse(0L) > 0) {
        asked.add(each);
      }
    }
    return new Calls(request.groupId(), context.loop(), QueueAdminRequests.REDRIVE_TIMEOUT_MS)
        .<ShareRequest.ListRecords.Response>toEach(
            asked,
            (key, _) -> new ShareRequest.ListRecords(key, request.onlyBlocking(), request.max()),
            (partition, response) -> {
              response
                  .map(ShareRequest.ListRecords.Response::problem)
                  .orElse(Optional.of(NO_RESPONSE))
                  .ifPresent(text -> problems.add(name(partition) + ": " + text));
              response.ifPresent(it -> records.addAll(it.records()));
              records.sort(OLDEST_FIRST);
              records.subList(Math.min(request.max(), records.size()), records.size()).clear();
            })
        .map(_ -> new ListQueuedRecords.Response(records, problems, cluster.wallMs()));
  }

  /** Adds the age of the oldest waiting record to each partition whose leader can tell it. */
  Async<QueueReport> addAges(QueueReport report, Loop loop) {
    var ages = new HashMap<String, Long>();
    return new Calls(report.groupId(), loop, AGES_TIMEOUT_MS)
        .<ShareRequest.FindOldest.Response>toEach(
            report.partitions().stream()
                .filter(it -> it.status().isPresent() && it.lag().orElse(0L) > 0)
                .toList(),
            (key, it) -> new ShareRequest.FindOldest(key, it.status().orElseThrow().summary()),
            (partition, response) ->
                response
                    .flatMap(ShareRequest.FindOldest.Response::waitingMs)
                    .ifPresent(ms -> ages.put(name(partition), ms)))
        .map(_ -> withAges(report, ages));
  }

  private static QueueReport withAges(QueueReport report, Map<String, Long> ages) {
    List<Partition> partitions =
        report.partitions().stream()
            .map(it ->
                it.withOldestWaitingMs(
                    it.logEnd().isPresent() && it.lag().orElse(0L) == 0
                        ? Optional.of(0L)
                        : Optional.ofNullable(ages.get(name(it)))))
            .toList();
    return new QueueReport(report.groupId(), partitions, report.deadLetterTopic(), report.wallMs());
  }

  private Async<RemedyRecord.Response> remedy(RemedyRecord request, RequestContext context) {
    throwIfPresent(
        Denial.of(context.access(), READ, GROUP, request.groupId())
            .or(() -> Denial.of(context.access(), READ, TOPIC, request.topic()))
            .or(() -> QueueReports.mirrored(cluster.image(), request.topic())));
    Function<ShareKey, ShareRequest<Outcome>> apply =
        key ->
            new ShareRequest.ApplyRemedy(key, request.offset(), request.remedy(), request.force());
    // The report keeps the leader from starting the group in a partition that it does not consume.
    return reports
        .build(request.groupId(), request.topic()::equals, false, context.loop())
        .map(report ->
            report.partitions().stream()
                .filter(it -> it.index() == request.partition())
                .findFirst()
                .orElseThrow(() -> notConsumed(request.groupId())))
        .then(partition ->
            new Calls(request.groupId(), context.loop(), QueueAdminRequests.REDRIVE_TIMEOUT_MS)
                .to(partition, apply))
        .accept(response -> throwIfPresent(failure(response)))
        .map(_ -> new RemedyRecord.Response());
  }

  private static Optional<Denial> failure(Optional<Outcome> response) {
    Outcome outcome =
        response.orElse(
            new Outcome(
                WireError.REQUEST_TIMED_OUT.code(),
                Optional.of(NO_RESPONSE + " The record may have changed.")));
    return outcome.message().map(text -> new Denial(WireError.of(outcome.errorCode()), text));
  }

  private static DeniedException notConsumed(String groupId) {
    return new DeniedException(
        new Denial(
            WireError.UNKNOWN_TOPIC_OR_PARTITION,
            "Share group %s does not consume such a partition."
                .formatted(PrintableText.escape(groupId))));
  }

  private static String name(Partition partition) {
    return partition.topic() + "-" + partition.index();
  }

  private static String change(RemedyRecord it) {
    String verb =
        switch (it.remedy()) {
          case RETRY -> "retried";
          case SKIP -> "skipped";
          case REJECT -> "rejected";
        };
    return "%s %s-%d at offset %d for share group %s%s"
        .formatted(
            verb,
            it.topic(),
            it.partition(),
            it.offset(),
            it.groupId(),
            it.force() ? " by force" : "");
  }

  /** Requests to the leaders of a group's partitions, with one deadline. Confined to one loop. */
  private final class Calls {
    private final String groupId;
    private final Loop loop;
    private final long deadlineMs;

    Calls(String groupId, Loop loop, long timeoutMs) {
      this.groupId = groupId;
      this.loop = loop;
      this.deadlineMs = cluster.nowMs() + timeoutMs;
    }

    /** The response is empty if there is no leader, or no time left. */
    <R> Async<Optional<R>> to(Partition partition, Function<ShareKey, ShareRequest<R>> request) {
      var topic = cluster.image().topic(partition.topic());
      if (topic.isEmpty() || partition.leader().isEmpty() || cluster.nowMs() >= deadlineMs) {
        return Async.of(Optional.empty());
      }
      var key = new ShareKey(groupId, new PartitionId(topic.get().id(), partition.index()));
      return (done, _) ->
          cluster
              .requests()
              .request(
                  partition.leader().orElseThrow(), request.apply(key), deadlineMs, loop, done);
    }

    <R> Async<Unit> toEach(
        List<Partition> partitions,
        BiFunction<ShareKey, Partition, ShareRequest<R>> request,
        BiConsumer<Partition, Optional<R>> each) {
      return Async.each(
          partitions,
          CONCURRENCY,
          it ->
              this.<R>to(it, key -> request.apply(key, it))
                  .accept(response -> each.accept(it, response)));
    }
  }
}
