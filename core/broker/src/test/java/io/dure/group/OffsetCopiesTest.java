package io.dure.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.TopicId;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests how a shard stores the offsets that a mirror copies. */
class OffsetCopiesTest {
  private static final TopicId TOPIC = new TopicId(new UUID(1, 1));
  private static final OffsetKey KEY = new OffsetKey("t", TOPIC, 0);

  private final GroupShardFixture fixture = new GroupShardFixture();

  private static GroupCommand.CopyOffsets command(long step, long offset, Set<TopicId> sealed) {
    return new GroupCommand.CopyOffsets(
        GroupShardFixture.GROUP,
        step,
        List.of(new GroupCommand.OffsetToCommit(KEY, offset, -1, "m")),
        sealed);
  }

  private WireError copy(long step, long offset) {
    return fixture.call(command(step, offset, Set.of())).error();
  }

  private WireError copyFinal(long step, long offset) {
    return fixture.call(command(step, offset, Set.of(TOPIC))).error();
  }

  private long offset() {
    return fixture.log.offsets(GroupShardFixture.GROUP).get("t-0").offset();
  }

  @Test
  void copiedOffsetFollowsAResetButNotAnEarlierStep() {
    copy(3, 10);
    fixture.failOver();
    assertThat(copy(3, 5)).isEqualTo(WireError.NONE);
    assertThat(copy(2, 20)).isEqualTo(WireError.FENCED_STATE_EPOCH);

    assertThat(offset()).isEqualTo(5);
  }

  @Test
  void finalCopyIsNotReplacedInItsStep() {
    copy(1, 10);
    copyFinal(2, 10);
    fixture.failOver();
    assertThat(copyFinal(2, 10)).isEqualTo(WireError.NONE);
    assertThat(copyFinal(2, 11)).isEqualTo(WireError.FENCED_STATE_EPOCH);
    assertThat(copy(1, 9)).isEqualTo(WireError.FENCED_STATE_EPOCH);
    assertThat(offset()).isEqualTo(10);

    assertThat(copy(3, 11)).isEqualTo(WireError.NONE);
    assertThat(offset()).isEqualTo(11);
  }

  @Test
  void equalOffsetIsRewrittenOnlyBeforeItExpires() {
    long retentionMs = fixture.settings.offsetRetentionMs();
    copy(1, 10);
    fixture.advanceTimeWithoutTicks(retentionMs / 3);
    copy(1, 10);
    assertThat(fixture.log.all()).hasSize(1);

    fixture.advanceTimeWithoutTicks(retentionMs / 3);
    copy(1, 10);
    fixture.advanceTimeWithoutTicks(retentionMs / 2);
    fixture.advanceTime(50);
    assertThat(offset()).isEqualTo(10);
  }

  @Test
  void offsetCommittedHereIsOnlyRaised() {
    fixture.call(fixture.commit("", -1, "t", 0, 10));
    GroupResponse.Copied lower = fixture.call(command(1, 5, Set.of()));
    assertThat(lower.error()).isEqualTo(WireError.NONE);
    assertThat(lower.message().orElseThrow()).contains("Later offsets");
    assertThat(offset()).isEqualTo(10);

    copy(1, 12);
    copy(2, 5);
    assertThat(offset()).isEqualTo(12);
  }

  @Test
  void groupWithMembersIsNotChanged() {
    copy(1, 10);
    fixture.stableGroup(1);
    int entries = fixture.log.all().size();

    assertThat(copy(2, 10)).isEqualTo(WireError.NONE);
    assertThat(copy(2, 11)).isEqualTo(WireError.NON_EMPTY_GROUP);
    assertThat(fixture.log.all()).hasSize(entries);
  }

  @Test
  void restoreAddsAnOffsetToAGroupWithMembersButReplacesNone() {
    fixture.stableGroup(1);

    for (long offset : List.of(10L, 11L)) {
      var offsets = List.of(new GroupCommand.OffsetToCommit(KEY, offset, -1, ""));
      var restore = new GroupCommand.RestoreOffsets(GroupShardFixture.GROUP, offsets);
      assertThat(fixture.call(restore).error()).isEqualTo(WireError.NONE);
    }

    assertThat(offset()).isEqualTo(10);
  }

  @Test
  void pendingOffsetIsNotOverwritten() {
    copy(1, 10);
    fixture.call(fixture.commitInTransaction(7, "t", 0, 20));
    assertThat(copy(2, 10)).isEqualTo(WireError.NONE);
    assertThat(copy(2, 11)).isEqualTo(WireError.NON_EMPTY_GROUP);

    fixture.endTransaction(7, true);
    assertThat(offset()).isEqualTo(20);
  }

  @Test
  void offsetOfAnErasedCopyIsReplaced() {
    var erased =
        new GroupCommand.OffsetToCommit(
            new OffsetKey("t", new TopicId(new UUID(2, 2)), 0), 50, -1, "");
    fixture.call(
        new GroupCommand.CopyOffsets(GroupShardFixture.GROUP, 9, List.of(erased), Set.of()));
    copy(1, 10);

    assertThat(offset()).isEqualTo(10);
  }

  @Test
  void offsetsBeyondTheMemoryLimitAreRejected() {
    var shard = new LimitedShard(100);

    assertThat(shard.call(command(1, 10, Set.of())).message()).contains(GroupAdmission.NO_MEMORY);
    assertThat(shard.log).isEmpty();
  }

  @Test
  void shareGroupWithTheSameIdIsNotReplaced() {
    var shard = new ShareShard();
    shard.createTopic("t", 1);
    shard.heartbeat("a", 0, "t");
    var copy =
        new GroupCommand.CopyOffsets(
            ShareShard.GROUP, 1, command(1, 10, Set.of()).offsets(), Set.of());

    assertThat(shard.call(copy).message().orElseThrow()).contains("share group");
  }
}
