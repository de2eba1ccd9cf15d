package io.dure.group;

import static io.dure.group.ShareShard.GROUP;
import static io.dure.group.ShareShard.errorOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.TopicId;
import io.dure.codec.Blob;
import io.dure.coordinator.ProducerRef;
import io.dure.group.share.AssignedTopic;
import io.dure.group.share.ShareCommand;
import io.dure.group.share.ShareGroups;
import io.dure.group.share.ShareResponse;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MetadataRecord;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ShareMembershipTest {
  private static final MemberRef NO_MEMBER = new MemberRef("", Optional.empty());
  private static final List<GroupCommand.OffsetToCommit> OFFSETS =
      List.of(new GroupCommand.OffsetToCommit(new OffsetKey("foo", TopicId.ZERO, 0), 7, 0, ""));
  private static final GroupCommand.CommitOffsets COMMIT =
      new GroupCommand.CommitOffsets(GROUP, NO_MEMBER, -1, -1, true, OFFSETS);

  private final ShareShard shard = new ShareShard();

  private static ShareResponse.Accepted assigned(int epoch, AssignedTopic... topics) {
    return new ShareResponse.Accepted(epoch, 5_000, Optional.of(List.of(topics)));
  }

  private static ShareResponse.Accepted unchanged(int epoch) {
    return new ShareResponse.Accepted(epoch, 5_000, Optional.empty());
  }

  @Test
  void everyMemberIsAssignedAllPartitions() {
    var foo = new AssignedTopic(shard.createTopic("foo", 3), "foo", 3);

    assertThat(shard.heartbeat("a", 0, "foo", "missing")).isEqualTo(assigned(2, foo));
    assertThat(shard.heartbeat("b", 0, "foo")).isEqualTo(assigned(3, foo));
    assertThat(shard.heartbeat("a", 2)).isEqualTo(unchanged(3));
    assertThat(shard.heartbeat("a", 3)).isEqualTo(unchanged(3));
    assertThat(shard.appended).isEmpty();
  }

  @Test
  void eachTopicChangeStartsOneEpoch() {
    assertThat(shard.heartbeat("a", 0, "foo")).isEqualTo(assigned(2));
    shard.heartbeat("b", 0, "foo");

    TopicId id = shard.createTopic("foo", 1);
    assertThat(shard.heartbeat("a", 2)).isEqualTo(assigned(4, new AssignedTopic(id, "foo", 1)));
    assertThat(shard.heartbeat("b", 3)).isEqualTo(assigned(4, new AssignedTopic(id, "foo", 1)));
    shard.addPartition(id, 1);
    assertThat(shard.heartbeat("a", 4)).isEqualTo(assigned(5, new AssignedTopic(id, "foo", 2)));
    shard.change(new MetadataRecord.TopicDeleted(id));
    assertThat(shard.heartbeat("a", 5)).isEqualTo(assigned(5));
    assertThat(shard.heartbeat("a", 5)).isEqualTo(unchanged(6));
  }

  @Test
  void recreatedTopicIsAssignedWithItsNewId() {
    TopicId old = shard.createTopic("foo", 1);
    shard.heartbeat("a", 0, "foo");
    shard.change(new MetadataRecord.TopicDeleted(old));
    TopicId id = shard.createTopic("foo", 1);

    assertThat(shard.heartbeat("a", 2)).isEqualTo(assigned(3, new AssignedTopic(id, "foo", 1)));
  }

  @Test
  void previousEpochRepeatsTheAssignmentAndOtherEpochsAreFenced() {
    shard.heartbeat("a", 0, "foo");
    var foo = new AssignedTopic(shard.createTopic("foo", 1), "foo", 1);
    shard.heartbeat("a", 2);

    assertThat(shard.heartbeat("a", 2)).isEqualTo(assigned(3, foo));
    assertThat(errorOf(shard.send("a", 1))).isEqualTo(WireError.FENCED_MEMBER_EPOCH);
    assertThat(errorOf(shard.send("a", 4))).isEqualTo(WireError.FENCED_MEMBER_EPOCH);
    assertThat(ShareGroups.fences(shard.send("a", 4))).isTrue();
    assertThat(shard.heartbeat("a", 0, "foo")).isEqualTo(assigned(3, foo));
  }

  @Test
  void invalidHeartbeatsCreateNothing() {
    assertThat(errorOf(shard.send("a", 0))).isEqualTo(WireError.INVALID_REQUEST);
    assertThat(errorOf(shard.send(" ", 0, "foo"))).isEqualTo(WireError.INVALID_REQUEST);
    assertThat(errorOf(shard.send("a", -2))).isEqualTo(WireError.INVALID_REQUEST);
    assertThat(errorOf(shard.send("a", 0, "x".repeat(40_000))))
        .isEqualTo(WireError.INVALID_REQUEST);
    assertThat(errorOf(shard.send("a", 1))).isEqualTo(WireError.GROUP_ID_NOT_FOUND);
    assertThat(errorOf(shard.send("a", -1))).isEqualTo(WireError.GROUP_ID_NOT_FOUND);
    assertThat(shard.log.all()).isEmpty();
  }

  @Test
  void fullGroupRejectsOnlyNewMembers() {
    for (int i = 0; i < 200; i++) {
      shard.heartbeat("m" + i, 0, "foo");
    }

    assertThat(errorOf(shard.send("a", 0, "foo"))).isEqualTo(WireError.GROUP_MAX_SIZE_REACHED);
    assertThat(errorOf(shard.send("m7", 0, "foo"))).isEqualTo(WireError.NONE);
  }

  @Test
  void silentMemberExpiresButItsGroupDoesNot() {
    shard.change(
        new MetadataRecord.ConfigChanged(
            ConfigResource.group(GROUP), "share.session.timeout.ms", Optional.of("50000")));
    shard.heartbeat("a", 0, "foo");
    shard.advanceTime(49_999);
    assertThat(shard.memberIds()).containsExactly("a");

    shard.advanceTime(1);
    assertThat(errorOf(shard.send("a", 2))).isEqualTo(WireError.UNKNOWN_MEMBER_ID);
    shard.advanceTime(30L * 24 * 3_600_000);
    assertThat(shard.describe()).isEqualTo(new ShareResponse.Described("Empty", 3, List.of()));
  }

  @Test
  void disconnectedMembersStayUntilAResetFindsAllOfThemAbsent() {
    var reset = new ShareCommand.AlterOffsets(GROUP, Map.of());
    for (String id : List.of("a", "b")) {
      shard.heartbeat(id, 0, "foo");
      shard.call(new ShareCommand.ConnectionLost(GROUP, id, shard.connectionId));
    }
    shard.advanceTime(30_000);
    shard.heartbeat("b", 3);
    shard.call(new ShareCommand.ConnectionLost(GROUP, "b", shard.connectionId));
    shard.advanceTime(9_999);
    assertThat(errorOf(shard.call(reset))).isEqualTo(WireError.NON_EMPTY_GROUP);
    shard.advanceTime(1);
    assertThat(shard.memberIds()).containsExactly("a", "b");

    assertThat(errorOf(shard.call(reset))).isEqualTo(WireError.NONE);
    assertThat(shard.memberIds()).isEmpty();
  }

  @Test
  void absentMemberDoesNotPreventDeletion() {
    shard.heartbeat("a", 0, "foo");
    shard.call(new ShareCommand.ConnectionLost(GROUP, "a", shard.connectionId));
    shard.advanceTime(10_000);

    assertThat(shard.call(new GroupCommand.DeleteGroup(GROUP)).error()).isEqualTo(WireError.NONE);
  }

  @Test
  void newCoordinatorContinuesTheEpochAndStartsSessions() {
    shard.createTopic("foo", 2);
    shard.heartbeat("a", 0, "foo");
    shard.heartbeat("b", 0, "foo");
    ShareShard next = shard.failOver();

    next.advanceTime(44_999);
    assertThat(next.heartbeat("b", 3)).isEqualTo(unchanged(3));
    next.advanceTime(1);
    assertThat(next.memberIds()).containsExactly("b");
  }

  @Test
  void fullCoordinatorRejectsGrowthButServesItsMembers() {
    shard.heartbeat("a", 0, "foo");
    shard.memory.setLimitBytes(shard.memory.usedBytes());

    assertThat(errorOf(shard.send("b", 0, "foo"))).isEqualTo(WireError.POLICY_VIOLATION);
    assertThat(errorOf(shard.send("a", 2, "bar", "foo"))).isEqualTo(WireError.POLICY_VIOLATION);
    assertThat(errorOf(shard.call(new ShareCommand.AlterOffsets("other", Map.of()))))
        .isEqualTo(WireError.POLICY_VIOLATION);
    assertThat(shard.heartbeat("a", 2)).isEqualTo(unchanged(2));
    assertThat(shard.heartbeat("a", -1).memberEpoch()).isEqualTo(-1);
  }

  @Test
  void otherGroupTypesCannotUseTheIdOfAShareGroup() {
    shard.heartbeat("a", 0, "foo");
    shard.heartbeat("a", -1);
    var join =
        new GroupCommand.Join(
            GROUP,
            NO_MEMBER,
            "id",
            "client",
            "/10.0.0.1",
            10_000,
            10_000,
            "consumer",
            List.of(new Protocol("range", Blob.EMPTY)),
            true,
            true);
    var inTransaction =
        new GroupCommand.CommitInTransaction(
            GROUP, new ProducerRef(1, (short) 0), NO_MEMBER, -1, true, OFFSETS);

    assertThat(shard.call(join).error()).isEqualTo(WireError.INCONSISTENT_GROUP_PROTOCOL);
    assertThat(shard.call(COMMIT).errors()).containsExactly(WireError.GROUP_ID_NOT_FOUND);
    assertThat(shard.call(inTransaction).errors()).containsExactly(WireError.GROUP_ID_NOT_FOUND);
    assertThat(shard.call(new GroupCommand.Describe(GROUP)).reason())
        .isEqualTo("Group jobs is not a classic group.");
    assertThat(shard.call(new GroupCommand.ConsumerDescribe(GROUP)).reason())
        .isEqualTo("Group jobs is not a consumer group.");

    assertThat(shard.call(new GroupCommand.DeleteGroup(GROUP)).error()).isEqualTo(WireError.NONE);
    assertThat(shard.call(COMMIT).errors()).containsExactly(WireError.NONE);
    assertThat(errorOf(shard.send("a", 0, "foo"))).isEqualTo(WireError.GROUP_ID_NOT_FOUND);
    assertThat(errorOf(shard.call(new ShareCommand.AlterOffsets(GROUP, Map.of()))))
        .isEqualTo(WireError.GROUP_ID_NOT_FOUND);
  }

  @Test
  void groupOfAnEarlierReleaseHidesTheShareGroupUntilItIsDeleted() {
    shard.heartbeat("a", 0, "foo");
    var earlierRelease = new ShareShard();
    earlierRelease.call(COMMIT);
    var entries = new ArrayList<>(shard.log.all());
    entries.addAll(earlierRelease.log.all());
    ShareShard both = shard.replaying(entries);

    assertThat(both.call(COMMIT).errors()).containsExactly(WireError.NONE);
    assertThat(errorOf(both.send("a", 2))).isEqualTo(WireError.GROUP_ID_NOT_FOUND);
    assertThat(list(both, Set.of(), Set.of()))
        .singleElement()
        .matches(it -> !it.type().equals("share"));
    both.call(new GroupCommand.DeleteGroup(GROUP));
    assertThat(both.heartbeat("a", 2)).isEqualTo(unchanged(2));
  }

  @Test
  void shareGroupIsListedByStateAndType() {
    shard.heartbeat("a", 0, "foo");

    assertThat(list(shard, Set.of("stable"), Set.of("Share")))
        .containsExactly(new GroupResponse.ListedGroup(GROUP, "share", "Stable", "share"));
    assertThat(list(shard, Set.of("Empty"), Set.of())).isEmpty();
    assertThat(list(shard, Set.of(), Set.of("consumer", "classic"))).isEmpty();
  }

  private static List<GroupResponse.ListedGroup> list(
      ShareShard shard, Set<String> states, Set<String> types) {
    return shard.call(new GroupCommand.ListGroups(states, types)).groups();
  }
}
