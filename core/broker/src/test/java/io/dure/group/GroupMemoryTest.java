package io.dure.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.group.consumer.HeartbeatResponse;
import io.dure.group.consumer.TopicPermissions;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Verifies that a shard rejects growth beyond its memory allowance while existing groups continue
 * to work.
 */
class GroupMemoryTest {
  private static final int LIMIT = 200_000;

  private final LimitedShard shard = new LimitedShard(LIMIT);

  /** Repeats a request until it is rejected, and returns the number of accepted requests. */
  private int fill(IntFunction<WireError> request) {
    int accepted = 0;
    while (request.apply(accepted) != WireError.POLICY_VIOLATION) {
      assertThat(++accepted).isLessThan(10_000);
    }
    assertThat(shard.memory.usedBytes()).isLessThanOrEqualTo(LIMIT);
    assertThat(shard.memory.rejections()).isPositive();
    return accepted;
  }

  private int fillWithGroups() {
    return fill(i -> shard.commit("flood" + i, 1, ""));
  }

  private HeartbeatResponse subscribe(String group, String member, int epoch, String... topics) {
    return shard.heartbeat(group, member, epoch, Set.of(topics), "", TopicPermissions.ALL);
  }

  @Test
  void largeGroupsLeaveRoomForSmallOnes() {
    assertThat(fill(i -> shard.commit("large" + i, 5, "x".repeat(4_000)))).isBetween(6, 8);

    assertThat(shard.commit("small", 5, "")).isEqualTo(WireError.NONE);
  }

  @Test
  void existingGroupsCommitAndRebalanceWhenFull() {
    shard.commit("offsets", 3, "");
    shard.commit("growing", 1, "");
    GroupResponse.Joined member = shard.join("members", "", false, 100);
    shard.sync("members", member, 100);
    fillWithGroups();
    fill(i -> shard.commit("growing", i + 2, ""));

    assertThat(shard.join("new", "", true, 100).error()).isEqualTo(WireError.POLICY_VIOLATION);
    assertThat(shard.commit("offsets", 3, "")).isEqualTo(WireError.NONE);
    assertThat(shard.commitInTransaction("offsets", 1, 3)).isEqualTo(WireError.NONE);
    shard.call(new GroupCommand.Leave("members", List.of(MemberRef.dynamic(member.memberId()))));
    GroupResponse.Joined next = shard.join("members", "", false, 500);
    assertThat(shard.sync("members", next, 500)).isEqualTo(WireError.NONE);
  }

  @Test
  void membersAssignmentsAndPendingOffsetsAreBounded() {
    assertThat(shard.join("g", "", false, LIMIT).error()).isEqualTo(WireError.POLICY_VIOLATION);
    GroupResponse.Joined leader = shard.join("g", "", false, 10);
    assertThat(shard.sync("g", leader, LIMIT)).isEqualTo(WireError.POLICY_VIOLATION);
    assertThat(shard.join("g", leader.memberId(), false, LIMIT).error())
        .isEqualTo(WireError.POLICY_VIOLATION);
    fill(_ -> shard.join("pending", "", true, 10).error());
    shard.advanceTime(21_000);
    fill(i -> shard.commitInTransaction("txn", i, 10));
  }

  @Test
  void allMemoryIsReleasedWhenGroupsAreDeleted() {
    shard.createTopics(10, List.of("t"));
    shard.commit("classic", 3, "text");
    shard.commitInTransaction("classic", 1, 5);
    shard.commitInTransaction("classic", 2, 7);
    shard.endTransaction(1, true);
    shard.endTransaction(2, false);
    shard.sync("classic", shard.join("classic", "", false, 100), 100);
    shard.join("pending", "", true, 100);
    shard.heartbeat("consumer", "a", 0, Set.of("t"), "t.*", TopicPermissions.ALL);
    subscribe("consumer", "b", 0, "t");
    int groups = fillWithGroups();

    shard.advanceTime(60_000);
    shard.call(new GroupCommand.DeleteGroup("classic"));
    shard.call(new GroupCommand.DeleteGroup("consumer"));
    IntStream.range(0, groups).forEach(i -> shard.call(new GroupCommand.DeleteGroup("flood" + i)));

    assertThat(shard.memory.usedBytes()).isZero();
  }

  @Test
  void replayAccountsSameMemoryAndNeverRejects() {
    shard.createTopics(10, List.of("t"));
    shard.sync("classic", shard.join("classic", "", false, 100), 100);
    subscribe("consumer", "a", 0, "t");
    fillWithGroups();
    long used = shard.memory.usedBytes();

    shard.failOver(LIMIT / 4);

    assertThat(shard.memory.usedBytes()).isEqualTo(used);
    assertThat(shard.commit("flood0", 1, "")).isEqualTo(WireError.NONE);
    assertThat(shard.commitInTransaction("flood1", 1, 1)).isEqualTo(WireError.NONE);
    assertThat(subscribe("consumer", "b", 0, "t").error()).isEqualTo(WireError.NONE);
    assertThat(shard.commit("new", 1, "")).isEqualTo(WireError.POLICY_VIOLATION);
  }

