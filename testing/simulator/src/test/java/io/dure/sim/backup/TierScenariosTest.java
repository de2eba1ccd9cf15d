package io.dure.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.backup.format.ChunkFooter;
import io.dure.backup.format.Keys;
import io.dure.backup.store.Workers.Lane;
import io.dure.broker.request.InternalTopics;
import io.dure.controller.api.Command;
import io.dure.log.format.BatchBuilder;
import io.dure.metadata.backup.RemoteRange;
import io.dure.model.RestoreOptions;
import io.dure.rpc.BackupRequest;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.Locate;
import io.dure.runtime.partition.api.Partitions.LocateOutcome;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.peer.PeerMessage;
import io.dure.sim.SimClient;
import io.dure.sim.broker.Client;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The rules of tiered topics, including the reports of Kafka's users. */
class TierScenariosTest extends TierScenario {
  /** aiven#562. */
  @Test
  void everyReplicaDeletesItsSegmentsAndTheNextLeaderReadsBothTiers() {
    createOffloaded();

    assertThat(localStart(follower)).isEqualTo(3);
    assertThat(((ReadOutcome.Rejected) site.admin.read(follower, id(), 0)).error())
        .isEqualTo(WireError.NOT_LEADER_OR_FOLLOWER);
    site.electFirstOf("t", follower, leader, site.node(0));
    assertThat(values("t", 0)).containsExactly("0", "1", "2", "3");
    assertThat(offsetOf(new Locate.Earliest())).isZero();
    assertThat(offsetOf(new Locate.EarliestLocal())).isEqualTo(3);
  }

  @Test
  void deposedLeaderThatLacksTheRangeDoesNotReportOutOfRange() {
    create("k=0", "k=1", "k=2", "k=3");
    site.cluster.dropMessages(
        leader,
        it -> !(it instanceof PeerMessage.BrokerRequest || it instanceof PeerMessage.LogStart));
    site.electFirstOf("t", follower, leader, site.node(0));
    site.point();
    site.await("the deletion", () -> localStart(leader) == 3);

    var outcome = new SimClient.Pending<ReadOutcome>();
    var request = new Partitions.ReadRequest(0, 100, -1, -1, Isolation.READ_UNCOMMITTED);
    partitionsOf(leader).read(id(), request, Runnable::run, outcome);
    site.await("the response", outcome::isDone);

    assertThat(((ReadOutcome.Rejected) outcome.get()).error())
        .isNotEqualTo(WireError.OFFSET_OUT_OF_RANGE);
  }

  @Test
  void recordsStayOnTheDisksUntilTheyAreVerified() {
    create("k=0", "k=1", "k=2");
    site.point();
    site.store
        .objects()
        .objects
        .forEach((key, bytes) -> {
          if (key.contains(Keys.LOGS)) {
            bytes[30] ^= 1;
          }
        });

    site.await("the new upload", () -> localStart(leader) == 2);

    assertThat(values("t", 0)).containsExactly("0", "1", "2");
  }

  @Test
  void consumerPassesOverEmptyBatchesInTheBucketAndIntoTheLocalLog() {
    var compacted = Map.of("cleanup.policy", "compact", "min.cleanable.dirty.ratio", "0");
    site.create("t", compacted, leader, follower, site.node(0));
    site.produce("t", "a=0", "k=1", "k=2", "k=3", "k=4", "z=5");
    site.await("the compaction", () -> values("t", 0).equals(List.of("0", "4", "5")));
    site.configure("t", "cleanup.policy", "delete");
    TIERED.forEach((key, value) -> site.configure("t", key, value));
    site.point();
    offload(5);

    for (long offset = 1; offset <= 4; offset++) {
      assertThat(((ReadOutcome.Found) read(id(), offset)).slice().from()).isEqualTo(4);
    }
    assertThat(values("t", 0)).containsExactly("0", "4", "5");
  }

  /** kafka#15141. */
  @Test
  void missingObjectIsNotOutOfRange() {
    createOffloaded();
    Map<String, byte[]> chunks = removeChunks();

    assertThat(errorAt(0)).isEqualTo(WireError.KAFKA_STORAGE_ERROR);
    assertThat(locate(new Locate.AtTime(0, Isolation.READ_UNCOMMITTED)))
        .isInstanceOf(LocateOutcome.Rejected.class);
    assertThat(values("t", 3)).containsExactly("3");

    site.store.objects().objects.putAll(chunks);
    assertThat(values("t", 0)).hasSize(4);
  }

