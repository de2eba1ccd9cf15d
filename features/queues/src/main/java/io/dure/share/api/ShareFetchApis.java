package io.dure.share.api;

import static io.dure.broker.operation.Permission.group;
import static io.dure.broker.operation.Permission.topic;
import static io.dure.security.AclOperation.READ;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.operation.Operations;
import io.dure.broker.request.Allowance;
import io.dure.broker.request.BrokerSettings;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.CompletionCounter;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.memory.Budget;
import io.dure.memory.MemoryBudget;
import io.dure.memory.MemoryBudgets;
import io.dure.memory.Reservation;
import io.dure.metadata.ClusterImage;
import io.dure.runtime.loop.Loop;
import io.dure.share.api.ShareSession.Member;
import io.dure.share.api.ShareSessions.Outcome;
import io.dure.share.core.ShareDefaults;
import io.dure.share.core.ShareError;
import io.dure.share.host.Deliveries;
import io.dure.wire.WireError;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ObjLongConsumer;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ShareRequestMetadata;

/**
 * ShareFetch (API key 78) and ShareAcknowledge (API key 79), with which the members of share groups
 * acquire and acknowledge records. A response is sent when its acknowledgements are committed and
 * its deliveries are confirmed. Each request runs on the event loop of its connection.
 */
public final class ShareFetchApis {
  /** The maximum wait time in milliseconds, after which the client fetches again. */
  private static final int MAX_WAIT_MS = 60_000;

  private final Cluster cluster;
  private final Deliveries deliveries;
  private final ObjLongConsumer<PartitionId> countFetched;
  private final ShareDefaults defaults;
  private final BrokerSettings settings;
  private final ShareSessions sessions;
  private final MemoryBudget responseMemory;

  /**
   * @param countFetched receives the size of each partition's records in a response
   * @param home the event loop that removes idle sessions
   */
  public ShareFetchApis(
      Cluster cluster,
      Deliveries deliveries,
      ObjLongConsumer<PartitionId> countFetched,
      ShareDefaults defaults,
      BrokerSettings settings,
      MemoryBudgets memory,
      Loop home) {
    this.cluster = cluster;
    this.deliveries = deliveries;
    this.countFetched = countFetched;
    this.defaults = defaults;
    this.settings = settings;
    this.responseMemory = memory.of(Budget.RESPONSES);
    this.sessions = new ShareSessions(cluster, deliveries, defaults, memory, home);
  }

  public void addTo(Operations table) {
    table
        .traffic(ApiKeys.SHARE_FETCH, group(READ).and(topic(READ)), this::fetch)
        .traffic(ApiKeys.SHARE_ACKNOWLEDGE, group(READ).and(topic(READ)), this::acknowledge);
  }

  void fetch(
      ShareFetchRequestData data, RequestContext context, Reply<ShareFetchResponseData> reply) {
    ClusterImage image = cluster.image();
    Optional<ShareError> rejection = ShareRequests.rejection(data, image, context.access());
    if (rejection.isPresent()) {
      reply.send(fetchRejected(rejection.get(), context));
      return;
    }
    Map<PartitionId, List<AcknowledgementBatch>> listed = ShareRequests.listed(data);
    switch (session(data, context, List.copyOf(listed.keySet()))) {
      case Outcome.Rejected(ShareError error)
          when error.error() == WireError.SHARE_SESSION_LIMIT_REACHED ->
          // The client retries as soon as it has the response.
          context.loop().schedule(waitMs(data), () -> reply.send(fetchRejected(error, context)));
      case Outcome.Rejected(ShareError error) -> reply.send(fetchRejected(error, context));
      case Outcome.Accepted(ShareSession session, List<PartitionId> added) -> {
        SessionRequest request = accept(image, context, session);
        var memory = new Reservation(responseMemory);
        var response =
            new CompletionCounter(() -> {
              memory.close(); // the connection counts the response from here on
              reply.send(fetchResponse(data, request));
            });
        added.forEach(request::include);
        if (ShareRequests.hasAcknowledgements(data)) {
          request.acknowledge(deliveries, listed, data.isRenewAck(), response);
        }
        // Without waiting for the acknowledgements, so that both share a write to the coordinator.
        if (wantsRecords(data) && context.allowance().tryStartFetch()) {
          new PendingShareFetch(
                  cluster, deliveries, sessions, request, limits(data, context, memory), response)
              .start();
        }
        response.close();
      }
    }
  }

  private Outcome session(
      ShareFetchRequestData data, RequestContext context, List<PartitionId> listed) {
    var member = new Member(data.groupId(), data.memberId());
    int epoch = data.shareSessionEpoch();
    return switch (epoch) {
      case ShareRequestMetadata.INITIAL_EPOCH -> sessions.open(member, context.signals(), listed);
      case ShareRequestMetadata.FINAL_EPOCH ->
          sessions.resume(member, context.signals(), epoch, List.of(), List.of());
      default ->
          sessions.resume(member, context.signals(), epoch, listed, ShareRequests.forgotten(data));
    };
  }

