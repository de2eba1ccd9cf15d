package io.dure.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Clock;
import io.dure.base.MemoryBudget;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.coordinator.CoordinatorReply;
import io.dure.broker.group.GroupShards;
import io.dure.broker.group.HeartbeatHandler;
import io.dure.broker.request.FakeReply;
import io.dure.broker.request.InternalTopics;
import io.dure.codec.Blob;
import io.dure.group.GroupAnswer;
import io.dure.group.GroupCommand;
import io.dure.group.GroupCommand.OffsetToCommit;
import io.dure.group.GroupSettings;
import io.dure.group.MemberRef;
import io.dure.group.OffsetKey;
import io.dure.group.OffsetReader;
import io.dure.group.Protocol;
import io.dure.log.format.BatchFormat;
import io.dure.metadata.MetadataRecord;
import io.dure.runtime.host.PeerComparedClock;
import io.dure.runtime.loop.MemoryAccounts;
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
 * A group coordinator replies only with committed state, and replays its log after a failed append.
 */
class GroupHostingTest {
  private static final String GROUP = "g";
  private final FakeCluster cluster = new FakeCluster();
  private final FakeLoop loop = cluster.loop;
  private final TopicId offsets = cluster.topic(InternalTopics.OFFSETS, 1);
  private final TopicId read = cluster.topic("t", 1);
  private final PartitionId partition = new PartitionId(offsets, 0);
  private final FakeOffsetsLog log = new FakeOffsetsLog(loop);
  private final GroupShards groups =
      new GroupShards(
          cluster,
          GroupSettings.DEFAULTS,
          new MemoryAccounts(MemoryBudget.ofHeap(1L << 30)),
          clock());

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

  private <A extends GroupAnswer> List<CoordinatorReply<A>> ask(GroupCommand<A> command) {
    List<CoordinatorReply<A>> answers = new ArrayList<>();
    groups.submit(GROUP, command, loop, answers::add);
    loop.turn();
    return answers;
  }