  @Test
  void consumerGroupIsRejectedWithAdviceIfItsPartitionsDoNotFit() {
    shard.createTopics(3_000, List.of("wide"));

    HeartbeatResponse response = subscribe("g", "a", 0, "wide");

    assertThat(response.error()).isEqualTo(WireError.POLICY_VIOLATION);
    assertThat(response.toString()).contains("Delete unused groups");
    assertThat(shard.memory.usedBytes()).isZero();
  }

  @Test
  void newPartitionsAreAssignedOnlyWhenMemoryIsAvailable() {
    shard.createTopics(4, List.of("t"));
    subscribe("g", "a", 0, "t", "later");
    int groups = fillWithGroups();

    shard.createTopics(500, List.of("later"));
    subscribe("g", "b", 0, "t", "later");
    shard.advanceTime(1_000);
    assertThat(List.of(shard.targetOf("a"), shard.targetOf("b"))).containsExactly(2, 2);
    subscribe("g", "a", -1);
    shard.advanceTime(1_000);
    assertThat(shard.targetOf("b")).isEqualTo(4);

    IntStream.range(0, groups).forEach(i -> shard.call(new GroupCommand.DeleteGroup("flood" + i)));
    shard.advanceTime(11_000);
    assertThat(shard.targetOf("b")).isEqualTo(504);
  }

  @Test
  void groupIdMayHave32767Bytes() {
    var large = new LimitedShard(4 << 20);
    String id = "g".repeat(Short.MAX_VALUE);

    assertThat(large.commit(id, 1, "")).isEqualTo(WireError.NONE);
    assertThat(large.sync(id, large.join(id, "", false, 10), 10)).isEqualTo(WireError.NONE);
    assertThat(
            large
                .heartbeat("h".repeat(30_000), "a", 0, Set.of("t"), "", TopicPermissions.ALL)
                .error())
        .isEqualTo(WireError.NONE);
    large.failOver(4 << 20);
    assertThat(large.call(new GroupCommand.Describe(id)).state()).isEqualTo("Stable");
    assertThat(large.commit(id + "g", 1, "")).isEqualTo(WireError.INVALID_GROUP_ID);
    assertThat(large.commit("i".repeat(30_000), 1_000, ""))
        .isEqualTo(WireError.INVALID_COMMIT_OFFSET_SIZE);
  }

  @Test
  void applicationThatFillsTheShardLeavesRoomForOthers() {
    fillWithGroups();
    shard.advanceTime(100);

    assertThat(shard.commit("flood99999", 1, "")).isEqualTo(WireError.POLICY_VIOLATION);
    assertThat(shard.commit("billing", 5, "")).isEqualTo(WireError.NONE);
    assertThat(shard.join("shipping", "", false, 100).error()).isEqualTo(WireError.NONE);
    assertThat(shard.memory.evictions()).isZero();
  }

  @Test
  void growingGroupsOfOneApplicationLeaveRoomForOthers() {
    shard.commit("billing", 1, "");
    fillWithGroups();
    shard.advanceTime(100);

    fill(i -> shard.commit("flood" + i, 2, ""));
    fill(i -> shard.join("flood" + i, "", false, 10).error());
    fill(i -> shard.commitInTransaction("flood" + i, i, 1));

    assertThat(shard.commit("shipping", 1, "")).isEqualTo(WireError.NONE);
    assertThat(shard.commit("billing", 5, "")).isEqualTo(WireError.NONE);
    assertThat(shard.join("billing", "", false, 100).error()).isEqualTo(WireError.NONE);
  }

  @Test
  void failoversDoNotGiveTheReserveToTheLargestApplication() {
    fillWithGroups();
    for (int round = 0; round < 20; round++) {
      shard.failOver(LIMIT);
      shard.advanceTime(100);
      fill(i -> shard.commit("flood" + i, 2, ""));
    }

    assertThat(shard.commit("shipping", 1, "")).isEqualTo(WireError.NONE);
  }

  @Test
  void groupsWithoutCommonPrefixLeaveRoomForExistingOnes() {
    shard.commit("billing", 1, "");
    fillWithGroups();
    shard.advanceTime(100);

    fill(i -> shard.commit("x" + i + "x", 1, ""));

    assertThat(shard.commit("billing", 3, "")).isEqualTo(WireError.NONE);
    assertThat(shard.join("flood0", "", false, 100).error()).isEqualTo(WireError.NONE);
  }

  @Test
  void secondLeakLeavesRoomForOthers() {
    fillWithGroups();
    shard.advanceTime(100);
    IntStream.range(0, 1_000).forEach(i -> shard.commit("other-" + i, 1, ""));

    assertThat(shard.commit("other-5000", 1, "")).isEqualTo(WireError.POLICY_VIOLATION);
    assertThat(shard.commit("billing", 1, "")).isEqualTo(WireError.NONE);
  }

  @Test
  void fullShardDeletesOnlyGroupsWithoutMembersAndOffsets() {
    shard.createTopics(1, List.of("t"));
    subscribe("active", "a", 0, "t");
    subscribe("abandoned", "a", 0, "t");
    subscribe("abandoned", "a", -1, "t");
    shard.advanceTime(100);
    assertThat(shard.memory.evictions()).isZero();
    fillWithGroups();
    long used = shard.memory.usedBytes();

    shard.advanceTime(100);

    assertThat(shard.memory.evictions()).isOne();
    assertThat(shard.memory.usedBytes()).isLessThan(used);
  }
}
