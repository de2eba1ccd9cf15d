package io.dure.broker.fetch;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.Rng;
import io.dure.broker.request.Allowance;
import io.dure.broker.request.BrokerSettings;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Ids;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.broker.request.TopicAccess;
import io.dure.memory.MemoryBudgets;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.security.AclOperation;
import io.dure.wire.ClientActivity;
import io.dure.wire.WireError;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * Fetch (API key 1): returns committed records, waiting for new records up to the consumer's
 * maximum wait time.
 *
 * <p>Runs on the connection's event loop without blocking it. Followers do not fetch, because
 * leaders push records to them. A request with a replica ID is rejected in the same way that Kafka
 * rejects it from an unauthorized client.
 */
public final class FetchHandler implements Handler<FetchRequestData, FetchResponseData> {
  /**
   * The maximum wait time in milliseconds. When it expires, the records found so far are returned
   * and the client fetches again.
   */
  static final int MAX_WAIT_MS = 60_000;

  private static final byte READ_COMMITTED = 1;
  private static final short FIRST_VERSION_WITH_RACK = 11;

  private final Cluster cluster;
  private final Partitions partitions;
  private final BrokerSettings settings;
  private final MemoryBudgets memory;
  private final Rng rng;

  /** The fetch sessions of each event loop. There is one loop per CPU core. */
  private final Map<Loop, FetchSessions> sessions = new ConcurrentHashMap<>();

  public FetchHandler(
      Cluster cluster,
      Partitions partitions,
      BrokerSettings settings,
      MemoryBudgets memory,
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
    FetchSessions loopSessions =
        sessions.computeIfAbsent(
            context.loop(), _ -> new FetchSessions(settings.fetchSessionsPerLoop(), memory, rng));
    FetchPlan plan = loopSessions.plan(request, context.version(), cluster.nowMs());
    PendingFetch.Done done =
        (found, builder) -> {
          reply.send(response(plan, loopSessions, context, found, builder));
          if (!cluster.isCurrent() && isDeadEnd(found)) {
            context.signals().closeAfterResponses(); // the other brokers know the current leaders
          }
        };
    switch (plan) {
      case FetchPlan.Rejected(WireError error) -> {
        context.signals().activity().onError(error, ApiKeys.FETCH.name, "");
        reply.send(new FetchResponseData().setErrorCode(error.code()));
      }
      case FetchPlan.Sessionless(List<FetchItem> items) -> read(request, context, items, done);
      case FetchPlan.Full(FetchSession session) -> read(request, context, session.items(), done);
      case FetchPlan.Incremental(FetchSession session, int _) ->
          read(request, context, session.items(), done);
    }
  }

  private FetchResponseData response(
      FetchPlan plan,
      FetchSessions sessions,
      RequestContext context,
      Map<FetchItem.Key, PartitionData> found,
      FetchResponseBuilder builder) {
    Allowance allowance = context.allowance();
    boolean sent = !allowance.isLimited() || allowance.tryCountFetch(recordBytes(found));
    if (sent) {
      count(found, context.signals().activity());
    }
    FetchResponseData response =
        sent
            ? response(
                plan, MetadataRefreshPrompt.addIfDue(found, cluster, context, builder), builder)
            : throttledResponse(plan, sessions, builder);
    return response.setThrottleTimeMs(allowance.waitMs());
  }

  /** Counts the traffic of each partition, and the client's once for each run of a topic. */
  private void count(Map<FetchItem.Key, PartitionData> found, ClientActivity client) {
    FetchItem.Key previous = null;
    Optional<TopicImage> topic = Optional.empty();
    long readBytes = -1; // until a partition of the topic has succeeded
    for (var entry : found.entrySet()) {
      FetchItem.Key key = entry.getKey();
      if (previous == null || !key.isOfSameTopic(previous)) {
        countRead(topic, readBytes, client);
        ClusterImage image = cluster.image();
        topic =
            key.topic().isEmpty()
                ? image.topic(Ids.topic(key.topicId()))
                : image.topic(key.topic());
        readBytes = -1;
        previous = key;
      }
      short error = entry.getValue().errorCode();
      if (error != WireError.NONE.code()) {
        String name = topic.isPresent() ? topic.get().name() : key.topic();
        client.onError(WireError.of(error), ApiKeys.FETCH.name, name);
        continue;
      }
      int bytes = FetchResponse.recordsSize(entry.getValue());
      readBytes = Math.max(0, readBytes) + bytes;
      if (bytes > 0 && topic.isPresent()) {
        partitions.countFetched(new PartitionId(topic.get().id(), key.partition()), bytes);
      }
    }
    countRead(topic, readBytes, client);
  }

