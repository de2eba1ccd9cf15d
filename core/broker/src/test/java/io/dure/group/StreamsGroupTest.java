package io.dure.group;

import static io.dure.group.StreamsShard.ACTIVE;
import static io.dure.group.StreamsShard.GROUP;
import static io.dure.group.StreamsShard.INITIAL_DELAY_MS;
import static io.dure.group.StreamsShard.STANDBY;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Endpoint;
import io.dure.base.TopicId;
import io.dure.group.StreamsShard.StreamThread;
import io.dure.group.streams.Endpoints;
import io.dure.group.streams.Status.Code;
import io.dure.group.streams.Task;
import io.dure.metadata.MetadataRecord;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Verifies the life of a streams group in its shard. */
class StreamsGroupTest {
  private static final long RETENTION_MS = GroupSettings.DEFAULTS.offsetRetentionMs();

  private final StreamsShard shard = new StreamsShard();

  @Test
  void initialDelayGathersMembersWheneverGroupWasEmpty() {
    for (int start = 0; start < 2; start++) {
      StreamThread a = shard.thread("a" + start).joined();
      shard.advanceTime(INITIAL_DELAY_MS - 50);
      StreamThread b = shard.thread("b" + start).joined();
      assertThat(a.statuses()).containsExactly(Code.ASSIGNMENT_DELAYED);
      assertThat(a.active()).isEmpty();

      shard.advanceTime(50);

      assertThat(a.statuses()).isEmpty();
      assertThat(b.statuses()).isEmpty();
      assertThat(List.of(a.active().size(), b.active().size())).containsExactly(2, 2);
      a.leave();
      b.leave();
      shard.advanceTime(1_000);
    }
  }

  @Test
  void sourceThatIsAbsentOnlyDuringTheDelayedAssignmentGetsItsTasks() {
    StreamThread a = shard.thread("a").joined();
    shard.change(
        List.of(new MetadataRecord.TopicDeleted(shard.image.topic("t").orElseThrow().id())));
    shard.advanceTime(INITIAL_DELAY_MS);
    shard.createTopics(4, List.of("t"));

    shard.settle();

    assertThat(a.active()).containsExactly(0, 1, 2, 3);
  }

  @Test
  void withoutInitialDelayJoinReturnsTasks() {
    shard.configure("initial.rebalance.delay.ms", 0);

    assertThat(shard.thread("a").joined().active()).containsExactly(0, 1, 2, 3);
  }

  @Test
  void taskIsGrantedOnlyAfterItsOwnerHasRevokedIt() {
    StreamThread a = shard.start("a");
    StreamThread b = shard.thread("b").joined();

    a.beat();
    b.beat();
    assertThat(a.active()).hasSize(2);
    assertThat(b.active()).isEmpty();
    a.beat();
    b.beat();

    assertThat(b.active()).hasSize(2).doesNotContainAnyElementsOf(a.active());
    assertThat(shard.listed()).containsExactly("streams Stable");
  }

  @Test
  void standbysOfKilledProcessBecomeActiveWhenItsSessionEnds() {
    shard.configure("num.standby.replicas", 1);
    StreamThread a = shard.start("a");
    StreamThread b = shard.start("b");
    assertThat(b.tasks.partitionsOf(STANDBY)).isEqualTo(a.active()).hasSize(2);

    a.disconnect();
    shard.skipTime(40_000);
    b.beat();
    assertThat(b.active()).hasSize(2);
    shard.skipTime(5_000);
    b.beat();

    assertThat(b.active()).hasSize(4);
    assertThat(b.tasks.keys()).containsExactly(ACTIVE);
  }

  @Test
  void changedNumberOfStandbysIsAssigned() {
    StreamThread a = shard.start("a");
    shard.start("b");

    shard.configure("num.standby.replicas", 1);
    shard.settle();

    assertThat(a.tasks.partitionsOf(STANDBY)).hasSize(2);
  }

