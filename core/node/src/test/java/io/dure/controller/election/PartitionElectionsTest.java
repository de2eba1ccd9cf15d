package io.dure.controller.election;

import static io.dure.controller.TestCluster.node;
import static io.dure.controller.TestCluster.nodes;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Assurance;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.controller.TestCluster;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.api.ControllerEvent;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.VotingSet;
import io.dure.replication.ReplicaState;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests partition leader elections. */
class PartitionElectionsTest {
  private final TestCluster cluster = TestCluster.of(3);

  private PartitionId oneTopic() {
    cluster.create("t", 1, 3);
    return cluster.partition("t", 0).id();
  }

  /**
   * Creates a partition led by broker 2, so that the controller on broker 1 survives a leader
   * failure.
   */
  private PartitionId ledByTwo() {
    return ledByTwo(nodes(2, 3, 1));
  }

  private PartitionId ledByTwo(List<NodeId> replicas) {
    cluster.create(
        new Command.NewTopic(
            cluster.freshId(),
            "t",
            -1,
            -1,
            List.of(new Command.Assignment(0, replicas)),
            Map.of()));
    return cluster.partition("t", 0).id();
  }

  @Test
  void newPartitionIsImmediatelyLedByPreferredReplica() {
    oneTopic();

    PartitionImage partition = cluster.partition("t", 0);
    assertThat(partition.leader()).contains(node(1));
    assertThat(partition.epoch()).isZero();
    assertThat(partition.leaderIncarnation()).isEqualTo(cluster.incarnation(1));
    assertThat(cluster.fences).isEmpty();
  }

  @Test
  void longestLogLeadsAfterEnoughResponses() {
    PartitionId id = ledByTwo();

    cluster.disconnect(2);
    assertThat(cluster.fenceSentTo(1, id)).contains(1);
    assertThat(cluster.fenceSentTo(3, id)).contains(1);
    assertThat(cluster.fenceSentTo(2, id)).isEmpty();

    cluster.respondToFence(3, id, 1, 0, 10);
    assertThat(cluster.partition("t", 0).epoch()).isZero();
    cluster.respondToFence(1, id, 1, 0, 11);

    assertThat(cluster.partition("t", 0).leader()).contains(node(1));
    assertThat(cluster.partition("t", 0).epoch()).isEqualTo(1);
  }

  @Test
  void leaderWithFailedDiskIsReplacedWhileBrokerIsLive() {
    PartitionId id = ledByTwo();

    cluster.step(new ControllerEvent.CannotLeadReported(node(2), id, 0));
    assertThat(cluster.fenceSentTo(1, id)).contains(1);
    cluster.respondToFence(1, id, 1, 0, 10);
    assertThat(cluster.partition("t", 0).epoch()).as("one response is not sufficient").isZero();
    cluster.respondToFence(3, id, 1, 0, 11);

    assertThat(cluster.partition("t", 0).leader()).contains(node(3));
    assertThat(cluster.partition("t", 0).epoch()).isEqualTo(1);
  }

  @Test
  void stuckLeaderIsReplacedDespiteLongestLog() {
    PartitionId id = ledByTwo();

    cluster.step(new ControllerEvent.CannotLeadReported(node(2), id, 0));
    cluster.respondToFence(2, id, 1, 0, 12);
    cluster.respondToFence(1, id, 1, 0, 10);
    assertThat(cluster.partition("t", 0).epoch())
        .as("broker 1 may lack committed records")
        .isZero();
    cluster.respondToFence(3, id, 1, 0, 11);

    assertThat(cluster.partition("t", 0).leader()).contains(node(3));
  }

  @Test
  void stuckLeaderIsReelectedIfNoOtherReplicaIsEligible() {
    PartitionId id = ledByTwo();

    cluster.step(new ControllerEvent.CannotLeadReported(node(2), id, 0));
    cluster.respondToFence(2, id, 1, 0, 12);
    cluster.respondToFence(1, id, 1, 0, 10);
    cluster.advanceTime(500, 1, 2, 3);

    assertThat(cluster.partition("t", 0).leader()).contains(node(2));
    assertThat(cluster.partition("t", 0).epoch()).isEqualTo(1);
  }

