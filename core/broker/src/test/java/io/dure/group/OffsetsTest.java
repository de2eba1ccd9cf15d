package io.dure.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Moment;
import io.dure.base.NodeId;
import io.dure.base.TopicId;
import io.dure.memory.MemoryBudget;
import io.dure.metadata.ClusterImage;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests how offsets are committed, fetched, deleted and expired. */
class OffsetsTest {
  private static final long WEEK_MS = GroupSettings.DEFAULTS.offsetRetentionMs();
  private final GroupShardFixture fixture = new GroupShardFixture();

  private Optional<Long> offset(String topic, int partition) {
    return offset(new OffsetKey(topic, TopicId.ZERO, partition));
  }

  private Optional<Long> offset(OffsetKey key) {
    return fixture
        .call(
            new GroupCommand.FetchOffsets(
                GroupShardFixture.GROUP, OffsetReaders.NON_MEMBER, List.of(key)))
        .offsets()
        .getFirst()
        .offset()
        .map(StoredOffset::offset);
  }

  private WireError commit(String member, int generation, long offset) {
    return fixture.call(fixture.commit(member, generation, "t", 0, offset)).errors().getFirst();
  }

  @Test
  void simpleConsumerCommitCreatesGroup() {
    assertThat(commit("", -1, 42)).isEqualTo(WireError.NONE);

    assertThat(offset("t", 0)).contains(42L);
    assertThat(offset("t", 1)).isEmpty();
    assertThat(fixture.state()).isEqualTo("Empty");
    fixture.failOver();
    assertThat(offset("t", 0)).contains(42L);
  }

  @Test
  void activeGroupAcceptsCommitsOnlyFromCurrentGeneration() {
    String id = fixture.stableGroup(1).getFirst().memberId();

    assertThat(commit(id, 1, 5)).isEqualTo(WireError.NONE);
    assertThat(commit("", -1, 6)).isEqualTo(WireError.UNKNOWN_MEMBER_ID);
    assertThat(commit(id, 2, 6)).isEqualTo(WireError.ILLEGAL_GENERATION);
    assertThat(commit("stranger", 1, 6)).isEqualTo(WireError.UNKNOWN_MEMBER_ID);
    assertThat(offset("t", 0)).contains(5L);
  }

  @Test
  void commitIsAllowedWhilePreparingButNotCompletingRebalance() {
    String id = fixture.stableGroup(1).getFirst().memberId();
    fixture.joinNewMember();
    assertThat(commit(id, 1, 5)).isEqualTo(WireError.NONE);
    fixture.submit(fixture.join(id));

    assertThat(fixture.state()).isEqualTo("CompletingRebalance");
    assertThat(commit(id, 2, 6)).isEqualTo(WireError.REBALANCE_IN_PROGRESS);
  }

  @Test
  void commitExtendsSession() {
    String id = fixture.stableGroup(1).getFirst().memberId();
    fixture.advanceTime(9_000);
    commit(id, 1, 5);
    fixture.advanceTime(9_000);

    assertThat(fixture.heartbeat(id, 1)).isEqualTo(WireError.NONE);
  }

  @Test
  void commitToUnknownGroupFails() {
    assertThat(commit("m", 3, 5)).isEqualTo(WireError.GROUP_ID_NOT_FOUND);
    var old =
        new GroupCommand.CommitOffsets(
            GroupShardFixture.GROUP,
            MemberRef.dynamic("m"),
            3,
            -1,
            false,
            fixture.commit("", 3, "t", 0, 1).offsets());
    assertThat(fixture.call(old).errors()).containsExactly(WireError.ILLEGAL_GENERATION);
  }

  @Test
  void oversizedMetadataFailsOnlyItsPartition() {
    var key = new OffsetKey("t", TopicId.ZERO, 0);
    var command =
        new GroupCommand.CommitOffsets(
            GroupShardFixture.GROUP,
            MemberRef.dynamic(""),
            -1,
            -1,
            true,
            List.of(
                new GroupCommand.OffsetToCommit(key, 1, -1, "x".repeat(4_097)),
                new GroupCommand.OffsetToCommit(
                    new OffsetKey("t", TopicId.ZERO, 1), 2, -1, "x".repeat(4_096))));

    assertThat(fixture.call(command).errors())
        .containsExactly(WireError.OFFSET_METADATA_TOO_LARGE, WireError.NONE);
    assertThat(offset("t", 0)).isEmpty();
  }

  @Test
  void topicsWithOneNameKeepSeparateOffsetsAcrossFailover() {
    var deleted = new OffsetKey("t", new TopicId(new UUID(1, 1)), 0, "t");
    var successor = new OffsetKey("t", new TopicId(new UUID(1, 2)), 0, "t+2");
    fixture.call(
        new GroupCommand.CommitOffsets(
            GroupShardFixture.GROUP,
            MemberRef.dynamic(""),
            -1,
            -1,
            true,
            List.of(
                new GroupCommand.OffsetToCommit(deleted, 9, -1, ""),
                new GroupCommand.OffsetToCommit(successor, 2, -1, ""))));

    fixture.failOver();

    assertThat(offset(new OffsetKey("restored", deleted.topicId(), 0, "t"))).contains(9L);
    assertThat(offset(successor)).contains(2L);
  }

