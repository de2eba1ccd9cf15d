package io.dure.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Clock;
import io.dure.base.PartitionId;
import io.dure.broker.group.GroupShards;
import io.dure.broker.operation.Operations;
import io.dure.broker.request.FakeReply;
import io.dure.broker.request.InternalTopics;
import io.dure.group.GroupCommand;
import io.dure.group.GroupSettings;
import io.dure.group.share.ShareCommand;
import io.dure.memory.MemoryBudgets;
import io.dure.metadata.MetadataRecord;
import io.dure.rpc.ShareKey;
import io.dure.rpc.ShareRequest;
import io.dure.rpc.ShareRequest.Written;
import io.dure.rpc.ShareSummary;
import io.dure.runtime.peer.RequestHandlers;
import io.dure.share.api.ShareGroupApis;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

/** Verifies that only the current coordinator confirms a write or fences a partition leader. */
class ShareHostingTest {
  private static final Written NOT_COORDINATOR =
      new Written(WireError.NOT_COORDINATOR.code(), false);

  private final FakeCluster cluster = new FakeCluster();
  private final FakeLoop loop = cluster.loop;
  private final PartitionId offsets = new PartitionId(cluster.topic(InternalTopics.OFFSETS, 1), 0);
  private final ShareKey key = new ShareKey("g", new PartitionId(cluster.topic("t", 1), 0));
  private final FakeOffsetsLog log = new FakeOffsetsLog(loop);
  private final RequestHandlers handlers = new RequestHandlers();
  private final GroupShards groups =
      new GroupShards(cluster, GroupSettings.DEFAULTS, MemoryBudgets.ofHeap(1L << 30), clock());
  private final ShareGroupApis apis = new ShareGroupApis(cluster, groups, loop);

  ShareHostingTest() {
    apis.registerWith(handlers);
    groups.opened(offsets, 1, log);
    var create = new ShareCommand.AlterOffsets("g", Map.of());
    groups.submit("g", new GroupCommand.OfShare<>(create, cluster.image()), loop, _ -> {});
    send(new ShareRequest.Open(key, Integer.MAX_VALUE, 1));
  }

  private Clock clock() {
    return new Clock() {
      @Override
      public long nowMs() {
        return loop.nowMs();
      }

      @Override
      public long wallMs() {
        return cluster.wallMs();
      }
    };
  }

  private <R> List<R> send(ShareRequest<R> request) {
    var responses = new ArrayList<R>();
    handlers.handle(request, response -> responses.add(response.orElseThrow()));
    loop.turn();
    return responses;
  }

  private List<Written> write(long owner) {
    return send(
        new ShareRequest.Write(
            key, owner, 1, List.of(), Optional.of(ShareSummary.at(5)), Map.of(), true));
  }

  @Test
  void writeIsConfirmedWhenItIsCommitted() {
    log.commitsImmediately = false;
    List<Written> responses = write(1);
    assertThat(responses).isEmpty();

    log.commit();
    assertThat(responses).containsExactly(new Written(WireError.NONE.code(), false));
    var summaries = new ArrayList<Map<ShareKey, ShareSummary>>();
    apis.localSummaries(loop, summaries::add);
    loop.turn();
    assertThat(summaries).containsExactly(Map.of(key, ShareSummary.at(5)));
  }

  @Test
  void formerCoordinatorDoesNotConfirmARepeatedWrite() {
    write(1);
    log.rejecting = Optional.of(WireError.NOT_LEADER_OR_FOLLOWER);

    assertThat(write(1)).containsExactly(NOT_COORDINATOR);
  }

  @Test
  void formerCoordinatorDoesNotFenceAnOwnerOrListSummaries() {
    assertThat(write(2)).containsExactly(new Written(WireError.FENCED_STATE_EPOCH.code(), false));
    log.latestLeader = false;

    assertThat(write(2)).containsExactly(NOT_COORDINATOR);
    assertThat(send(new ShareRequest.Open(new ShareKey("other", key.partition()), 0, 2)))
        .extracting(ShareRequest.Stored::errorCode)
        .containsExactly(WireError.NOT_COORDINATOR.code());
    assertThat(send(new ShareRequest.ListSummaries("g")))
        .extracting(ShareRequest.ListSummaries.Response::errorCode)
        .containsExactly(WireError.NOT_COORDINATOR.code());
  }

  @Test
  void disabledFeatureRejectsRequestsAndStoresNothing() {
    cluster.write(new MetadataRecord.FeatureLevelSet("share.version", 0));
    long end = log.endOffset();
    short unsupported = WireError.UNSUPPORTED_VERSION.code();
    var join =
        new ShareGroupHeartbeatRequestData()
            .setGroupId("g")
            .setMemberId("a")
            .setSubscribedTopicNames(List.of("t"));

    assertThat(exchange(join))
        .isEqualTo(new ShareGroupHeartbeatResponseData().setErrorCode(unsupported));
    var altered =
        (AlterShareGroupOffsetsResponseData)
            exchange(new AlterShareGroupOffsetsRequestData().setGroupId("new"));
    assertThat(altered.errorCode()).isEqualTo(unsupported);
    assertThat(altered.errorMessage()).contains("share.version");
    assertThat(log.endOffset()).isEqualTo(end);
  }

  private ApiMessage exchange(ApiMessage request) {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    var reply = new FakeReply<ApiMessage>(api, api.latestVersion());
    var table = new Operations(cluster, cluster.audit, Optional.empty(), false);
    apis.addTo(table);
    table.handlerOf(api).orElseThrow().handle(request, cluster.request(api.latestVersion()), reply);
    loop.turn();
    return reply.get();
  }

  @Test
  void nodeWithoutTheCoordinatorResponds() {
    groups.resigned(offsets, 1);

    assertThat(write(1)).containsExactly(NOT_COORDINATOR);
  }
}