  @Test
  void leaderWithoutFollowersIsFencedOnlyIfUnresponsive() {
    cluster.register(4);
    PartitionId id = ledByTwo(nodes(2, 3, 4));
    cluster.disconnect(3);
    cluster.disconnect(4);

    for (int second = 0; second < 5; second++) {
      cluster.step(new ControllerEvent.CannotLeadReported(node(2), id, 0));
      cluster.respondToFence(2, id, 0, 0, 12);
      cluster.advanceTime(1_000, 2);
    }
    assertThat(cluster.fenceSentTo(2, id)).as("the leader is probed, not fenced").contains(0);

    cluster.step(new ControllerEvent.CannotLeadReported(node(2), id, 0));
    cluster.advanceTime(1_000, 2);
    cluster.step(new ControllerEvent.CannotLeadReported(node(2), id, 0));
    assertThat(cluster.fenceSentTo(2, id)).contains(1);
  }

  @Test
  void cannotLeadReportFromNonLeaderOrWrongEpochIsIgnored() {
    PartitionId id = ledByTwo();

    cluster.step(new ControllerEvent.CannotLeadReported(node(1), id, 0));
    cluster.step(new ControllerEvent.CannotLeadReported(node(2), id, 1));

    assertThat(cluster.fences).isEmpty();
  }

  @Test
  void lastReplicaLeadsOnlyAfterUncleanElectionRequest() {
    PartitionId id = ledByTwo();
    cluster.disconnect(2);
    cluster.disconnect(3);
    assertThat(uncleanElectionError("t"))
        .as("no replica has responded yet")
        .isNotEqualTo(WireError.NONE);

    cluster.respondToFence(1, id, 1, 0, 11);
    assertThat(cluster.partition("t", 0).epoch()).as("one response is not sufficient").isZero();
    assertThat(uncleanElectionError("t")).isEqualTo(WireError.NONE);

    PartitionImage partition = cluster.partition("t", 0);
    assertThat(partition.leader()).contains(node(1));
    assertThat(partition.epoch()).isEqualTo(1);
    assertThat(partition.votingSet()).isEqualTo(new VotingSet(List.of(node(1)), 1));
    assertThat(uncleanElectionError("t")).isEqualTo(WireError.ELECTION_NOT_NEEDED);
  }

  @Test
  void uncleanElectionWaitsForLiveReplicaUntilItReportsDiskFailure() {
    PartitionId id = ledByTwo();
    cluster.disconnect(2);
    cluster.respondToFence(1, id, 1, 0, 11);

    assertThat(electUnclean("t"))
        .satisfies(result -> {
          assertThat(result.error()).isEqualTo(WireError.ELIGIBLE_LEADERS_NOT_AVAILABLE);
          assertThat(result.message().orElseThrow()).contains("brokers 3.");
        });

    cluster.respondToFence(3, id, ControllerEvent.FenceResponse.DISK_FAILED, -1, 0);
    assertThat(cluster.partition("t", 0).epoch())
        .as("a failed disk does not count as a vote")
        .isZero();
    assertThat(uncleanElectionError("t")).isEqualTo(WireError.NONE);
    assertThat(cluster.partition("t", 0).votingSet()).isEqualTo(new VotingSet(List.of(node(1)), 1));
  }

  @Test
  void replicaWithFailedDiskIsFencedAgainAfterRestart() {
    PartitionId id = ledByTwo();
    cluster.disconnect(2);
    cluster.respondToFence(1, id, 1, 0, 11);
    cluster.respondToFence(3, id, ControllerEvent.FenceResponse.DISK_FAILED, -1, 0);
    cluster.fences.clear();
    cluster.advanceTime(1_000, 1, 3);
    assertThat(cluster.fenceSentTo(3, id)).isEmpty();

    cluster.disconnect(3);
    cluster.register(3);
    assertThat(cluster.fenceSentTo(3, id)).contains(1);
    assertThat(uncleanElectionError("t")).isEqualTo(WireError.ELIGIBLE_LEADERS_NOT_AVAILABLE);
    cluster.respondToFence(3, id, 1, 0, 12);

    assertThat(cluster.partition("t", 0).leader()).contains(node(3));
  }

