package io.dure.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Clock;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.coordinator.CoordinatorReply;
import io.dure.broker.group.GroupShards;
import io.dure.broker.group.HeartbeatHandler;
import io.dure.broker.request.FakeReply;
import io.dure.broker.request.InternalTopics;
import io.dure.codec.Blob;
import io.dure.group.GroupCommand;
import io.dure.group.GroupCommand.OffsetToCommit;
import io.dure.group.GroupResponse;
import io.dure.group.GroupSettings;
import io.dure.group.MemberRef;
import io.dure.group.OffsetKey;
import io.dure.group.OffsetReaders;
import io.dure.group.Protocol;
import io.dure.log.format.BatchFormat;
import io.dure.memory.Budget;
import io.dure.memory.MemoryBudgets;
import io.dure.metadata.MetadataRecord;
import io.dure.runtime.host.PeerComparedClock;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Verifies that a group coordinator responds only with committed state and replays its log after a
 * failed append.
 */
class GroupHostingTest {
  private static final String GROUP = "g";
  private final FakeCluster cluster = new FakeCluster();
  private final FakeLoop loop = cluster.loop;
  private final TopicId offsets = cluster.topic(InternalTopics.OFFSETS, 1);
  private final TopicId read = cluster.topic("t", 1);
  private final PartitionId partition = new PartitionId(offsets, 0);
  private final FakeOffsetsLog log = new FakeOffsetsLog(loop);
  private final MemoryBudgets memory = MemoryBudgets.ofHeap(1L << 30);
  private final GroupShards groups =
      new GroupShards(cluster, GroupSettings.DEFAULTS, memory, clock());

  private long wallAheadMs;

  private Clock clock() {
    return new PeerComparedClock(
        new Clock() {
          @Override
          public long nowMs() {
            return loop.nowMs();
          }

          @Override
          public long wallMs() {
            return 1_700_000_000_000L + loop.nowMs() + wallAheadMs;
          }
        });
  }

  private <A extends GroupResponse> List<CoordinatorReply<A>> submit(GroupCommand<A> command) {
    List<CoordinatorReply<A>> responses = new ArrayList<>();
    groups.submit(GROUP, command, loop, responses::add);
    loop.turn();
    return responses;
  }

  private List<CoordinatorReply<GroupResponse.Committed>> commit(long offset) {
    var key = new OffsetKey("t", TopicId.ZERO, 0);
    return submit(
        new GroupCommand.CommitOffsets(
            GROUP,
            MemberRef.dynamic(""),
            -1,
            -1,
            true,
            List.of(new OffsetToCommit(key, offset, -1, ""))));
  }

  private Optional<Long> fetched() {
    var coordinatorReply =
        submit(new GroupCommand.FetchAllOffsets(GROUP, OffsetReaders.NON_MEMBER)).getFirst();
    assertThat(coordinatorReply).isInstanceOf(CoordinatorReply.Answered.class);
    return ((CoordinatorReply.Answered<GroupResponse.Fetched>) coordinatorReply)
        .response().offsets().stream().map(o -> o.offset().orElseThrow().offset()).findFirst();
  }

  private static void assertUnavailable(
      List<? extends CoordinatorReply<?>> responses, WireError error) {
    assertThat(responses).hasSize(1);
    assertThat(responses.getFirst())
        .isInstanceOfSatisfying(
            CoordinatorReply.Unavailable.class, u -> assertThat(u.error()).isEqualTo(error));
  }

  private void advance(long ms) {
    for (long passed = 0; passed < ms; passed += 50) {
      loop.advance(50);
      groups.tick(partition, loop.nowMs());
      loop.turn();
    }
  }

  @Test
  void storedStateBeyondTheBudgetIsLoadedWhileTheHeapHasRoom() {
    groups.opened(partition, 5, log);
    commit(7);
    groups.resigned(partition, 5);
    memory.of(Budget.GROUPS).setLimitBytes(100);

    groups.opened(partition, 6, log);
    advance(100);

    assertThat(fetched()).contains(7L);
    assertThat(memory.of(Budget.GROUPS).isExceeded()).isTrue();
  }

  @Test
  void storedStateBeyondTheHeapIsUnavailableUntilAllOfItFits() {
    groups.opened(partition, 5, log);
    commit(7);
    commit(8);
    groups.resigned(partition, 5);
    memory.of(Budget.GROUPS).setLimitBytes(100);
    long others = memory.state().limitBytes();
    memory.of(Budget.METADATA).add(others);

    groups.opened(partition, 6, log);
    advance(2_000);

    assertUnavailable(commit(9), WireError.COORDINATOR_NOT_AVAILABLE);
    assertThat(memory.of(Budget.GROUPS).usedBytes()).isZero();
    assertThat(memory.of(Budget.GROUPS).rejections()).isOne();

    memory.of(Budget.METADATA).release(others);
    advance(100);

    assertThat(fetched()).contains(8L);
  }

