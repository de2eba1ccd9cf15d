package io.dure.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Modified;
import io.dure.codec.Blob;
import io.dure.wire.WireError;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the generations of a classic group while members join, leave and fail. */
class RebalanceTest {
  private final GroupShardFixture fixture = new GroupShardFixture();

  @Test
  void newMemberReceivesMemberIdRequiredAndRejoins() {
    GroupResponse.Joined first = fixture.call(fixture.join(""));

    assertThat(first.error()).isEqualTo(WireError.MEMBER_ID_REQUIRED);
    assertThat(first.memberId()).startsWith("client-id");
    long ticket = fixture.submit(fixture.join(first.memberId()));
    assertThat(fixture.isPending(ticket)).isTrue();
    fixture.advanceTime(300);
    GroupResponse.Joined joined = fixture.responseTo(ticket);
    assertThat(joined.error()).isEqualTo(WireError.NONE);
    assertThat(joined.generation()).isEqualTo(1);
    assertThat(joined.leader()).isEqualTo(first.memberId());
    assertThat(joined.members()).hasSize(1);
  }

  @Test
  void initialRebalanceDelayIsExtendedByNewMembers() {
    long first = fixture.joinNewMember();
    fixture.advanceTime(250);
    long second = fixture.joinNewMember();
    fixture.advanceTime(250);
    assertThat(fixture.isPending(first)).isTrue();
    fixture.advanceTime(100);

    GroupResponse.Joined one = fixture.responseTo(first);
    GroupResponse.Joined two = fixture.responseTo(second);
    assertThat(one.generation()).isEqualTo(two.generation());
    assertThat(one.members()).hasSize(2);
    assertThat(two.members()).isEmpty();
  }

  @Test
  void followerSyncCompletesWhenLeaderSyncs() {
    List<Long> tickets = List.of(fixture.joinNewMember(), fixture.joinNewMember());
    fixture.advanceTime(700);
    GroupResponse.Joined leader = fixture.responseTo(tickets.get(0));
    GroupResponse.Joined follower = fixture.responseTo(tickets.get(1));

    long followerSync = fixture.submit(fixture.sync(follower, Map.of()));
    assertThat(fixture.isPending(followerSync)).isTrue();
    GroupResponse.Synced ofLeader =
        fixture.call(
            fixture.sync(leader, Map.of(leader.memberId(), "a", follower.memberId(), "bc")));

    GroupResponse.Synced ofFollower = fixture.responseTo(followerSync);
    assertThat(ofLeader.assignment().sizeBytes()).isEqualTo(1);
    assertThat(ofFollower.assignment().sizeBytes()).isEqualTo(2);
    assertThat(fixture.state()).isEqualTo("Stable");
  }

  @Test
  void newMemberTriggersRebalance() {
    List<GroupResponse.Joined> two = fixture.stableGroup(2);
    long third = fixture.joinNewMember();

    assertThat(fixture.heartbeat(two.get(0).memberId(), 1))
        .isEqualTo(WireError.REBALANCE_IN_PROGRESS);
    long first = fixture.submit(fixture.join(two.get(0).memberId()));
    assertThat(fixture.isPending(third)).isTrue();
    long second = fixture.submit(fixture.join(two.get(1).memberId()));

    List<GroupResponse.Joined> three = fixture.completeRebalance(List.of(first, second, third));
    assertThat(three).allMatch(j -> j.generation() == 2);
    assertThat(fixture.described().members()).hasSize(3);
  }

  @Test
  void memberIsRemovedAfterSessionTimeout() {
    List<GroupResponse.Joined> two = fixture.stableGroup(2);
    fixture.advanceTime(6_000);
    assertThat(fixture.heartbeat(two.get(1).memberId(), 1)).isEqualTo(WireError.NONE);
    fixture.advanceTime(4_100);

    assertThat(fixture.heartbeat(two.get(1).memberId(), 1))
        .isEqualTo(WireError.REBALANCE_IN_PROGRESS);
    GroupResponse.Joined joined = fixture.call(fixture.join(two.get(1).memberId()));
    assertThat(joined.generation()).isEqualTo(2);
    assertThat(joined.leader()).isEqualTo(two.get(1).memberId());
    assertThat(fixture.heartbeat(two.get(0).memberId(), 1)).isEqualTo(WireError.UNKNOWN_MEMBER_ID);
  }

