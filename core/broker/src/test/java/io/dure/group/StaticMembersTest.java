package io.dure.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests that static members keep their assignment across a restart (KIP-345). */
class StaticMembersTest {
  private final GroupShardFixture fixture = new GroupShardFixture();

  private long joinStatic(String name) {
    return fixture.submit(fixture.join("", Optional.of(name)));
  }

  private List<GroupResponse.Joined> stableGroupOfTwo() {
    List<Long> tickets = List.of(joinStatic("a"), joinStatic("b"));
    fixture.advanceTime(2_000);
    return fixture.completeRebalance(tickets);
  }

  @Test
  void restartedFollowerKeepsAssignmentWithoutRebalance() {
    List<GroupResponse.Joined> two = stableGroupOfTwo();

    GroupResponse.Joined again = fixture.call(fixture.join("", Optional.of("b")));

    assertThat(again.generation()).isEqualTo(1);
    assertThat(again.memberId()).isNotEqualTo(two.get(1).memberId());
    assertThat(again.skipAssignment()).isFalse();
    assertThat(fixture.call(fixture.sync(again, Map.of())).assignment().sizeBytes()).isPositive();
    assertThat(fixture.heartbeat(two.get(0).memberId(), 1)).isEqualTo(WireError.NONE);
    assertThat(fixture.state()).isEqualTo("Stable");
  }

  @Test
  void restartedLeaderSkipsAssignment() {
    stableGroupOfTwo();

    GroupResponse.Joined again = fixture.call(fixture.join("", Optional.of("a")));

    assertThat(again.skipAssignment()).isTrue();
    assertThat(again.leader()).isEqualTo(again.memberId());
    assertThat(again.members()).hasSize(2);
    fixture.failOver();
    assertThat(fixture.heartbeat(again.memberId(), 1)).isEqualTo(WireError.NONE);
  }

  @Test
  void replacedInstanceIsFenced() {
    List<GroupResponse.Joined> two = stableGroupOfTwo();
    fixture.submit(fixture.join("", Optional.of("b")));

    var former = new MemberRef(two.get(1).memberId(), Optional.of("b"));
    assertThat(fixture.call(new GroupCommand.Heartbeat(GroupShardFixture.GROUP, former, 1)).error())
        .isEqualTo(WireError.FENCED_INSTANCE_ID);
    assertThat(fixture.call(fixture.join(former.memberId(), former.instanceId())).error())
        .isEqualTo(WireError.FENCED_INSTANCE_ID);
    assertThat(fixture.heartbeat(former.memberId(), 1)).isEqualTo(WireError.UNKNOWN_MEMBER_ID);
  }

  @Test
  void pendingJoinOfReplacedInstanceIsFenced() {
    long former = joinStatic("a");
    long next = joinStatic("a");

    GroupResponse.Joined fenced = fixture.responseTo(former);
    assertThat(fenced.error()).isEqualTo(WireError.FENCED_INSTANCE_ID);
    fixture.advanceTime(700);
    GroupResponse.Joined joined = fixture.responseTo(next);
    assertThat(joined.error()).isEqualTo(WireError.NONE);
  }

  @Test
  void restartTriggersRebalanceIfSelectedProtocolChanges() {
    stableGroupOfTwo();
    fixture.submit(
        fixture.joinOf(
            GroupShardFixture.GROUP, "", Optional.of("b"), true, 10_000, "sticky", "range"));
    assertThat(fixture.state()).isEqualTo("Stable");

    var lone = new GroupShardFixture();
    long first = lone.submit(lone.join("", Optional.of("a"), "range", "sticky"));
    lone.advanceTime(700);
    lone.completeRebalance(List.of(first));
    long again = lone.submit(lone.join("", Optional.of("a"), "sticky", "range"));

    GroupResponse.Joined joined = lone.responseTo(again);
    assertThat(joined.generation()).isEqualTo(2);
    assertThat(joined.protocol()).contains("sticky");
  }

  @Test
  void rebalanceWaitsForStaticMemberUntilSessionTimeout() {
    stableGroupOfTwo();
    GroupResponse.Joined a = fixture.call(fixture.join("", Optional.of("a")));
    long third = fixture.joinNewMember();
    fixture.submit(fixture.join(a.memberId(), Optional.of("a")));
    assertThat(fixture.isPending(third)).isTrue();
    fixture.advanceTime(10_100);

    GroupResponse.Joined joined = fixture.responseTo(third);
    assertThat(joined.error()).isEqualTo(WireError.NONE);
  }

  @Test
  void staticMemberCanBeRemovedByInstanceId() {
    stableGroupOfTwo();

    GroupResponse.Left left =
        fixture.call(
            new GroupCommand.Leave(
                GroupShardFixture.GROUP,
                List.of(new MemberRef("", Optional.of("b")), new MemberRef("", Optional.of("x")))));

    assertThat(left.members())
        .extracting(GroupResponse.LeftMember::error)
        .containsExactly(WireError.NONE, WireError.UNKNOWN_MEMBER_ID);
    assertThat(fixture.state()).isEqualTo("PreparingRebalance");
  }

  @Test
  void groupWithExpiredSessionsCanBeDeletedBeforeNextTick() {
    stableGroupOfTwo();

    fixture.advanceTimeWithoutTicks(9_999);
    assertThat(fixture.call(new GroupCommand.DeleteGroup(GroupShardFixture.GROUP)).error())
        .isEqualTo(WireError.NON_EMPTY_GROUP);
    fixture.advanceTimeWithoutTicks(1);
    assertThat(fixture.call(new GroupCommand.DeleteGroup(GroupShardFixture.GROUP)).error())
        .isEqualTo(WireError.NONE);
  }
}
