package io.dure.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Moment;
import io.dure.base.NodeId;
import io.dure.base.TopicId;
import io.dure.coordinator.ProducerRef;
import io.dure.memory.MemoryBudget;
import io.dure.metadata.ClusterImage;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests that offsets committed in a transaction take effect at the commit marker, in log order. */
class TransactionalOffsetsTest {
  private static final long WEEK_MS = GroupSettings.DEFAULTS.offsetRetentionMs();
  private final GroupShardFixture fixture = new GroupShardFixture();

  private WireError commit(long producerId, int partition, long offset) {
    return firstError(fixture.commitInTransaction(producerId, "t", partition, offset));
  }

  private WireError commit(long producerId, String member, int generation) {
    return firstError(
        fixture.commitInTransaction(producerId, MemberRef.dynamic(member), generation, "t", 0, 9));
  }

  private WireError plainCommit(int partition, long offset) {
    return firstError(fixture.commit("", -1, "t", partition, offset));
  }

  private WireError firstError(GroupCommand<GroupResponse.Committed> command) {
    return fixture.call(command).errors().getFirst();
  }

  private Optional<Long> offset(int partition) {
    return fetched(partition, OffsetReaders.NON_MEMBER).offset().map(StoredOffset::offset);
  }

  private GroupResponse.FetchedOffset fetched(int partition, OffsetReader reader) {
    var key = new OffsetKey("t", TopicId.ZERO, partition);
    return fixture
        .call(new GroupCommand.FetchOffsets(GroupShardFixture.GROUP, reader, List.of(key)))
        .offsets()
        .getFirst();
  }

  @Test
  void offsetIsVisibleAfterTransactionCommits() {
    plainCommit(0, 1);
    assertThat(commit(7, 0, 5)).isEqualTo(WireError.NONE);
    assertThat(offset(0)).contains(1L);

    fixture.failOver();
    assertThat(offset(0)).contains(1L);
    fixture.endTransaction(7, true);
    assertThat(offset(0)).contains(5L);
    fixture.failOver();
    assertThat(offset(0)).contains(5L);
  }

  @Test
  void offsetIsDiscardedWhenTransactionAborts() {
    plainCommit(0, 1);
    commit(7, 0, 5);
    commit(7, 1, 6);

    fixture.endTransaction(7, false);
    assertThat(offset(0)).contains(1L);
    assertThat(offset(1)).isEmpty();
  }

  @Test
  void laterRecordWinsBetweenPlainAndTransactionalCommit() {
    commit(7, 0, 5);
    plainCommit(0, 1);
    plainCommit(1, 2);
    commit(7, 1, 6);
    fixture.endTransaction(7, true);

    assertThat(offset(0)).contains(1L);
    assertThat(offset(1)).contains(6L);
  }

  @Test
  void laterRecordWinsRegardlessOfMarkerOrder() {
    commit(7, 0, 5);
    commit(8, 0, 6);
    fixture.endTransaction(8, true);
    fixture.endTransaction(7, true);
    assertThat(offset(0)).contains(6L);

    commit(7, 0, 7);
    commit(8, 0, 8);
    fixture.endTransaction(8, false);
    assertThat(offset(0)).contains(6L);
    fixture.endTransaction(7, true);
    assertThat(offset(0)).contains(7L);
  }

  @Test
  void lastCommitInTransactionWins() {
    commit(7, 0, 5);
    commit(7, 0, 6);
    fixture.endTransaction(7, true);

    assertThat(offset(0)).contains(6L);
  }

  @Test
  void markerCompletesOnlyCurrentTransaction() {
    commit(7, 0, 5);
    fixture.endTransaction(7, true);
    commit(7, 0, 6);
    assertThat(offset(0)).contains(5L);
    fixture.endTransaction(8, true);
    assertThat(offset(0)).contains(5L);
    fixture.endTransaction(7, false);
    assertThat(offset(0)).contains(5L);
  }

  @Test
  void stableFetchFailsWhileTransactionIsPending() {
    plainCommit(0, 1);
    plainCommit(1, 2);
    commit(7, 0, 5);
    commit(7, 2, 6);

    assertThat(fetched(0, OffsetReaders.STABLE).error())
        .isEqualTo(WireError.UNSTABLE_OFFSET_COMMIT);
    assertThat(fetched(0, OffsetReaders.STABLE).offset()).isEmpty();
    assertThat(fetched(1, OffsetReaders.STABLE).offset().map(StoredOffset::offset)).contains(2L);
    assertThat(fetched(2, OffsetReaders.STABLE).error())
        .isEqualTo(WireError.UNSTABLE_OFFSET_COMMIT);
    assertThat(offset(0)).contains(1L);
    assertThat(
            fixture
                .call(
                    new GroupCommand.FetchAllOffsets(GroupShardFixture.GROUP, OffsetReaders.STABLE))
                .offsets())
        .extracting(GroupResponse.FetchedOffset::error)
        .containsExactly(WireError.UNSTABLE_OFFSET_COMMIT, WireError.NONE);

    fixture.endTransaction(7, true);
    assertThat(fetched(0, OffsetReaders.STABLE).offset().map(StoredOffset::offset)).contains(5L);
  }

  @Test
  void commitRequiresMemberOfCurrentGeneration() {
    String id = fixture.stableGroup(1).getFirst().memberId();

    assertThat(commit(7, id, 1)).isEqualTo(WireError.NONE);
    assertThat(commit(7, id, 0)).isEqualTo(WireError.ILLEGAL_GENERATION);
    assertThat(commit(7, "stranger", 1)).isEqualTo(WireError.UNKNOWN_MEMBER_ID);
    assertThat(
            firstError(
                fixture.commitInTransaction(
                    7, new MemberRef(id, Optional.of("name")), 1, "t", 0, 9)))
        .isEqualTo(WireError.UNKNOWN_MEMBER_ID);
  }