  @Test
  void memberThatDoesNotRejoinInTimeIsRemoved() {
    List<GroupResponse.Joined> two = fixture.stableGroup(2);
    long third = fixture.joinNewMember();
    long first = fixture.submit(fixture.join(two.get(0).memberId()));
    for (int i = 0; i < 12; i++) {
      fixture.heartbeat(two.get(1).memberId(), 1);
      fixture.advanceTime(5_000);
    }

    GroupResponse.Joined one = fixture.responseTo(first);
    assertThat(one.members()).extracting(GroupResponse.JoinedMember::memberId).hasSize(2);
    assertThat(fixture.isPending(third)).isFalse();
    assertThat(fixture.heartbeat(two.get(1).memberId(), 2)).isEqualTo(WireError.UNKNOWN_MEMBER_ID);
  }

  @Test
  void memberThatDoesNotSyncInTimeIsRemoved() {
    List<Long> tickets = List.of(fixture.joinNewMember(), fixture.joinNewMember());
    fixture.advanceTime(700);
    GroupResponse.Joined leader = fixture.responseTo(tickets.get(0));
    GroupResponse.Joined lazy = fixture.responseTo(tickets.get(1));
    fixture.submit(fixture.sync(leader, Map.of()));
    for (int i = 0; i < 12; i++) {
      fixture.heartbeat(lazy.memberId(), 1);
      fixture.heartbeat(leader.memberId(), 1);
      fixture.advanceTime(5_000);
    }

    assertThat(fixture.state()).isEqualTo("PreparingRebalance");
    assertThat(fixture.heartbeat(lazy.memberId(), 1)).isEqualTo(WireError.UNKNOWN_MEMBER_ID);
  }

  @Test
  void joinWhileCompletingRebalanceRestartsRebalance() {
    List<Long> tickets = List.of(fixture.joinNewMember(), fixture.joinNewMember());
    fixture.advanceTime(700);
    GroupResponse.Joined follower = fixture.responseTo(tickets.get(1));
    long sync = fixture.submit(fixture.sync(follower, Map.of()));
    fixture.joinNewMember();

    GroupResponse.Synced rejected = fixture.responseTo(sync);
    assertThat(rejected.error()).isEqualTo(WireError.REBALANCE_IN_PROGRESS);
    assertThat(fixture.state()).isEqualTo("PreparingRebalance");
  }

  @Test
  void emptyGroupKeepsItsGeneration() {
    List<GroupResponse.Joined> two = fixture.stableGroup(2);
    GroupResponse.Left left =
        fixture.call(
            new GroupCommand.Leave(
                GroupShardFixture.GROUP,
                List.of(
                    MemberRef.dynamic(two.get(0).memberId()),
                    MemberRef.dynamic("nobody"),
                    MemberRef.dynamic(two.get(1).memberId()))));

    assertThat(left.members())
        .extracting(GroupResponse.LeftMember::error)
        .containsExactly(WireError.NONE, WireError.UNKNOWN_MEMBER_ID, WireError.NONE);
    assertThat(fixture.state()).isEqualTo("Empty");
    long next = fixture.joinNewMember();
    fixture.advanceTime(300);
    GroupResponse.Joined joined = fixture.responseTo(next);
    assertThat(joined.generation()).isEqualTo(3);
  }

  @Test
  void pendingMemberDelaysRebalanceOnlyUntilSessionTimeout() {
    List<GroupResponse.Joined> one = fixture.stableGroup(1);
    fixture.call(fixture.join(""));
    long again = fixture.submit(fixture.join(one.get(0).memberId()));
    assertThat(fixture.isPending(again)).isTrue();
    fixture.advanceTime(10_100);

    assertThat(fixture.isPending(again)).isFalse();
  }

  @Test
  void memberWithoutCommonProtocolIsRejected() {
    fixture.submit(fixture.join(fixture.call(fixture.join("", "range")).memberId(), "range"));

    assertThat(fixture.call(fixture.join("", "sticky")).error())
        .isEqualTo(WireError.INCONSISTENT_GROUP_PROTOCOL);
  }

  @Test
  void protocolPreferredByMostMembersIsSelected() {
    fixture.joinNewMember("range", "sticky");
    fixture.joinNewMember("sticky", "range");
    long third = fixture.joinNewMember("sticky", "range", "other");
    fixture.advanceTime(2_000);

    GroupResponse.Joined joined = fixture.responseTo(third);
    assertThat(joined.protocol()).contains("sticky");
  }

  @Test
  void unchangedRejoinTriggersRebalanceOnlyForLeader() {
    List<GroupResponse.Joined> two = fixture.stableGroup(2);

    GroupResponse.Joined same = fixture.call(fixture.join(two.get(1).memberId()));
    assertThat(same.generation()).isEqualTo(1);
    assertThat(fixture.state()).isEqualTo("Stable");
    fixture.submit(fixture.join(two.get(0).memberId()));
    assertThat(fixture.state()).isEqualTo("PreparingRebalance");
  }