  private SessionRequest accept(ClusterImage image, RequestContext context, ShareSession session) {
    return new SessionRequest(
        cluster, image, context, session, defaults.forGroup(image, session.member().groupId()));
  }

  private static boolean wantsRecords(ShareFetchRequestData data) {
    return data.shareSessionEpoch() != ShareRequestMetadata.FINAL_EPOCH
        && data.maxRecords() > 0
        && data.maxBytes() > 0;
  }

  private static int waitMs(ShareFetchRequestData data) {
    return Math.clamp(data.maxWaitMs(), 0, MAX_WAIT_MS);
  }

  private PendingShareFetch.Limits limits(
      ShareFetchRequestData data, RequestContext context, Reservation memory) {
    int maxBytes =
        Math.min(
            Math.min(data.maxBytes(), settings.fetchMaxBytes()), context.allowance().fetchBytes());
    return new PendingShareFetch.Limits(
        data.maxRecords(),
        ShareRequests.isExact(data),
        data.batchSize() > 0 ? data.batchSize() : data.maxRecords(),
        Math.clamp(data.minBytes(), 0, maxBytes),
        maxBytes,
        memory,
        cluster.nowMs() + waitMs(data));
  }

  private ShareFetchResponseData fetchResponse(ShareFetchRequestData data, SessionRequest request) {
    Collection<PartitionResult> results = request.results().values();
    if (sessions.isCurrent(request.session())
        && tryCountRecords(request.context().allowance(), results)) {
      sessions.startNextFetchAt(request.session(), request.nextFetchStart());
      request
          .results()
          .forEach((id, result) ->
              result.records.ifPresent(_ -> countFetched.accept(id, result.recordBytes())));
      countReads(request);
    } else {
      results.forEach(PartitionResult::abandonRecords);
    }
    endIfFinal(data.shareSessionEpoch(), request);
    return new ShareResponses(cluster, request).fetch();
  }

  /** Also counts the topics without records, which the response omits. */
  private static void countReads(SessionRequest request) {
    TopicId counted = null;
    for (PartitionId partition : request.session().partitions()) {
      PartitionResult result = request.results().get(partition);
      long bytes = result == null ? 0 : result.recordBytes();
      if ((result == null || result.fetchError.isEmpty())
          && (bytes > 0 || !partition.topic().equals(counted))) {
        counted = partition.topic();
        request.context().signals().activity().onRead(counted, bytes);
      }
    }
  }

  /** Returns false if the client has exceeded its quota while the fetch was pending. */
  private static boolean tryCountRecords(Allowance allowance, Collection<PartitionResult> results) {
    return !allowance.isLimited()
        || allowance.tryCountFetch(results.stream().mapToLong(PartitionResult::recordBytes).sum());
  }

  private static ShareFetchResponseData fetchRejected(ShareError error, RequestContext context) {
    return new ShareFetchResponseData()
        .setThrottleTimeMs(context.allowance().waitMs())
        .setErrorCode(error.error().code())
        .setErrorMessage(error.message());
  }

  void acknowledge(
      ShareAcknowledgeRequestData data,
      RequestContext context,
      Reply<ShareAcknowledgeResponseData> reply) {
    ClusterImage image = cluster.image();
    int epoch = data.shareSessionEpoch();
    Optional<ShareError> rejection = ShareRequests.rejection(data, image, context.access());
    Outcome outcome =
        rejection.isPresent()
            ? new Outcome.Rejected(rejection.get())
            : sessions.resume(
                new Member(data.groupId(), data.memberId()),
                context.signals(),
                epoch,
                List.of(),
                List.of());
    switch (outcome) {
      case Outcome.Rejected(ShareError error) ->
          reply.send(
              new ShareAcknowledgeResponseData()
                  .setThrottleTimeMs(context.allowance().waitMs())
                  .setErrorCode(error.error().code())
                  .setErrorMessage(error.message()));
      case Outcome.Accepted accepted -> {
        SessionRequest request = accept(image, context, accepted.session());
        var response =
            new CompletionCounter(() -> {
              endIfFinal(epoch, request);
              reply.send(new ShareResponses(cluster, request).acknowledge());
            });
        request.acknowledge(deliveries, ShareRequests.listed(data), data.isRenewAck(), response);
        response.close();
      }
    }
  }

  private void endIfFinal(int epoch, SessionRequest request) {
    if (epoch == ShareRequestMetadata.FINAL_EPOCH) {
      sessions.end(request.session());
    }
  }
}
