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
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Forwards the request of a leaving member to the current coordinator of its group. Clients send it
 * only once, to the last coordinator that they knew, and then close. If it were refused with an
 * error, as in Kafka, no member would read the partitions until the session times out, after 45 s
 * by default.
 */
public final class LeaveForwarding<Q extends ApiMessage, R extends ApiMessage>
    implements Handler<Q, R> {
  private static final Set<WireError> COORDINATED_ELSEWHERE =
      Set.of(
          WireError.NOT_COORDINATOR,
          WireError.COORDINATOR_NOT_AVAILABLE,
          WireError.COORDINATOR_LOAD_IN_PROGRESS);

  /**
   * Maximum time for finding the coordinator, in milliseconds: enough to replace one, and no longer
   * than a closing client waits.
   */
  private static final long TRY_FOR_MS = 5_000;

  /**
   * Pause before each attempt, in milliseconds: a new coordinator has to replay the group's
   * partition first.
   */
  private static final long PAUSE_MS = 50;

  private final ApiKeys api;
  private final Handler<Q, R> here;
  private final Cluster cluster;
  private final Predicate<Q> leaves;
  private final Function<Q, String> groupId;
  private final Function<R, Short> errorCode;

  public static Handler<LeaveGroupRequestData, LeaveGroupResponseData> of(
      Cluster cluster, LeaveGroupHandler here) {
    return new LeaveForwarding<>(
        ApiKeys.LEAVE_GROUP,
        here,
        cluster,
        _ -> true,
        LeaveGroupRequestData::groupId,
        LeaveGroupResponseData::errorCode);
  }

  public static Handler<ConsumerGroupHeartbeatRequestData, ConsumerGroupHeartbeatResponseData> of(
      Cluster cluster, ConsumerGroupHeartbeatHandler here) {
    return new LeaveForwarding<>(
        ApiKeys.CONSUMER_GROUP_HEARTBEAT,
        here,
        cluster,
        beat -> beat.memberEpoch() < 0,
        ConsumerGroupHeartbeatRequestData::groupId,
        ConsumerGroupHeartbeatResponseData::errorCode);
  }

  /**
   * @param here handler of this node, which gets every request first
   * @param leaves true for the requests to forward if the coordinator is elsewhere
   */
  private LeaveForwarding(
      ApiKeys api,
      Handler<Q, R> here,
      Cluster cluster,
      Predicate<Q> leaves,
      Function<Q, String> groupId,
      Function<R, Short> errorCode) {
    this.api = api;
    this.here = here;
    this.cluster = cluster;
    this.leaves = leaves;
    this.groupId = groupId;
    this.errorCode = errorCode;
  }

  @Override
  public void handle(Q request, RequestContext context, Reply<R> reply) {
    boolean forwarded = leaves.test(request) && !context.isOfNode();
    here.handle(request, context, forwarded ? new Way(request, context, reply) : reply);
  }

  /** The reply to one leave request. Confined to the event loop of the client's connection. */
  private final class Way implements Reply<R> {
    private final Q request;
    private final RequestContext context;
    private final Reply<R> client;
    private final long deadlineMs = cluster.nowMs() + TRY_FOR_MS;

    Way(Q request, RequestContext context, Reply<R> client) {
      this.request = request;
      this.context = context;
      this.client = client;
    }

    @Override
    public void send(R response) {
      Optional<PartitionId> home =
          Coordinators.homeOf(cluster.image(), InternalTopics.OFFSETS, groupId.apply(request));
      boolean elsewhere =
          COORDINATED_ELSEWHERE.contains(WireError.of(errorCode.apply(response)))
              && home.isPresent();
      if (elsewhere && cluster.nowMs() < deadlineMs) {
        context.loop().schedule(PAUSE_MS, () -> ask(home.get(), response));
      } else {
        client.send(response);
      }
    }

    /**
     * @param last response to use if the coordinator does not answer
     */
    private void ask(PartitionId home, R last) {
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

    @SuppressWarnings("unchecked") // the codec makes the body from the same API key
    private R response(ByteBuffer bytes) {
      return (R) ForwardedRequestCodec.response(api, context.version(), bytes.duplicate());
    }

    @Override
    public void silence() {
      client.silence();
    }

    @Override
    public void hangUp(String reason) {
      client.hangUp(reason);
    }
  }
}
