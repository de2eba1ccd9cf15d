package io.dure.runtime.partition;

import static io.dure.runtime.partition.CompactedCluster.FOUR;
import static io.dure.runtime.partition.CompactedCluster.ONE;
import static io.dure.runtime.partition.CompactedCluster.THREE;
import static io.dure.runtime.partition.CompactedCluster.TWO;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.sim.DiskCopy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** All replicas of a compacted partition serve the same committed values, whenever they copy. */
class CompactedReplicasTest {
  /** Several times {@code delete.retention.ms}. */
  private static final int LONG_SECONDS = 10;

  /** Writes a key that will be deleted and a record whose transaction will be aborted. */
  private static CompactedCluster withUndecidedRecords(String topic) {
    var cluster = new CompactedCluster(topic);
    cluster.put("kept", "value");
    cluster.put("deleted", "value");
    cluster.begin("aborted", "value");
    cluster.nodes.runForMs(3_000);
    return cluster;
  }

  private static void abortAndDelete(CompactedCluster cluster) {
    cluster.end(false);
    cluster.delete("deleted");
    cluster.commitTransactionsFor(LONG_SECONDS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"t", "__consumer_offsets", "__transaction_state"})
  void replicaOfflineLongerThanDeleteRetentionServesCommittedValues(String topic) {
    CompactedCluster cluster = withUndecidedRecords(topic);
    cluster.nodes.kill(ONE);
    abortAndDelete(cluster);

    cluster.nodes.start(ONE);

    cluster.assertServesCommittedValues(ONE);
  }

  /** A replica that had to discard its log could not help to elect a leader. */
  @Test
  void tombstoneStaysUntilOfflineReplicaHasCompactedIt() {
    CompactedCluster cluster = withUndecidedRecords("t");
    cluster.nodes.kill(ONE);
    abortAndDelete(cluster);
    assertThat(cluster.hasRecordOf(TWO, "deleted")).isTrue();
    assertThat(cluster.hasRecordOf(THREE, "deleted")).isTrue();

    cluster.nodes.start(ONE);
    cluster.awaitCaughtUp(ONE);
    assertThat(cluster.log(ONE).generation()).isZero();
    cluster.commitTransactionsFor(LONG_SECONDS);

    for (NodeId node : new NodeId[] {ONE, TWO, THREE}) {
      assertThat(cluster.hasRecordOf(node, "deleted")).isFalse();
    }
  }

  /** Returns a backup of node 1 from before a tombstone and a marker that all replicas purged. */
  private static DiskCopy purgeAfterBackup(CompactedCluster cluster) {
    DiskCopy backup = cluster.nodes.disk(ONE).copy();
    abortAndDelete(cluster);
    assertThat(cluster.hasRecordOf(TWO, "deleted")).isFalse();
    return backup;
  }

  private static void restore(CompactedCluster cluster, DiskCopy backup) {
    cluster.nodes.powerOff(ONE);
    cluster.nodes.disk(ONE).restore(backup);
    cluster.nodes.start(ONE);
  }

  @Test
  void replicaRestoredFromBackupServesCommittedValues() {
    CompactedCluster cluster = withUndecidedRecords("t");

    restore(cluster, purgeAfterBackup(cluster));

    cluster.assertServesCommittedValues(ONE);
  }

  @Test
  void restartedLeaderRemembersWhatItPurged() {
    CompactedCluster cluster = withUndecidedRecords("t");
    DiskCopy backup = purgeAfterBackup(cluster);
    cluster.nodes.powerOff(TWO);
    cluster.nodes.powerOff(THREE);
    cluster.nodes.start(TWO);
    cluster.nodes.start(THREE);

    restore(cluster, backup);
    cluster.nodes.runForMs(5_000);

    cluster.assertServesCommittedValues(ONE);
  }

  @Test
  void leaderThatCopiedPurgedLogRejectsOutdatedFollower() {
    CompactedCluster cluster = withUndecidedRecords("t");
    DiskCopy backup = purgeAfterBackup(cluster);
    cluster.reassign(FOUR, ONE, TWO);
    cluster.assertServesCommittedValues(FOUR);

    restore(cluster, backup);

    cluster.assertServesCommittedValues(ONE);
  }

  @Test
  void replicaRemovedAndAddedWhileOfflineServesCommittedValues() {
    CompactedCluster cluster = withUndecidedRecords("t");
    cluster.nodes.kill(ONE);
    cluster.reassign(TWO, THREE, FOUR);
    cluster.nodes.runForMs(3_000);
    abortAndDelete(cluster);
    assertThat(cluster.hasRecordOf(TWO, "deleted")).isFalse();
    cluster.reassign(ONE, TWO, THREE);

    cluster.nodes.start(ONE);

    cluster.assertServesCommittedValues(ONE);
  }
}
