package io.dure.controller.election;

import static io.dure.controller.TestCluster.node;
import static io.dure.controller.TestCluster.nodes;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.controller.election.FenceResponses.FenceResponse;
import io.dure.metadata.VotingSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Which replicas may lead, given the answers to a fence. */
class FenceResponsesTest {
  @Test
  void nothingCanBeSaidFromFewerAnswersThanMeetEveryQuorum() {
    FenceResponses one = ballot(3, 2, Map.of(node(1), new FenceResponse(0, 0, 10)));

    assertThat(one.isEnough()).isFalse();
    assertThat(one.furthest(nodes(1, 2, 3))).isEmpty();
    assertThat(one.holdsAllCommitted(node(1))).isFalse();
  }

  @Test
  void allAnswersTogetherClearAReplicaThatIsNotTheFurthest() {
    Map<NodeId, FenceResponse> answers = new HashMap<>();
    answers.put(node(1), new FenceResponse(4, 0, 90));
    answers.put(node(2), new FenceResponse(4, 0, 100));
    assertThat(ballot(3, 2, answers).holdsAllCommitted(node(1))).isFalse();

    answers.put(node(3), new FenceResponse(4, 0, 90));
    assertThat(ballot(3, 2, answers).holdsAllCommitted(node(1))).isTrue();

    answers.put(node(3), new FenceResponse(4, 0, 91));
    assertThat(ballot(3, 2, answers).holdsAllCommitted(node(1))).isFalse();
  }

  @Test
  void aReplicaIsNotClearedWhileANewerEpochMayHaveCommittedSomething() {
    Map<NodeId, FenceResponse> answers = new HashMap<>();
    answers.put(node(1), new FenceResponse(3, 0, 100));
    answers.put(node(2), new FenceResponse(4, 0, 100));
    FenceResponses two = ballot(3, 2, answers);

    assertThat(two.holdsAllCommitted(node(1))).isFalse();
    assertThat(two.holdsAllCommitted(node(2))).isTrue();
    assertThat(two.furthest(nodes(1, 2, 3))).contains(node(2));
  }

  @Test
  void aLeaderThatReachedNobodyIsNotTheOnlyOneToLead() {
    FenceResponses responses =
        ballot(
            3,
            2,
            Map.of(
                node(1), new FenceResponse(3, 0, 100),
                node(2), new FenceResponse(4, 0, 120),
                node(3), new FenceResponse(3, 0, 90)));

    assertThat(responses.holdsAllCommitted(node(1))).isTrue();
    assertThat(responses.holdsAllCommitted(node(2))).isTrue();
    assertThat(responses.holdsAllCommitted(node(3))).isFalse();
  }

  /**
   * A committed record only shows that the logs of a quorum of the epoch end after it. So a replica
   * that any sufficient part of the answers declares complete must reach at least as far as that
   * quorum does in the answers of all replicas.
   */
  @Test
  void nobodyIsClearedWhoMightLackACommittedRecord() {
    Random random = new Random(1);
    for (int round = 0; round < 20_000; round++) {
      int replicas = 1 + random.nextInt(5);
      int commitQuorum = replicas / 2 + 1 + random.nextInt(replicas - replicas / 2);
      commitQuorum = Math.min(commitQuorum, replicas);
      List<NodeId> nodes = new ArrayList<>();
      Map<NodeId, FenceResponse> all = new HashMap<>();
      for (int i = 0; i < replicas; i++) {
        nodes.add(node(i));
        all.put(node(i), new FenceResponse(random.nextInt(3), 0, random.nextInt(6)));
      }
      Collections.shuffle(nodes, random);
      int answering = replicas - commitQuorum + 1 + random.nextInt(commitQuorum);
      Map<NodeId, FenceResponse> answers = new HashMap<>();
      nodes.stream().limit(answering).forEach(node -> answers.put(node, all.get(node)));
      FenceResponses responses =
          new FenceResponses(List.of(new VotingSet(nodes, commitQuorum)), answers);

      FenceResponse needed = leastThatHoldsAllCommitted(all, commitQuorum);
      for (NodeId node : nodes) {
        if (responses.holdsAllCommitted(node)) {
          assertThat(all.get(node)).as("%s of %s", node, all).isGreaterThanOrEqualTo(needed);
        }
      }
      Optional<NodeId> furthest = responses.furthest(nodes);
      assertThat(furthest).isPresent();
      assertThat(responses.holdsAllCommitted(furthest.orElseThrow())).isTrue();
    }
  }

  private static FenceResponses ballot(
      int replicas, int commitQuorum, Map<NodeId, FenceResponse> answers) {
    List<NodeId> nodes = nodes(1, 2, 3, 4, 5).subList(0, replicas);
    return new FenceResponses(List.of(new VotingSet(nodes, commitQuorum)), answers);
  }

  /**
   * The newest epoch that a quorum has joined, and the end that a quorum of these replicas reaches.
   */
  private static FenceResponse leastThatHoldsAllCommitted(
      Map<NodeId, FenceResponse> all, int commitQuorum) {
    for (int epoch = 3; epoch >= 0; epoch--) {
      int joined = epoch;
      List<Long> ends =
          all.values().stream()
              .filter(fenceResponse -> fenceResponse.joinedEpoch() >= joined)
              .map(FenceResponse::end)
              .sorted(Comparator.reverseOrder())
              .toList();
      if (ends.size() >= commitQuorum) {
        return new FenceResponse(epoch, 0, ends.get(commitQuorum - 1));
      }
    }
    return new FenceResponse(-1, 0, 0);
  }

  @Test
  void whatOneOfEnoughHasDeletedIsDeleted() {
    FenceResponses responses =
        ballot(
            3,
            2,
            Map.of(node(1), new FenceResponse(4, 7, 90), node(3), new FenceResponse(4, 30, 80)));

    assertThat(responses.furthest(responses.answers().keySet())).contains(node(1));
    assertThat(responses.logStart()).isEqualTo(30);
  }
}
