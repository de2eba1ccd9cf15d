package io.dure.broker.fetch;

import io.dure.base.NodeId;
import io.dure.base.Rng;
import io.dure.broker.request.Allowance;
import io.dure.broker.request.BrokerSettings;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.broker.request.TopicAccess;
import io.dure.metadata.BrokerImage;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.loop.MemoryAccounts;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.security.AclOperation;
import io.dure.wire.WireError;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * Fetch (API key 1): returns committed records and waits for new ones up to the time that the
 * consumer allows.
 *
 * <p>Runs on the connection's event loop without blocking it. Followers of this cluster do not
 * fetch, their leaders send them the records; a request with a replica id is refused, as Kafka
 * refuses it to an unauthorized client.
 */
public final class FetchHandler implements Handler<FetchRequestData, FetchResponseData> {
  /**
   * Maximum wait in milliseconds; then the response has the records found so far, and the client
   * fetches again.
   */
  static final int MAX_WAIT_MS = 60_000;

  private static final byte READ_COMMITTED = 1;

  private final Cluster cluster;
  private final Partitions partitions;
  private final BrokerSettings settings;
  private final MemoryAccounts memory;
  private final Rng rng;

  /** Fetch sessions per event loop; there are as many loops as the machine has cores. */
  private final Map<Loop, FetchSessions> sessions = new ConcurrentHashMap<>();

  public FetchHandler(
      Cluster cluster,
      Partitions partitions,
      BrokerSettings settings,
      MemoryAccounts memory,
      Rng rng) {
    this.cluster = cluster;
    this.partitions = partitions;
    this.settings = settings;
    this.memory = memory;
    this.rng = rng;
  }

  @Override
  public void handle(
      FetchRequestData request, RequestContext context, Reply<FetchResponseData> reply) {
    FetchSessions ofLoop =
        sessions.computeIfAbsent(
            context.loop(), _ -> new FetchSessions(settings.fetchSessionsPerLoop(), memory, rng));
    FetchPlan plan = ofLoop.plan(request, context.version(), cluster.nowMs());
    PendingFetch.Done done =
        (found, answer) -> reply.send(response(plan, ofLoop, context.allowance(), found, answer));
    switch (plan) {
      case FetchPlan.Refused(WireError error) ->
          reply.send(new FetchResponseData().setErrorCode(error.code()));
      case FetchPlan.Sessionless(List<FetchItem> items) -> read(request, context, items, done);
      case FetchPlan.Full(FetchSession session) -> read(request, context, session.items(), done);
      case FetchPlan.Incremental(FetchSession session, int _) ->
          read(request, context, session.items(), done);
    }
  }

  private static FetchResponseData response(
      FetchPlan plan,
      FetchSessions sessions,
      Allowance allowance,
      Map<FetchItem.Key, PartitionData> found,
      FetchResponseBuilder answer) {
    boolean sent = !allowance.isLimited() || allowance.takeFetch(recordBytes(found));
    return (sent ? response(plan, found, answer) : withheld(plan, sessions, answer))
        .setThrottleTimeMs(allowance.waitMs());
  }

  private static long recordBytes(Map<FetchItem.Key, PartitionData> found) {
    return found.values().stream().mapToLong(FetchResponse::recordsSize).sum();
  }

  private static FetchResponseData response(
      FetchPlan plan, Map<FetchItem.Key, PartitionData> found, FetchResponseBuilder answer) {
    return switch (plan) {
      case FetchPlan.Refused _, FetchPlan.Sessionless _ ->
          answer.with(FetchMetadata.INVALID_SESSION_ID, found);
      case FetchPlan.Full(FetchSession session) ->
          answer.with(session.id(), session.select(found, true));
      case FetchPlan.Incremental(FetchSession session, int epoch) ->
          incremental(session, epoch, found, answer);
    };
  }

  /**
   * The response for a client that has to wait for its quota first: as in Kafka it has no
   * partitions, and the client asks for them again.
   */
  private static FetchResponseData withheld(
      FetchPlan plan, FetchSessions sessions, FetchResponseBuilder answer) {
    if (plan instanceof FetchPlan.Full(FetchSession session)) {
      sessions.end(session);
      return answer.with(FetchMetadata.INVALID_SESSION_ID, Map.of());
    }
    return response(plan, Map.of(), answer);
  }

  private static FetchResponseData incremental(
      FetchSession session,
      int epoch,
      Map<FetchItem.Key, PartitionData> found,
      FetchResponseBuilder answer) {
    if (session.epoch() != epoch) {
      // The session received another request while this one waited.
      return answer
          .with(session.id(), Map.of())
          .setErrorCode(WireError.INVALID_FETCH_SESSION_EPOCH.code());
    }
    return answer.with(session.id(), session.select(found, false));
  }

  private void read(
      FetchRequestData request,
      RequestContext context,
      List<FetchItem> items,
      PendingFetch.Done done) {
    Isolation isolation = isolation(request.isolationLevel());
    var answer =
        new FetchResponseBuilder(
            context, cluster, isolation, TopicAccess.of(AclOperation.READ, context.access()));
    if (FetchRequest.isValidBrokerId(FetchRequest.replicaId(request))) {
      Map<FetchItem.Key, PartitionData> refused = new LinkedHashMap<>();
      items.forEach(item ->
          refused.put(
              item.key(),
              answer
                  .refused(item.key(), WireError.TOPIC_AUTHORIZATION_FAILED)
                  .setAbortedTransactions(List.of())));
      done.accept(refused, answer);
      return;
    }
    int maxBytes =
        Math.min(
            Math.min(request.maxBytes(), settings.fetchMaxBytes()),
            context.allowance().fetchBytes());
    var limits =
        new PendingFetch.Limits(
            Math.min(request.minBytes(), maxBytes),
            maxBytes,
            cluster.nowMs() + Math.clamp(request.maxWaitMs(), 0, MAX_WAIT_MS),
            isolation,
            near(request.rackId()));
    var round = new PendingFetch(cluster, partitions, context.loop(), items, limits, answer, done);
    context.signals().whenAwaited(round::completeNow);
    round.start();
  }

  /** The live brokers in the consumer's rack, which the request has from version 11 on. */
  private Set<NodeId> near(String rack) {
    if (!settings.readNearby() || rack.isEmpty()) {
      return Set.of();
    }
    return cluster.image().brokers().stream()
        .filter(broker -> broker.live() && broker.rack().filter(rack::equals).isPresent())
        .map(BrokerImage::node)
        .collect(Collectors.toUnmodifiableSet());
  }

  static Isolation isolation(byte level) {
    return level == READ_COMMITTED ? Isolation.READ_COMMITTED : Isolation.READ_UNCOMMITTED;
  }
}