  @Test
  void recreatedTopicDoesNotInheritOffsets() {
    var old = new TopicId(new UUID(1, 1));
    var made = new TopicId(new UUID(1, 2));
    fixture.call(
        new GroupCommand.CommitOffsets(
            GroupShardFixture.GROUP,
            MemberRef.dynamic(""),
            -1,
            -1,
            true,
            List.of(new GroupCommand.OffsetToCommit(new OffsetKey("t", old, 0), 9, -1, ""))));

    assertThat(offset(new OffsetKey("t", old, 0))).contains(9L);
    assertThat(offset(new OffsetKey("t", made, 0))).isEmpty();
    assertThat(fixture.call(new GroupCommand.ForgetMissingTopics(_ -> Optional.of(old))).offsets())
        .isZero();
    assertThat(fixture.call(new GroupCommand.ForgetMissingTopics(_ -> Optional.of(made))).offsets())
        .isOne();
    assertThat(
            fixture
                .call(
                    new GroupCommand.FetchAllOffsets(
                        GroupShardFixture.GROUP, OffsetReaders.NON_MEMBER))
                .offsets())
        .isEmpty();
  }

  @Test
  void offsetsOfSubscribedTopicsAreNotDeleted() {
    String id = fixture.stableGroup(1).getFirst().memberId();
    commit(id, 1, 5);
    fixture.call(fixture.commit(id, 1, "other", 0, 6));
    var keys =
        List.of(new OffsetKey("t", TopicId.ZERO, 0), new OffsetKey("other", TopicId.ZERO, 0));

    GroupResponse.OffsetsDeleted deleted =
        fixture.call(new GroupCommand.DeleteOffsets(GroupShardFixture.GROUP, keys));

    assertThat(deleted.errors())
        .containsExactly(WireError.GROUP_SUBSCRIBED_TO_TOPIC, WireError.NONE);
    assertThat(offset("t", 0)).contains(5L);
    assertThat(offset("other", 0)).isEmpty();
    assertThat(fixture.call(new GroupCommand.DeleteOffsets("no such", keys)).error())
        .isEqualTo(WireError.GROUP_ID_NOT_FOUND);
  }

  @Test
  void onlyEmptyGroupCanBeDeleted() {
    String id = fixture.stableGroup(1).getFirst().memberId();
    commit(id, 1, 5);
    assertThat(fixture.call(new GroupCommand.DeleteGroup(GroupShardFixture.GROUP)).error())
        .isEqualTo(WireError.NON_EMPTY_GROUP);
    fixture.call(new GroupCommand.Leave(GroupShardFixture.GROUP, List.of(MemberRef.dynamic(id))));

    assertThat(fixture.call(new GroupCommand.DeleteGroup(GroupShardFixture.GROUP)).error())
        .isEqualTo(WireError.NONE);
    assertThat(fixture.state()).isEqualTo("Dead");
    assertThat(offset("t", 0)).isEmpty();
    assertThat(fixture.call(new GroupCommand.DeleteGroup(GroupShardFixture.GROUP)).error())
        .isEqualTo(WireError.GROUP_ID_NOT_FOUND);
  }

  @Test
  void offsetsAndEmptyGroupExpireAfterRetention() {
    var shard = new GroupShard(GroupSettings.DEFAULTS, new NodeId(1), MemoryBudget.unlimited());
    shard.resume(ClusterImage.EMPTY, new Moment(0, 0));
    shard.decide(1, fixture.commit("", -1, "t", 0, 7), new Moment(0, 0));

    assertThat(shard.tick(new Moment(WEEK_MS - 1, WEEK_MS - 1)).records()).isEmpty();
    assertThat(shard.tick(new Moment(2 * WEEK_MS, 2 * WEEK_MS)).records())
        .containsExactly(
            new GroupRecord.OffsetForgotten(GroupShardFixture.GROUP, "t", 0),
            new GroupRecord.GroupForgotten(GroupShardFixture.GROUP));
  }

  @Test
  void retentionTimeOfOldClientIsHonored() {
    var key = new OffsetKey("t", new TopicId(new UUID(1, 1)), 0);
    fixture.call(
        new GroupCommand.CommitOffsets(
            GroupShardFixture.GROUP,
            MemberRef.dynamic(""),
            -1,
            1_000,
            false,
            List.of(new GroupCommand.OffsetToCommit(key, 9, 4, ""))));

    StoredOffset stored =
        fixture
            .call(
                new GroupCommand.FetchAllOffsets(GroupShardFixture.GROUP, OffsetReaders.NON_MEMBER))
            .offsets()
            .getFirst()
            .offset()
            .orElseThrow();
    assertThat(stored.expireMs()).isEqualTo(stored.commitMs() + 1_000);
    assertThat(stored.leaderEpoch()).isEqualTo(-1);
  }

  @Test
  void idsTooLongForRecordAreRejected() {
    String tooLong = "\ufffd".repeat(Short.MAX_VALUE / 3 + 1);
    var command =
        new GroupCommand.CommitOffsets(
            tooLong,
            MemberRef.dynamic(""),
            -1,
            -1,
            true,
            fixture.commit("", -1, "t", 0, 1).offsets());

    assertThat(fixture.call(command).errors()).containsExactly(WireError.INVALID_GROUP_ID);
    assertThat(fixture.call(fixture.joinOf(tooLong, "", Optional.empty(), true, 10_000)).error())
        .isEqualTo(WireError.INVALID_GROUP_ID);
    assertThat(fixture.call(fixture.join("", Optional.of(tooLong))).error())
        .isEqualTo(WireError.INVALID_REQUEST);
    String longest = tooLong.substring(1);
    fixture.submit(fixture.join("", Optional.of(longest)));
    fixture.advanceTime(400);
    assertThat(fixture.described().members()).hasSize(1);
  }

  @Test
  void groupsAreListedByState() {
    commit("", -1, 42);

    assertThat(fixture.call(new GroupCommand.ListGroups(Set.of(" empty "), Set.of())).groups())
        .containsExactly(
            new GroupResponse.ListedGroup(GroupShardFixture.GROUP, "", "Empty", "classic"));
    assertThat(fixture.call(new GroupCommand.ListGroups(Set.of("Stable"), Set.of())).groups())
        .isEmpty();
  }
}
