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
import io.dure.group.consumer.TopicPermissions;
import io.dure.group.consumer.Topics;
import io.dure.group.member.PartitionSet;
import io.dure.memory.MemoryBudget;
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

/** Tests how classic members are affected when their group changes protocol. */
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
  private final Map<Long, GroupResponse> responses = new HashMap<>();
  private GroupShard shard =
      new GroupShard(GroupSettings.DEFAULTS, new NodeId(1), MemoryBudget.unlimited());
  private long nowMs = 1_000;
  private long nextTicket;

  ConversionTest() {
    collect(shard.resume(IMAGE, now()));
  }

  private Moment now() {
    return new Moment(nowMs, nowMs);
  }

  private void collect(Decision<GroupRecord, GroupResponse, Void> decision) {
    log.addAll(decision.records());
    decision.replies().forEach(r -> responses.put(r.ticket(), r.response()));
  }

  private long submit(GroupCommand<?> command) {
    collect(shard.decide(++nextTicket, command, now()));
    return nextTicket;
  }

  @SuppressWarnings("unchecked")
  private <A extends GroupResponse> A call(GroupCommand<A> command) {
    return (A) responses.get(submit(command));
  }

  private void advanceTime(long ms) {
    for (long end = nowMs + ms; nowMs < end; nowMs += 50) {
      collect(shard.tick(now()));
    }
  }

  private void failOver() {
    shard = new GroupShard(GroupSettings.DEFAULTS, new NodeId(1), MemoryBudget.unlimited());
    log.forEach(shard::apply);
    collect(shard.resume(IMAGE, now()));
  }

  // ---- classic protocol members

  private long join(String memberId) {
    return join(memberId, GroupShardFixture.subscription("t"));
  }

  private long join(String memberId, Blob subscription) {
    return submit(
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

  private GroupResponse.Joined joined(long ticket) {
    return (GroupResponse.Joined) responses.get(ticket);
  }

  /** Returns a classic member that is assigned all partitions. */
  private GroupResponse.Joined stableMember() {
    long ticket = join("");
    advanceTime(400);
    GroupResponse.Joined member = joined(ticket);
    assertThat(sync(member, PartitionSets.of(T, 0, 1)).error()).isEqualTo(WireError.NONE);
    return member;
  }

  private GroupResponse.Synced sync(GroupResponse.Joined member, PartitionSet<TopicId> all) {
    return call(
        new GroupCommand.Sync(
            "g",
            MemberRef.dynamic(member.memberId()),
            member.generation(),
            Optional.empty(),
            Optional.empty(),
            Map.of(member.memberId(), ConsumerProtocol.assignment(0, all, new Topics(IMAGE)))));
  }

  private WireError heartbeat(GroupResponse.Joined member) {
    return call(new GroupCommand.Heartbeat(
            "g", MemberRef.dynamic(member.memberId()), member.generation()))
        .error();
  }

  private WireError commit(GroupResponse.Joined member) {
    return commit(member, new OffsetKey("t", TopicId.ZERO, 0));
  }

  private WireError commit(GroupResponse.Joined member, OffsetKey key) {
    return call(new GroupCommand.CommitOffsets(
            "g",
            MemberRef.dynamic(member.memberId()),
            member.generation(),
            -1,
            true,
            List.of(new GroupCommand.OffsetToCommit(key, 7, -1, ""))))
        .errors()
        .getFirst();
  }

  // ---- consumer protocol members

  private HeartbeatResponse consumerHeartbeat(String member, int epoch) {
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
            joins ? Optional.of(PartitionSet.none()) : Optional.empty(),
            TopicPermissions.ALL);
    return call(new GroupCommand.ConsumerHeartbeat(heartbeatRequest)).response();
  }

  private GroupResponse.Joined rejoin(GroupResponse.Joined member) {
    GroupResponse.Joined again = joined(join(member.memberId()));
    assertThat(again.error()).isEqualTo(WireError.NONE);
    assertThat(sync(again, PartitionSet.none()).error()).isEqualTo(WireError.NONE);
    return again;
  }

  // ---- downgrade to the classic protocol

  @Test
  void classicMemberCommitsAndRejoinsAfterDowngrade() {
    GroupResponse.Joined member = stableMember();
    consumerHeartbeat("new", 0);
    GroupResponse.Joined mixed = rejoin(member);
    assertThat(consumerHeartbeat("new", -1).error()).isEqualTo(WireError.NONE);

    assertThat(heartbeat(mixed)).isEqualTo(WireError.REBALANCE_IN_PROGRESS);
    assertThat(commit(mixed)).isEqualTo(WireError.NONE);
    GroupResponse.Joined again = joined(join(mixed.memberId()));
    assertThat(again.generation()).isGreaterThan(mixed.generation());
    assertThat(again.leader()).isEqualTo(mixed.memberId());
  }

  /**
   * When the first member leaves, a new epoch starts that the classic member has not received yet.
   */
  @Test
  void classicMemberCommitsAfterLastTwoConsumerMembersLeave() {
    GroupResponse.Joined member = stableMember();
    consumerHeartbeat("new", 0);
    consumerHeartbeat("newer", 0);
    GroupResponse.Joined mixed = rejoin(member);
    consumerHeartbeat("new", -1);
    consumerHeartbeat("newer", -1);

    assertThat(heartbeat(mixed)).isEqualTo(WireError.REBALANCE_IN_PROGRESS);
    assertThat(commit(mixed)).isEqualTo(WireError.NONE);
  }

  @Test
  void classicMemberCommitsAfterLastConsumerMemberExpires() {
    GroupResponse.Joined member = stableMember();
    consumerHeartbeat("new", 0);
    GroupResponse.Joined mixed = rejoin(member);
    WireError error = WireError.NONE;
    for (int i = 0; i < 10 && error == WireError.NONE; i++) {
      advanceTime(5_000);
      error = heartbeat(mixed);
    }
    assertThat(error).isEqualTo(WireError.REBALANCE_IN_PROGRESS);
    assertThat(commit(mixed)).isEqualTo(WireError.NONE);
  }

  /** Otherwise, the partitions of the last consumer protocol member would remain unassigned. */
  @Test
  void newCoordinatorTriggersRebalanceAfterDowngrade() {
    GroupResponse.Joined member = stableMember();
    consumerHeartbeat("new", 0);
    GroupResponse.Joined mixed = rejoin(member);
    consumerHeartbeat("new", -1);
    failOver();

    assertThat(heartbeat(mixed)).isEqualTo(WireError.REBALANCE_IN_PROGRESS);
  }

  // ---- upgrade to the consumer protocol

  @Test
  void consumerMemberJoinsDuringInitialRebalanceDelay() {
    long pendingJoin = join("");
    assertThat(consumerHeartbeat("new", 0).assignment().orElseThrow().size()).isEqualTo(2);

    assertThat(joined(pendingJoin).error()).isEqualTo(WireError.REBALANCE_IN_PROGRESS);
    assertThat(joined(join("")).error()).isEqualTo(WireError.NONE);
  }

  @Test
  void upgradeDuringRebalancePreservesClassicAssignments() {
    GroupResponse.Joined member = stableMember();
    long pendingJoin = join("");
    assertThat(heartbeat(member)).isEqualTo(WireError.REBALANCE_IN_PROGRESS);

    HeartbeatResponse response = consumerHeartbeat("new", 0);
    assertThat(response.error()).isEqualTo(WireError.NONE);
    assertThat(response.assignment())
        .as("the classic member still owns all partitions")
        .contains(PartitionSet.none());
    assertThat(joined(pendingJoin).error()).isEqualTo(WireError.REBALANCE_IN_PROGRESS);
    assertThat(commit(member)).isEqualTo(WireError.NONE);
    assertThat(joined(join(member.memberId())).error()).isEqualTo(WireError.NONE);
  }

  @Test
  void cooperativeMemberKeepsPartitionsPendingRevocation() {
    var owningBoth = new FieldWriter().int16(1).int32(1).string("t").int32(-1);
    owningBoth.int32(1).string("t").int32(2).int32(0).int32(1);
    GroupResponse.Joined member =
        joined(join(stableMember().memberId(), Blob.of(owningBoth.toArray())));
    assertThat(sync(member, PartitionSets.of(T, 0)).error()).isEqualTo(WireError.NONE);

    HeartbeatResponse response = consumerHeartbeat("new", 0);

    assertThat(response.error()).isEqualTo(WireError.NONE);
    assertThat(response.assignment()).contains(PartitionSet.none());
  }

  @Test
  void consumerMemberJoinsWhileCompletingRebalance() {
    long ticket = join("");
    advanceTime(400);
    GroupResponse.Joined leader = joined(ticket);
    assertThat(consumerHeartbeat("new", 0).error()).isEqualTo(WireError.NONE);

    assertThat(sync(leader, PartitionSets.of(T, 0, 1)).error())
        .isEqualTo(WireError.REBALANCE_IN_PROGRESS);
    assertThat(joined(join(leader.memberId())).error()).isEqualTo(WireError.NONE);
  }

  @Test
  void classicMemberCannotCommitPartitionOwnedByConsumerMember() {
    GroupResponse.Joined member = stableMember();
    int epoch = consumerHeartbeat("new", 0).memberEpoch();
    GroupResponse.Joined mixed = rejoin(member);
    assertThat(consumerHeartbeat("new", epoch).assignment()).contains(PartitionSets.of(T, 1));

    assertThat(commit(mixed, new OffsetKey("t", T, 1))).isEqualTo(WireError.ILLEGAL_GENERATION);
    assertThat(commit(mixed, new OffsetKey("t", T, 0))).isEqualTo(WireError.NONE);
  }
}