  /** aiven#820 and kafka#16602. */
  @Test
  void storeThatHangsDelaysOnlyTheRemoteReads() {
    createOffloaded();
    site.store.block(_ -> true);
    var lookup = new SimClient.Pending<LocateOutcome>();
    partitionsOf(leader)
        .locate(id(), new Locate.AtTime(0, Isolation.READ_UNCOMMITTED), -1, Runnable::run, lookup);

    site.produce("t", "k=4");
    assertThat(site.admin.read(leader, id(), 0)).isInstanceOf(ReadOutcome.Loading.class);
    assertThat(values("t", 3)).containsExactly("3", "4");
    assertThat(offsetOf(new Locate.Uploaded(true))).isEqualTo(3);
    assertThat(offsetOf(new Locate.Uploaded(false))).isEqualTo(4);
    assertThat(lookup.isDone()).isFalse();
    site.cluster.runForMs(30_100);
    assertThat(lookup.get()).isInstanceOf(LocateOutcome.Rejected.class);
  }

  /** kafka#21049. */
  @Test
  void totalRetentionWorksWithoutTheStore() {
    createOffloaded();
    site.store.block(_ -> true);

    site.configure("t", "retention.ms", "100");

    site.await("the expiry", () -> offsetOf(new Locate.Earliest()) == 4);
    assertThat(errorAt(0)).isEqualTo(WireError.OFFSET_OUT_OF_RANGE);
  }

  @Test
  void recordsExpireIfTheSeriesThatBeganTheRangeWasReplaced() {
    create("k=0", "k=1", "k=2");
    site.point();
    removeChunks();
    site.await("the new upload", () -> localStart(leader) == 2);

    site.configure("t", "retention.bytes", Long.toString(range().estimatedBytes() / 2));
    site.point();

    site.await("the expiry", () -> offsetOf(new Locate.Earliest()) == 2);
    assertThat(values("t", 2)).containsExactly("2");
  }

  @Test
  void totalSizeCountsBothTiers() {
    create("k=0", "k=1");
    offload(1);
    site.produce("t", "k=2", "k=3");
    site.point();
    site.produce("t", "k=4");
    offload(4);
    long recordBytes = range().estimatedBytes() / 4;

    site.configure("t", "retention.bytes", Long.toString(3 * recordBytes));
    site.point();

    site.await("the expiry", () -> offsetOf(new Locate.Earliest()) > 0);
    site.cluster.runForMs(2_000);
    assertThat(values("t", offsetOf(new Locate.Earliest()))).containsExactly("2", "3", "4");
  }

  /** aiven#698. */
  @Test
  void transactionThatIsAbortedInALaterChunkIsSkipped() {
    site.create(InternalTopics.TRANSACTIONS, leader);
    create("k=0");
    Client.Producer producer = site.call(() -> site.client.init("txn"));
    site.produce(Optional.of(producer), "t", "k=aborted");
    site.produce("t", "k=2", "k=3");
    site.point();
    site.call(() -> site.client.end(producer, false));
    site.cluster.runForMs(2_500);
    assertThat(localStart(leader)).as("the uploaded chunks lack the marker").isEqualTo(1);
    assertThat(values("t", 0)).containsExactly("0", "2", "3");
    site.produce("t", "k=5");
    offload(5);

    assertThat(values("t", 0)).containsExactly("0", "2", "3", "5");
  }

  /** redpanda#14402. */
  @Test
  void epochsAndTimestampsAreFoundBelowTheLocalStart() {
    create("k=0", "k=1");
    int first = site.image().partition(id()).orElseThrow().epoch();
    site.electFirstOf("t", follower, leader, site.node(0));
    long secondMs = site.wallMs();
    site.produce("t", "k=2", "k=3", "k=4");
    offload(4);

    assertThat(locate(new Locate.EndOfEpoch(first)))
        .isEqualTo(new LocateOutcome.Found(2, -1, first));
    assertThat(offsetOf(new Locate.AtTime(secondMs, Isolation.READ_COMMITTED))).isEqualTo(2);
    assertThat(offsetOf(new Locate.MaxTimestamp(Isolation.READ_COMMITTED))).isEqualTo(4);
  }

