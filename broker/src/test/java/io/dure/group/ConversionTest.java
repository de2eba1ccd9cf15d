package io.dure.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Moment;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.codec.Blob;
import io.dure.codec.FieldWriter;
import io.dure.coordinator.Decision;
import io.dure.group.consumer.ConsumerProtocol;
import io.dure.group.consumer.HeartbeatRequest;
import io.dure.group.consumer.HeartbeatResponse;
import io.dure.group.consumer.PartitionSet;
import io.dure.group.consumer.TopicRights;
import io.dure.group.consumer.Topics;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests what classic members see when their group changes its protocol. */
class ConversionTest {
  private static final TopicId T = new TopicId(new UUID(3, 3));
  private static final ClusterImage IMAGE =
      ClusterImage.EMPTY.apply(
          List.of(
              new MetadataRecord.TopicCreated(T, "t", false),
              new MetadataRecord.PartitionCreated(new PartitionId(T, 0), List.of(new NodeId(1))),
              new MetadataRecord.PartitionCreated(new PartitionId(T, 1), List.of(new NodeId(1)))),
          3);

  private final List<GroupRecord> log = new ArrayList<>();
  private final Map<Long, GroupAnswer> answers = new HashMap<>();
  private GroupShard shard = new GroupShard(GroupSettings.DEFAULTS, new NodeId(1));
  private long nowMs = 1_000;
  private long nextTicket;

  ConversionTest() {
    take(shard.resume(IMAGE, now()));
  }

  private Moment now() {
    return new Moment(nowMs, nowMs);
  }

  private void take(Decision<GroupRecord, GroupAnswer, Void> decision) {
    log.addAll(decision.records());
    decision.replies().forEach(r -> answers.put(r.ticket(), r.answer()));
  }

  private long ask(GroupCommand<?> command) {
    take(shard.decide(++nextTicket, command, now()));
    return nextTicket;
  }

  @SuppressWarnings("unchecked")
  private <A extends GroupAnswer> A answer(GroupCommand<A> command) {
    return (A) answers.get(ask(command));
  }

  private void pass(long ms) {
    for (long end = nowMs + ms; nowMs < end; nowMs += 50) {
      take(shard.tick(now()));
    }
  }

  private void failOver() {
    shard = new GroupShard(GroupSettings.DEFAULTS, new NodeId(1));
    log.forEach(shard::apply);
    take(shard.resume(IMAGE, now()));
  }

  // ---- members of the classic protocol

  private long join(String memberId) {
    return join(memberId, Scene.subscription("t"));
  }

  private long join(String memberId, Blob subscription) {
    return ask(
        new GroupCommand.Join(
            "g",
            MemberRef.dynamic(memberId),
            "classic" + nextTicket,
            "client",
            "/host",
            10_000,
            60_000,
            "consumer",
            List.of(new Protocol("range", subscription)),
            false,
            true));
  }

  private GroupAnswer.Joined joined(long ticket) {
    return (GroupAnswer.Joined) answers.get(ticket);
  }

  /** Returns a classic member to which all partitions are assigned. */
  private GroupAnswer.Joined settled() {
    long ticket = join("");
    pass(400);
    GroupAnswer.Joined member = joined(ticket);
    assertThat(sync(member, PartitionSet.of(T, 0, 1)).error()).isEqualTo(WireError.NONE);
    return member;
  }

  private GroupAnswer.Synced sync(GroupAnswer.Joined member, PartitionSet all) {
    return answer(
        new GroupCommand.Sync(
            "g",
            MemberRef.dynamic(member.memberId()),
            member.generation(),
            Optional.empty(),
            Optional.empty(),
            Map.of(member.memberId(), ConsumerProtocol.assignment(0, all, new Topics(IMAGE)))));
  }

  private WireError heartbeat(GroupAnswer.Joined member) {
    return answer(
            new GroupCommand.Heartbeat(
                "g", MemberRef.dynamic(member.memberId()), member.generation()))
        .error();
  }

  private WireError commit(GroupAnswer.Joined member) {
    return commit(member, new OffsetKey("t", TopicId.ZERO, 0));
  }

  private WireError commit(GroupAnswer.Joined member, OffsetKey key) {
    return answer(
            new GroupCommand.CommitOffsets(
                "g",
                MemberRef.dynamic(member.memberId()),
                member.generation(),
                -1,
                true,
                List.of(new GroupCommand.OffsetToCommit(key, 7, -1, ""))))
        .errors()
        .getFirst();
  }

  // ---- members of the new protocol

  private HeartbeatResponse beat(String member, int epoch) {
    boolean joins = epoch == 0;
    var heartbeatRequest =
        new HeartbeatRequest(
            "g",
            member,
            epoch,
            "fresh",
            true,
            Optional.empty(),
            Optional.empty(),
            "client",
            "/host",
            joins ? 5_000 : -1,
            joins ? Optional.of(Set.of("t")) : Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            joins ? Optional.of(PartitionSet.NONE) : Optional.empty(),
            TopicRights.ALL);
    return answer(new GroupCommand.ConsumerHeartbeat(heartbeatRequest)).answer();
  }

  private GroupAnswer.Joined rejoined(GroupAnswer.Joined member) {
    GroupAnswer.Joined again = joined(join(member.memberId()));
    assertThat(again.error()).isEqualTo(WireError.NONE);
    assertThat(sync(again, PartitionSet.NONE).error()).isEqualTo(WireError.NONE);
    return again;
  }

  // ---- back to the classic protocol

