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

/** How a partition gets another leader. */
class PartitionElectionsTest {
  private final TestCluster cluster = TestCluster.of(3);

  private PartitionId oneTopic() {
    cluster.create("t", 1, 3);
    return cluster.partition("t", 0).id();
  }

  /** A partition led by broker 2, so that the controller on broker 1 survives its leader. */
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
            Map.of(),
            false));
    return cluster.partition("t", 0).id();
  }

  @Test
  void newPartitionIsLedAtOnceByItsPreferredReplica() {
    oneTopic();

    PartitionImage partition = cluster.partition("t", 0);
    assertThat(partition.leader()).contains(node(1));
    assertThat(partition.epoch()).isZero();
    assertThat(partition.leaderIncarnation()).isEqualTo(cluster.incarnation(1));
    assertThat(cluster.fences).isEmpty();
  }

  @Test
  void furthestSurvivorLeadsOnceEnoughHaveAnswered() {
    PartitionId id = ledByTwo();

    cluster.gone(2);
    assertThat(cluster.fenceSentTo(1, id)).contains(1);
    assertThat(cluster.fenceSentTo(3, id)).contains(1);
    assertThat(cluster.fenceSentTo(2, id)).isEmpty();

    cluster.answerFence(3, id, 1, 0, 10);
    assertThat(cluster.partition("t", 0).epoch()).isZero();
    cluster.answerFence(1, id, 1, 0, 11);

    assertThat(cluster.partition("t", 0).leader()).contains(node(1));
    assertThat(cluster.partition("t", 0).epoch()).isEqualTo(1);
  }

  @Test
  void aLeaderWhoseDiskFailedIsReplacedThoughItsBrokerLives() {
    PartitionId id = ledByTwo();

    cluster.step(new ControllerEvent.CannotLeadReported(node(2), id, 0));
    assertThat(cluster.fenceSentTo(1, id)).contains(1);
    cluster.answerFence(1, id, 1, 0, 10);
    assertThat(cluster.partition("t", 0).epoch()).as("one answer says nothing").isZero();
    cluster.answerFence(3, id, 1, 0, 11);

    assertThat(cluster.partition("t", 0).leader()).contains(node(3));
    assertThat(cluster.partition("t", 0).epoch()).isEqualTo(1);
  }

  @Test
  void aLeaderThatCommitsNothingIsReplacedThoughItIsTheFurthest() {
    PartitionId id = ledByTwo();

    cluster.step(new ControllerEvent.CannotLeadReported(node(2), id, 0));
    cluster.answerFence(2, id, 1, 0, 12);
    cluster.answerFence(1, id, 1, 0, 10);
    assertThat(cluster.partition("t", 0).epoch()).as("1 may lack something committed").isZero();
    cluster.answerFence(3, id, 1, 0, 11);

    assertThat(cluster.partition("t", 0).leader()).contains(node(3));
  }

  @Test
  void aLeaderThatCommitsNothingGoesOnWhereNobodyElseHoldsEverything() {
    PartitionId id = ledByTwo();

    cluster.step(new ControllerEvent.CannotLeadReported(node(2), id, 0));
    cluster.answerFence(2, id, 1, 0, 12);
    cluster.answerFence(1, id, 1, 0, 10);
    cluster.pass(500, 1, 2, 3);

    assertThat(cluster.partition("t", 0).leader()).contains(node(2));
    assertThat(cluster.partition("t", 0).epoch()).isEqualTo(1);
  }

  @Test
  void withoutTheOthersOnlyALeaderThatAnswersNoFenceIsGivenUp() {
    cluster.register(4);
    PartitionId id = ledByTwo(nodes(2, 3, 4));
    cluster.gone(3);
    cluster.gone(4);

    for (int second = 0; second < 5; second++) {
      cluster.step(new ControllerEvent.CannotLeadReported(node(2), id, 0));
      cluster.answerFence(2, id, 0, 0, 12);
      cluster.pass(1_000, 2);
    }
    assertThat(cluster.fenceSentTo(2, id)).as("it is only asked").contains(0);

    cluster.step(new ControllerEvent.CannotLeadReported(node(2), id, 0));
    cluster.pass(1_000, 2);
    cluster.step(new ControllerEvent.CannotLeadReported(node(2), id, 0));
    assertThat(cluster.fenceSentTo(2, id)).contains(1);
  }

  @Test
  void onlyTheLeaderOfNowCanSayThatItCannotLead() {
    PartitionId id = ledByTwo();

    cluster.step(new ControllerEvent.CannotLeadReported(node(1), id, 0));
    cluster.step(new ControllerEvent.CannotLeadReported(node(2), id, 1));

    assertThat(cluster.fences).isEmpty();
  }

  @Test
  void whatIsLeftGoesOnAloneOnlyWhenSomebodyAsksForIt() {
    PartitionId id = ledByTwo();
    cluster.gone(2);
    cluster.gone(3);
    assertThat(elected("t")).as("nobody has answered yet").isNotEqualTo(WireError.NONE);

    cluster.answerFence(1, id, 1, 0, 11);
    assertThat(cluster.partition("t", 0).epoch()).as("one answer says nothing").isZero();
    assertThat(elected("t")).isEqualTo(WireError.NONE);

    PartitionImage partition = cluster.partition("t", 0);
    assertThat(partition.leader()).contains(node(1));
    assertThat(partition.epoch()).isEqualTo(1);
    assertThat(partition.votingSet()).isEqualTo(new VotingSet(List.of(node(1)), 1));
    assertThat(elected("t")).isEqualTo(WireError.ELECTION_NOT_NEEDED);
  }

  @Test
  void whoLivesIsWaitedForUntilItSaysThatItsDiskHasFailed() {
    PartitionId id = ledByTwo();
    cluster.gone(2);
    cluster.answerFence(1, id, 1, 0, 11);

    assertThat(recovered("t"))
        .satisfies(result -> {
          assertThat(result.error()).isEqualTo(WireError.ELIGIBLE_LEADERS_NOT_AVAILABLE);
          assertThat(result.message().orElseThrow()).contains("brokers 3.");
        });

    cluster.answerFence(3, id, ControllerEvent.FenceAnswer.DISK_FAILED, -1, 0);
    assertThat(cluster.partition("t", 0).epoch()).as("that is no vote").isZero();
    assertThat(elected("t")).isEqualTo(WireError.NONE);
    assertThat(cluster.partition("t", 0).votingSet()).isEqualTo(new VotingSet(List.of(node(1)), 1));
  }

  @Test
  void afterItsBrokerHasStartedAgainAFailedDiskIsAskedAnew() {
    PartitionId id = ledByTwo();
    cluster.gone(2);
    cluster.answerFence(1, id, 1, 0, 11);
    cluster.answerFence(3, id, ControllerEvent.FenceAnswer.DISK_FAILED, -1, 0);
    cluster.fences.clear();
    cluster.pass(1_000, 1, 3);
    assertThat(cluster.fenceSentTo(3, id)).isEmpty();

    cluster.gone(3);
    cluster.register(3);
    assertThat(cluster.fenceSentTo(3, id)).contains(1);
    assertThat(elected("t")).isEqualTo(WireError.ELIGIBLE_LEADERS_NOT_AVAILABLE);
    cluster.answerFence(3, id, 1, 0, 12);

    assertThat(cluster.partition("t", 0).leader()).contains(node(3));
  }

  @Test
  void whereNoDiskCanBeReadNothingIsRecovered() {
    PartitionId id = ledByTwo(nodes(2, 3));
    cluster.gone(2);
    cluster.answerFence(3, id, ControllerEvent.FenceAnswer.DISK_FAILED, -1, 0);

    assertThat(elected("t")).isEqualTo(WireError.ELIGIBLE_LEADERS_NOT_AVAILABLE);
    assertThat(cluster.partition("t", 0).epoch()).isZero();
  }

  /** The voters are lost for good, and one of them is back with an empty disk. */
  @Test
  void aLearnerLeadsWhereItHoldsMostOfWhatIsLeft() {
    PartitionId id = ledByTwo(nodes(2, 3));
    cluster.ask(
        new Command.AlterReassignments(
            List.of(new Command.Reassignment("t", 0, Optional.of(nodes(1)))), true));
    cluster.gone(2);
    cluster.gone(3);
    cluster.pass(2_000, 1);
    cluster.register(2);
    cluster.answerFence(2, id, 1, ReplicaState.INCOMPLETE, 0);
    cluster.answerFence(1, id, 1, -1, 10);
    assertThat(cluster.partition("t", 0).leader()).isEmpty();

    assertThat(elected("t")).isEqualTo(WireError.NONE);

    assertThat(cluster.partition("t", 0).leader()).contains(node(1));
    assertThat(cluster.partition("t", 0).votingSet()).isEqualTo(new VotingSet(nodes(2, 1), 2));
  }

  /** All machines were reset at about the same time. */
  private PartitionId allWithoutMemory(Map<String, Optional<String>> configs) {
    cluster.create(
        new Command.NewTopic(
            cluster.freshId(),
            "t",
            -1,
            -1,
            List.of(new Command.Assignment(0, nodes(2, 3, 1))),
            configs,
            false));
    PartitionId id = cluster.partition("t", 0).id();
    cluster.gone(2);
    cluster.answerFence(1, id, 1, joinedWithoutEnd(3), 90);
    cluster.answerFence(3, id, 1, joinedWithoutEnd(2), 200);
    return id;
  }

  private static int joinedWithoutEnd(int epoch) {
    return new ReplicaState(epoch, epoch).withoutEnd().joinedEpoch();
  }

  @Test
  void whatAllMemoriesHaveLostStopsNobodyWhereTheTopicAllowsIt() {
    PartitionId id = allWithoutMemory(Map.of("durability", Optional.of("replicated")));
    cluster.pass(2_000, 1, 3);
    assertThat(cluster.partition("t", 0).leader()).as("broker 2 may hold more").isEmpty();

    cluster.register(2);
    cluster.answerFence(2, id, 1, joinedWithoutEnd(3), 100);

    assertThat(cluster.partition("t", 0).leader()).contains(node(2));
    assertThat(cluster.partition("t", 0).replicas()).isEqualTo(nodes(2, 3, 1));
  }

  @Test
  void otherTopicsWaitForAPersonThen() {
    PartitionId id = allWithoutMemory(Map.of());
    cluster.pass(2_000, 1, 3);
    cluster.register(2);
    cluster.answerFence(2, id, 1, joinedWithoutEnd(3), 100);

    assertThat(cluster.partition("t", 0).leader()).isEmpty();
  }

  /** New records stand where it deleted old ones. */
  @Test
  void whatAReplicaOfBeforeTheLossHadDeletedIsNotDeleted() {
    PartitionId id = ledByTwo();
    cluster.gone(2);
    cluster.answerFences(1, new ControllerEvent.FenceAnswer(id, 1, 0, 7, 10, Assurance.INTACT));
    cluster.answerFences(3, new ControllerEvent.FenceAnswer(id, 1, -1, 9, 9, Assurance.INTACT));

    assertThat(cluster.partition("t", 0).leader()).contains(node(1));
    assertThat(cluster.partition("t", 0).logStart()).isEqualTo(7);
  }

  private WireError elected(String topic) {
    return recovered(topic).error();
  }

  private CommandResult.Result recovered(String topic) {
    CommandResult commandResult =
        cluster.ask(
            new Command.ElectLeaders(
                true, Optional.of(List.of(new Command.PartitionRef(topic, 0)))));
    return ((CommandResult.PartitionsDecided) commandResult).partitions().getFirst().result();
  }

  @Test
  void joinedEpochCountsBeforeTheEndOfTheLog() {
    PartitionId id = ledByTwo();

    cluster.gone(2);
    cluster.answerFence(3, id, 1, 0, 10);
    cluster.answerFence(1, id, 1, -1, 500);

    assertThat(cluster.partition("t", 0).leader()).contains(node(3));
  }

  @Test
  void amongEqualsTheOrderOfReplicasDecides() {
    PartitionId id = ledByTwo();

    cluster.gone(2);
    cluster.answerFence(1, id, 1, 0, 10);
    cluster.answerFence(3, id, 1, 0, 10);

    assertThat(cluster.partition("t", 0).leader()).contains(node(3));
  }

  @Test
  void answersOfAnotherLifeOrAnOlderEpochOrAnotherControllerDoNotCount() {
    PartitionId id = ledByTwo();
    Incarnation former = cluster.incarnation(3);
    cluster.gone(3);
    cluster.register(3);
    cluster.gone(2);

    cluster.answerFence(1, id, 1, 0, 10);
    cluster.answerFence(3, former, id, 1, 0, 10);
    cluster.answerFence(3, id, 0, 0, 10);
    cluster.step(
        new ControllerEvent.FencesAnswered(
            node(3),
            cluster.controllerEpoch + 1,
            cluster.incarnation(3),
            Long.MAX_VALUE,
            List.of(new ControllerEvent.FenceAnswer(id, 1, 0, 0, 10, Assurance.INTACT))));
    assertThat(cluster.partition("t", 0).epoch()).isZero();

    cluster.answerFence(3, id, 1, 0, 10);
    assertThat(cluster.partition("t", 0).epoch()).isEqualTo(1);
  }

  /** The previous controller may have removed that replica and added another on the same node. */
  @Test
  void anAnswerWithoutAllThatTheControllerBeganWithDoesNotCount() {
    PartitionId id = ledByTwo();
    long begunAt = cluster.image.endOffset();
    cluster.takeOver(1);
    cluster.gone(2);

    cluster.answerFence(1, id, 1, 0, 10);
    cluster.answerFence(3, id, 1, 0, 10, begunAt - 1);
    assertThat(cluster.partition("t", 0).epoch()).isZero();

    cluster.answerFence(3, id, 1, 0, 10, begunAt);
    assertThat(cluster.partition("t", 0).epoch()).isEqualTo(1);
  }

  /** A replica that answers may have lost power before its log start was durable. */
  @Test
  void whatWasDeletedWhenAnEpochBeganStaysDeleted() {
    PartitionId id = ledByTwo();
    cluster.gone(2);
    cluster.answerFence(1, id, 1, 0, 10);
    cluster.answerFences(3, new ControllerEvent.FenceAnswer(id, 1, 0, 7, 10, Assurance.INTACT));
    assertThat(cluster.partition("t", 0).logStart()).isEqualTo(7);

    int leader = cluster.partition("t", 0).leader().orElseThrow().value();
    cluster.register(2);
    cluster.gone(leader);
    cluster.answerFence(2, id, 2, 1, 10);
    cluster.answerFence(4 - leader, id, 2, 1, 10);

    assertThat(cluster.partition("t", 0).epoch()).isEqualTo(2);
    assertThat(cluster.partition("t", 0).logStart()).isEqualTo(7);
  }

  @Test
  void twoAnswersAboutOnePartitionInOneMessageAppointOnce() {
    cluster.create("alone", 1, 1);
    PartitionImage alone = cluster.partition("alone", 0);
    int leader = alone.leader().orElseThrow().value();

    // The replica was fenced twice for an election that the previous controller did not finish; it
    // decides alone.
    var answer = new ControllerEvent.FenceAnswer(alone.id(), 4, 0, 0, 10, Assurance.INTACT);
    cluster.answerFences(leader, answer, answer);

    assertThat(cluster.partition("alone", 0).epoch()).isEqualTo(4);
  }

  @Test
  void answerIsForgottenWhenItsBrokerDiesBeforeTheDecision() {
    PartitionId id = ledByTwo();
    cluster.gone(2);
    cluster.answerFence(3, id, 1, 0, 10);

    cluster.gone(3);
    cluster.answerFence(1, id, 1, 0, 10);

    assertThat(cluster.partition("t", 0).epoch()).isZero();
  }

  @Test
  void fenceIsRepeatedToThoseWhoDoNotAnswer() {
    PartitionId id = ledByTwo();
    cluster.gone(2);
    cluster.answerFence(3, id, 1, 0, 10);
    cluster.fences.clear();

    cluster.pass(250, 1, 3);

    assertThat(cluster.fenceSentTo(1, id)).contains(1);
    assertThat(cluster.fenceSentTo(3, id)).isEmpty();
  }

  @Test
  void brokersHaveLongerToAnswerThousandsOfFences() {
    cluster.create("t", 6_000, 3);
    cluster.gone(2);
    cluster.fences.clear();

    cluster.pass(600, 1, 3);
    assertThat(cluster.fences).isEmpty();
    assertThat(cluster.log).noneMatch(MetadataRecord.LeaderLost.class::isInstance);

    cluster.pass(500, 1, 3);
    assertThat(cluster.fences).isNotEmpty();
    assertThat(cluster.log).filteredOn(MetadataRecord.LeaderLost.class::isInstance).hasSize(2_000);
  }

  @Test
  void lossOfTheLeaderIsToldOnceWhenNobodyCanReplaceIt() {
    PartitionId id = ledByTwo();
    cluster.gone(2);
    cluster.gone(3);

    cluster.pass(5_000, 1);

    assertThat(cluster.log).containsOnlyOnce(new MetadataRecord.LeaderLost(id, 0));
    assertThat(cluster.partition("t", 0).leader()).isEmpty();

    cluster.register(3);
    cluster.answerFence(3, id, 1, 0, 10);
    cluster.answerFence(1, id, 1, 0, 10);
    assertThat(cluster.partition("t", 0).leader()).contains(node(3));
  }

  @Test
  void newLifeOfTheLeaderMustBeElectedAnew() {
    PartitionId id = ledByTwo();
    cluster.gone(2);
    cluster.register(2);

    cluster.answerFence(2, id, 1, 0, 12);
    cluster.answerFence(3, id, 1, 0, 10);

    assertThat(cluster.partition("t", 0).leader()).contains(node(2));
    assertThat(cluster.partition("t", 0).leaderIncarnation()).isEqualTo(cluster.incarnation(2));
    assertThat(cluster.partition("t", 0).epoch()).isEqualTo(1);
  }

  @Test
  void replicaThatKnowsAHigherEpochRaisesTheElectionToIt() {
    PartitionId id = ledByTwo();
    cluster.gone(2);
    cluster.answerFence(3, id, 1, 0, 10);
    cluster.fences.clear();

    cluster.answerFence(1, id, 7, 0, 10);
    assertThat(cluster.partition("t", 0).epoch()).isZero();
    assertThat(cluster.fenceSentTo(3, id)).contains(7);
    cluster.answerFence(3, id, 7, 0, 10);

    assertThat(cluster.partition("t", 0).epoch()).isEqualTo(7);
  }

  @Test
  void nextControllerTakesUpAnUnfinishedElection() {
    PartitionId id = ledByTwo();
    cluster.gone(2);
    cluster.answerFence(3, id, 1, 0, 10);

    cluster.takeOver(3);
    assertThat(cluster.fenceSentTo(1, id)).contains(1);
    cluster.answerFence(1, id, 1, 0, 10);
    cluster.answerFence(3, id, 1, 0, 10);

    assertThat(cluster.partition("t", 0).leader()).contains(node(3));
  }

  @Test
  void nextControllerElectsForADeadBrokerBeforeItLooksForUnfinishedElections() {
    PartitionId led = ledByTwo();
    cluster.create("other", 1, 3);
    PartitionId other = cluster.partition("other", 0).id();

    cluster.takeOver(1);
    cluster.gone(2);

    assertThat(cluster.fenceSentTo(3, led)).contains(1);
    assertThat(cluster.fenceSentTo(3, other)).isEmpty();
    cluster.pass(50, 3);
    assertThat(cluster.fenceSentTo(3, other)).contains(0);
  }

  @Test
  void nextControllerFindsReplicasThatWereFencedForNothing() {
    PartitionId id = oneTopic();

    cluster.takeOver(1);
    cluster.pass(50, 2, 3);
    assertThat(cluster.fenceSentTo(2, id)).contains(0);
    cluster.answerFence(1, id, 0, 0, 5);
    cluster.answerFence(2, id, 1, 0, 5);

    assertThat(cluster.fenceSentTo(1, id)).contains(1);
    cluster.answerFence(1, id, 1, 0, 5);
    assertThat(cluster.partition("t", 0).epoch()).isEqualTo(1);
  }

  @Test
  void askingWhatAReplicaKnowsIsRepeatedUntilAnswered() {
    PartitionId id = oneTopic();
    cluster.takeOver(1);
    cluster.pass(50, 2, 3);
    cluster.answerFence(1, id, 0, 0, 5);
    cluster.answerFence(2, id, 0, 0, 5);
    cluster.fences.clear();

    cluster.pass(250, 2, 3);
    assertThat(cluster.fenceSentTo(3, id)).contains(0);
    assertThat(cluster.fenceSentTo(1, id)).isEmpty();
    cluster.answerFence(3, id, 0, 0, 5);
    cluster.fences.clear();

    cluster.pass(500, 2, 3);
    assertThat(cluster.fences).isEmpty();
    assertThat(cluster.partition("t", 0).epoch()).isZero();
  }

  @Test
  void higherMinimumOfDurableCopiesNeedsFewerAnswers() {
    cluster.create(
        new Command.NewTopic(
            cluster.freshId(),
            "t",
            -1,
            -1,
            List.of(new Command.Assignment(0, nodes(2, 3, 1))),
            Map.of("min.insync.replicas", Optional.of("3")),
            false));
    PartitionId id = cluster.partition("t", 0).id();

    cluster.gone(2);
    cluster.answerFence(1, id, 1, 0, 10);

    assertThat(cluster.partition("t", 0).leader()).contains(node(1));
  }

  @Test
  void electionOfADeletedTopicIsForgotten() {
    PartitionId id = ledByTwo();
    cluster.gone(2);
    cluster.ask(new Command.DeleteTopics(List.of(new Command.TopicRef.ByName("t"))));

    cluster.answerFence(1, id, 1, 0, 10);
    cluster.answerFence(3, id, 1, 0, 10);
    cluster.fences.clear();
    cluster.pass(1_000, 1, 3);

    assertThat(cluster.image.topic("t")).isEmpty();
    assertThat(cluster.fences).isEmpty();
  }

  @Test
  void partitionMadeWhileAllItsReplicasAreDeadIsLedWhenOneComes() {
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
  void thousandsOfPartitionsAreAskedInOneMessageAndAppointedInBatches() {
    cluster.create("t", 6_000, 3);
    cluster.fences.clear();
    cluster.batchSizes.clear();

    cluster.gone(2);
    assertThat(cluster.fences).hasSize(2);
    cluster.answerAllFences();

    assertThat(cluster.topic("t").partitions())
        .noneMatch(partition -> partition.leader().equals(Optional.of(node(2))));
    assertThat(cluster.batchSizes).allMatch(size -> size <= 1_000).hasSize(3);
  }
}