  @Test
  void expiryOfPointsKeepsTheChunksOfEverySeriesAndARestoreCopiesThem() {
    createOffloaded();
    site.produce("t", "k=4");
    site.awaitPoint(site.requestPoint(true, false));
    offload(4);
    site.produce("t", "k=5");
    offload(5);
    for (int i = 0; i < 3; i++) {
      site.cluster.runForMs(ScriptedCluster.RETENTION_MS + 100);
      site.point();
    }

    assertThat(range().spans()).hasSize(2);
    assertThat(values("t", 0)).containsExactly("0", "1", "2", "3", "4", "5");
    site.restore(site.point(), RestoreOptions.of(List.of("t")).as("copy").withoutGroups());
    site.awaitRestore();
    assertThat(values("copy", 0)).isEqualTo(values("t", 0));
  }

  @Test
  void logThatLeavesTheDisksEntirelyKeepsItsSeries() {
    create();
    site.configure("t", "local.retention.ms", "1");
    for (int i = 1; i <= 3; i++) {
      site.produce("t", "k=" + i);
      site.cluster.runForMs(10);
      offload(i);
    }

    assertThat(range().spans()).hasSize(1);
    assertThat(values("t", 0)).containsExactly("1", "2", "3");
  }

  @Test
  void remoteRecordsOfAnEarlierEpochStayInTheHistoryOfTheirSeries() {
    create("k=0", "k=1");
    offload(1);
    site.electFirstOf("t", follower, leader, site.node(0));
    site.produce("t", "k=2", "k=3");
    offload(3);
    site.produce("t", "k=4");
    offload(4);
    site.cluster.runForMs(11_000); // the cache forgets the pieces

    assertThat(values("t", 0)).containsExactly("0", "1", "2", "3", "4");
    ChunkFooter newest =
        ChunkFooter.read(
            site.store.objects().open(site.url()), id(), range().spans().getLast().last());
    assertThat(newest.series().history().start()).isZero();
  }

  /** The footers of such chunks would lack the aborted transactions. */
  @Test
  void recordsThatLeaveTheDiskDuringAFullPointAreNotUploadedAgain() {
    createOffloaded();
    site.configure("t", "local.retention.bytes", "1000000");
    site.produce("t", "k=4", "k=5");
    site.point();
    Set<String> before = Set.copyOf(site.store.objects().objects.keySet());
    site.pause((_, request) -> request instanceof BackupRequest.Upload);
    long requestedMs = site.requestPoint(true, false);
    site.awaitPause();
    site.configure("t", "local.retention.bytes", "1");
    site.await("the local start 5", () -> localStart(leader) == 5);

    site.resume();
    site.awaitPoint(requestedMs);

    assertThat(site.store.objects().open(site.url()).listAll(Keys.ofPartition(id())))
        .filteredOn(it -> before.stream().noneMatch(key -> key.endsWith(it.key())))
        .map(it -> Keys.completeChunk(it).orElseThrow().chunk().from())
        .containsExactly(5L);
  }

  @Test
  void deletedRecordsStayDeletedAndTheirChunksExpire() {
    createOffloaded();
    RemoteRange before = range();
    int epoch = site.image().partition(id()).orElseThrow().epoch();

    site.deleteRecords("t", 2);
    request(before.endAt(3), epoch, Optional.empty());

    assertThat(errorAt(1)).isEqualTo(WireError.OFFSET_OUT_OF_RANGE);
    assertThat(values("t", 2)).containsExactly("2", "3");
    site.deleteRecords("t", -1);
    for (int i = 0; i < 3; i++) {
      site.point();
      site.cluster.runForMs(ScriptedCluster.RETENTION_MS + 100);
    }
    assertThat(removeChunks()).isEmpty();
  }