  @Test
  void tasksAreRevokedWhileTopicIsMissing() {
    StreamThread a = shard.start("a");

    shard.change(
        List.of(new MetadataRecord.TopicDeleted(shard.image.topic("t").orElseThrow().id())));
    shard.settle();
    assertThat(a.statuses()).containsExactly(Code.MISSING_SOURCE_TOPICS);
    assertThat(a.active()).isEmpty();
    assertThat(shard.listed()).containsExactly("streams NotReady");

    shard.createTopics(6, List.of("t"));
    assertThat(a.statuses()).containsExactly(Code.INCORRECTLY_PARTITIONED_TOPICS);
    shard.change(
        List.of(
            new MetadataRecord.TopicDeleted(shard.image.topic("changelog").orElseThrow().id())));
    assertThat(a.beat().missingTopics()).singleElement().matches(it -> it.partitions() == 6);
    shard.createTopics(6, List.of("changelog"));
    shard.settle();

    assertThat(a.statuses()).isEmpty();
    assertThat(a.active()).hasSize(6);
  }

  private StreamThread instance(String memberId) {
    StreamThread thread = shard.thread(memberId);
    thread.instanceId = Optional.of("instance");
    thread.process = "static";
    return thread;
  }

  @Test
  void successorOfStaticMemberInheritsItsTasksWithoutNewEpoch() {
    StreamThread first = instance("first").joined();
    StreamThread other = shard.start("other");
    int epoch = shard.described().epoch();
    StreamThread second = instance("second");
    assertThat(second.error(0)).isEqualTo(WireError.UNRELEASED_INSTANCE_ID);

    assertThat(first.error(-2)).isEqualTo(WireError.NONE);
    shard.failOver();
    shard.settle();
    assertThat(other.active()).hasSize(2);

    assertThat(second.joined().active()).isEqualTo(first.active()).hasSize(2);
    assertThat(shard.described().epoch()).isEqualTo(epoch);
    assertThat(first.error(first.epoch)).isEqualTo(WireError.FENCED_INSTANCE_ID);
  }

  @Test
  void successorInAnotherProcessStartsEpochAndSharesNoTaskWithThatProcess() {
    shard.configure("num.standby.replicas", 1);
    StreamThread first = instance("first").joined();
    StreamThread other = shard.start("other");
    int epoch = shard.described().epoch();
    first.send(-2);
    StreamThread second = instance("second");
    second.process = other.process;

    assertThat(second.joined().tasks.size()).isZero();
    shard.settle();

    assertThat(shard.described().epoch()).isGreaterThan(epoch);
    assertThat(List.of(second.tasks.size(), other.tasks.size())).containsExactly(2, 2);
    assertThat(second.active()).hasSize(2).doesNotContainAnyElementsOf(other.active());
  }

  @Test
  void staticMemberThatDoesNotReturnLosesItsTasksWithItsSession() {
    StreamThread first = instance("first").joined();
    StreamThread other = shard.start("other");
    first.send(-2);

    shard.skipTime(40_000);
    other.beat();
    assertThat(other.active()).hasSize(2);
    shard.skipTime(5_000);
    other.beat();

    assertThat(other.active()).hasSize(4);
  }

  /** KAFKA-19779. */
  @Test
  void olderEpochCommitsOnlyTasksThatMemberHasOwnedSince() {
    StreamThread a = shard.start("a");
    StreamThread b = shard.start("b");
    int older = a.epoch;
    int kept = a.active().getFirst();
    int gained = b.active().getFirst();
    assertThat(a.commit(older - 1, gained)).isEqualTo(WireError.STALE_MEMBER_EPOCH);
    b.leave();
    shard.settle();

    for (int coordinator = 0; coordinator < 2; coordinator++) {
      assertThat(a.commit(older, kept)).isEqualTo(WireError.NONE);
      assertThat(a.commitInTransaction(older, kept)).isEqualTo(WireError.NONE);
      assertThat(a.commit(older, gained)).isEqualTo(WireError.STALE_MEMBER_EPOCH);
      assertThat(a.commitInTransaction(older, gained)).isEqualTo(WireError.STALE_MEMBER_EPOCH);
      assertThat(a.commit(a.epoch, gained)).isEqualTo(WireError.NONE);
      assertThat(b.commit(b.epoch, gained)).isEqualTo(WireError.UNKNOWN_MEMBER_ID);
      shard.failOver();
    }
  }