  private List<CoordinatorReply<GroupAnswer.Committed>> commit(long offset) {
    var key = new OffsetKey("t", TopicId.ZERO, 0);
    return ask(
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
        ask(new GroupCommand.FetchAllOffsets(GROUP, OffsetReader.ANYONE)).getFirst();
    assertThat(coordinatorReply).isInstanceOf(CoordinatorReply.Answered.class);
    return ((CoordinatorReply.Answered<GroupAnswer.Fetched>) coordinatorReply)
        .answer().offsets().stream().map(o -> o.offset().orElseThrow().offset()).findFirst();
  }

  private static void assertUnavailable(
      List<? extends CoordinatorReply<?>> answers, WireError error) {
    assertThat(answers).hasSize(1);
    assertThat(answers.getFirst())
        .isInstanceOfSatisfying(
            CoordinatorReply.Unavailable.class, u -> assertThat(u.error()).isEqualTo(error));
  }

  private void pass(long ms) {
    for (long passed = 0; passed < ms; passed += 50) {
      loop.pass(50);
      groups.tick(partition, loop.nowMs());
      loop.turn();
    }
  }

  @Test
  void aNodeThatDoesNotLeadThePartitionSaysSo() {
    assertUnavailable(commit(1), WireError.NOT_COORDINATOR);
  }

  @Test
  void aCoordinatorThatMayBeReplacedTellsNoOldOffset() {
    groups.opened(partition, 5, log);
    commit(7);

    log.newest = false;
    assertUnavailable(
        ask(new GroupCommand.FetchAllOffsets(GROUP, OffsetReader.ANYONE)),
        WireError.NOT_COORDINATOR);

    log.newest = true;
    assertThat(fetched()).contains(7L);
  }

  @Test
  void replacedCoordinatorDoesNotRejectMemberThatItDoesNotKnow() {
    groups.opened(partition, 5, log);
    loop.turn();
    var heartbeat = new GroupCommand.Heartbeat(GROUP, MemberRef.dynamic("member"), 3);

    log.newest = false;
    assertUnavailable(ask(heartbeat), WireError.NOT_COORDINATOR);

    log.newest = true;
    assertThat(ask(heartbeat))
        .containsExactly(
            new CoordinatorReply.Answered<>(
                new GroupAnswer.HeartbeatAccepted(WireError.UNKNOWN_MEMBER_ID)));
  }

  @Test
  void anAnswerWaitsUntilWhatItRestsOnIsCommitted() {
    groups.opened(partition, 5, log);
    log.commitsAtOnce = false;

    var committing = commit(7);
    var fetching = ask(new GroupCommand.FetchAllOffsets(GROUP, OffsetReader.ANYONE));
    assertThat(committing).isEmpty();
    assertThat(fetching).isEmpty();
    log.commit();
    loop.turn();

    assertThat(committing).hasSize(1);
    assertThat(fetching).hasSize(1);
  }

  @Test
  void aNewCoordinatorReplaysTheLogPieceByPiece() {
    groups.opened(partition, 5, log);
    for (int i = 0; i < 5; i++) {
      commit(i);
    }
    groups.resigned(partition, 5);
    assertUnavailable(commit(9), WireError.NOT_COORDINATOR);

    groups.opened(partition, 6, log);
    var early = new ArrayList<CoordinatorReply<GroupAnswer.Fetched>>();
    groups.submit(
        0, new GroupCommand.FetchAllOffsets(GROUP, OffsetReader.ANYONE), loop, early::add);
    loop.turn();
    assertUnavailable(early, WireError.COORDINATOR_LOAD_IN_PROGRESS);
    assertThat(fetched()).contains(4L);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("io.dure.log.format.HostileBatches#all")
  void aCoordinatorPassesOverRecordsThatCannotBeUnpacked(String what, ByteBuffer hostile) {
    groups.opened(partition, 5, log);
    commit(7);
    log.add(hostile, BatchFormat.count(hostile, 0), _ -> {});
    groups.resigned(partition, 5);

    groups.opened(partition, 6, log);
    loop.turn();

    assertThat(fetched()).as(what).contains(7L);
  }

  /** Some clients end their session upon any error. */
  @Test
  void aHeartbeatIsGoodWhileTheCoordinatorStillReadsItsLog() {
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
  void aRefusedAppendIsToldAndLeavesNothingBehind() {
    groups.opened(partition, 5, log);
    commit(1);
    log.refusing = Optional.of(WireError.NOT_ENOUGH_REPLICAS);
    assertUnavailable(commit(2), WireError.COORDINATOR_NOT_AVAILABLE);
    log.refusing = Optional.empty();
    assertUnavailable(commit(2), WireError.COORDINATOR_NOT_AVAILABLE);
    pass(500);

    assertThat(fetched()).contains(1L);
  }

  @Test
  void whatBecameOfADoubtfulAppendIsReadFromTheLogOnceItIsKnown() {
    groups.opened(partition, 5, log);
    commit(1);
    log.commitsAtOnce = false;
    var doubtful = commit(2);
    log.failOpen(WireError.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
    loop.turn();
    assertUnavailable(doubtful, WireError.COORDINATOR_NOT_AVAILABLE);
    pass(1_000);
    assertUnavailable(commit(3), WireError.COORDINATOR_NOT_AVAILABLE);

    log.commit();
    log.commitsAtOnce = true;
    pass(500);
    assertThat(fetched()).contains(2L);
  }

  @Test
  void whoWaitsForOthersIsToldWhenTheCoordinatorMoves() {
    groups.opened(partition, 5, log);
    var joining =
        ask(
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
  void ofManyRecordsEachBatchIsOfModestSizeAndTheAnswerWaitsForTheLast() {
    groups.opened(partition, 5, log);
    List<OffsetToCommit> many = new ArrayList<>();
    for (int i = 0; i < 20_000; i++) {
      many.add(
          new OffsetToCommit(
              new OffsetKey("a-topic-with-a-long-name", TopicId.ZERO, i), i, -1, ""));
    }
    log.commitsAtOnce = false;
    var answer =
        ask(new GroupCommand.CommitOffsets(GROUP, MemberRef.dynamic(""), -1, -1, true, many));
    assertThat(log.endOffset()).isEqualTo(20_000);
    assertThat(answer).isEmpty();
    log.commit();
    loop.turn();

    assertThat(answer).hasSize(1);
  }

  @Test
  void groupsAreSpreadByKafkasHash() {
    var many = new FakeCluster();
    many.topic(InternalTopics.OFFSETS, 50);
    var spread =
        new GroupShards(
            many,
            GroupSettings.DEFAULTS,
            new MemoryAccounts(MemoryBudget.ofHeap(1L << 30)),
            clock());

    assertThat(spread.coordinatorOf("").orElseThrow().index()).isEqualTo(0);
    assertThat(spread.coordinatorOf("my-group").orElseThrow().index())
        .isEqualTo(Math.abs("my-group".hashCode()) % 50);
    // A text whose hash is Integer.MIN_VALUE, of which Math.abs is negative.
    assertThat("polygenelubricants".hashCode()).isEqualTo(Integer.MIN_VALUE);
    assertThat(spread.coordinatorOf("polygenelubricants").orElseThrow().index()).isZero();
  }

  @Test
  void offsetsOfADeletedTopicGoAtOnce() {
    groups.opened(partition, 5, log);
    commit(7);
    pass(100);
    assertThat(fetched()).contains(7L);
    cluster.write(new MetadataRecord.TopicDeleted(read));
    pass(100);

    assertThat(fetched()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {-8, 8})
  void offsetsOutliveAWallClockThatIsWrongForAWhile(int days) {
    groups.opened(partition, 5, log);
    commit(7);
    wallAheadMs = Duration.ofDays(days).toMillis();
    pass(700_000);
    assertThat(fetched()).contains(7L);

    commit(8);
    wallAheadMs = 0;
    pass(700_000);
    assertThat(fetched()).contains(8L);
  }

  /** Whoever committed them did not know yet, or did so in a transaction. */
  @Test
  void offsetsThatAreCommittedAfterTheirTopicWasDeletedGoSomeTimeLater() {
    groups.opened(partition, 5, log);
    cluster.write(new MetadataRecord.TopicDeleted(read));
    pass(31_000);
    commit(7);
    pass(100);
    assertThat(fetched()).contains(7L);
    pass(31_000);

    assertThat(fetched()).isEmpty();
  }

  @Test
  void offsetsOfATopicThatWasDeletedWhileNobodyLedGoSomeTimeLater() {
    groups.opened(partition, 5, log);
    commit(7);
    groups.resigned(partition, 5);
    cluster.write(new MetadataRecord.TopicDeleted(read));
    groups.opened(partition, 6, log);
    pass(100);
    assertThat(fetched()).contains(7L);
    pass(31_000);

    assertThat(fetched()).isEmpty();
  }
}
