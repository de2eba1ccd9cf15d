package io.dure.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.broker.request.InternalTopics;
import io.dure.rpc.BackupRequest;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.Locate;
import io.dure.runtime.peer.PeerMessage;
import io.dure.sim.broker.Client;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Deletions and changes of a remote range while a restore point is taken. */
class TieredCutTest extends TierScenario {
  private long requestPointAndPauseAt(Class<?> step) {
    site.pause((_, request) -> step.isInstance(request));
    long requestedMs = site.requestPoint();
    site.awaitPause();
    return requestedMs;
  }

  @Test
  void recordsThatLeaveTheDisksJustBeforeThePinStayInThePoint() {
    createOffloaded();
    site.produce("t", "k=4", "k=5");
    site.point();
    long requestedMs = requestPointAndPauseAt(BackupRequest.Pin.class);
    assertThat(range().end()).isLessThan(5);
    site.await("the offload", () -> localStart(leader) == 5);
    site.step();

    StoredPoint point = site.awaitPoint(requestedMs);
    assertThat(point.range("t", 0).start()).isEqualTo(5);
    assertThat(point.logStart(id())).hasValue(0L);
  }

  @Test
  void deletionAfterThePinDoesNotChangeThePoint() {
    createOffloaded();
    long requestedMs = requestPointAndPauseAt(BackupRequest.Release.class);
    site.deleteRecords("t", 2);
    site.resume();

    assertThat(site.awaitPoint(requestedMs).logStart(id())).hasValue(0L);
  }

  @Test
  void abortedRecordsStayHiddenIfAFailoverUndoesTheirDeletion() {
    createWithAbortedRecord(TIERED);
    uploadDuringUnconfirmedDeletion(() -> requestDeletion(4));

    failOver();
    offload(4);

    assertThat(values("t", 0)).containsExactly("0", "3", "4");
  }

  @Test
  void abortedRecordsStayHiddenIfAFailoverUndoesRetentionBeforeTheTopicIsTiered() {
    createWithAbortedRecord(Map.of());
    uploadDuringUnconfirmedDeletion(() -> site.configure("t", "retention.bytes", "1"));
    site.configure("t", "retention.bytes", "-1");

    failOver();
    TIERED.forEach((key, value) -> site.configure("t", key, value));
    offload(4);

    assertThat(values("t", 0)).containsExactly("0", "3", "4");
  }

  @Test
  void pointHasDeletedRecordsOnceTheirDeletionIsConfirmed() {
    createWithAbortedRecord(TIERED);
    long requestedMs = uploadDuringUnconfirmedDeletion(() -> requestDeletion(4));
    assertThat(site.hasPoint(requestedMs)).isFalse();

    site.cluster.kill(follower);
    site.cluster.dropMessages(_ -> false);

    StoredPoint point = site.awaitPoint(requestedMs);
    assertThat(ScriptedCluster.valuesIn(point, "t")).containsExactly("0", "3", "4");
  }

  @Test
  void nextAttemptOmitsRecordsWhoseDeletionStaysUnconfirmed() {
    createWithAbortedRecord(TIERED);
    long requestedMs = uploadDuringUnconfirmedDeletion(() -> requestDeletion(4));

    assertThat(ScriptedCluster.valuesIn(site.awaitPoint(requestedMs), "t")).containsExactly("4");
  }

  private void createWithAbortedRecord(Map<String, String> settings) {
    site.create(InternalTopics.TRANSACTIONS, site.node(0));
    site.create("t", settings, leader, follower, site.node(0));
    site.produce("t", "k=0");
    Client.Producer producer = site.call(() -> site.client.init("txn"));
    site.produce(Optional.of(producer), "t", "k=aborted");
    site.call(() -> site.client.end(producer, false));
    site.await("the marker", () -> offsetOf(new Locate.Latest(Isolation.READ_COMMITTED)) == 3);
    site.produce("t", "k=3", "k=4");
  }

  private void requestDeletion(long offset) {
    site.client.deleteRecords("t", id(), offset).run(_ -> {}, _ -> {});
  }

  /** Deletes pinned records on the leader alone, and returns the time of the point's request. */
  private long uploadDuringUnconfirmedDeletion(Runnable delete) {
    long requestedMs = requestPointAndPauseAt(BackupRequest.Upload.class);
    site.cluster.dropMessages(it -> it instanceof PeerMessage.LogStart);
    delete.run();
    site.await("the deletion on the leader", () -> localStart(leader) == 4);
    site.resume();
    site.cluster.runForMs(200);
    return requestedMs;
  }

  private void failOver() {
    site.cluster.kill(leader);
    site.cluster.dropMessages(_ -> false);
  }
}
