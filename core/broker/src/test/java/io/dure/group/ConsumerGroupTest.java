package io.dure.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Modified;
import io.dure.base.Moment;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.group.consumer.ConsumerSettings;
import io.dure.group.consumer.HeartbeatRequest;
import io.dure.group.consumer.HeartbeatResponse;
import io.dure.group.consumer.TopicPermissions;
import io.dure.group.member.PartitionSet;
import io.dure.memory.MemoryBudget;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MetadataRecord;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests heartbeats and offset commits in a group that uses the consumer protocol (KIP-848). */
class ConsumerGroupTest {
  private static final TopicId T = new TopicId(new UUID(3, 3));

  private final GroupSettings settings =
      Modified.of(GroupSettings.DEFAULTS)
          .with(
              GroupSettings::consumer,
              Modified.of(ConsumerSettings.DEFAULTS.withTimes(10_000, 1_000))
                  .with(ConsumerSettings::maxMembers, 3)
                  .get())
          .get();
  private final GroupShard shard =
      new GroupShard(settings, new NodeId(1), MemoryBudget.unlimited());
  private long nowMs = 1_000;
  private TopicPermissions permissions = TopicPermissions.ALL;

  ConsumerGroupTest() {
    shard.resume(cluster(), now());
  }

  private static ClusterImage cluster(MetadataRecord... additional) {
    var records = new ArrayList<MetadataRecord>();
    records.add(new MetadataRecord.TopicCreated(T, "t", false));
    for (int p = 0; p < 4; p++) {
      records.add(
          new MetadataRecord.PartitionCreated(new PartitionId(T, p), List.of(new NodeId(1))));
    }
    records.addAll(List.of(additional));
    return ClusterImage.EMPTY.apply(records, records.size());
  }

  private Moment now() {
    return new Moment(nowMs, nowMs);
  }

  private HeartbeatResponse send(HeartbeatRequest heartbeatRequest) {
    var decision = shard.decide(1, new GroupCommand.ConsumerHeartbeat(heartbeatRequest), now());
    return ((GroupResponse.ConsumerHeartbeatAccepted) decision.replies().getFirst().response())
        .response();
  }

  private HeartbeatResponse join(String member, Optional<String> instance) {
    return send(
        newHeartbeat(member, 0, instance, Optional.of("t"), "", Optional.of(PartitionSet.none())));
  }

  private HeartbeatResponse join(String member) {
    return join(member, Optional.empty());
  }

  private HeartbeatResponse heartbeatOwning(String member, int epoch, int... owned) {
    return send(
        newHeartbeat(
            member,
            epoch,
            Optional.empty(),
            Optional.empty(),
            "",
            Optional.of(PartitionSets.of(T, owned))));
  }

  private HeartbeatResponse heartbeat(String member, int epoch) {
    return send(
        newHeartbeat(member, epoch, Optional.empty(), Optional.empty(), "", Optional.empty()));
  }

  private HeartbeatRequest newHeartbeat(
      String member,
      int epoch,
      Optional<String> instance,
      Optional<String> topic,
      String regex,
      Optional<PartitionSet<TopicId>> owned) {
    return new HeartbeatRequest(
        "g",
        member,
        epoch,
        "fresh",
        true,
        instance,
        Optional.empty(),
        "client",
        "/host",
        epoch == 0 ? 5_000 : -1,
        topic.map(Set::of),
        regex.isEmpty() ? Optional.empty() : Optional.of(regex),
        Optional.empty(),
        owned,
        permissions);
  }

  private void advanceTime(long ms) {
    for (long end = nowMs + ms; nowMs < end; nowMs += 100) {
      shard.tick(now());
    }
  }

  private GroupResponse.ConsumerDescribed describe() {
    var decision = shard.decide(1, new GroupCommand.ConsumerDescribe("g"), now());
    return (GroupResponse.ConsumerDescribed) decision.replies().getFirst().response();
  }

  /** Apache Kafka 4.3.1 assigns the same epochs to the same members. */
  @Test
  void initialEpochsMatchKafka() {
    Optional<PartitionSet<TopicId>> nothing = Optional.of(PartitionSet.none());
    HeartbeatRequest noSuchTopic =
        newHeartbeat("a", 0, Optional.empty(), Optional.empty(), "nope.*", nothing);

    assertThat(send(noSuchTopic).memberEpoch()).isEqualTo(1);
    assertThat(join("b").memberEpoch()).isEqualTo(2);
  }

