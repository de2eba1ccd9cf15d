package io.dure.sim.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.controller.api.Command;
import io.dure.metadata.backup.RemoteRange;
import io.dure.model.RestoreOptions;
import io.dure.replication.ReplicaMessage;
import io.dure.runtime.metadata.MetadataRecovery;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.Locate;
import io.dure.runtime.partition.api.Partitions.LocateOutcome;
import io.dure.runtime.peer.PeerMessage;
import io.dure.sim.DiskCopy;
import io.dure.sim.SimClient;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Leaders whose log lacks the records of the remote range. The controller has no replica. */
class ResumedLogTest extends TierScenario {
  private static final Command ELECT_UNCLEANLY =
      new Command.ElectLeaders(true, Optional.of(List.of(new Command.PartitionRef("t", 0))));

  private final NodeId third = site.node(3);

  ResumedLogTest() {
    super(5);
  }

  private void electUncleanly(NodeId node) {
    site.await(
        "an unclean election",
        () -> {
          site.admin.execute(ELECT_UNCLEANLY);
          site.cluster.runForMs(200);
          return site.admin.leader(id()).equals(Optional.of(node));
        });
  }

  /** Leaves offsets 0 to 4 in the range and 5 on the disks. The third replica ends at 3. */
  private void offloadWithoutThird() {
    site.create("t", TIERED, leader, follower, third);
    site.produce("t", "k=0", "k=1", "k=2");
    offload(2);
    site.cluster.stop(third);
    site.produce("t", "k=3", "k=4", "k=lost");
    offload(5);
  }

  private static boolean isOf(PartitionId partition, PeerMessage message) {
    return message instanceof PeerMessage.Replication it && it.partition().equals(partition);
  }

  /** Asserts that the next record follows these, also after it has left the disks. */
  private void assertContinuesAfter(String... remote) {
    assertThat(values("t", 0)).containsExactly(remote);
    assertThat(site.admin.produceUntilCommitted(id(), "new")).isEqualTo(remote.length);
    site.produce("t", "k=newer");
    offload(remote.length + 1);

    assertThat(values("t", 0))
        .startsWith(remote)
        .hasSize(remote.length + 2)
        .endsWith("new", "newer");
  }

  @Test
  void onlyReplicaWithAnEmptyDiskResumesAndIsRestoredWithAllRecords() {
    site.create("t", TIERED, leader);
    site.produce("t", "k=0", "k=1", "k=2", "k=lost");
    offload(3);

    site.cluster.kill(leader);
    site.cluster.disk(leader).replace();
    site.cluster.start(leader);
    electUncleanly(leader);

    assertThat(ScriptedCluster.valuesIn(site.point(), "t")).doesNotContain("lost");
    assertContinuesAfter("0", "1", "2");
    for (int i = 0; i < 2; i++) {
      site.cluster.runForMs(ScriptedCluster.RETENTION_MS + 100);
      site.point();
    }
    site.restore(site.point(), RestoreOptions.of(List.of("t")).as("copy").withoutGroups());
    site.awaitRestore();
    assertThat(values("copy", 0)).containsExactly("0", "1", "2", "new", "newer");
  }

  @Test
  void onlyReplicaWithAnOlderCopyOfItsDiskResumes() {
    site.create("t", TIERED, leader);
    site.produce("t", "k=0");
    site.cluster.stop(leader);
    DiskCopy older = site.cluster.disk(leader).copy();
    site.cluster.start(leader);
    site.produce("t", "k=1", "k=2", "k=lost");
    offload(3);

    site.cluster.stop(leader);
    site.cluster.disk(leader).restore(older);
    site.cluster.start(leader);
    electUncleanly(leader);

    assertContinuesAfter("0", "1", "2");
  }

  @Test
  void staleReplicaResumesAndConsumersLearnWhereTheLostEpochHasEnded() {
    offloadWithoutThird();
    int lost = epoch();

    site.cluster.kill(leader);
    site.cluster.kill(follower);
    site.cluster.start(third);
    electUncleanly(third);

    var end = new LocateOutcome.Found(5, -1, lost);
    assertThat(locate(new Locate.EndOfEpoch(lost))).isEqualTo(end);
    assertContinuesAfter("0", "1", "2", "3", "4");
    assertThat(locate(new Locate.EndOfEpoch(lost))).isEqualTo(end);
  }

  @Test
  void lostReplicasReturnAndCopyTheResumedLog() {
    offloadWithoutThird();
    site.cluster.kill(leader);
    site.cluster.kill(follower);
    site.cluster.start(third);
    electUncleanly(third);
    site.produce("t", "k=new");

    site.cluster.start(leader);
    site.cluster.start(follower);
    var all = new Command.Reassignment("t", 0, Optional.of(List.of(leader, follower, third)));
    site.admin.execute(new Command.AlterReassignments(List.of(all), false));
    site.await("the copies", () -> site.image().partition(id()).orElseThrow().inSync().size() == 3);
    site.cluster.runForMs(2_000);
    site.cluster.kill(third);

    assertThat(values("t", 0)).containsExactly("0", "1", "2", "3", "4", "new");
  }