  @Test
  void replacedStaticMemberIsFenced() {
    fixture.submit(fixture.join("", Optional.of("name")));
    fixture.advanceTime(2_000);
    String before = fixture.described().members().getFirst().memberId();
    fixture.submit(fixture.join("", Optional.of("name")));

    assertThat(
            firstError(
                fixture.commitInTransaction(
                    7, new MemberRef(before, Optional.of("name")), 1, "t", 0, 9)))
        .isEqualTo(WireError.FENCED_INSTANCE_ID);
  }

  @Test
  void commitWithoutMemberIdIsAcceptedForActiveGroup() {
    fixture.stableGroup(1);

    assertThat(commit(7, "", -1)).isEqualTo(WireError.NONE);
    fixture.endTransaction(7, true);
    assertThat(offset(0)).contains(9L);
  }

  @Test
  void commitIsAcceptedWhileCompletingRebalance() {
    String id = fixture.stableGroup(1).getFirst().memberId();
    fixture.joinNewMember();
    fixture.submit(fixture.join(id));
    assertThat(fixture.state()).isEqualTo("CompletingRebalance");

    assertThat(commit(7, id, 2)).isEqualTo(WireError.NONE);
  }

  @Test
  void commitToUnknownGroupReturnsIllegalGeneration() {
    assertThat(commit(7, "m", 3)).isEqualTo(WireError.ILLEGAL_GENERATION);
    assertThat(fixture.state()).isEqualTo("Dead");
  }

  @Test
  void commitToUnknownGroupReturnsGroupIdNotFoundToNewClients() {
    var command = fixture.commitInTransaction(7, MemberRef.dynamic("m"), 3, "t", 0, 9);
    var newerVersion =
        new GroupCommand.CommitInTransaction(
            GroupShardFixture.GROUP,
            command.producer(),
            command.member(),
            3,
            true,
            command.offsets());

    assertThat(firstError(newerVersion)).isEqualTo(WireError.GROUP_ID_NOT_FOUND);
  }

  @Test
  void openTransactionPreventsGroupExpiration() {
    commit(7, 0, 5);
    fixture.advanceTime(1_200_000);
    assertThat(fixture.state()).isEqualTo("Empty");

    fixture.endTransaction(7, false);
    fixture.advanceTime(1_200_000);
    assertThat(fixture.state()).isEqualTo("Dead");
  }

  @Test
  void openTransactionPreventsOffsetExpiration() {
    var shard = new GroupShard(GroupSettings.DEFAULTS, new NodeId(1), MemoryBudget.unlimited());
    shard.resume(ClusterImage.EMPTY, new Moment(0, 0));
    shard.decide(1, fixture.commit("", -1, "t", 0, 7), new Moment(0, 0));
    shard.decide(2, fixture.commitInTransaction(7, "t", 0, 8), new Moment(0, 0));
    assertThat(shard.tick(new Moment(2 * WEEK_MS, 2 * WEEK_MS)).records()).isEmpty();

    shard.endTransaction(7, false);
    assertThat(shard.tick(new Moment(3 * WEEK_MS, 3 * WEEK_MS)).records())
        .contains(new GroupRecord.OffsetForgotten(GroupShardFixture.GROUP, "t", 0));
  }

  @Test
  void openTransactionDoesNotRestoreDeletedGroup() {
    plainCommit(0, 1);
    commit(7, 0, 5);
    commit(7, 1, 6);
    assertThat(fixture.call(new GroupCommand.DeleteGroup(GroupShardFixture.GROUP)).error())
        .isEqualTo(WireError.NONE);

    fixture.endTransaction(7, true);
    assertThat(fixture.state()).isEqualTo("Dead");
    assertThat(offset(0)).isEmpty();
    assertThat(offset(1)).isEmpty();
  }

  @Test
  void openTransactionDoesNotRestoreDeletedOffset() {
    commit(7, 0, 5);
    commit(7, 1, 6);
    var key = new OffsetKey("t", TopicId.ZERO, 0);
    fixture.call(new GroupCommand.DeleteOffsets(GroupShardFixture.GROUP, List.of(key)));
    fixture.endTransaction(7, true);

    assertThat(offset(0)).isEmpty();
    assertThat(offset(1)).contains(6L);
  }

  @Test
  void openTransactionDoesNotRestoreOffsetOfDeletedTopic() {
    commit(7, 0, 5);
    assertThat(fixture.call(new GroupCommand.ForgetMissingTopics(_ -> Optional.empty())).offsets())
        .isOne();
    fixture.endTransaction(7, true);

    assertThat(offset(0)).isEmpty();
  }

  @Test
  void oversizedOffsetMetadataIsRejected() {
    var command =
        new GroupCommand.CommitInTransaction(
            GroupShardFixture.GROUP,
            new ProducerRef(7, (short) 0),
            MemberRef.dynamic(""),
            -1,
            true,
            List.of(
                new GroupCommand.OffsetToCommit(
                    new OffsetKey("t", TopicId.ZERO, 0), 1, -1, "x".repeat(4_097))));

    assertThat(firstError(command)).isEqualTo(WireError.OFFSET_METADATA_TOO_LARGE);
    assertThat(fixture.log.records()).isEmpty();
  }
}