  private HeartbeatResponse joinWithTopics(int number) {
    Set<String> topics =
        IntStream.range(0, number)
            .mapToObj(i -> "%0249d".formatted(i))
            .collect(Collectors.toUnmodifiableSet());
    return send(
        new HeartbeatRequest(
            "g",
            "a",
            0,
            "fresh",
            true,
            Optional.empty(),
            Optional.empty(),
            "client",
            "/host",
            5_000,
            Optional.of(topics),
            Optional.empty(),
            Optional.empty(),
            Optional.of(PartitionSet.none()),
            permissions));
  }

  @Test
  void totalSubscriptionSizeIsLimited() {
    assertThat(joinWithTopics(17_000).error()).isEqualTo(WireError.INVALID_REQUEST);
    assertThat(joinWithTopics(16_000).error()).isEqualTo(WireError.NONE);
  }

  @Test
  void newMemberWaitsUntilOwnerAcknowledgesRevocation() {
    int first = join("a").memberEpoch();
    assertThat(heartbeatOwning("a", first, 0, 1, 2, 3).error()).isEqualTo(WireError.NONE);
    HeartbeatResponse joined = join("b");
    assertThat(joined.assignment()).contains(PartitionSet.none());
    PartitionSet<TopicId> keeps = heartbeat("a", first).assignment().orElseThrow();
    assertThat(keeps.size()).isEqualTo(2);
    assertThat(heartbeat("b", joined.memberEpoch()).assignment()).isEmpty();

    assertThat(heartbeatOwning("a", first, 0, 1, 2, 3).memberEpoch())
        .as("the partitions are not revoked yet")
        .isEqualTo(first);
    assertThat(heartbeat("b", joined.memberEpoch()).assignment()).isEmpty();
    List<Integer> kept = keeps.partitionsOf(T);
    assertThat(heartbeatOwning("a", first, kept.get(0), kept.get(1)).memberEpoch())
        .isGreaterThan(first);
    PartitionSet<TopicId> obtained =
        heartbeat("b", joined.memberEpoch()).assignment().orElseThrow();
    assertThat(obtained.size()).isEqualTo(2);
    assertThat(obtained.overlaps(keeps)).isFalse();
    assertThat(describe().state()).isEqualTo("Stable");
  }

  private static MetadataRecord interval(ConfigResource resource, String key, String ms) {
    return new MetadataRecord.ConfigChanged(resource, key, Optional.of(ms));
  }

  @Test
  void groupAssignmentIntervalOverridesBrokerSetting() {
    shard.resume(
        cluster(
            interval(ConfigResource.ALL_BROKERS, "group.consumer.assignment.interval.ms", "15000"),
            interval(ConfigResource.group("g"), "consumer.assignment.interval.ms", "2000")),
        now());
    assertReassignedAfterTwoSeconds();
  }

  @Test
  void assignmentIntervalDefaultsToBrokerSetting() {
    shard.onImage(
        cluster(
            interval(ConfigResource.ALL_BROKERS, "group.consumer.assignment.interval.ms", "15000"),
            interval(
                ConfigResource.broker(new NodeId(1)),
                "group.consumer.assignment.interval.ms",
                "2000")),
        now());
    assertReassignedAfterTwoSeconds();
  }

  private void assertReassignedAfterTwoSeconds() {
    int first = join("a").memberEpoch();
    heartbeatOwning("a", first, 0, 1, 2, 3);
    join("b");

    advanceTime(1_900);
    assertThat(heartbeat("a", first).assignment())
        .as("the assignment interval has not elapsed")
        .isEmpty();
    assertThat(describe().state()).isEqualTo("Assigning");

    advanceTime(200);
    assertThat(heartbeat("a", first).assignment().orElseThrow().size()).isEqualTo(2);
  }

  /**
   * A member applies its assignment asynchronously and reports the previous assignment until then.
   */
  @Test
  void unacknowledgedAssignmentIsNotReassigned() {
    int first = join("a").memberEpoch();
    HeartbeatResponse joined = join("b");
    HeartbeatResponse early = heartbeatOwning("a", first);
    assertThat(early.assignment())
        .as("the member must acknowledge its previous assignment first")
        .isEmpty();
    assertThat(early.memberEpoch()).isEqualTo(first);
    assertThat(heartbeat("b", joined.memberEpoch()).assignment()).isEmpty();

    PartitionSet<TopicId> keeps =
        heartbeatOwning("a", first, 0, 1, 2, 3).assignment().orElseThrow();
    assertThat(keeps.size()).isEqualTo(2);
    assertThat(heartbeat("b", joined.memberEpoch()).assignment()).isEmpty();
    List<Integer> kept = keeps.partitionsOf(T);
    heartbeatOwning("a", first, kept.get(0), kept.get(1));
    assertThat(heartbeat("b", joined.memberEpoch()).assignment().orElseThrow().size()).isEqualTo(2);
  }