  @Test
  void nonLeaderReturnsNotCoordinator() {
    assertUnavailable(commit(1), WireError.NOT_COORDINATOR);
  }

  @Test
  void possiblyReplacedCoordinatorDoesNotReturnStaleOffsets() {
    groups.opened(partition, 5, log);
    commit(7);

    log.latestLeader = false;
    assertUnavailable(
        submit(new GroupCommand.FetchAllOffsets(GROUP, OffsetReaders.NON_MEMBER)),
        WireError.NOT_COORDINATOR);

    log.latestLeader = true;
    assertThat(fetched()).contains(7L);
  }

  @Test
  void replacedCoordinatorDoesNotRejectUnknownMember() {
    groups.opened(partition, 5, log);
    loop.turn();
    var heartbeat = new GroupCommand.Heartbeat(GROUP, MemberRef.dynamic("member"), 3);

    log.latestLeader = false;
    assertUnavailable(submit(heartbeat), WireError.NOT_COORDINATOR);

    log.latestLeader = true;
    assertThat(submit(heartbeat))
        .containsExactly(
            new CoordinatorReply.Answered<>(
                new GroupResponse.HeartbeatAccepted(WireError.UNKNOWN_MEMBER_ID)));
  }

  @Test
  void responseWaitsUntilPrecedingRecordsAreCommitted() {
    groups.opened(partition, 5, log);
    log.commitsImmediately = false;

    var committing = commit(7);
    var fetching = submit(new GroupCommand.FetchAllOffsets(GROUP, OffsetReaders.NON_MEMBER));
    assertThat(committing).isEmpty();
    assertThat(fetching).isEmpty();
    log.commit();
    loop.turn();

    assertThat(committing).hasSize(1);
    assertThat(fetching).hasSize(1);
  }