  @Test
  void uncleanElectionFailsWithoutReadableReplica() {
    PartitionId id = ledByTwo(nodes(2, 3));
    cluster.disconnect(2);
    cluster.respondToFence(3, id, ControllerEvent.FenceResponse.DISK_FAILED, -1, 0);

    assertThat(uncleanElectionError("t")).isEqualTo(WireError.ELIGIBLE_LEADERS_NOT_AVAILABLE);
    assertThat(cluster.partition("t", 0).epoch()).isZero();
  }

  /** The voters have lost their data permanently, and one of them rejoins with an empty disk. */
  @Test
  void uncleanElectionChoosesLearnerWithLongestLog() {
    PartitionId id = ledByTwo(nodes(2, 3));
    cluster.execute(
        new Command.AlterReassignments(
            List.of(new Command.Reassignment("t", 0, Optional.of(nodes(1)))), true));
    cluster.disconnect(2);
    cluster.disconnect(3);
    cluster.advanceTime(2_000, 1);
    cluster.register(2);
    cluster.respondToFence(2, id, 1, ReplicaState.INCOMPLETE, 0);
    cluster.respondToFence(1, id, 1, -1, 10);
    assertThat(cluster.partition("t", 0).leader()).isEmpty();

    assertThat(uncleanElectionError("t")).isEqualTo(WireError.NONE);

    assertThat(cluster.partition("t", 0).leader()).contains(node(1));
    assertThat(cluster.partition("t", 0).votingSet()).isEqualTo(new VotingSet(nodes(2, 1), 2));
  }

  /** Creates a partition whose brokers all rebooted at about the same time. */
  private PartitionId partitionAfterAllReboot(Map<String, Optional<String>> configs) {
    cluster.create(
        new Command.NewTopic(
            cluster.freshId(),
            "t",
            -1,
            -1,
            List.of(new Command.Assignment(0, nodes(2, 3, 1))),
            configs));
    PartitionId id = cluster.partition("t", 0).id();
    cluster.disconnect(2);
    cluster.respondToFence(1, id, 1, joinedWithoutEnd(3), 90);
    cluster.respondToFence(3, id, 1, joinedWithoutEnd(2), 200);
    return id;
  }

  private static int joinedWithoutEnd(int epoch) {
    return new ReplicaState(epoch, epoch).withLostTail().joinedEpoch();
  }

  @Test
  void replicatedDurabilityElectsLeaderAfterAllBrokersReboot() {
    PartitionId id = partitionAfterAllReboot(Map.of("durability", Optional.of("replicated")));
    cluster.advanceTime(2_000, 1, 3);
    assertThat(cluster.partition("t", 0).leader()).as("broker 2 may have more records").isEmpty();

    cluster.register(2);
    cluster.respondToFence(2, id, 1, joinedWithoutEnd(3), 100);

    assertThat(cluster.partition("t", 0).leader()).contains(node(2));
    assertThat(cluster.partition("t", 0).replicas()).isEqualTo(nodes(2, 3, 1));
  }

  @Test
  void defaultDurabilityWaitsForOperatorAfterAllBrokersReboot() {
    PartitionId id = partitionAfterAllReboot(Map.of());
    cluster.advanceTime(2_000, 1, 3);
    cluster.register(2);
    cluster.respondToFence(2, id, 1, joinedWithoutEnd(3), 100);

    assertThat(cluster.partition("t", 0).leader()).isEmpty();
  }

  /** New records have been written at the offsets that the stale replica deleted. */
  @Test
  void logStartOffsetOfReplicaFromBeforeDataLossIsIgnored() {
    PartitionId id = ledByTwo();
    cluster.disconnect(2);
    cluster.respondToFences(
        1, new ControllerEvent.FenceResponse(id, 1, 0, 7, 10, Assurance.INTACT));
    cluster.respondToFences(
        3, new ControllerEvent.FenceResponse(id, 1, -1, 9, 9, Assurance.INTACT));

    assertThat(cluster.partition("t", 0).leader()).contains(node(1));
    assertThat(cluster.partition("t", 0).logStart()).isEqualTo(7);
  }

  private WireError uncleanElectionError(String topic) {
    return electUnclean(topic).error();
  }

