package io.dure.broker.admin;

import static io.dure.broker.operation.Permission.ADMINISTRATOR;
import static io.dure.broker.operation.Permission.group;
import static io.dure.broker.operation.Permission.topic;
import static io.dure.security.AclOperation.DESCRIBE;

import io.dure.base.NodeId;
import io.dure.broker.operation.Operations;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.CompletionCounter;
import io.dure.broker.request.Denial;
import io.dure.broker.request.RequestContext;
import io.dure.metadata.BrokerImage;
import io.dure.rpc.AdminRequest.DescribeLagHistory;
import io.dure.rpc.AdminRequest.ReadAuditLog;
import io.dure.rpc.PeerRequest;
import io.dure.rpc.TypedRequest;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/** The admin requests for what nodes have recorded over time: the lag of groups, and changes. */
public record ObservationRequests(Cluster cluster) {
  /** Below the timeouts of the command line and the console. */
  private static final long TIMEOUT_MS = 8_000;

  public void addTo(Operations table) {
    table
        .read(DescribeLagHistory.class, group(DESCRIBE).and(topic(DESCRIBE)), this::lagHistory)
        .read(
            ReadAuditLog.class,
            ADMINISTRATOR,
            (request, context, done, _) -> readAuditLogs(request, context, done));
  }

  private void lagHistory(
      DescribeLagHistory request,
      RequestContext context,
      Consumer<DescribeLagHistory.Response> done,
      Consumer<Denial> rejected) {
    Optional<Denial> denial =
        Denial.of(context.access(), DESCRIBE, ResourceType.GROUP, request.groupId());
    for (String topic : request.topics()) {
      denial = denial.or(() -> Denial.of(context.access(), DESCRIBE, ResourceType.TOPIC, topic));
    }
    denial.ifPresentOrElse(rejected, () -> askMonitor(request, context, done, rejected));
  }

  /** The monitor belongs to this node's console, which handles requests off the event loops. */
  private void askMonitor(
      DescribeLagHistory request,
      RequestContext context,
      Consumer<DescribeLagHistory.Response> done,
      Consumer<Denial> rejected) {
    var timeout = new Denial(WireError.REQUEST_TIMED_OUT, "Timed out measuring the lag.");
    send(
        cluster.self(),
        request,
        context,
        it -> it.ifPresentOrElse(done, () -> rejected.accept(timeout)));
  }

  private void readAuditLogs(
      ReadAuditLog query, RequestContext context, Consumer<ReadAuditLog.Response> done) {
    Map<Integer, Optional<ReadAuditLog.Response>> parts = new TreeMap<>();
    var pending = new CompletionCounter(() -> done.accept(merge(parts, query.limit())));
    for (BrokerImage broker : cluster.image().brokers()) {
      pending.open();
      send(
          broker.node(),
          new PeerRequest.ReadAuditFile(query),
          context,
          part -> {
            parts.put(broker.node().value(), part);
            pending.close();
          });
    }
    pending.close();
  }

  /** Omits the entries from before the start of a truncated part, so that the result has no gap. */
  static ReadAuditLog.Response merge(
      Map<Integer, Optional<ReadAuditLog.Response>> parts, int limit) {
    var entries = new ArrayList<ReadAuditLog.Line>();
    var missing = new ArrayList<Integer>();
    var starts = new TreeSet<Long>();
    parts.forEach((node, part) -> {
      part.ifPresentOrElse(it -> entries.addAll(it.entries()), () -> missing.add(node));
      part.filter(ReadAuditLog.Response::truncated)
          .ifPresent(it -> starts.add(it.entries().getFirst().timeMs()));
    });
    entries.removeIf(it -> !starts.isEmpty() && it.timeMs() < starts.last());
    entries.sort(Comparator.comparingLong(ReadAuditLog.Line::timeMs));
    int surplus = Math.max(0, entries.size() - limit);
    return new ReadAuditLog.Response(
        entries.subList(surplus, entries.size()), surplus > 0 || !starts.isEmpty(), missing);
  }

  private <R> void send(
      NodeId to, TypedRequest<R> request, RequestContext context, Consumer<Optional<R>> done) {
    cluster.requests().request(to, request, cluster.nowMs() + TIMEOUT_MS, context.loop(), done);
  }
}