  @Test
  void rangeChangesOnlyForTheCurrentLeaderAndClaim() {
    createOffloaded();
    RemoteRange before = range();
    int epoch = site.image().partition(id()).orElseThrow().epoch();

    request(before.startAt(1), epoch - 1, Optional.empty());
    assertThat(range()).isEqualTo(before);
    request(before.startAt(1), epoch, Optional.of(new UUID(1, 1)));
    assertThat(range()).isEqualTo(before);
    request(before.startAt(1), epoch, Optional.empty());
    assertThat(range()).isEqualTo(before.startAt(1));
  }

  /** An unclean election by release 0.2.0 can leave such a range behind. */
  @Test
  void rangeThatEndsWithOtherRecordsRemovesNoneFromTheDisks() {
    createOffloaded();
    site.configure("t", "local.retention.bytes", "-2");
    site.produce("t", "k=4");
    RemoteRange.Span last = range().spans().getLast();
    int epoch = site.image().partition(id()).orElseThrow().epoch();
    var other = RemoteRange.Span.of(last.url(), last.last(), 3, 4, 1, 0);

    request(
        range().plus(other, List.of(new RemoteRange.Epoch(epoch + 1, 3))), epoch, Optional.empty());
    site.cluster.runForMs(2_500);

    assertThat(localStart(leader)).isEqualTo(3);
  }

  @Test
  void localRecordsDoNotExpireBeforeNewerRemoteOnes() {
    create();
    for (long ageMs : new long[] {0, 600_000, 600_000}) {
      site.call(() ->
          site.client.produce(
              "t",
              id(),
              Client.add(new BatchBuilder(), "k", Optional.of("v"), site.wallMs() - ageMs),
              Optional.empty()));
    }
    offload(2);

    site.configure("t", "retention.ms", "60000");
    site.cluster.runForMs(1_500);

    assertThat(values("t", 0)).hasSize(3);
    assertThat(offsetOf(new Locate.MaxTimestamp(Isolation.READ_COMMITTED))).isZero();
  }

  @Test
  void contradictorySettingsAreRejected() {
    create();
    site.configure("t", "retention.ms", "1000");
    Map<String, String> before = site.image().topic("t").orElseThrow().configs();

    site.configure("t", "cleanup.policy", "compact");
    site.configure("t", "backup.enable", "false");
    site.configure("t", "local.retention.ms", "1001");
    site.configure("t", "local.retention.ms", "-1");
    site.configure("t", "remote.log.copy.disable", "true");
    site.cluster.runForMs(50);

    assertThat(site.image().topic("t").orElseThrow().configs())
        .containsEntry("retention.ms", "1000")
        .isEqualTo(before);
  }

  @Test
  void disablingRequiresTheDeletionOfTheRemoteRecords() {
    createOffloaded();

    site.configure("t", "remote.storage.enable", "false");
    assertThat(site.image().topic("t").orElseThrow().configs())
        .containsEntry("remote.storage.enable", "true");
    site.configure("t", "remote.log.delete.on.disable", "true");
    site.configure("t", "remote.storage.enable", "false");
    site.cluster.runForMs(50);

    assertThat(offsetOf(new Locate.Earliest())).isEqualTo(3);
  }

  @Test
  void topicThatIsNotCopiedKeepsItsRecordsOnTheDisks() {
    createOffloaded();
    site.configure("t", "local.retention.bytes", "-2");
    site.configure("t", "remote.log.copy.disable", "true");
    site.produce("t", "k=4", "k=5");
    site.point();
    site.cluster.runForMs(2_500);

    assertThat(localStart(leader)).isEqualTo(3);
    assertThat(values("t", 0)).hasSize(6);
  }

  @Test
  void replicaThatJoinsCopiesOnlyTheLocalPart() {
    site.create("t", TIERED, leader);
    site.produce("t", "k=0", "k=1", "k=2", "k=3");
    offload(3);
    site.store.block(Lane.READ::equals);

    site.admin.execute(
        new Command.AlterReassignments(
            List.of(new Command.Reassignment("t", 0, Optional.of(List.of(follower)))), false));
    site.await("the move", () -> site.admin.leader(id()).equals(Optional.of(follower)));

    assertThat(localStart(follower)).isEqualTo(3);
    site.store.block(_ -> false);
    assertThat(values("t", 0)).containsExactly("0", "1", "2", "3");
  }
}