  @Test
  void standbyGivesNoRightToCommitWithOlderEpoch() {
    shard.configure("num.standby.replicas", 1);
    StreamThread a = shard.start("a");
    int older = a.epoch;
    shard.start("b");

    assertThat(a.commit(older, a.tasks.partitionsOf(STANDBY).getFirst()))
        .isEqualTo(WireError.STALE_MEMBER_EPOCH);
  }

  /** KAFKA-20782. */
  @Test
  void threadsOfOneEndpointAreListedInOneEntry() {
    var endpoint = new Endpoint("host", 8080);
    for (String id : List.of("a", "b")) {
      StreamThread thread = shard.thread(id);
      thread.process = "one";
      thread.endpoint = Optional.of(endpoint);
      thread.joined();
    }
    shard.settle();

    assertThat(shard.running.getFirst().beat().endpoints())
        .contains(
            Map.of(endpoint, new Endpoints.Served(Map.of("t", Set.of(0, 1, 2, 3)), Map.of())));
  }

  /** KAFKA-20719. */
  @Test
  void offsetsOfJoinReturnTasksToTheirState() {
    shard.start("before").leave();
    StreamThread a = shard.thread("a");
    a.offsets =
        Optional.of(Map.of(new Task("0", 0), 1L, new Task("0", 1), 9L, new Task("0", 2), 9L));
    StreamThread b = shard.thread("b");
    b.offsets =
        Optional.of(Map.of(new Task("0", 0), 9L, new Task("0", 3), 9L, new Task("9", 0), 9L));

    a.joined().offsets = Optional.empty();
    b.joined().offsets = Optional.empty();
    shard.settle();

    assertThat(a.active()).containsExactly(1, 2);
    assertThat(b.active()).containsExactly(0, 3);
  }

  @Test
  void onlyEmptyGroupIsDeletedAndNoRecordRemains() {
    StreamThread a = shard.start("a");
    a.commit(a.epoch, 0);
    assertThat(shard.delete(GROUP)).isEqualTo(WireError.NON_EMPTY_GROUP);
    a.leave();

    assertThat(shard.delete(GROUP)).isEqualTo(WireError.NONE);

    assertThat(shard.listed()).isEmpty();
    assertThat(a.error(a.epoch)).isEqualTo(WireError.GROUP_ID_NOT_FOUND);
    var log = new GroupLog();
    shard.log.forEach(log::append);
    log.compact(false);
    assertThat(log.records()).isEmpty();
  }

  private List<WireError> deleteOffset(String topic) {
    return shard
        .call(new GroupCommand.DeleteOffsets(GROUP, List.of(new OffsetKey(topic, TopicId.ZERO, 0))))
        .errors();
  }

  @Test
  void offsetOfSourceIsDeletedOnlyInEmptyGroup() {
    StreamThread a = shard.start("a");
    a.commit(a.epoch, 0);

    assertThat(deleteOffset("t")).containsExactly(WireError.GROUP_SUBSCRIBED_TO_TOPIC);
    assertThat(deleteOffset("changelog")).containsExactly(WireError.NONE);
    assertThat(shard.offsets()).hasSize(1);
    a.leave();

    assertThat(deleteOffset("t")).containsExactly(WireError.NONE);
    assertThat(shard.offsets()).isEmpty();
    assertThat(shard.listed()).containsExactly("streams Empty");
  }

  @Test
  void offsetsAndThenGroupExpireOnlyWithoutMembers() {
    shard.configure("session.timeout.ms", 1_800_000);
    StreamThread a = shard.start("a");
    a.commit(a.epoch, 0);
    for (long ms = 0; ms <= RETENTION_MS; ms += 1_000_000) {
      shard.skipTime(1_000_000);
      a.beat();
    }
    assertThat(shard.offsets()).hasSize(1);
    a.commit(a.epoch, 0);
    a.leave();

    shard.skipTime(RETENTION_MS - 1_000_000);
    assertThat(shard.offsets()).hasSize(1);
    shard.skipTime(1_000_000);

    assertThat(shard.listed()).isEmpty();
    assertThat(shard.memory.usedBytes()).isZero();
  }
}