  @Test
  void rejoinReleasesUnacknowledgedAssignment() {
    join("a");
    HeartbeatResponse joined = join("b");
    assertThat(join("a").assignment().orElseThrow().size()).isEqualTo(2);
    assertThat(heartbeat("b", joined.memberEpoch()).assignment().orElseThrow().size()).isEqualTo(2);
  }

  @Test
  void memberIsRemovedIfRevocationExceedsRebalanceTimeout() {
    int first = join("a").memberEpoch();
    HeartbeatResponse joined = join("b");
    for (int i = 0; i < 6; i++) {
      heartbeat("a", first);
      heartbeat("b", joined.memberEpoch());
      advanceTime(1_000);
    }
    assertThat(heartbeat("a", first).error()).isEqualTo(WireError.UNKNOWN_MEMBER_ID);
    assertThat(heartbeat("b", joined.memberEpoch()).assignment().orElseThrow().size()).isEqualTo(4);
  }

  @Test
  void memberIsRemovedAfterSessionTimeout() {
    join("a");
    advanceTime(9_800);
    assertThat(describe().members()).hasSize(1);
    advanceTime(400);
    assertThat(describe().state()).isEqualTo("Empty");
  }

  @Test
  void staticMemberKeepsPartitionsAfterTemporaryLeave() {
    join("a", Optional.of("i"));
    assertThat(join("b", Optional.of("i")).error()).isEqualTo(WireError.UNRELEASED_INSTANCE_ID);
    send(newHeartbeat("a", -2, Optional.of("i"), Optional.empty(), "", Optional.empty()));
    assertThat(join("c").assignment()).contains(PartitionSet.none());
    HeartbeatResponse back = join("b", Optional.of("i"));
    assertThat(back.error()).isEqualTo(WireError.NONE);
    HeartbeatRequest former =
        newHeartbeat("a", 1, Optional.of("i"), Optional.empty(), "", Optional.empty());
    assertThat(send(former).error()).isEqualTo(WireError.FENCED_INSTANCE_ID);
  }

  @Test
  void unknownMemberEpochIsFenced() {
    int epoch = join("a").memberEpoch();
    assertThat(heartbeat("a", epoch + 1).error()).isEqualTo(WireError.FENCED_MEMBER_EPOCH);
    assertThat(heartbeat("x", epoch).error()).isEqualTo(WireError.UNKNOWN_MEMBER_ID);
    assertThat(heartbeat("a", epoch).error()).isEqualTo(WireError.NONE);
  }

  @Test
  void fullGroupRejectsNewMembers() {
    join("a");
    join("b");
    join("c");
    assertThat(join("d").error()).isEqualTo(WireError.GROUP_MAX_SIZE_REACHED);
    assertThat(join("c").error()).isEqualTo(WireError.NONE);
  }

  @Test
  void regexMustBeValidRe2WithinLimits() {
    for (String bad :
        List.of("(", "a{1001}", "(?=a)", "((a{100}){100}){100}", "x".repeat(10_001))) {
      assertThat(joinWithRegex("a", bad).error())
          .as(bad)
          .isEqualTo(WireError.INVALID_REGULAR_EXPRESSION);
    }
    assertThat(joinWithRegex("a", "(t|u){1,3}").assignment().orElseThrow().size()).isEqualTo(4);
    assertThat(joinWithRegex("b", "(x*)*y").assignment()).contains(PartitionSet.none());
  }

  private HeartbeatResponse joinWithRegex(String member, String regex) {
    return send(
        newHeartbeat(
            member,
            0,
            Optional.empty(),
            Optional.empty(),
            regex,
            Optional.of(PartitionSet.none())));
  }

  @Test
  void unsupportedAssignorIsRejected() {
    HeartbeatRequest join =
        newHeartbeat(
            "a", 0, Optional.empty(), Optional.of("t"), "", Optional.of(PartitionSet.none()));
    var request =
        new HeartbeatRequest(
            join.groupId(),
            join.memberId(),
            0,
            "fresh",
            true,
            Optional.empty(),
            Optional.empty(),
            "client",
            "/host",
            5_000,
            join.topics(),
            Optional.empty(),
            Optional.of("sticky"),
            join.owned(),
            permissions);
    assertThat(send(request).error()).isEqualTo(WireError.UNSUPPORTED_ASSIGNOR);
    assertThat(send(request).reason()).contains("uniform, range");
  }