  @Test
  void newCoordinatorReplaysLogIncrementally() {
    groups.opened(partition, 5, log);
    for (int i = 0; i < 5; i++) {
      commit(i);
    }
    groups.resigned(partition, 5);
    assertUnavailable(commit(9), WireError.NOT_COORDINATOR);

    groups.opened(partition, 6, log);
    var early = new ArrayList<CoordinatorReply<GroupResponse.Fetched>>();
    groups.submit(
        0, new GroupCommand.FetchAllOffsets(GROUP, OffsetReaders.NON_MEMBER), loop, early::add);
    loop.turn();
    assertUnavailable(early, WireError.COORDINATOR_LOAD_IN_PROGRESS);
    assertThat(fetched()).contains(4L);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("io.dure.log.format.HostileBatches#all")
  void coordinatorSkipsMalformedBatches(String what, ByteBuffer hostile) {
    groups.opened(partition, 5, log);
    commit(7);
    log.add(hostile, BatchFormat.count(hostile, 0), _ -> {});
    groups.resigned(partition, 5);

    groups.opened(partition, 6, log);
    loop.turn();

    assertThat(fetched()).as(what).contains(7L);
  }

  /** Some clients end their session on any error. */
  @Test
  void heartbeatSucceedsWhileCoordinatorIsLoading() {
    groups.opened(partition, 5, log);
    for (int i = 0; i < 5; i++) {
      commit(i);
    }
    groups.resigned(partition, 5);
    groups.opened(partition, 6, log);

    var reply = new FakeReply<HeartbeatResponseData>(ApiKeys.HEARTBEAT, 4);
    var request = new HeartbeatRequestData().setGroupId(GROUP).setMemberId("m").setGenerationId(1);
    new HeartbeatHandler(groups).handle(request, cluster.request(4), reply);
    loop.turn();

    assertThat(reply.get().errorCode()).isZero();
  }

  @Test
  void rejectedAppendReturnsErrorAndIsRolledBack() {
    groups.opened(partition, 5, log);
    commit(1);
    log.rejecting = Optional.of(WireError.NOT_ENOUGH_REPLICAS);
    assertUnavailable(commit(2), WireError.COORDINATOR_NOT_AVAILABLE);
    log.rejecting = Optional.empty();
    assertUnavailable(commit(2), WireError.COORDINATOR_NOT_AVAILABLE);
    advance(500);

    assertThat(fetched()).contains(1L);
  }

  @Test
  void appendWithUnknownOutcomeIsResolvedByReplayingLog() {
    groups.opened(partition, 5, log);
    commit(1);
    log.commitsImmediately = false;
    var doubtful = commit(2);
    log.failPending(WireError.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
    loop.turn();
    assertUnavailable(doubtful, WireError.COORDINATOR_NOT_AVAILABLE);
    advance(1_000);
    assertUnavailable(commit(3), WireError.COORDINATOR_NOT_AVAILABLE);

    log.commit();
    log.commitsImmediately = true;
    advance(500);
    assertThat(fetched()).contains(2L);
  }

  @Test
  void pendingJoinFailsWhenCoordinatorResigns() {
    groups.opened(partition, 5, log);
    var joining =
        submit(
            new GroupCommand.Join(
                GROUP,
                MemberRef.dynamic(""),
                "x",
                "c",
                "/h",
                10_000,
                10_000,
                "consumer",
                List.of(new Protocol("range", Blob.EMPTY)),
                false,
                true));
    assertThat(joining).isEmpty();
    groups.resigned(partition, 5);
    loop.turn();

    assertUnavailable(joining, WireError.NOT_COORDINATOR);
  }

  @Test
  void largeCommitCompletesAfterLastBatchIsCommitted() {
    groups.opened(partition, 5, log);
    List<OffsetToCommit> many = new ArrayList<>();
    for (int i = 0; i < 20_000; i++) {
      many.add(
          new OffsetToCommit(
              new OffsetKey("a-topic-with-a-long-name", TopicId.ZERO, i), i, -1, ""));
    }
    log.commitsImmediately = false;
    var response =
        submit(new GroupCommand.CommitOffsets(GROUP, MemberRef.dynamic(""), -1, -1, true, many));
    assertThat(log.endOffset()).isEqualTo(20_000);
    assertThat(response).isEmpty();
    log.commit();
    loop.turn();

    assertThat(response).hasSize(1);
  }

  @Test
  void groupsArePartitionedByKafkaHash() {
    var many = new FakeCluster();
    many.topic(InternalTopics.OFFSETS, 50);
    var spread =
        new GroupShards(many, GroupSettings.DEFAULTS, MemoryBudgets.ofHeap(1L << 30), clock());

    assertThat(spread.coordinatorOf("").orElseThrow().index()).isEqualTo(0);
    assertThat(spread.coordinatorOf("my-group").orElseThrow().index())
        .isEqualTo(Math.abs("my-group".hashCode()) % 50);
    // The hash code of this string is Integer.MIN_VALUE, for which Math.abs is negative.
    assertThat("polygenelubricants".hashCode()).isEqualTo(Integer.MIN_VALUE);
    assertThat(spread.coordinatorOf("polygenelubricants").orElseThrow().index()).isZero();
  }

  @Test
  void offsetsOfDeletedTopicAreRemovedImmediately() {
    groups.opened(partition, 5, log);
    commit(7);
    advance(100);
    assertThat(fetched()).contains(7L);
    cluster.write(new MetadataRecord.TopicDeleted(read));
    advance(100);

    assertThat(fetched()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {-8, 8})
  void offsetsSurviveTemporaryClockSkew(int days) {
    groups.opened(partition, 5, log);
    commit(7);
    wallAheadMs = Duration.ofDays(days).toMillis();
    advance(700_000);
    assertThat(fetched()).contains(7L);

    commit(8);
    wallAheadMs = 0;
    advance(700_000);
    assertThat(fetched()).contains(8L);
  }

  /**
   * The consumer did not know about the deletion yet, or committed the offsets in a transaction.
   */
  @Test
  void offsetsCommittedAfterTopicDeletionAreEventuallyRemoved() {
    groups.opened(partition, 5, log);
    cluster.write(new MetadataRecord.TopicDeleted(read));
    advance(31_000);
    commit(7);
    advance(100);
    assertThat(fetched()).contains(7L);
    advance(31_000);

    assertThat(fetched()).isEmpty();
  }

  @Test
  void offsetsOfTopicDeletedWithoutCoordinatorAreEventuallyRemoved() {
    groups.opened(partition, 5, log);
    commit(7);
    groups.resigned(partition, 5);
    cluster.write(new MetadataRecord.TopicDeleted(read));
    groups.opened(partition, 6, log);
    advance(100);
    assertThat(fetched()).contains(7L);
    advance(31_000);

    assertThat(fetched()).isEmpty();
  }
}