  @Test
  void whoIsLeftWhenTheLastNewMemberLeavesCommitsAndJoinsAgain() {
    GroupAnswer.Joined member = settled();
    beat("new", 0);
    GroupAnswer.Joined mixed = rejoined(member);
    assertThat(beat("new", -1).error()).isEqualTo(WireError.NONE);

    assertThat(heartbeat(mixed)).isEqualTo(WireError.REBALANCE_IN_PROGRESS);
    assertThat(commit(mixed)).isEqualTo(WireError.NONE);
    GroupAnswer.Joined again = joined(join(mixed.memberId()));
    assertThat(again.generation()).isGreaterThan(mixed.generation());
    assertThat(again.leader()).isEqualTo(mixed.memberId());
  }

  /** When the first of them leaves, an epoch begins that the classic member does not know yet. */
  @Test
  void theSameWhenTheLastTwoLeaveTogether() {
    GroupAnswer.Joined member = settled();
    beat("new", 0);
    beat("newer", 0);
    GroupAnswer.Joined mixed = rejoined(member);
    beat("new", -1);
    beat("newer", -1);

    assertThat(heartbeat(mixed)).isEqualTo(WireError.REBALANCE_IN_PROGRESS);
    assertThat(commit(mixed)).isEqualTo(WireError.NONE);
  }

  @Test
  void theSameWhenTheLastNewMemberIsNotHeardOfAnyMore() {
    GroupAnswer.Joined member = settled();
    beat("new", 0);
    GroupAnswer.Joined mixed = rejoined(member);
    WireError heard = WireError.NONE;
    for (int i = 0; i < 10 && heard == WireError.NONE; i++) {
      pass(5_000);
      heard = heartbeat(mixed);
    }
    assertThat(heard).isEqualTo(WireError.REBALANCE_IN_PROGRESS);
    assertThat(commit(mixed)).isEqualTo(WireError.NONE);
  }

  /** Otherwise the partitions of the last new member would remain unassigned. */
  @Test
  void aNewCoordinatorAsksThemToJoinAgainWhereTheFormerDidNotComeToIt() {
    GroupAnswer.Joined member = settled();
    beat("new", 0);
    GroupAnswer.Joined mixed = rejoined(member);
    beat("new", -1);
    failOver();

    assertThat(heartbeat(mixed)).isEqualTo(WireError.REBALANCE_IN_PROGRESS);
  }

  // ---- to the new protocol

  @Test
  void aNewMemberJoinsWhileTheFirstClassicOnesAreWaitedFor() {
    long waits = join("");
    assertThat(beat("new", 0).assignment().orElseThrow().size()).isEqualTo(2);

    assertThat(joined(waits).error()).isEqualTo(WireError.REBALANCE_IN_PROGRESS);
    assertThat(joined(join("")).error()).isEqualTo(WireError.NONE);
  }

  @Test
  void aNewMemberJoinsWhileClassicOnesRejoinAndTheyKeepWhatTheyHave() {
    GroupAnswer.Joined member = settled();
    long waits = join("");
    assertThat(heartbeat(member)).isEqualTo(WireError.REBALANCE_IN_PROGRESS);

    HeartbeatResponse answer = beat("new", 0);
    assertThat(answer.error()).isEqualTo(WireError.NONE);
    assertThat(answer.assignment()).as("the slow one still has it all").contains(PartitionSet.NONE);
    assertThat(joined(waits).error()).isEqualTo(WireError.REBALANCE_IN_PROGRESS);
    assertThat(commit(member)).isEqualTo(WireError.NONE);
    assertThat(joined(join(member.memberId())).error()).isEqualTo(WireError.NONE);
  }

  @Test
  void aCooperativeMemberKeepsWhatItHasYetToGiveUp() {
    var owningBoth = new FieldWriter().int16(1).int32(1).string("t").int32(-1);
    owningBoth.int32(1).string("t").int32(2).int32(0).int32(1);
    GroupAnswer.Joined member = joined(join(settled().memberId(), Blob.of(owningBoth.toArray())));
    assertThat(sync(member, PartitionSet.of(T, 0)).error()).isEqualTo(WireError.NONE);

    HeartbeatResponse answer = beat("new", 0);

    assertThat(answer.error()).isEqualTo(WireError.NONE);
    assertThat(answer.assignment()).contains(PartitionSet.NONE);
  }

  @Test
  void aNewMemberJoinsWhileTheLeaderStillAssigns() {
    long ticket = join("");
    pass(400);
    GroupAnswer.Joined leader = joined(ticket);
    assertThat(beat("new", 0).error()).isEqualTo(WireError.NONE);

    assertThat(sync(leader, PartitionSet.of(T, 0, 1)).error())
        .isEqualTo(WireError.REBALANCE_IN_PROGRESS);
    assertThat(joined(join(leader.memberId())).error()).isEqualTo(WireError.NONE);
  }

  @Test
  void classicMemberCannotCommitAPartitionThatANewMemberOwns() {
    GroupAnswer.Joined member = settled();
    int epoch = beat("new", 0).memberEpoch();
    GroupAnswer.Joined mixed = rejoined(member);
    assertThat(beat("new", epoch).assignment()).contains(PartitionSet.of(T, 1));

    assertThat(commit(mixed, new OffsetKey("t", T, 1))).isEqualTo(WireError.ILLEGAL_GENERATION);
    assertThat(commit(mixed, new OffsetKey("t", T, 0))).isEqualTo(WireError.NONE);
  }
}
