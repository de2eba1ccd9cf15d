package io.dure.group;

import static io.dure.group.StreamsShard.ACTIVE;
import static io.dure.group.StreamsShard.STANDBY;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Modified;
import io.dure.group.StreamsShard.StreamThread;
import io.dure.group.member.PartitionSet;
import io.dure.group.streams.Status.Code;
import io.dure.group.streams.StreamsHeartbeat;
import io.dure.group.streams.StreamsResponse;
import io.dure.group.streams.Task;
import io.dure.group.streams.TaskKey;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Verifies the rules of streams heartbeats that the simulation does not check. */
class StreamsHeartbeatTest {
  private final StreamsShard shard = new StreamsShard();

  private void deleteTopic(String name) {
    shard.change(
        List.of(new MetadataRecord.TopicDeleted(shard.image.topic(name).orElseThrow().id())));
  }

  @Test
  void reportedTaskMustBelongToTopology() {
    StreamThread a = shard.start("a");

    a.tasks = PartitionSets.of(new TaskKey("9", TaskKey.Role.ACTIVE), 0);
    assertThat(a.send(a.epoch).toString()).contains("INVALID_REQUEST", "9 does not exist");
    a.tasks = PartitionSets.of(ACTIVE, 4);
    assertThat(a.send(a.epoch).toString()).contains("INVALID_REQUEST", "Task 4");
  }

  @Test
  void memberThatMissedPromotionMayReportStandbyThatNoLongerExists() {
    shard.configure("num.standby.replicas", 1);
    StreamThread a = shard.start("a");
    StreamThread b = shard.start("b");
    PartitionSet<TaskKey> known = a.tasks;
    int knownEpoch = a.epoch;
    assertThat(known.partitionsOf(STANDBY)).anyMatch(it -> it > 0);
    b.leave();
    a.beat();
    deleteTopic("t");
    deleteTopic("changelog");
    shard.createTopics(1, List.of("t", "changelog"));

    a.tasks = known;
    assertThat(a.error(knownEpoch)).isEqualTo(WireError.NONE);

    shard.settle();
    assertThat(a.active()).containsExactly(0);
  }

  @Test
  void tasksAreRevokedWhileChangelogIsMissing() {
    StreamThread a = shard.start("a");

    deleteTopic("changelog");

    assertThat(a.statuses()).containsExactly(Code.MISSING_INTERNAL_TOPICS);
    assertThat(a.active()).isEmpty();
  }

  @Test
  void noPrefixOfStaticReplacementLosesOrDuplicatesTask() {
    shard.configure("num.standby.replicas", 1);
    StreamThread former = shard.thread("former");
    former.instanceId = Optional.of("instance");
    former.joined();
    StreamThread other = shard.start("other");
    former.send(-2);
    int start = shard.log.size();
    StreamThread successor = shard.thread("successor");
    successor.instanceId = former.instanceId;
    successor.process = other.process;
    successor.joined();
    List<GroupRecord> all = List.copyOf(shard.log);

    for (int end = start; end <= all.size(); end++) {
      shard.log.clear();
      shard.log.addAll(all.subList(0, end));
      shard.failOver();

      List<StreamsResponse.DescribedMember> members = shard.described().members();
      assertThat(members.stream().flatMap(it -> it.target().partitionsOf(ACTIVE).stream()))
          .as("%d records", end)
          .containsExactlyInAnyOrder(0, 1, 2, 3);
      assertThat(
              members.stream()
                  .map(StreamsResponse.DescribedMember::member)
                  .filter(it -> it.details().processId().equals(other.process))
                  .mapToInt(it -> it.memberAssignment().held().size())
                  .sum())
          .as("%d records", end)
          .isEqualTo(4);
    }
  }

  @Test
  void onlyJoinChangesProcess() {
    StreamThread a = shard.start("a");

    a.process = "other";
    a.beat();

    assertThat(shard.described().members().getFirst().member().details().processId())
        .isEqualTo("process-a");
  }

  @Test
  void memberWaitsAsLongAsOnKafkaForMissingSource() {
    StreamThread a = shard.start("a");
    assertThat(a.beat().heartbeatIntervalMs()).isEqualTo(1_000);

    deleteTopic("t");

    assertThat(a.beat().heartbeatIntervalMs()).isEqualTo(5_000);
  }

  @Test
  void timeToReconnectStartsAfterLongerInterval() {
    StreamThread a = shard.start("a");
    deleteTopic("t");
    int intervalMs = a.beat().heartbeatIntervalMs();
    var delete = new GroupCommand.DeleteGroup(StreamsShard.GROUP);

    a.disconnect();

    shard.advanceTime(intervalMs + 4_950);
    assertThat(shard.call(delete).error()).isEqualTo(WireError.NON_EMPTY_GROUP);
    shard.advanceTime(50);
    assertThat(shard.call(delete).error()).isEqualTo(WireError.NONE);
  }

  @Test
  void memberWithoutRequiredTagIsToldAndGetsTasks() {
    shard.configure("rack.aware.assignment.tags", "zone");
    StreamThread a = shard.start("a");

    assertThat(a.statuses()).containsExactly(Code.MISSING_CLIENT_TAGS);
    assertThat(a.active()).hasSize(4);
    a.tags = Map.of("zone", "east");
    assertThat(a.statuses()).isEmpty();
  }

  @Test
  void offsetsOfUnknownTasksAreNotKept() {
    StreamThread a = shard.start("a");
    var known = new Task("0", 3);

    a.offsets = Optional.of(Map.of(known, 1L, new Task("0", 4), 1L, new Task("9", 0), 1L));
    a.beat();

    assertThat(shard.described().members().getFirst().state().offsets()).containsOnlyKeys(known);
  }

  @Test
  void heartbeatWithOlderImageRevokesNothing() {
    StreamThread a = shard.start("a");

    shard.image = ClusterImage.EMPTY;

    assertThat(a.statuses()).isEmpty();
    assertThat(a.active()).hasSize(4);
  }

  @Test
  void joinCreatesNoGroupBeyondLimit() {
    var full =
        new GroupShardFixture(
            Modified.of(GroupSettings.DEFAULTS).with(GroupSettings::maxGroups, 1).get());
    full.call(full.commit("", -1, "t", 0, 7));
    var join =
        new StreamsHeartbeat(
            StreamsShard.GROUP,
            "a",
            0,
            "connection",
            Optional.empty(),
            Optional.empty(),
            "client",
            "/host",
            60_000,
            Optional.of(StreamsShard.TOPOLOGY),
            Optional.of(Map.of()),
            Optional.of("process"),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            -1,
            false);

    assertThat(full.call(new GroupCommand.OfStreams(join, shard.image)).response())
        .isEqualTo(
            new StreamsResponse.Rejected(WireError.POLICY_VIOLATION, GroupAdmission.tooMany(1)));
  }
}
