package io.dure.broker.group;

import io.dure.base.PartitionId;
import io.dure.broker.coordinator.Coordinators;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.ForwardedRequestCodec;
import io.dure.broker.request.Handler;
import io.dure.broker.request.InternalTopics;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.runtime.partition.api.Partitions.Leadership;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Forwards the request of a leaving member to the current coordinator of its group. Clients send
 * this request only once, to their last known coordinator, and then close. If it were rejected, as
 * it is in Kafka, the member's partitions would not be consumed until its session times out, which
 * takes 45 seconds by default.
 */
public final class LeaveForwarding<Q extends ApiMessage, R extends ApiMessage>
    implements Handler<Q, R> {
  private static final Set<WireError> RETRIABLE_ERRORS =
      Set.of(
          WireError.NOT_COORDINATOR,
          WireError.COORDINATOR_NOT_AVAILABLE,
          WireError.COORDINATOR_LOAD_IN_PROGRESS);

  /**
   * The maximum time to find the coordinator, in milliseconds. This is long enough for a
   * coordinator failover, and no longer than a closing client waits.
   */
  private static final long TIMEOUT_MS = 5_000;

  /**
   * The backoff before each attempt, in milliseconds. A new coordinator must first replay the
   * group's partition.
   */
  private static final long RETRY_BACKOFF_MS = 50;

  private final ApiKeys api;
  private final Handler<Q, R> local;
  private final Cluster cluster;
  private final Predicate<Q> isLeave;
  private final Function<Q, String> groupId;
  private final Function<R, Short> errorCode;

  public static Handler<LeaveGroupRequestData, LeaveGroupResponseData> of(
      Cluster cluster, LeaveGroupHandler local) {
    return new LeaveForwarding<>(
        ApiKeys.LEAVE_GROUP,
        local,
        cluster,
        _ -> true,
        LeaveGroupRequestData::groupId,
        LeaveGroupResponseData::errorCode);
  }

  public static Handler<ConsumerGroupHeartbeatRequestData, ConsumerGroupHeartbeatResponseData> of(
      Cluster cluster, ConsumerGroupHeartbeatHandler local) {
    return new LeaveForwarding<>(
        ApiKeys.CONSUMER_GROUP_HEARTBEAT,
        local,
        cluster,
        beat -> beat.memberEpoch() < 0,
        ConsumerGroupHeartbeatRequestData::groupId,
        ConsumerGroupHeartbeatResponseData::errorCode);
  }

  public static Handler<StreamsGroupHeartbeatRequestData, StreamsGroupHeartbeatResponseData> of(
      Cluster cluster, StreamsGroupHeartbeatHandler local) {
    return new LeaveForwarding<>(
        ApiKeys.STREAMS_GROUP_HEARTBEAT,
        local,
        cluster,
        beat -> beat.memberEpoch() < 0,
        StreamsGroupHeartbeatRequestData::groupId,
        StreamsGroupHeartbeatResponseData::errorCode);
  }

  /**
   * @param local the local handler, which receives every request first
   * @param isLeave true for requests that are forwarded if the coordinator is on another node
   */
  public LeaveForwarding(
      ApiKeys api,
      Handler<Q, R> local,
      Cluster cluster,
      Predicate<Q> isLeave,
      Function<Q, String> groupId,
      Function<R, Short> errorCode) {
    this.api = api;
    this.local = local;
    this.cluster = cluster;
    this.isLeave = isLeave;
    this.groupId = groupId;
    this.errorCode = errorCode;
  }

  @Override
  public void handle(Q request, RequestContext context, Reply<R> reply) {
    boolean forwarded = isLeave.test(request) && !context.isFromNode();
    local.handle(
        request, context, forwarded ? new ForwardingReply(request, context, reply) : reply);
  }

  /** The reply to a leave request. Confined to the event loop of the client's connection. */
  private final class ForwardingReply implements Reply<R> {
    private final Q request;
    private final RequestContext context;
    private final Reply<R> client;
    private final long deadlineMs = cluster.nowMs() + TIMEOUT_MS;

    ForwardingReply(Q request, RequestContext context, Reply<R> client) {
      this.request = request;
      this.context = context;
      this.client = client;
    }

    @Override
    public void send(R response) {
      Optional<PartitionId> home =
          Coordinators.partitionFor(
              cluster.image(), InternalTopics.OFFSETS, groupId.apply(request));
      boolean elsewhere =
          RETRIABLE_ERRORS.contains(WireError.of(errorCode.apply(response))) && home.isPresent();
      if (elsewhere && cluster.nowMs() < deadlineMs) {
        context.loop().schedule(RETRY_BACKOFF_MS, () -> forward(home.get(), response));
      } else {
        client.send(response);
      }
    }

    /**
     * @param last the response to use if the coordinator does not respond
     */
    private void forward(PartitionId home, R last) {
      Optional<Leadership> coordinator = cluster.leaderForClients(home);
      if (coordinator.isEmpty()) {
        send(last);
        return;
      }
      cluster.requestBroker(
          coordinator.get().leader(),
          ForwardedRequestCodec.request(api, context.version(), context.clientId(), request),
          deadlineMs,
          context.loop(),
          answer -> send(answer.map(this::response).orElse(last)));
    }

    @SuppressWarnings("unchecked") // the codec decodes the body using the same API key
    private R response(ByteBuffer bytes) {
      return (R) ForwardedRequestCodec.response(api, context.version(), bytes.duplicate());
    }

    @Override
    public void completeWithoutResponse() {
      client.completeWithoutResponse();
    }

    @Override
    public void closeConnection(String reason) {
      client.closeConnection(reason);
    }
  }
}