  @Test
  void resumedLogSurvivesAPowerFailure() {
    offloadWithoutThird();
    site.cluster.kill(leader);
    site.cluster.kill(follower);
    site.cluster.start(third);
    electUncleanly(third);

    site.cluster.powerOff(third);
    site.cluster.start(third);

    assertContinuesAfter("0", "1", "2", "3", "4");
  }

  /**
   * The leader misses an election, so its appends still wait when it is elected again. They extend
   * beyond the end of the range.
   */
  @Test
  void deposedLeaderDiscardsAndRejectsItsUncommittedRecords() {
    site.create("t", TIERED, leader, follower, third);
    site.produce("t", "k=0");
    PartitionId id = id();
    int first = epoch();
    Predicate<PeerMessage> isOfFirstEpoch =
        it -> isOf(id, it) && ((PeerMessage.Replication) it).message().epoch() == first;
    Predicate<PeerMessage> isReplication =
        it ->
            it instanceof PeerMessage.Replication each
                && (isOf(id, it) || each.message() instanceof ReplicaMessage.Append);
    site.cluster.dropMessages(isOfFirstEpoch);
    site.cluster.dropMessages(leader, isReplication.or(PeerMessage.Fence.class::isInstance));
    List<SimClient.Pending<AppendOutcome>> outcomes =
        Stream.generate(() -> site.admin.send(leader, id, SimClient.batch("lost"), 600_000))
            .limit(4)
            .toList();
    site.electFirstOf("t", follower, leader, third);
    site.produce("t", "k=1", "k=2", "k=lost");
    offload(3);

    for (NodeId node : List.of(third, follower)) {
      site.cluster.kill(node);
      site.cluster.disk(node).replace();
      site.cluster.start(node);
      site.cluster.dropMessages(node, it -> isOf(id, it));
      site.cluster.runForMs(2_000);
    }
    assertThat(outcomes).noneMatch(SimClient.Pending::isDone);
    site.cluster.dropMessages(leader, isReplication);
    assertThat(site.image().isLive(leader)).isTrue();
    site.await("the fence", () -> !site.admin.state(id).contains("Leading"));
    site.cluster.runForMs(20);
    site.admin.execute(ELECT_UNCLEANLY);
    assertThat(site.image().partition(id).orElseThrow().leader()).contains(leader);
    site.cluster.dropMessages(_ -> false);
    site.admin.controller().peerConnected(leader);

    site.await("the responses", () -> outcomes.stream().allMatch(SimClient.Pending::isDone));
    assertThat(outcomes).allMatch(it -> it.get() instanceof AppendOutcome.Rejected);
    assertContinuesAfter("0", "1", "2");
  }

  @Test
  void rangeThatTheLostLeaderRequestsAfterTheElectionIsRejected() {
    offloadWithoutThird();
    int lost = epoch();
    RemoteRange.Span last = range().spans().getLast();
    RemoteRange longer =
        range().plus(RemoteRange.Span.of(last.url(), last.last(), 5, 6, 1, 0), List.of());
    site.cluster.kill(leader);
    site.cluster.kill(follower);
    site.cluster.start(third);
    electUncleanly(third);

    request(longer, lost, Optional.empty());

    assertContinuesAfter("0", "1", "2", "3", "4");
  }

  @Test
  void survivorOfTheMetadataQuorumResumes() {
    offloadWithoutThird();
    NodeId survivor = site.node(4);
    site.cluster.alive().forEach(it -> site.cluster.kill(it.id()));

    MetadataRecovery.becomeSoleVoter(
        site.cluster.disk(survivor), survivor, site.cluster.voters(), new UUID(7, 7));
    MetadataRecovery.deleteMetadata(site.cluster.disk(third));
    site.cluster.withFounders(List.of(survivor));
    site.cluster.start(survivor);
    site.cluster.start(third);
    site.admin.awaitServing();
    electUncleanly(third);

    assertThat(site.admin.produceUntilCommitted(id(), "new")).isEqualTo(5);
    assertThat(values("t", 0)).containsExactly("0", "1", "2", "3", "4", "new");
  }

  /** A range begins without records or epochs, at a local start that a replica may have missed. */
  @Test
  void emptyRangeAboveTheLocalStartKeepsTheRecordsAfterIt() {
    createOffloaded();
    site.configure("t", "local.retention.bytes", "-2");
    site.produce("t", "k=4", "k=5");
    RemoteRange.Span last = range().spans().getLast();
    var empty = RemoteRange.Span.of(last.url(), last.last(), 4, 4, 0, -1);
    var begun = new RemoteRange(range().version() + 1, List.of(empty), List.of());
    request(begun, epoch(), Optional.empty());

    site.electFirstOf("t", follower, leader, site.node(0));

    site.await("the local start", () -> localStart(follower) == 4);
    assertThat(values("t", 4)).containsExactly("4", "5");
  }
}
