package io.dure.group.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Endpoint;
import io.dure.group.PartitionSets;
import io.dure.group.member.AssignmentEpochs;
import io.dure.group.member.MemberAssignment;
import io.dure.group.member.MemberAssignment.Stage;
import io.dure.group.member.PartitionSet;
import io.dure.group.streams.TaskKey.Role;
import io.dure.group.streams.Topology.Copartitioning;
import io.dure.group.streams.Topology.InternalTopic;
import io.dure.group.streams.Topology.Subtopology;
import io.dure.model.ShutdownRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.coordinator.group.generated.StreamsGroupCurrentMemberAssignmentKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupCurrentMemberAssignmentValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTargetAssignmentMemberKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTargetAssignmentMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTargetAssignmentMetadataValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTopologyKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTopologyValue;
import org.junit.jupiter.api.Test;

/** Compares the records of streams groups, byte by byte, with Kafka's generated classes. */
class StreamsCodecTest {
  private static final String GROUP = "주문";
  private static final TaskKey ACTIVE = new TaskKey("0", Role.ACTIVE);
  private static final TaskKey STANDBY = new TaskKey("10", Role.STANDBY);
  private static final PartitionSet<TaskKey> TASKS =
      PartitionSets.of(ACTIVE, 0, 300).plus(PartitionSets.of(STANDBY, 2));
  private static final ApiMessage ASSIGNMENT_KEY =
      new StreamsGroupCurrentMemberAssignmentKey().setGroupId(GROUP).setMemberId("m");

  private static Optional<StreamsRecord> decoded(ApiMessage key, ApiMessage value) {
    return StreamsCodec.decode(
        MessageUtil.toCoordinatorTypePrefixedBytes(key),
        Optional.of(MessageUtil.toVersionPrefixedBytes((short) 0, value)));
  }

  private static void assertSame(StreamsRecord record, ApiMessage key, ApiMessage value) {
    byte[] keyBytes = MessageUtil.toCoordinatorTypePrefixedBytes(key);
    assertThat(StreamsCodec.key(record)).isEqualTo(keyBytes);
    assertThat(StreamsCodec.value(record).orElseThrow())
        .isEqualTo(MessageUtil.toVersionPrefixedBytes((short) 0, value));
    assertThat(decoded(key, value)).contains(record);
    value.unknownTaggedFields().add(new RawTaggedField(99, new byte[3]));
    assertThat(decoded(key, value)).contains(record);
    StreamsRecord tombstone = StreamsCodec.decode(keyBytes, Optional.empty()).orElseThrow();
    assertThat(StreamsCodec.key(tombstone)).isEqualTo(keyBytes);
    assertThat(StreamsCodec.value(tombstone)).isEmpty();
  }

  @Test
  void epochsHaveKafkasFormat() {
    var epoch = new StreamsRecord.OfEpoch(GROUP, Optional.of(new StreamsRecord.GroupEpoch(7, -3)));
    var key = new StreamsGroupMetadataKey().setGroupId(GROUP);
    var value = new StreamsGroupMetadataValue().setEpoch(7).setMetadataHash(-3);
    assertSame(epoch, key, value);
    assertThat(decoded(key, value.setValidatedTopologyEpoch(1).setLastAssignmentConfigs(List.of())))
        .contains(epoch);

    var targetKey = new StreamsGroupTargetAssignmentMetadataKey().setGroupId(GROUP);
    var target = new StreamsGroupTargetAssignmentMetadataValue().setAssignmentEpoch(6);
    assertThat(decoded(targetKey, target)).contains(targetEpoch(0));
    assertSame(targetEpoch(1L << 40), targetKey, target.setAssignmentTimestamp(1L << 40));
  }

  private static StreamsRecord targetEpoch(long assignedMs) {
    return new StreamsRecord.OfTargetEpoch(
        GROUP, Optional.of(new StreamsRecord.TargetEpoch(6, assignedMs)));
  }

