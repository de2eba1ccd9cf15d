package io.dure.sim.backup;

import static io.dure.sim.backup.ScriptedCluster.valuesIn;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.backup.format.Keys;
import io.dure.backup.store.Workers.Lane;
import io.dure.base.NodeId;
import io.dure.broker.request.InternalTopics;
import io.dure.rpc.BackupRequest;
import io.dure.runtime.peer.PeerMessage;
import io.dure.sim.broker.Client;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Clients and elections that come between the steps of a cut. */
class CutScenariosTest {
  private final ScriptedCluster site = ScriptedCluster.of(3);
  private final NodeId controller = site.node(0);
  private final NodeId second = site.node(1);
  private final NodeId third = site.node(2);

  /** Opens a transaction on the topics a, which the controller leads, and b. */
  private Client.Producer openTransaction(NodeId... replicasOfB) {
    site.create(InternalTopics.TRANSACTIONS, controller);
    site.create("a", controller);
    site.create("b", replicasOfB);
    Client.Producer producer = site.call(() -> site.client.init("txn"));
    site.produce(Optional.of(producer), "a", "k=v");
    site.produce(Optional.of(producer), "b", "k=v");
    return producer;
  }

  /** Requests a point, and returns when the end of a has been read, but not that of b. */
  private long pauseBetweenEnds() {
    site.pause((to, request) ->
        to.equals(second) && request instanceof BackupRequest.ReadEnds it && !it.ofGroups());
    long requestedMs = site.requestPoint();
    site.awaitPause();
    return requestedMs;
  }

  @Test
  void commitBetweenTheReadsOfTwoEndsIsHeld() {
    Client.Producer producer = openTransaction(second);
    long requestedMs = pauseBetweenEnds();
    List<Client.Producer> committed = new ArrayList<>();
    site.client.end(producer, true).run(committed::add, _ -> {});
    site.cluster.runForMs(200);
    site.resume();

    StoredPoint point = site.awaitPoint(requestedMs);
    assertThat(valuesIn(point, "b")).isEqualTo(valuesIn(point, "a")).isEmpty();
    assertThat(committed).hasSize(1);
  }

  @Test
  void holdEndsAfterOneSecondAndTheCutIsRepeated() {
    Client.Producer producer = openTransaction(second);
    long requestedMs = pauseBetweenEnds();
    List<Client.Producer> committed = new ArrayList<>();
    site.client.end(producer, true).run(committed::add, _ -> {});
    site.cluster.runForMs(1_150);
    assertThat(committed).hasSize(1);
    site.resume();

    StoredPoint point = site.awaitPoint(requestedMs);
    assertThat(valuesIn(point, "a")).isEqualTo(valuesIn(point, "b")).containsExactly("v");
  }

  @Test
  void cutWaitsForTheMarkersOfADecidedCommit() {
    Client.Producer producer = openTransaction(second, third);
    site.pause((_, request) -> request instanceof BackupRequest.Hold);
    long requestedMs = site.requestPoint();
    site.awaitPause();
    site.cluster.sim(third).freeze();
    site.call(() -> site.client.end(producer, true));
    site.cluster.runForMs(30);
    site.resume();
    site.cluster.runForMs(60);
    site.cluster.sim(third).thaw();

    StoredPoint point = site.awaitPoint(requestedMs);
    assertThat(valuesIn(point, "b")).isEqualTo(valuesIn(point, "a")).containsExactly("v");
  }

  @Test
  void partitionThatIsAddedDuringTheCutRepeatsIt() {
    Client.Producer producer = openTransaction(second);
    site.pause((_, request) -> request instanceof BackupRequest.Hold);
    long requestedMs = site.requestPoint();
    site.awaitPause();
    site.create("added", third);
    site.produce(Optional.of(producer), "added", "k=v");
    site.call(() -> site.client.end(producer, true));
    site.resume();

    StoredPoint point = site.awaitPoint(requestedMs);
    assertThat(valuesIn(point, "added")).isEqualTo(valuesIn(point, "a")).containsExactly("v");
  }

  @Test
  void groupThatAdvancesBeforeEveryStepStaysBetweenTheStartAndItsOutput() {
    site.create(InternalTopics.OFFSETS, controller);
    site.create("in", second);
    site.create("out", third);
    site.pause((_, request) ->
        request instanceof BackupRequest.Pin
            || request instanceof BackupRequest.Hold
            || request instanceof BackupRequest.ReadEnds
            || request instanceof BackupRequest.Release);
    long requestedMs = site.requestPoint();
    for (long next = 1; next <= 5; next++) {
      long offset = next;
      site.awaitPause();
      site.produce("in", "k=v");
      site.produce("out", "k=v");
      site.call(() -> site.client.commitOffset("group", "in", 0, offset));
      site.deleteRecords("in", offset);
      site.step();
    }

    StoredPoint point = site.awaitPoint(requestedMs);
    assertThat(ApplicationState.offsetsIn(List.of(point.records(InternalTopics.OFFSETS, 0))))
        .containsExactly(Map.entry(new Applications.Source("group", "in", 0), 3L));
    assertThat(point.range("in", 0).start()).isEqualTo(1);
    assertThat(point.range("out", 0).end()).isEqualTo(4);
  }

  @Test
  void endFromADeposedLeaderRepeatsTheCut() {
    site.create("out", second, third, controller);
    site.produce("out", "k=old");
    site.point();
    assertDeposedLeaderRepeatsTheCutAt(BackupRequest.ReadEnds.class);
  }