  @Test
  void commitWithWrongEpochOrMemberIsRejected() {
    int epoch = join("a").memberEpoch();
    assertThat(commit("a", epoch)).isEqualTo(WireError.NONE);
    assertThat(commit("a", epoch + 1)).isEqualTo(WireError.STALE_MEMBER_EPOCH);
    assertThat(commit("b", epoch)).isEqualTo(WireError.UNKNOWN_MEMBER_ID);
    assertThat(commit("", -1)).isEqualTo(WireError.UNKNOWN_MEMBER_ID);
  }

  /** The member will have to revoke partitions if more members join. */
  @Test
  void heartbeatIntervalIsShorterAfterGroupChange() {
    int epoch = join("a").memberEpoch();
    heartbeatOwning("a", epoch, 0, 1, 2, 3);
    assertThat(heartbeat("a", epoch).heartbeatIntervalMs()).isEqualTo(300);
    advanceTime(3_000);
    assertThat(heartbeat("a", epoch).heartbeatIntervalMs()).isEqualTo(1_000);
  }

  /** The member sends the commit before it receives its next epoch (KIP-1251). */
  @Test
  void olderEpochCanCommitContinuouslyOwnedPartitions() {
    int first = join("a").memberEpoch();
    heartbeatOwning("a", first, 0, 1, 2, 3);
    HeartbeatResponse joined = join("b");
    List<Integer> kept = heartbeat("a", first).assignment().orElseThrow().partitionsOf(T);
    List<Integer> given = List.of(0, 1, 2, 3).stream().filter(p -> !kept.contains(p)).toList();
    assertThat(commit("a", first, given.getFirst()))
        .as("the partition is not revoked yet")
        .isEqualTo(WireError.NONE);
    int second = heartbeatOwning("a", first, kept.get(0), kept.get(1)).memberEpoch();
    assertThat(second).isGreaterThan(first);

    assertThat(commit("a", first, kept.getFirst())).isEqualTo(WireError.NONE);
    assertThat(commit("a", first, given.getFirst())).isEqualTo(WireError.STALE_MEMBER_EPOCH);
    assertThat(commit("a", first, kept.getFirst(), given.getFirst()))
        .as("the commit is rejected as a whole")
        .isEqualTo(WireError.STALE_MEMBER_EPOCH);
    assertThat(commit("b", joined.memberEpoch(), given.getFirst())).isEqualTo(WireError.NONE);
    assertThat(commit("a", 0, kept.getFirst())).isEqualTo(WireError.STALE_MEMBER_EPOCH);
  }

  @Test
  void regainedPartitionRejectsCommitWithOlderEpoch() {
    int first = join("a").memberEpoch();
    heartbeatOwning("a", first, 0, 1, 2, 3);
    HeartbeatResponse joined = join("b");
    List<Integer> kept = heartbeat("a", first).assignment().orElseThrow().partitionsOf(T);
    int second = heartbeatOwning("a", first, kept.get(0), kept.get(1)).memberEpoch();
    heartbeat("b", joined.memberEpoch());
    leave("b");
    int third = heartbeat("a", second).memberEpoch();
    assertThat(third).isGreaterThan(second);

    List<Integer> again = List.of(0, 1, 2, 3).stream().filter(p -> !kept.contains(p)).toList();
    assertThat(commit("a", third, again.getFirst())).isEqualTo(WireError.NONE);
    assertThat(commit("a", second, again.getFirst())).isEqualTo(WireError.STALE_MEMBER_EPOCH);
    assertThat(commit("a", first, again.getFirst())).isEqualTo(WireError.STALE_MEMBER_EPOCH);
    assertThat(commit("a", first, kept.getFirst())).isEqualTo(WireError.NONE);
  }

  private void leave(String member) {
    assertThat(
            send(newHeartbeat(member, -1, Optional.empty(), Optional.empty(), "", Optional.empty()))
                .error())
        .isEqualTo(WireError.NONE);
  }

  private WireError commit(String member, int epoch) {
    return commit(member, epoch, 0);
  }

  private WireError commit(String member, int epoch, int... partitions) {
    var command =
        new GroupCommand.CommitOffsets(
            "g",
            MemberRef.dynamic(member),
            epoch,
            -1,
            true,
            Arrays.stream(partitions)
                .mapToObj(p -> new GroupCommand.OffsetToCommit(new OffsetKey("t", T, p), 5, -1, ""))
                .toList());
    return ((GroupResponse.Committed)
            shard.decide(1, command, now()).replies().getFirst().response())
        .errors()
        .getFirst();
  }
}