  private static void countRead(Optional<TopicImage> topic, long bytes, ClientActivity client) {
    if (bytes >= 0 && topic.isPresent()) {
      client.onRead(topic.get().id(), bytes);
    }
  }

  /** Returns whether the consumer gets no records, and must look for another leader. */
  private static boolean isDeadEnd(Map<FetchItem.Key, PartitionData> found) {
    return recordBytes(found) == 0
        && found.values().stream()
            .anyMatch(it -> it.errorCode() == WireError.NOT_LEADER_OR_FOLLOWER.code());
  }

  private static long recordBytes(Map<FetchItem.Key, PartitionData> found) {
    return found.values().stream().mapToLong(FetchResponse::recordsSize).sum();
  }

  private static FetchResponseData response(
      FetchPlan plan, Map<FetchItem.Key, PartitionData> found, FetchResponseBuilder builder) {
    return switch (plan) {
      case FetchPlan.Rejected _, FetchPlan.Sessionless _ ->
          builder.build(FetchMetadata.INVALID_SESSION_ID, found);
      case FetchPlan.Full(FetchSession session) ->
          builder.build(session.id(), session.select(found, true));
      case FetchPlan.Incremental(FetchSession session, int epoch) ->
          incremental(session, epoch, found, builder);
    };
  }

  /**
   * Builds the response for a throttled client. As in Kafka, it contains no partitions, and the
   * client fetches them again.
   */
  private static FetchResponseData throttledResponse(
      FetchPlan plan, FetchSessions sessions, FetchResponseBuilder builder) {
    if (plan instanceof FetchPlan.Full(FetchSession session)) {
      sessions.discard(session);
      return builder.build(FetchMetadata.INVALID_SESSION_ID, Map.of());
    }
    return response(plan, Map.of(), builder);
  }

  private static FetchResponseData incremental(
      FetchSession session,
      int epoch,
      Map<FetchItem.Key, PartitionData> found,
      FetchResponseBuilder builder) {
    if (session.epoch() != epoch) {
      // The session received another request while this one was waiting.
      return builder
          .build(session.id(), Map.of())
          .setErrorCode(WireError.INVALID_FETCH_SESSION_EPOCH.code());
    }
    return builder.build(session.id(), session.select(found, false));
  }

  private void read(
      FetchRequestData request,
      RequestContext context,
      List<FetchItem> items,
      PendingFetch.Done done) {
    Isolation isolation = isolation(request.isolationLevel());
    var builder =
        new FetchResponseBuilder(
            context, cluster, isolation, TopicAccess.of(AclOperation.READ, context.access()));
    if (FetchRequest.isValidBrokerId(FetchRequest.replicaId(request))) {
      Map<FetchItem.Key, PartitionData> rejected = new LinkedHashMap<>();
      items.forEach(item ->
          rejected.put(
              item.key(),
              builder
                  .rejected(item.key(), WireError.TOPIC_AUTHORIZATION_FAILED)
                  .setAbortedTransactions(List.of())));
      done.accept(rejected, builder);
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
            brokersInRack(request.rackId()),
            acceptsEmptyBatch(request, context.version()));
    var round = new PendingFetch(cluster, partitions, context, items, limits, builder, done);
    context.signals().whenAwaited(round::completeNow);
    round.start();
  }

  /**
   * Returns whether the consumer survives a response whose only batch is empty. The Java consumer
   * and librdkafka need one to reach the end of a log that ends with removed records. However,
   * kafka-go then returns to offset 1, and kafka-python 2.0 throws an exception. These two use
   * neither a session nor a version of the request from Kafka 2.3 or later.
   */
  private static boolean acceptsEmptyBatch(FetchRequestData request, short version) {
    return version >= FIRST_VERSION_WITH_RACK
        || request.sessionEpoch() != FetchMetadata.FINAL_EPOCH;
  }

  /** Returns the live brokers in the consumer's rack. */
  private Set<NodeId> brokersInRack(String rack) {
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