  @Test
  void uploadByADeposedLeaderRepeatsTheCut() {
    site.create("out", second, third, controller);
    site.produce("out", "k=old");
    assertDeposedLeaderRepeatsTheCutAt(BackupRequest.Upload.class);
  }

  @Test
  void endFromALeaderThatWasDeposedAndElectedAgainRepeatsTheCut() {
    site.create("out", second, third, controller);
    site.produce("out", "k=old");
    site.point();
    site.pause((_, request) -> request instanceof BackupRequest.ReadEnds);
    long requestedMs = site.requestPoint();
    site.awaitPause();
    site.cluster.dropMessages(second, it -> !(it instanceof PeerMessage.BrokerRequest));
    site.electFirstOf("out", third, second, controller);
    site.produce("out", "k=new");
    site.pause((_, request) -> request instanceof BackupRequest.Release);
    site.step();
    site.awaitPause();
    site.cluster.dropMessages(second, _ -> false);
    site.cluster.runForMs(1_000);
    site.electFirstOf("out", second, third, controller);
    site.cluster.runForMs(200);
    site.resume();

    assertThat(valuesIn(site.awaitPoint(requestedMs), "out")).containsExactly("old", "new");
  }

  /** Its metadata might lack a partition that a transaction has written to. */
  @Test
  void controllerThatCannotCommitAfterTheCutStoresNoPoint() {
    site.create("t", second);
    site.pause((_, request) -> request instanceof BackupRequest.Release);
    long requestedMs = site.requestPoint();
    site.awaitPause();
    site.cluster.dropMessages(controller, it -> !(it instanceof PeerMessage.BrokerResponse));
    site.resume();
    site.cluster.runForMs(100);

    assertThat(site.hasPoint(requestedMs)).isFalse();
  }

  @Test
  void brokerThatDoesNotFindTheClaimPreventsThePoint() {
    site.pause((_, request) -> request instanceof BackupRequest.Authorize);
    long requestedMs = site.requestPoint();
    site.awaitPause();
    Map<String, byte[]> objects = Map.copyOf(site.store.objects().objects);
    site.store.objects().objects.keySet().removeIf(it -> it.contains(Keys.CLAIMS));
    site.step();
    site.cluster.runForMs(1_000);
    assertThat(site.hasPoint(requestedMs)).isFalse();
    site.store.objects().objects.putAll(objects);

    site.resume();
    site.awaitPoint(requestedMs);
  }

  private void assertDeposedLeaderRepeatsTheCutAt(Class<?> step) {
    site.pause((_, request) -> step.isInstance(request));
    long requestedMs = site.requestPoint();
    site.awaitPause();
    site.cluster.dropMessages(second, it -> !(it instanceof PeerMessage.BrokerRequest));

    site.electFirstOf("out", third, second, controller);
    site.produce("out", "k=new");
    site.resume();
    site.cluster.runForMs(100);
    site.cluster.dropMessages(second, _ -> false);

    assertThat(valuesIn(site.awaitPoint(requestedMs), "out")).containsExactly("old", "new");
  }

  @Test
  void recordsThatAreDeletedAfterTheCutAreUploaded() {
    site.create("t", second);
    site.produce("t", "k=1", "k=2", "k=3");
    long requestedMs = blockUploads();
    site.deleteRecords("t", 3);
    site.cluster.runForMs(15_000);
    site.store.block(_ -> false);

    assertThat(valuesIn(site.awaitPoint(requestedMs), "t")).containsExactly("1", "2", "3");
    assertThat(PointRules.isReleased(site.brokers)).isTrue();
  }

  @Test
  void valuesThatAreCompactedAfterTheCutAreUploaded() {
    site.create("t", BackupProfile.compacted(), second);
    site.produce("t", "a=1", "b=1");
    long requestedMs = blockUploads();
    site.produce("t", "a=2", "b=2", "c=2", "d=2");
    site.cluster.runForMs(1_000);
    site.store.block(_ -> false);

    assertThat(valuesIn(site.awaitPoint(requestedMs), "t")).containsExactly("1", "1");
  }

  @Test
  void fullChunkIsNotUploadedFromANewerViewDuringACut() {
    String large = "x".repeat(10_000);
    site.store.block(Lane.UPLOAD::equals);
    site.create("t", BackupProfile.compacted(), second);
    site.produce("t", "first=1", "a=1", "b=" + large, "c=1");
    site.pause((_, request) -> request instanceof BackupRequest.Upload);
    long requestedMs = site.requestPoint();
    site.awaitPause();
    site.produce("t", "a=2", "d=" + "x".repeat(2_000), "e=2");
    site.cluster.runForMs(2_000);
    site.store.block(_ -> false);
    site.cluster.runForMs(1_200);
    site.resume();

    assertThat(valuesIn(site.awaitPoint(requestedMs), "t")).containsExactly("1", "1", large, "1");
  }

  @Test
  void pinsOfAFailedCutAreReleased() {
    site.create("t", second);
    site.pause((_, request) -> request instanceof BackupRequest.Hold);
    site.requestPoint();
    site.awaitPause();
    assertThat(PointRules.isReleased(site.brokers)).isFalse();
    site.create("added", third);
    site.pause((_, request) -> request instanceof BackupRequest.Authorize);
    site.step();
    site.awaitPause();

    assertThat(PointRules.isReleased(site.brokers)).isTrue();
  }

  private long blockUploads() {
    site.store.block(Lane.UPLOAD::equals);
    long requestedMs = site.requestPoint();
    site.cluster.runForMs(100);
    return requestedMs;
  }
}