  private CommandResult.Result electUnclean(String topic) {
    CommandResult commandResult =
        cluster.execute(
            new Command.ElectLeaders(
                true, Optional.of(List.of(new Command.PartitionRef(topic, 0)))));
    return ((CommandResult.PartitionsDecided) commandResult).partitions().getFirst().result();
  }

  @Test
  void joinedEpochTakesPrecedenceOverLogEndOffset() {
    PartitionId id = ledByTwo();

    cluster.disconnect(2);
    cluster.respondToFence(3, id, 1, 0, 10);
    cluster.respondToFence(1, id, 1, -1, 500);

    assertThat(cluster.partition("t", 0).leader()).contains(node(3));
  }

  @Test
  void replicaOrderBreaksTies() {
    PartitionId id = ledByTwo();

    cluster.disconnect(2);
    cluster.respondToFence(1, id, 1, 0, 10);
    cluster.respondToFence(3, id, 1, 0, 10);

    assertThat(cluster.partition("t", 0).leader()).contains(node(3));
  }

  @Test
  void responsesWithWrongIncarnationEpochOrControllerAreIgnored() {
    PartitionId id = ledByTwo();
    Incarnation former = cluster.incarnation(3);
    cluster.disconnect(3);
    cluster.register(3);
    cluster.disconnect(2);

    cluster.respondToFence(1, id, 1, 0, 10);
    cluster.respondToFence(3, former, id, 1, 0, 10);
    cluster.respondToFence(3, id, 0, 0, 10);
    cluster.step(
        new ControllerEvent.FenceResponsesReceived(
            node(3),
            cluster.controllerEpoch + 1,
            cluster.incarnation(3),
            Long.MAX_VALUE,
            List.of(new ControllerEvent.FenceResponse(id, 1, 0, 0, 10, Assurance.INTACT))));
    assertThat(cluster.partition("t", 0).epoch()).isZero();

    cluster.respondToFence(3, id, 1, 0, 10);
    assertThat(cluster.partition("t", 0).epoch()).isEqualTo(1);
  }

  /** The previous controller may have removed the replica and added another on the same node. */
  @Test
  void responseWithMetadataOlderThanControllerIsIgnored() {
    PartitionId id = ledByTwo();
    long begunAt = cluster.image.endOffset();
    cluster.takeOver(1);
    cluster.disconnect(2);

    cluster.respondToFence(1, id, 1, 0, 10);
    cluster.respondToFence(3, id, 1, 0, 10, begunAt - 1);
    assertThat(cluster.partition("t", 0).epoch()).isZero();

    cluster.respondToFence(3, id, 1, 0, 10, begunAt);
    assertThat(cluster.partition("t", 0).epoch()).isEqualTo(1);
  }

  /** A responding replica may have lost power before its log start offset was durable. */
  @Test
  void logStartOffsetDoesNotDecreaseAcrossElections() {
    PartitionId id = ledByTwo();
    cluster.disconnect(2);
    cluster.respondToFence(1, id, 1, 0, 10);
    cluster.respondToFences(
        3, new ControllerEvent.FenceResponse(id, 1, 0, 7, 10, Assurance.INTACT));
    assertThat(cluster.partition("t", 0).logStart()).isEqualTo(7);

    int leader = cluster.partition("t", 0).leader().orElseThrow().value();
    cluster.register(2);
    cluster.disconnect(leader);
    cluster.respondToFence(2, id, 2, 1, 10);
    cluster.respondToFence(4 - leader, id, 2, 1, 10);

    assertThat(cluster.partition("t", 0).epoch()).isEqualTo(2);
    assertThat(cluster.partition("t", 0).logStart()).isEqualTo(7);
  }

  @Test
  void duplicateResponsesInOneMessageAppointOnce() {
    cluster.create("alone", 1, 1);
    PartitionImage alone = cluster.partition("alone", 0);
    int leader = alone.leader().orElseThrow().value();

    // The replica responds to two fence requests for an election that the previous controller did
    // not finish. One response decides the election.
    var response = new ControllerEvent.FenceResponse(alone.id(), 4, 0, 0, 10, Assurance.INTACT);
    cluster.respondToFences(leader, response, response);

    assertThat(cluster.partition("alone", 0).epoch()).isEqualTo(4);
  }

