package io.dure.broker.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.dure.base.Clock;
import io.dure.base.NodeId;
import io.dure.broker.FakeCluster;
import io.dure.broker.FakeRng;
import io.dure.broker.group.ConsumerGroupHeartbeatHandler;
import io.dure.broker.group.GroupShards;
import io.dure.broker.group.InternalTopicCreation;
import io.dure.broker.group.LeaveForwarding;
import io.dure.broker.group.LeaveGroupHandler;
import io.dure.broker.group.StreamsGroupHeartbeatHandler;
import io.dure.group.GroupSettings;
import io.dure.memory.MemoryBudgets;
import io.dure.metadata.MetadataRecord;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

/**
 * Tests the forwarding of leave requests. Broker 1 receives the member's request, and broker 2 is
 * the group's coordinator if there is one.
 */
class LeaveForwardingTest {
  private static final NodeId COORDINATOR = new NodeId(2);
  private static final String GROUP = "a"; // stored in the second of two partitions

  private final FakeCluster cluster = new FakeCluster();
  private final GroupShards groups =
      new GroupShards(cluster, GroupSettings.DEFAULTS, MemoryBudgets.ofHeap(1L << 30), clock());
  private final Queue<WireError> coordinatorErrors = new ArrayDeque<>();

  private Clock clock() {
    return new Clock() {
      @Override
      public long nowMs() {
        return cluster.nowMs();
      }

      @Override
      public long wallMs() {
        return cluster.wallMs();
      }
    };
  }

  private void respond(ByteBuffer request, Consumer<Optional<ByteBuffer>> respond) {
    ForwardedRequestCodec.DecodedRequest asked =
        ForwardedRequestCodec.decodeRequest(request.duplicate());
    short error = coordinatorErrors.remove().code();
    var body =
        switch (asked.api()) {
          case LEAVE_GROUP -> new LeaveGroupResponseData().setErrorCode(error);
          case STREAMS_GROUP_HEARTBEAT ->
              new StreamsGroupHeartbeatResponseData().setErrorCode(error);
          default -> new ConsumerGroupHeartbeatResponseData().setErrorCode(error);
        };
    respond.accept(Optional.of(ForwardedRequestCodec.response(body, asked.version())));
  }

  private FakeReply<LeaveGroupResponseData> leave(RequestContext context) {
    var reply = new FakeReply<LeaveGroupResponseData>(ApiKeys.LEAVE_GROUP, 5);
    var request =
        new LeaveGroupRequestData()
            .setGroupId(GROUP)
            .setMembers(List.of(new MemberIdentity().setMemberId("m")));
    LeaveForwarding.of(cluster, new LeaveGroupHandler(groups)).handle(request, context, reply);
    cluster.loop.turn();
    return reply;
  }

  private FakeReply<ConsumerGroupHeartbeatResponseData> consumerHeartbeat(int epoch) {
    var reply =
        new FakeReply<ConsumerGroupHeartbeatResponseData>(ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1);
    var handler = new ConsumerGroupHeartbeatHandler(cluster, groups, new FakeRng());
    var request =
        new ConsumerGroupHeartbeatRequestData()
            .setGroupId(GROUP)
            .setMemberId("m")
            .setMemberEpoch(epoch);
    LeaveForwarding.of(cluster, handler).handle(request, cluster.request(1), reply);
    cluster.loop.turn();
    return reply;
  }

  private short streamsHeartbeat(int epoch) {
    cluster.write(new MetadataRecord.FeatureLevelSet("streams.version", 1));
    var reply =
        new FakeReply<StreamsGroupHeartbeatResponseData>(ApiKeys.STREAMS_GROUP_HEARTBEAT, 1);
    var creation = new InternalTopicCreation(cluster, (_, _, _) -> fail("no topic is missing"));
    var handler = new StreamsGroupHeartbeatHandler(cluster, groups, creation, new FakeRng());
    var request =
        new StreamsGroupHeartbeatRequestData()
            .setGroupId(GROUP)
            .setMemberId("m")
            .setInstanceId("i")
            .setMemberEpoch(epoch);
    LeaveForwarding.of(cluster, handler).handle(request, cluster.request(1), reply);
    cluster.loop.advance(1_000);
    return reply.get().errorCode();
  }

