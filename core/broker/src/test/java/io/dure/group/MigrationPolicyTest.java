package io.dure.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Modified;
import io.dure.base.Moment;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.codec.Blob;
import io.dure.codec.FieldWriter;
import io.dure.group.consumer.ConsumerProtocol;
import io.dure.group.consumer.ConsumerSettings;
import io.dure.group.consumer.HeartbeatRequest;
import io.dure.group.consumer.HeartbeatResponse;
import io.dure.group.consumer.MigrationPolicy;
import io.dure.group.consumer.TopicPermissions;
import io.dure.group.consumer.Topics;
import io.dure.group.member.PartitionSet;
import io.dure.memory.MemoryBudget;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests a group with one classic member when a consumer protocol member joins. */
class MigrationPolicyTest {
  private static final TopicId T = new TopicId(new UUID(3, 3));
  private static final ClusterImage IMAGE =
      ClusterImage.EMPTY.apply(
          List.of(
              new MetadataRecord.TopicCreated(T, "t", false),
              new MetadataRecord.PartitionCreated(new PartitionId(T, 0), List.of(new NodeId(1)))),
          2);

  private long nowMs = 1_000;

  private Moment now() {
    return new Moment(nowMs, nowMs);
  }

  private GroupShard shard(MigrationPolicy policy) {
    var shard =
        new GroupShard(
            Modified.of(GroupSettings.DEFAULTS)
                .with(
                    GroupSettings::consumer,
                    Modified.of(ConsumerSettings.DEFAULTS)
                        .with(ConsumerSettings::migration, policy)
                        .get())
                .get(),
            new NodeId(1),
            MemoryBudget.unlimited());
    shard.resume(IMAGE, now());
    return shard;
  }

  /** Submits a command and returns its response, which may take several ticks. */
  private GroupResponse call(GroupShard shard, GroupCommand<?> command) {
    var decision = shard.decide(1, command, now());
    while (decision.replies().isEmpty() && nowMs < 20_000) {
      nowMs += 50;
      decision = shard.tick(now());
    }
    return decision.replies().getFirst().response();
  }

  private GroupResponse.Joined joinClassicMember(GroupShard shard) {
    return (GroupResponse.Joined)
        call(
            shard,
            new GroupCommand.Join(
                "g",
                MemberRef.dynamic(""),
                "classic",
                "client",
                "/host",
                10_000,
                60_000,
                "consumer",
                List.of(new Protocol("range", GroupShardFixture.subscription("t"))),
                false,
                true));
  }

  private void stabilizeClassicMember(GroupShard shard) {
    stabilizeClassicMember(
        shard, ConsumerProtocol.assignment(0, PartitionSets.of(T, 0), new Topics(IMAGE)));
  }

  private void stabilizeClassicMember(GroupShard shard, Blob all) {
    GroupResponse.Joined joined = joinClassicMember(shard);
    var synced =
        (GroupResponse.Synced)
            call(
                shard,
                new GroupCommand.Sync(
                    "g",
                    MemberRef.dynamic(joined.memberId()),
                    joined.generation(),
                    Optional.empty(),
                    Optional.empty(),
                    Map.of(joined.memberId(), all)));
    assertThat(synced.error()).isEqualTo(WireError.NONE);
  }

  private HeartbeatResponse consumerHeartbeat(GroupShard shard, int epoch) {
    boolean joins = epoch == 0;
    var heartbeatRequest =
        new HeartbeatRequest(
            "g",
            "new",
            epoch,
            "fresh",
            true,
            Optional.empty(),
            Optional.empty(),
            "client",
            "/host",
            joins ? 5_000 : -1,
            joins ? Optional.of(Set.of("t")) : Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            joins ? Optional.of(PartitionSet.none()) : Optional.empty(),
            TopicPermissions.ALL);
    return ((GroupResponse.ConsumerHeartbeatAccepted)
            call(shard, new GroupCommand.ConsumerHeartbeat(heartbeatRequest)))
        .response();
  }

  private boolean isConsumerGroup(GroupShard shard) {
    var described =
        (GroupResponse.ConsumerDescribed) call(shard, new GroupCommand.ConsumerDescribe("g"));
    return described.error() == WireError.NONE;
  }

  @ParameterizedTest
  @EnumSource(MigrationPolicy.class)
  void nonEmptyGroupIsUpgradedIfPolicyAllows(MigrationPolicy policy) {
    GroupShard shard = shard(policy);
    stabilizeClassicMember(shard);
    HeartbeatResponse response = consumerHeartbeat(shard, 0);

    boolean allowed = policy == MigrationPolicy.BIDIRECTIONAL || policy == MigrationPolicy.UPGRADE;
    assertThat(response.error()).isEqualTo(allowed ? WireError.NONE : WireError.GROUP_ID_NOT_FOUND);
    assertThat(response.reason()).contains(allowed ? "" : "group.consumer.migration.policy");
    assertThat(isConsumerGroup(shard)).isEqualTo(allowed);
  }

  @ParameterizedTest
  @EnumSource(
      value = MigrationPolicy.class,
      names = {"BIDIRECTIONAL", "UPGRADE"})
  void groupIsDowngradedIfPolicyAllows(MigrationPolicy policy) {
    GroupShard shard = shard(policy);
    stabilizeClassicMember(shard);
    assertThat(consumerHeartbeat(shard, 0).error()).isEqualTo(WireError.NONE);
    assertThat(consumerHeartbeat(shard, -1).error()).isEqualTo(WireError.NONE);

    assertThat(isConsumerGroup(shard)).isEqualTo(policy == MigrationPolicy.UPGRADE);
  }

  @ParameterizedTest
  @EnumSource(MigrationPolicy.class)
  void emptyGroupChangesProtocolRegardlessOfPolicy(MigrationPolicy policy) {
    GroupShard shard = shard(policy);
    assertThat(consumerHeartbeat(shard, 0).error()).isEqualTo(WireError.NONE);
    assertThat(consumerHeartbeat(shard, -1).error()).isEqualTo(WireError.NONE);
    stabilizeClassicMember(shard);
    assertThat(isConsumerGroup(shard)).isFalse();
  }

  @ParameterizedTest
  @EnumSource(MigrationPolicy.class)
  void classicMemberIsRejectedIfMigrationIsDisabled(MigrationPolicy policy) {
    GroupShard shard = shard(policy);
    assertThat(consumerHeartbeat(shard, 0).error()).isEqualTo(WireError.NONE);

    assertThat(joinClassicMember(shard).error())
        .isEqualTo(
            policy == MigrationPolicy.DISABLED
                ? WireError.INCONSISTENT_GROUP_PROTOCOL
                : WireError.NONE);
  }

  @Test
  void assignmentWithUserDataPreventsUpgrade() {
    GroupShard shard = shard(MigrationPolicy.BIDIRECTIONAL);
    byte[] withUserData =
        new FieldWriter()
            .int16(0)
            .int32(1)
            .string("t")
            .int32(1)
            .int32(0)
            .int32(1)
            .int8(7)
            .toArray();
    stabilizeClassicMember(shard, Blob.of(withUserData));

    assertThat(consumerHeartbeat(shard, 0).error()).isEqualTo(WireError.GROUP_ID_NOT_FOUND);
    assertThat(isConsumerGroup(shard)).isFalse();
  }
}