  @Test
  void responseIsDiscardedIfBrokerFailsBeforeDecision() {
    PartitionId id = ledByTwo();
    cluster.disconnect(2);
    cluster.respondToFence(3, id, 1, 0, 10);

    cluster.disconnect(3);
    cluster.respondToFence(1, id, 1, 0, 10);

    assertThat(cluster.partition("t", 0).epoch()).isZero();
  }

  @Test
  void fenceIsRetriedForUnresponsiveReplicas() {
    PartitionId id = ledByTwo();
    cluster.disconnect(2);
    cluster.respondToFence(3, id, 1, 0, 10);
    cluster.fences.clear();

    cluster.advanceTime(250, 1, 3);

    assertThat(cluster.fenceSentTo(1, id)).contains(1);
    assertThat(cluster.fenceSentTo(3, id)).isEmpty();
  }

  @Test
  void fenceTimeoutGrowsWithPartitionCount() {
    cluster.create("t", 6_000, 3);
    cluster.disconnect(2);
    cluster.fences.clear();

    cluster.advanceTime(600, 1, 3);
    assertThat(cluster.fences).isEmpty();
    assertThat(cluster.log).noneMatch(MetadataRecord.LeaderLost.class::isInstance);

    cluster.advanceTime(500, 1, 3);
    assertThat(cluster.fences).isNotEmpty();
    assertThat(cluster.log).filteredOn(MetadataRecord.LeaderLost.class::isInstance).hasSize(2_000);
  }

  @Test
  void leaderLossIsRecordedOnceWhenNoReplicaIsEligible() {
    PartitionId id = ledByTwo();
    cluster.disconnect(2);
    cluster.disconnect(3);

    cluster.advanceTime(5_000, 1);

    assertThat(cluster.log).containsOnlyOnce(new MetadataRecord.LeaderLost(id, 0));
    assertThat(cluster.partition("t", 0).leader()).isEmpty();

    cluster.register(3);
    cluster.respondToFence(3, id, 1, 0, 10);
    cluster.respondToFence(1, id, 1, 0, 10);
    assertThat(cluster.partition("t", 0).leader()).contains(node(3));
  }

  @Test
  void restartedLeaderMustBeReelected() {
    PartitionId id = ledByTwo();
    cluster.disconnect(2);
    cluster.register(2);

    cluster.respondToFence(2, id, 1, 0, 12);
    cluster.respondToFence(3, id, 1, 0, 10);

    assertThat(cluster.partition("t", 0).leader()).contains(node(2));
    assertThat(cluster.partition("t", 0).leaderIncarnation()).isEqualTo(cluster.incarnation(2));
    assertThat(cluster.partition("t", 0).epoch()).isEqualTo(1);
  }

  @Test
  void responseWithHigherEpochRaisesElectionEpoch() {
    PartitionId id = ledByTwo();
    cluster.disconnect(2);
    cluster.respondToFence(3, id, 1, 0, 10);
    cluster.fences.clear();

    cluster.respondToFence(1, id, 7, 0, 10);
    assertThat(cluster.partition("t", 0).epoch()).isZero();
    assertThat(cluster.fenceSentTo(3, id)).contains(7);
    cluster.respondToFence(3, id, 7, 0, 10);

    assertThat(cluster.partition("t", 0).epoch()).isEqualTo(7);
  }

  @Test
  void newControllerResumesUnfinishedElection() {
    PartitionId id = ledByTwo();
    cluster.disconnect(2);
    cluster.respondToFence(3, id, 1, 0, 10);

    cluster.takeOver(3);
    assertThat(cluster.fenceSentTo(1, id)).contains(1);
    cluster.respondToFence(1, id, 1, 0, 10);
    cluster.respondToFence(3, id, 1, 0, 10);

    assertThat(cluster.partition("t", 0).leader()).contains(node(3));
  }

  @Test
  void newControllerHandlesFailoverBeforeProbing() {
    PartitionId led = ledByTwo();
    cluster.create("other", 1, 3);
    PartitionId other = cluster.partition("other", 0).id();

    cluster.takeOver(1);
    cluster.disconnect(2);

    assertThat(cluster.fenceSentTo(3, led)).contains(1);
    assertThat(cluster.fenceSentTo(3, other)).isEmpty();
    cluster.advanceTime(50, 3);
    assertThat(cluster.fenceSentTo(3, other)).contains(0);
  }