  private void startCoordinator() {
    cluster.topic(InternalTopics.OFFSETS, 2);
    cluster.nodes.put(COORDINATOR, this::respond);
  }

  @Test
  void leaveIsForwardedAndRetriedWhileCoordinatorIsLoading() {
    startCoordinator();
    coordinatorErrors.addAll(List.of(WireError.COORDINATOR_LOAD_IN_PROGRESS, WireError.NONE));

    FakeReply<LeaveGroupResponseData> reply = leave(cluster.request(5));
    assertThat(reply.isOpen()).isTrue();
    cluster.loop.advance(1_000);

    assertThat(reply.get().errorCode()).isZero();
    assertThat(cluster.sentToNodes.get(COORDINATOR)).hasSize(2);
  }

  @Test
  void onlyLeavingConsumerHeartbeatIsForwarded() {
    startCoordinator();
    coordinatorErrors.add(WireError.UNKNOWN_MEMBER_ID);

    FakeReply<ConsumerGroupHeartbeatResponseData> last = consumerHeartbeat(-1);
    FakeReply<ConsumerGroupHeartbeatResponseData> another = consumerHeartbeat(3);
    cluster.loop.advance(1_000);

    assertThat(last.get().errorCode()).isEqualTo(WireError.UNKNOWN_MEMBER_ID.code());
    assertThat(another.get().errorCode()).isEqualTo(WireError.NOT_COORDINATOR.code());
  }

  @Test
  void onlyLeavingStreamsHeartbeatIsForwarded() {
    startCoordinator();
    coordinatorErrors.addAll(List.of(WireError.NONE, WireError.FENCED_INSTANCE_ID));

    assertThat(streamsHeartbeat(3)).isEqualTo(WireError.NOT_COORDINATOR.code());
    assertThat(streamsHeartbeat(-1)).isZero();
    assertThat(streamsHeartbeat(-2)).isEqualTo(WireError.FENCED_INSTANCE_ID.code());
    assertThat(cluster.sentToNodes.get(COORDINATOR)).hasSize(2);
  }

  @Test
  void unauthorizedLeaveIsDeniedWithoutForwarding() {
    startCoordinator();
    cluster.access = FakeAccess.of();

    assertThat(leave(cluster.request(5)).get().errorCode())
        .isEqualTo(WireError.GROUP_AUTHORIZATION_FAILED.code());
    assertThat(consumerHeartbeat(-1).get().errorCode())
        .isEqualTo(WireError.GROUP_AUTHORIZATION_FAILED.code());
    assertThat(streamsHeartbeat(-1)).isEqualTo(WireError.GROUP_AUTHORIZATION_FAILED.code());
    assertThat(cluster.sentToNodes).isEmpty();
  }

  @Test
  void forwardingTimeoutReturnsNotCoordinator() {
    startCoordinator();
    cluster.nodes.clear();

    FakeReply<LeaveGroupResponseData> reply = leave(cluster.request(5));
    cluster.loop.advance(4_000);
    assertThat(reply.isOpen()).isTrue();
    cluster.loop.advance(2_000);

    assertThat(reply.get().errorCode()).isEqualTo(WireError.NOT_COORDINATOR.code());
  }

  @Test
  void leaveWithoutOffsetsTopicOrFromBrokerCompletesImmediately() {
    assertThat(leave(cluster.request(5)).isOpen()).isFalse();
    startCoordinator();
    assertThat(leave(RequestContext.ofNode((short) 5, cluster.loop)).isOpen()).isFalse();
  }
}
