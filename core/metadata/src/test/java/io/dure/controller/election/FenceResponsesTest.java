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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which replicas are eligible to lead, given the fence responses. */
class FenceResponsesTest {
  @Test
  void noReplicaIsEligibleUntilResponsesIntersectEveryQuorum() {
    FenceResponses one = fenceResponses(3, 2, Map.of(node(1), new FenceResponse(0, 0, 10)));

    assertThat(one.isEnough()).isFalse();
    assertThat(one.mostAdvanced(nodes(1, 2, 3))).isEmpty();
    assertThat(one.hasAllCommitted(node(1))).isFalse();
  }

  @Test
  void fullSetOfResponsesCanMakeShorterReplicaEligible() {
    Map<NodeId, FenceResponse> responses = new HashMap<>();
    responses.put(node(1), new FenceResponse(4, 0, 90));
    responses.put(node(2), new FenceResponse(4, 0, 100));
    assertThat(fenceResponses(3, 2, responses).hasAllCommitted(node(1))).isFalse();

    responses.put(node(3), new FenceResponse(4, 0, 90));
    assertThat(fenceResponses(3, 2, responses).hasAllCommitted(node(1))).isTrue();

    responses.put(node(3), new FenceResponse(4, 0, 91));
    assertThat(fenceResponses(3, 2, responses).hasAllCommitted(node(1))).isFalse();
  }

  @Test
  void replicaIsIneligibleIfNewerEpochMayHaveCommitted() {
    Map<NodeId, FenceResponse> responses = new HashMap<>();
    responses.put(node(1), new FenceResponse(3, 0, 100));
    responses.put(node(2), new FenceResponse(4, 0, 100));
    FenceResponses two = fenceResponses(3, 2, responses);

    assertThat(two.hasAllCommitted(node(1))).isFalse();
    assertThat(two.hasAllCommitted(node(2))).isTrue();
    assertThat(two.mostAdvanced(nodes(1, 2, 3))).contains(node(2));
  }

  @Test
  void epochWithoutFollowersDoesNotExcludeOtherReplicas() {
    FenceResponses responses =
        fenceResponses(
            3,
            2,
            Map.of(
                node(1), new FenceResponse(3, 0, 100),
                node(2), new FenceResponse(4, 0, 120),
                node(3), new FenceResponse(3, 0, 90)));

    assertThat(responses.hasAllCommitted(node(1))).isTrue();
    assertThat(responses.hasAllCommitted(node(2))).isTrue();
    assertThat(responses.hasAllCommitted(node(3))).isFalse();
  }

  /**
   * A commit guarantees only that the logs of a quorum of the epoch end after the record. A replica
   * that is eligible under any sufficient subset of the responses must therefore reach at least the
   * offset that this quorum reaches in the full set of responses.
   */
  @Test
  @Tag("slow")
  void replicaThatMayLackCommittedRecordIsNeverEligible() {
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

      FenceResponse needed = minimumEligiblePosition(all, commitQuorum);
      for (NodeId node : nodes) {
        if (responses.hasAllCommitted(node)) {
          assertThat(all.get(node)).as("%s of %s", node, all).isGreaterThanOrEqualTo(needed);
        }
      }
      Optional<NodeId> furthest = responses.mostAdvanced(nodes);
      assertThat(furthest).isPresent();
      assertThat(responses.hasAllCommitted(furthest.orElseThrow())).isTrue();
    }
  }

  private static FenceResponses fenceResponses(
      int replicas, int commitQuorum, Map<NodeId, FenceResponse> responses) {
    List<NodeId> nodes = nodes(1, 2, 3, 4, 5).subList(0, replicas);
    return new FenceResponses(List.of(new VotingSet(nodes, commitQuorum)), responses);
  }

  /**
   * Returns the latest epoch that a quorum has joined, and the end offset that a quorum of those
   * replicas has reached.
   */
  private static FenceResponse minimumEligiblePosition(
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
  void logStartOffsetIsHighestReported() {
    FenceResponses responses =
        fenceResponses(
            3,
            2,
            Map.of(node(1), new FenceResponse(4, 7, 90), node(3), new FenceResponse(4, 30, 80)));

    assertThat(responses.mostAdvanced(responses.responses().keySet())).contains(node(1));
    assertThat(responses.logStart()).isEqualTo(30);
  }
}