  @Test
  void newControllerDetectsFenceOfAbandonedElection() {
    PartitionId id = oneTopic();

    cluster.takeOver(1);
    cluster.advanceTime(50, 2, 3);
    assertThat(cluster.fenceSentTo(2, id)).contains(0);
    cluster.respondToFence(1, id, 0, 0, 5);
    cluster.respondToFence(2, id, 1, 0, 5);

    assertThat(cluster.fenceSentTo(1, id)).contains(1);
    cluster.respondToFence(1, id, 1, 0, 5);
    assertThat(cluster.partition("t", 0).epoch()).isEqualTo(1);
  }

  @Test
  void probeIsRetriedUntilReplicaResponds() {
    PartitionId id = oneTopic();
    cluster.takeOver(1);
    cluster.advanceTime(50, 2, 3);
    cluster.respondToFence(1, id, 0, 0, 5);
    cluster.respondToFence(2, id, 0, 0, 5);
    cluster.fences.clear();

    cluster.advanceTime(250, 2, 3);
    assertThat(cluster.fenceSentTo(3, id)).contains(0);
    assertThat(cluster.fenceSentTo(1, id)).isEmpty();
    cluster.respondToFence(3, id, 0, 0, 5);
    cluster.fences.clear();

    cluster.advanceTime(500, 2, 3);
    assertThat(cluster.fences).isEmpty();
    assertThat(cluster.partition("t", 0).epoch()).isZero();
  }

  @Test
  void higherMinInsyncReplicasRequiresFewerResponses() {
    cluster.create(
        new Command.NewTopic(
            cluster.freshId(),
            "t",
            -1,
            -1,
            List.of(new Command.Assignment(0, nodes(2, 3, 1))),
            Map.of("min.insync.replicas", Optional.of("3"))));
    PartitionId id = cluster.partition("t", 0).id();

    cluster.disconnect(2);
    cluster.respondToFence(1, id, 1, 0, 10);

    assertThat(cluster.partition("t", 0).leader()).contains(node(1));
  }

  @Test
  void topicDeletionCancelsElection() {
    PartitionId id = ledByTwo();
    cluster.disconnect(2);
    cluster.execute(new Command.DeleteTopics(List.of(new Command.TopicRef.ByName("t"))));
    cluster.purgeDeletedTopics();

    cluster.respondToFence(1, id, 1, 0, 10);
    cluster.respondToFence(3, id, 1, 0, 10);
    cluster.fences.clear();
    cluster.advanceTime(1_000, 1, 3);

    assertThat(cluster.image.topic("t")).isEmpty();
    assertThat(cluster.fences).isEmpty();
  }

  @Test
  void partitionCreatedWithOfflineReplicasGetsLeaderWhenOneRegisters() {
    TestCluster founded = TestCluster.ofFounders(1, 2, 3);
    founded.register(1);
    founded.create("t", 3, 1);
    founded.create("u", 2, 3);
    assertThat(founded.partition("u", 0).replicas())
        .containsExactlyInAnyOrderElementsOf(nodes(1, 2, 3));
    assertThat(founded.partition("u", 0).leader()).contains(node(1));

    founded.create("v", 1, 1);
    founded.register(2);
    assertThat(founded.partition("v", 0).leader()).isPresent();
  }

  @Test
  void largeFailoverUsesOneFencePerBrokerAndBatchedAppointments() {
    cluster.create("t", 6_000, 3);
    cluster.step(new ControllerEvent.Resumed()); // a full budget
    cluster.fences.clear();
    cluster.batchSizes.clear();

    cluster.disconnect(2);
    assertThat(cluster.fences).hasSize(2);
    cluster.respondToAllFences();

    assertThat(cluster.topic("t").partitions())
        .noneMatch(partition -> partition.leader().equals(Optional.of(node(2))));
    assertThat(cluster.batchSizes).allMatch(size -> size <= 1_000).hasSizeLessThan(6);
  }
}
