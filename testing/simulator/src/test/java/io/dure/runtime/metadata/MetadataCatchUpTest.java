package io.dure.runtime.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.TopicId;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.runtime.peer.PeerMessage;
import io.dure.sim.SimClient;
import io.dure.sim.SimClient.Pending;
import io.dure.sim.SimCluster;
import io.dure.sim.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** After a successful catch-up, a node's image has everything that was committed before it. */
class MetadataCatchUpTest {
  private static final String TOPIC = "committed";

  private enum Outcome {
    FAILED,
    HAS_TOPIC,
    LACKS_TOPIC
  }

  private final SimCluster cluster = new SimCluster(3, 3, 1).startAll();
  private final NodeId controller;
  private final List<NodeId> followers;
  private final NodeId follower;

  MetadataCatchUpTest() {
    new SimClient(cluster).awaitServing();
    cluster.runForMs(300);
    controller = findController(cluster.voters()).orElseThrow();
    followers = cluster.voters().stream().filter(id -> !id.equals(controller)).toList();
    follower = followers.getFirst();
  }

  private Optional<NodeId> findController(List<NodeId> among) {
    return among.stream().filter(id -> cluster.node(id).metadata().controllerHere()).findFirst();
  }

  private void createTopicAt(NodeId node) {
    var id = new TopicId(new UUID(1, 1));
    var topic = new Command.NewTopic(id, TOPIC, 1, 1, List.of(), Map.of());
    Pending<Optional<CommandResult>> result = new Pending<>();
    cluster
        .node(node)
        .command(new Command.CreateTopics(List.of(topic), false), Runnable::run, result);
    assertThat(await(result)).isPresent();
    assertThat(hasTopic(node)).isTrue();
  }

  private boolean hasTopic(NodeId node) {
    return cluster.node(node).image().topic(TOPIC).isPresent();
  }

  private Pending<Outcome> catchUp(NodeId node) {
    Pending<Outcome> outcome = new Pending<>();
    cluster
        .node(node)
        .awaitLatestMetadata(
            Runnable::run,
            isLatest -> {
              Outcome seen = hasTopic(node) ? Outcome.HAS_TOPIC : Outcome.LACKS_TOPIC;
              outcome.accept(isLatest ? seen : Outcome.FAILED);
            });
    return outcome;
  }

  private <T> T await(Pending<T> result) {
    cluster.runUntil("the call ends", 5_000, result::isDone);
    return result.get();
  }

  private void stopReplicationTo(NodeId node) {
    cluster.dropMessages(
        node, it -> it instanceof PeerMessage.Replication || it instanceof PeerMessage.Quorum);
  }

  private void resumeReplicationTo(NodeId node) {
    cluster.dropMessages(node, _ -> false);
  }

  @Test
  void followerWaitsForTheRecordsThatItLacks() {
    stopReplicationTo(follower);
    createTopicAt(controller);

    Pending<Outcome> outcome = catchUp(follower);
    cluster.runForMs(200);
    resumeReplicationTo(follower);

    assertThat(await(outcome)).isEqualTo(Outcome.HAS_TOPIC);
  }

  @Test
  void followerThatStaysBehindFailsAndCanTryAgain() {
    stopReplicationTo(follower);
    createTopicAt(controller);

    assertThat(await(catchUp(follower))).isEqualTo(Outcome.FAILED);

    resumeReplicationTo(follower);
    assertThat(await(catchUp(follower))).isEqualTo(Outcome.HAS_TOPIC);
  }

  @Test
  void callerDoesNotUseTheResponseToAnEarlierRequest() {
    var responses = new ArrayList<PeerMessage>();
    cluster.dropMessages(
        follower,
        it ->
            it instanceof PeerMessage.Replication
                || (it instanceof PeerMessage.ControllerResponse && responses.add(it)));
    Pending<Outcome> early = catchUp(follower);
    cluster.runUntil("the controller responds", 500, () -> !responses.isEmpty());
    createTopicAt(controller);

    Pending<Outcome> late = catchUp(follower);
    stopReplicationTo(follower);
    cluster.node(follower).onPeerMessage(controller, responses.getFirst());
    assertThat(await(early)).isEqualTo(Outcome.LACKS_TOPIC);
    resumeReplicationTo(follower);

    assertThat(await(late)).isEqualTo(Outcome.HAS_TOPIC);
  }

  @Test
  void replacedControllerDoesNotReportItsOwnEnd() {
    stopReplicationTo(controller);
    SimNode paused = cluster.sim(controller);
    paused.freeze();
    cluster.runUntil("another controller", 3_000, () -> findController(followers).isPresent());
    createTopicAt(findController(followers).orElseThrow());
    paused.thaw();
    assertThat(findController(List.of(controller))).isPresent();

    assertThat(await(catchUp(controller))).isEqualTo(Outcome.FAILED);
  }

  @Test
  void catchUpContinuesWithTheNextController() {
    createTopicAt(controller);
    cluster.kill(controller);

    assertThat(await(catchUp(follower))).isEqualTo(Outcome.HAS_TOPIC);
  }

  @Test
  void catchUpFailsWithoutAMajority() {
    followers.forEach(id -> cluster.disconnect(controller, id));

    assertThat(await(catchUp(controller))).isEqualTo(Outcome.FAILED);
  }

  @Test
  void onlyVoterConfirmsItself() {
    var alone = new SimCluster(3, 1, 1).startAll();
    new SimClient(alone).awaitServing();
    Pending<Boolean> isLatest = new Pending<>();

    alone.node(alone.voters().getFirst()).awaitLatestMetadata(Runnable::run, isLatest);

    alone.runUntil("the call ends", 100, isLatest::isDone);
    assertThat(isLatest.get()).isTrue();
  }
}
