package io.dure.runtime.partition;

import static io.dure.runtime.partition.CompactedCluster.FOUR;
import static io.dure.runtime.partition.CompactedCluster.ONE;
import static io.dure.runtime.partition.CompactedCluster.THREE;
import static io.dure.runtime.partition.CompactedCluster.TWO;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.log.segment.LogSlice;
import io.dure.replication.ReplicaMessage;
import io.dure.rpc.CompactionBacklog;
import io.dure.rpc.PeerRequest.CompactedRepair;
import io.dure.runtime.partition.repair.Compactor;
import io.dure.runtime.partition.repair.RepairRequests;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.runtime.peer.PeerMessage;
import io.dure.sim.DiskCopy;
import io.dure.sim.DiskCost;
import io.dure.sim.SimDisk;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that all replicas of a compacted partition serve the same committed values, regardless of
 * when they replicate.
 */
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
    cluster.setTopicConfig("min.compaction.lag.ms", "3600000"); // node 4 purges nothing itself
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

  @Test
  void outdatedReplicaIsIncompleteUntilItHasCopiedTheLogAgain() {
    CompactedCluster cluster = withUndecidedRecords("t");
    cluster.nodes.kill(ONE);
    cluster.reassign(TWO, THREE, FOUR);
    cluster.nodes.runForMs(3_000);
    abortAndDelete(cluster);
    cluster.reassign(ONE, TWO, THREE);
    cluster.nodes.start(ONE);
    cluster.nodes.dropMessages(message ->
        message instanceof PeerMessage.Replication(var id, ReplicaMessage.Append _)
            && id.equals(cluster.partition));

    cluster.nodes.runUntil(
        "the log is discarded",
        10_000,
        () -> cluster.findHost(ONE).filter(host -> host.log().generation() > 0).isPresent());
    cluster.nodes.powerOff(ONE);

    cluster.nodes.start(ONE);
    cluster.nodes.dropMessages(message ->
        message instanceof PeerMessage.Replication(var id, ReplicaMessage.Append _)
            && id.equals(cluster.partition));
    cluster.nodes.runForMs(3_000);
    assertThat(cluster.host(ONE).incomplete()).isPresent();
    cluster.nodes.dropMessages(_ -> false);
    cluster.assertServesCommittedValues(ONE);
    assertThat(cluster.host(ONE).incomplete()).isEmpty();
  }

  /** Returns a cluster in which node 4 has copied only the beginning of a purged log. */
  private static CompactedCluster withLearnerInMidCopy() {
    CompactedCluster cluster = withUndecidedRecords("t");
    cluster.end(false);
    for (int i = 0; i < 40; i++) {
      cluster.put("large " + i, "x".repeat(10_000));
    }
    cluster.commitTransactionsFor(LONG_SECONDS);
    cluster.setCopyRate(20_000);
    cluster.reassign(ONE, TWO, THREE, FOUR);
    cluster.nodes.runUntil(
        "replication has started",
        10_000,
        () -> cluster.findHost(FOUR).filter(host -> host.log().endOffset() > 2).isPresent());
    assertThat(cluster.log(FOUR).endOffset())
        .isLessThan(cluster.log(FOUR).purgeGuard().purgedEnd());
    return cluster;
  }

  @Test
  @Tag("slow")
  void pausedAndReconnectedLearnerContinuesItsCopy() {
    CompactedCluster cluster = withLearnerInMidCopy();
    cluster.setCopyRate(0);
    cluster.delete("deleted");
    cluster.commitTransactionsFor(LONG_SECONDS);
    cluster.setCopyRate(20_000);

    for (int i = 0; i < 5; i++) {
      cluster.commitTransactionsFor(4);
      cluster.nodes.reconnectAll(); // re-establishes every connection
    }

    cluster.assertServesCommittedValues(FOUR);
    assertThat(cluster.log(FOUR).generation()).isZero();
  }

  @ParameterizedTest
  @Tag("slow")
  @ValueSource(booleans = {true, false})
  void learnerFinishesItsCopyAfterRestart(boolean ofLeader) {
    CompactedCluster cluster = withLearnerInMidCopy();
    NodeId restarted = ofLeader ? cluster.leader() : FOUR;
    cluster.delete("deleted");
    cluster.nodes.powerOff(restarted);
    cluster.nodes.runForMs(2_000);
    cluster.nodes.start(restarted);

    cluster.commitTransactionsFor(3 * LONG_SECONDS);

    cluster.assertServesCommittedValues(FOUR);
    assertThat(cluster.log(FOUR).generation()).isLessThanOrEqualTo(2);
  }

  @Test
  void repairFromLessCompactedReplicaDoesNotRestoreAbortedRecords() {
    var cluster = new CompactedCluster("t");
    cluster.put("large", "x".repeat(50_000));
    cluster.nodes.runForMs(3_000);
    cluster.begin("aborted", "value");
    cluster.nodes.runForMs(3_000);
    cluster.nodes.kill(ONE);
    cluster.end(false);
    cluster.commitTransactionsFor(3);
    cluster.setTopicConfig("min.cleanable.dirty.ratio", "0.9");
    cluster.nodes.start(ONE);
    cluster.assertServesCommittedValues(ONE);
    assertThat(cluster.hasRecordOf(ONE, "aborted")).isTrue();
    assertThat(cluster.hasRecordOf(TWO, "aborted")).isFalse();
    cluster.nodes.kill(THREE);

    LogSlice emptied = cluster.log(TWO).read(1, 1, cluster.log(TWO).endOffset());
    cluster.nodes.disk(TWO).flipBit("t-0/00000000000000000000.log", emptied.position() + 30, 1);
    cluster.nodes.runUntil(
        "the corruption is detected", 60_000, () -> !cluster.log(TWO).repair().damages().isEmpty());
    cluster.nodes.runUntil(
        "the corruption is repaired", 90_000, () -> cluster.log(TWO).repair().damages().isEmpty());

    cluster.nodes.start(THREE);
    cluster.assertServesCommittedValues(TWO);
  }

  @Test
  void purgedRangeDoesNotRepairReplicaThatStillNeedsItsTombstone() {
    CompactedCluster cluster = withUndecidedRecords("t");
    abortAndDelete(cluster);
    LoopReplicas responder = cluster.nodes.node(TWO).replicasByLoop().getFirst();
    ReplicaHost host = responder.host(cluster.partition).orElseThrow();
    long purgedEnd = cluster.log(TWO).purgeGuard().purgedEnd();

    assertThat(
            RepairRequests.respond(
                new CompactedRepair(cluster.partition, 4, 5, 0, 0), host, responder.compactor()))
        .isEmpty();
    assertThat(
            RepairRequests.respond(
                new CompactedRepair(cluster.partition, 4, 5, purgedEnd, 0),
                host,
                responder.compactor()))
        .isPresent();
  }

  @Test
  void activeSegmentIsRepairedFromReplicasThatHaveCompactedIt() {
    var cluster = new CompactedCluster("t");
    cluster.setTopicConfig("segment.ms", "3600000");
    cluster.put("key", "old");
    cluster.put("key", "new");
    cluster.nodes.runForMs(3_000);
    for (NodeId node : new NodeId[] {ONE, THREE}) {
      cluster
          .nodes
          .sim(node)
          .loop()
          .execute(() -> cluster.host(node).groupCommitLog().rollIfActive(0));
    }
    cluster.nodes.runUntil(
        "the other replicas have compacted the segment",
        60_000,
        () -> cluster.log(ONE).cleanedEnd() == 2 && cluster.log(THREE).cleanedEnd() == 2);
    assertThat(cluster.log(TWO).cleanedEnd()).isZero();

    cluster.nodes.disk(TWO).flipBit("t-0/00000000000000000000.log", 70, 1);

    cluster.nodes.runUntil(
        "the corruption is detected", 60_000, () -> !cluster.log(TWO).repair().damages().isEmpty());
    cluster.nodes.runUntil(
        "the corruption is repaired", 90_000, () -> cluster.log(TWO).repair().damages().isEmpty());
    cluster.assertServesCommittedValues(TWO);
  }

  @ParameterizedTest
  @ValueSource(longs = {86_400_000, Long.MAX_VALUE})
  void longBackoffPostponesCompactionUntilItIsLowered(long backoffMs) {
    var cluster = new CompactedCluster("t");
    cluster.setCleanerBackoffMs(backoffMs);
    cluster.put("key", "value");
    cluster.nodes.runForMs(2_000);
    assertThat(cluster.log(ONE).cleanedEnd()).isZero();

    cluster.setCleanerBackoffMs(100);
    cluster.nodes.runForMs(1_000);

    assertThat(cluster.log(ONE).cleanedEnd()).isPositive();
  }

  @Test
  void backlogShowsALackOfSpaceUntilTheLogIsCompacted() {
    var cluster = new CompactedCluster("orders");
    cluster.setCleanerBackoffMs(3_600_000);
    for (int i = 0; i < 20; i++) {
      cluster.put("key", "x".repeat(10_000));
    }
    cluster.commitTransactionsFor(2);
    SimDisk disk = cluster.nodes.disk(ONE);
    Compactor compactor = cluster.nodes.node(ONE).replicasByLoop().getFirst().compactor();
    long capacity = disk.totalBytes();
    disk.capacity(disk.usedBytes() + 150_000);
    cluster.nodes.runForMs(1_000);

    cluster.setCleanerBackoffMs(100);
    cluster.nodes.runForMs(3_000);
    assertThat(compactor.backlog().withoutSpace()).isEqualTo(1);
    assertThat(compactor.backlog().dirtyBytes()).isGreaterThan(200_000);
    assertThat(compactor.backlog().delayMs()).isBetween(2_500L, 3_500L);

    disk.capacity(capacity);
    cluster.nodes.runForMs(3_000);
    assertThat(compactor.backlog()).isEqualTo(CompactionBacklog.NONE);
    assertThat(cluster.log(ONE).sizeBytes()).isLessThan(20_000);
  }

  @Test
  @Tag("slow")
  void compactionOnANearlyFullDiskWaitsForReplacedFiles() {
    var cluster = new CompactedCluster("orders");
    cluster.setCleanerBackoffMs(3_600_000);
    cluster.setTopicConfig("segment.bytes", Integer.toString(1 << 20));
    for (int i = 0; i < 5; i++) {
      cluster.put("large " + i, "x".repeat(900_000));
      cluster.put("small", "value " + i);
    }
    long end = cluster.log(ONE).endOffset();
    cluster.commitTransactionsFor(2);
    SimDisk disk = cluster.nodes.disk(ONE);
    disk.capacity(disk.usedBytes() + (2 << 20));
    var addedBytes = new AtomicLong();
    disk.setMeter((cost, _, amount) ->
        addedBytes.updateAndGet(it -> cost == DiskCost.USED_BYTES ? Math.max(0, it + amount) : it));
    cluster.nodes.runForMs(1_000);

    cluster.setCleanerBackoffMs(100);
    cluster.nodes.runUntil(
        "the log is compacted",
        90_000,
        () -> {
          assertThat(addedBytes).hasValueLessThan(3 << 19);
          return cluster.log(ONE).cleanedEnd() >= end;
        });

    cluster.assertServesCommittedValues(ONE);
  }
}