  @Test
  void membersHaveKafkasFormat() {
    var full =
        new MemberDetails(
            Optional.of("instance"),
            Optional.of("rack"),
            "client",
            "/host",
            300_000,
            2,
            "process",
            Optional.of(new Endpoint("host", 65_535)),
            Map.of("zone", "서울", "cluster", "x".repeat(200)),
            Optional.empty());
    var stopping = full.withShutdown(Optional.of(new ShutdownRequest("other", "its process")));
    for (MemberDetails details : List.of(full, stopping, MemberDetails.UNKNOWN)) {
      assertSame(
          new StreamsRecord.OfMember(GROUP, "m", Optional.of(details)),
          new StreamsGroupMemberMetadataKey().setGroupId(GROUP).setMemberId("m"),
          KafkaRecords.of(details));
    }
  }

  @Test
  void targetsHaveKafkasFormat() {
    for (PartitionSet<TaskKey> target : List.of(TASKS, PartitionSet.<TaskKey>none())) {
      assertSame(
          new StreamsRecord.OfTarget(GROUP, "m", Optional.of(target)),
          new StreamsGroupTargetAssignmentMemberKey().setGroupId(GROUP).setMemberId("m"),
          KafkaRecords.of(target));
    }
  }

  @Test
  void assignmentsHaveKafkasFormatAndStateNumbers() {
    PartitionSet<TaskKey> revoking = PartitionSets.of(ACTIVE, 1).plus(PartitionSets.of(STANDBY, 5));
    AssignmentEpochs<TaskKey> epochs =
        AssignmentEpochs.since(3, PartitionSets.of(ACTIVE, 1, 300)).over(TASKS.plus(revoking), 5);
    for (Stage stage : Stage.values()) {
      var assignment = new MemberAssignment<>(9, 8, stage, TASKS, revoking, epochs);
      assertSame(
          new StreamsRecord.OfAssignment(GROUP, "m", Optional.of(assignment)),
          ASSIGNMENT_KEY,
          KafkaRecords.of(assignment));
    }
  }

  @Test
  void tasksWithoutEpochsAreOwnedSinceMemberEpochAndWarmupsAreSkipped() {
    var assignment = new MemberAssignment<>(9, 8, Stage.STABLE, TASKS);
    StreamsGroupCurrentMemberAssignmentValue value = KafkaRecords.of(assignment);
    value.activeTasks().forEach(it -> it.setAssignmentEpochs(null));
    value.standbyTasks().forEach(it -> it.setAssignmentEpochs(null));
    value.setWarmupTasks(value.activeTasks());

    assertThat(decoded(ASSIGNMENT_KEY, value))
        .contains(new StreamsRecord.OfAssignment(GROUP, "m", Optional.of(assignment)));
  }

  @Test
  void topologyHasKafkasFormat() {
    var changelog = new InternalTopic("c", 0, (short) 3, Map.of("cleanup.policy", "compact"));
    var repartition = new InternalTopic("r", 12, (short) -1, Map.of());
    var topology =
        new Topology(
            4,
            List.of(
                new Subtopology(
                    "9", List.of("a", "b"), List.of(), List.of("r"), List.of(), List.of()),
                new Subtopology(
                    "10",
                    List.of("d", "e"),
                    List.of(changelog),
                    List.of(),
                    List.of(repartition),
                    List.of(new Copartitioning(List.of((short) 1), List.of((short) 0))))));
    var record = new StreamsRecord.OfTopology(GROUP, Optional.of(topology));
    var key = new StreamsGroupTopologyKey().setGroupId(GROUP);
    StreamsGroupTopologyValue value = KafkaRecords.of(topology);

    assertSame(record, key, value);
    value.subtopologies().getFirst().unknownTaggedFields().add(new RawTaggedField(0, new byte[2]));
    assertThat(decoded(key, value)).contains(record);
  }
}
