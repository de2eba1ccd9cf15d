package io.dure.runtime.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.config.StorageKeys;
import io.dure.log.format.EmptyBatch;
import io.dure.log.recovery.RecoveryPointFiles;
import io.dure.replication.ReplicaMessage;
import io.dure.runtime.peer.PeerMessage;
import io.dure.runtime.storage.PartitionDirectories;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.sim.SimDisk;
import io.dure.sim.SimNode;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a voter whose metadata log is corrupt in records that its snapshot covers. */
class CorruptMetadataLogTest {
  private static final NodeId OFFLINE = new NodeId(1);
  private static final NodeId DAMAGED = new NodeId(2);
  private static final NodeId LAGGING = new NodeId(3);
  private static final String SEGMENT = PartitionDirectories.METADATA + "/00000000000000000000.log";
  private static final int SNAPSHOT_RECORDS = 30;
  private static final String RECOVERY_POINT =
      PartitionDirectories.METADATA + "/" + RecoveryPointFiles.NAME;

  /** Applies to the nodes that start later. */
  private long scrubIntervalMs;

  private final SimCluster cluster =
      new SimCluster(1, 3, 1)
          .withTuning(settings ->
              Modified.of(settings)
                  .with(StorageKeys.SNAPSHOT_RECORDS, SNAPSHOT_RECORDS)
                  .with(StorageKeys.SCRUB_INTERVAL_MS, scrubIntervalMs)
                  .with(StorageKeys.UNCLEAN_RESTART_WAIT_MS, 0L)
                  .get())
          .startAll();
  private final SimClient client = new SimClient(cluster);

  /** The positions are those of the batch's epoch and CRC, which are not read at startup. */
  @ParameterizedTest
  @ValueSource(ints = {15, 20})
  void leaderSendsSnapshotInsteadOfCorruptRecords(int positionInBatch) {
    client.awaitServing();
    cluster.stop(LAGGING);
    client.createTopic("first", 1, 2);
    SimDisk disk = cluster.disk(DAMAGED);
    cluster.runForMs(100);
    long batch = cluster.node(DAMAGED).metadataHost().log().sizeBytes();
    assertThat(cluster.node(DAMAGED).image().endOffset()).isLessThan(SNAPSHOT_RECORDS - 5);
    for (int i = 0; cluster.node(DAMAGED).image().endOffset() < SNAPSHOT_RECORDS; i++) {
      client.createTopic("t" + i, 1, 2);
    }
    cluster.runForMs(100);
    cluster.stop(OFFLINE);
    cluster.stop(DAMAGED);
    disk.flipBit(SEGMENT, batch + positionInBatch, 0);

    cluster.start(DAMAGED);
    cluster.start(LAGGING);
    cluster.runForMs(5_000);

    assertThat(cluster.sim(DAMAGED).fatal()).isEmpty();
    assertThat(cluster.node(LAGGING).isServing()).isTrue();
    assertThat(cluster.node(LAGGING).image().topic("t0")).isPresent();
  }

  /** Without its recovery points, the log starts before the range that a snapshot has replaced. */
  @Test
  void leaderSendsSnapshotInsteadOfOverwrittenRecords() {
    client.awaitServing();
    cluster.stop(LAGGING);
    cluster.runForMs(3_000);
    SimDisk disk = cluster.disk(DAMAGED);
    long batch = cluster.node(DAMAGED).metadataHost().log().sizeBytes();
    client.createTopic("overwritten", 1, 2);
    cluster.runForMs(100);
    cluster.stop(DAMAGED);
    scrubIntervalMs = 100;
    cluster.start(DAMAGED);
    cluster.runForMs(3_000);
    disk.flipBit(SEGMENT, batch + 20, 0);
    cluster.runForMs(3_000);
    assertThat(EmptyBatch.is(ByteBuffer.wrap(disk.contents(SEGMENT)), (int) batch)).isTrue();

    cluster.stop(DAMAGED);
    disk.flipBit(RECOVERY_POINT + 0, 20, 0);
    disk.flipBit(RECOVERY_POINT + 1, 20, 0);
    scrubIntervalMs = 0;
    cluster.start(DAMAGED);
    cluster.runForMs(5_000);
    assertThat(cluster.node(DAMAGED).metadataHost().isIncomplete()).isFalse();
    cluster.stop(OFFLINE);
    cluster.start(LAGGING);
    cluster.runForMs(5_000);

    assertThat(cluster.sim(LAGGING).fatal()).isEmpty();
    assertThat(cluster.node(LAGGING).image().topic("overwritten")).isPresent();
    assertThat(cluster.node(LAGGING).isServing()).isTrue();
  }

  @Test
  void voterWhoseLogEndsBeforeItsOwnSnapshotIsIncomplete() {
    client.awaitServing();
    cluster.stop(LAGGING);
    cluster.runForMs(3_000);
    long sizeBeforeLastTopic = 0;
    for (int i = 0; cluster.node(DAMAGED).image().endOffset() < SNAPSHOT_RECORDS; i++) {
      sizeBeforeLastTopic = cluster.node(DAMAGED).metadataHost().log().sizeBytes();
      client.createTopic("t" + i, 1, 2);
      cluster.runForMs(20);
    }
    cluster.kill(OFFLINE);
    cluster.kill(DAMAGED);
    cluster.disk(DAMAGED).truncate(SEGMENT, sizeBeforeLastTopic);

    cluster.start(DAMAGED);
    cluster.start(LAGGING);
    cluster.runForMs(5_000);

    assertThat(cluster.sim(DAMAGED).fatal()).isEmpty();
    assertThat(cluster.node(DAMAGED).metadataHost().isIncomplete()).isTrue();
    cluster.start(OFFLINE);
    client.awaitServing();
  }

  /** Recovery reads a damaged segment from its base, which is before the start of the log. */
  @Test
  void lowerHighWatermarkOfLeaderDoesNotLowerThatOfRecoveredVoter() {
    client.awaitServing();
    for (int i = 0; cluster.node(LAGGING).metadataHost().log().startOffset() == 0; i++) {
      client.createTopic("t" + i, 1, 2);
    }
    long sizeBytes = cluster.node(LAGGING).metadataHost().log().sizeBytes();
    cluster.stop(LAGGING);
    cluster.disk(LAGGING).truncate(SEGMENT, sizeBytes - 1);
    cluster.runForMs(5_000);
    MetadataHost leader = client.controller().metadataHost();
    NodeId leaderId = client.controller() == cluster.node(OFFLINE) ? OFFLINE : DAMAGED;
    SimNode voter = cluster.start(LAGGING);
    cluster.dropMessages(PeerMessage.Replication.class::isInstance);
    cluster.runForMs(100);
    MetadataHost recovered = voter.node().metadataHost();
    long before = recovered.highWatermark();

    deliver(leaderId, voter, new ReplicaMessage.Begin(leader.ledEpoch(), leader.log().history()));
    deliver(leaderId, voter, new ReplicaMessage.CommitAdvanced(leader.ledEpoch(), before - 1));

    assertThat(recovered.quorum().replica().highWatermark()).isEqualTo(before - 1);
    assertThat(recovered.highWatermark()).isEqualTo(before);
  }

  private void deliver(NodeId from, SimNode to, ReplicaMessage message) {
    var replication = new PeerMessage.Replication(PartitionId.METADATA, message);
    to.loop().execute(() -> to.node().onPeerMessage(from, replication));
    cluster.runForMs(50);
  }
}