  @Test
  void protocolNamesCountTowardSubscriptionSize() {
    String[] names =
        IntStream.range(0, 450).mapToObj(i -> "%010000d".formatted(i)).toArray(String[]::new);

    assertThat(fixture.call(fixture.join("", names)).error()).isEqualTo(WireError.POLICY_VIOLATION);
  }

  @Test
  void invalidGenerationMemberOrParametersAreRejected() {
    List<GroupResponse.Joined> one = fixture.stableGroup(1);
    String id = one.get(0).memberId();

    assertThat(fixture.heartbeat(id, 7)).isEqualTo(WireError.ILLEGAL_GENERATION);
    assertThat(fixture.heartbeat("stranger", 1)).isEqualTo(WireError.UNKNOWN_MEMBER_ID);
    assertThat(fixture.call(fixture.join("stranger")).error())
        .isEqualTo(WireError.UNKNOWN_MEMBER_ID);
    assertThat(fixture.call(fixture.joinOf("", "", Optional.empty(), true, 10_000)).error())
        .isEqualTo(WireError.INVALID_GROUP_ID);
    assertThat(fixture.call(fixture.joinOf("g", "", Optional.empty(), true, 10)).error())
        .isEqualTo(WireError.INVALID_SESSION_TIMEOUT);
    var other =
        new GroupCommand.Sync(
            GroupShardFixture.GROUP,
            MemberRef.dynamic(id),
            1,
            Optional.of("connect"),
            Optional.empty(),
            Map.of());
    assertThat(fixture.call(other).error()).isEqualTo(WireError.INCONSISTENT_GROUP_PROTOCOL);
  }

  @Test
  void fullGroupRejectsNewMembers() {
    var small =
        new GroupShardFixture(
            Modified.of(GroupSettings.DEFAULTS).with(GroupSettings::maxMembers, 2).get());
    small.stableGroup(2);

    assertThat(small.call(small.join("")).error()).isEqualTo(WireError.GROUP_MAX_SIZE_REACHED);
  }

  @Test
  void coordinatorFailoverPreservesMembers() {
    List<GroupResponse.Joined> two = fixture.stableGroup(2);
    GroupResponse.Described before = fixture.described();
    fixture.failOver();

    assertThat(fixture.described()).isEqualTo(before);
    assertThat(fixture.heartbeat(two.get(0).memberId(), 1)).isEqualTo(WireError.NONE);
    GroupResponse.Synced synced = fixture.call(fixture.sync(two.get(1), Map.of()));
    assertThat(synced.assignment().sizeBytes()).isPositive();
    fixture.advanceTime(9_000);
    fixture.heartbeat(two.get(0).memberId(), 1);
    fixture.advanceTime(2_000);
    assertThat(fixture.state()).isEqualTo("PreparingRebalance");
  }

  @Test
  void oldClientJoinsWithoutMemberIdRoundTrip() {
    long ticket =
        fixture.submit(
            fixture.joinOf(GroupShardFixture.GROUP, "", Optional.empty(), false, 10_000));
    fixture.advanceTime(300);

    GroupResponse.Joined joined = fixture.responseTo(ticket);
    assertThat(joined.error()).isEqualTo(WireError.NONE);
  }

  /** This happens, for example, if a client is killed between its two JoinGroup requests. */
  @Test
  void pendingMemberDoesNotDelayJoinWithoutInitialDelay() {
    var undelayed =
        new GroupShardFixture(
            Modified.of(GroupSettings.DEFAULTS).with(GroupSettings::initialDelayMs, 0).get());
    assertThat(undelayed.call(undelayed.join("")).error()).isEqualTo(WireError.MEMBER_ID_REQUIRED);

    GroupResponse.Joined joined = undelayed.responseTo(undelayed.joinNewMember());
    assertThat(joined.error()).isEqualTo(WireError.NONE);
    assertThat(joined.generation()).isEqualTo(1);
  }

  @Test
  void memberCanSubscribeToThousandsOfTopicsWithLongNames() {
    var names = new String[4_500];
    Arrays.setAll(names, i -> "%060d".formatted(i));
    Blob topics = GroupShardFixture.subscription(names);
    GroupCommand.Join plain =
        fixture.joinOf(GroupShardFixture.GROUP, "", Optional.empty(), false, 10_000);
    var wide =
        new GroupCommand.Join(
            plain.groupId(),
            plain.member(),
            plain.freshId(),
            plain.clientId(),
            plain.clientHost(),
            plain.sessionTimeoutMs(),
            plain.rebalanceTimeoutMs(),
            plain.protocolType(),
            List.of(new Protocol("range", topics), new Protocol("cooperative-sticky", topics)),
            false,
            true);

    long ticket = fixture.submit(wide);
    fixture.advanceTime(300);
    assertThat(fixture.<GroupResponse.Joined>responseTo(ticket).error()).isEqualTo(WireError.NONE);
  }
}
