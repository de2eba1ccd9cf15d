package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.config.StorageKeys;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.peer.PeerMessage;
import io.dure.runtime.settings.NodeSettings;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.sim.SimDisk;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * Tests which writes are rejected while a node's disk is nearly full, and that the node recovers
 * automatically.
 */
class NearlyFullDiskTest {
  private static final long RESERVE = 200_000;

  private final SimCluster cluster =
      new SimCluster(11, 3, 1)
          .withTuning(settings ->
              Modified.of(settings)
                  .with(StorageKeys.DISK_RESERVE_BYTES, RESERVE)
                  .with(NodeSettings::started, "log.segment.bytes", "20000")
                  .get())
          .startAll();
  private final SimClient client = new SimClient(cluster);
  private final List<String> committed = new ArrayList<>();

  private PartitionId topic(String name) {
    client.awaitServing();
    return new PartitionId(client.createTopic(name, 1, 3), 0);
  }

  private void commit(PartitionId partition, String value) {
    client.produceUntilCommitted(partition, value);
    committed.add(value);
  }

  /** Leaves {@code bytes} of free space on a node's disk, and waits for the node to detect it. */
  private void limitFreeSpace(NodeId node, long bytes) {
    SimDisk disk = cluster.disk(node);
    disk.capacity(disk.usedBytes() + bytes);
    cluster.runForMs(500);
  }

  private void freeDiskSpace(NodeId node) {
    cluster.disk(node).capacity(Long.MAX_VALUE);
    cluster.runForMs(500);
  }

  private List<NodeId> followers(NodeId leader) {
    return cluster.voters().stream().filter(node -> !node.equals(leader)).toList();
  }

  private static void assertRejected(AppendOutcome outcome) {
    assertThat(outcome)
        .isInstanceOfSatisfying(
            AppendOutcome.Rejected.class,
            rejected -> {
              assertThat(rejected.error()).isEqualTo(WireError.KAFKA_STORAGE_ERROR);
              assertThat(rejected.reason()).contains("low on disk space");
            });
  }

  @Test
  void onlyReplicaLowOnDiskRejectsWritesAndServesReadsUntilSpaceIsFreed() {
    client.awaitServing();
    var partition = new PartitionId(client.createTopic("t", 1, 1), 0);
    commit(partition, "before");
    NodeId leader = client.leader(partition).orElseThrow();

    limitFreeSpace(leader, RESERVE - 50_000);
    assertRejected(client.produce(leader, partition, "refused"));
    assertThat(client.values(leader, partition)).containsExactly("before");

    freeDiskSpace(leader);
    assertThat(client.produce(leader, partition, "after"))
        .isInstanceOf(AppendOutcome.Committed.class);
    assertThat(client.values(leader, partition)).containsExactly("before", "after");
  }

  @Test
  void followerLowOnDiskDoesNotBlockCommitsAndCatchesUp() {
    PartitionId partition = topic("t");
    commit(partition, "before");
    NodeId leader = client.leader(partition).orElseThrow();
    NodeId full = followers(leader).getFirst();
    NodeId other = followers(leader).getLast();

    limitFreeSpace(full, RESERVE / 4);
    for (int i = 0; i < 50; i++) {
      commit(partition, "v" + i);
    }
    assertThat(cluster.disk(full).usableBytes())
        .as("nothing was written to the full disk")
        .isPositive();

    freeDiskSpace(full);
    cluster.runForMs(3_000);
    cluster.kill(other);
    commit(partition, "with the one that was full");
    assertThat(client.values(client.leader(partition).orElseThrow(), partition))
        .containsExactlyElementsOf(committed);
  }

  /**
   * A peer that connects at that moment sees the disk as low and must be notified when it recovers.
   */
  @Test
  void brieflyLowDiskDoesNotBlockWrites() {
    PartitionId partition = topic("t");
    commit(partition, "before");
    NodeId leader = client.leader(partition).orElseThrow();
    NodeId needed = followers(leader).getFirst();
    cluster.kill(followers(leader).getLast());
    SimDisk disk = cluster.disk(needed);

    for (int moment = 0; moment < 20; moment++) {
      cluster.runForMs(500 + 13 * moment);
      disk.capacity(disk.usedBytes() + RESERVE / 2);
      // The write is large enough to make the broker check its free space immediately.
      commit(partition, "x".repeat((int) RESERVE / 12));
      cluster.node(needed).peerConnected(leader);
      cluster.runForMs(5);
      disk.capacity(Long.MAX_VALUE);
      cluster.runForMs(500);
      assertThat(client.produce(leader, partition, "after"))
          .as("round %d", moment)
          .isInstanceOf(AppendOutcome.Committed.class);
    }
  }

  /** A follower that acknowledges continuously has no other reason to send a heartbeat. */
  @Test
  void staleLowDiskHeartbeatIsCorrected() {
    PartitionId busy = topic("busy");
    NodeId leader = client.leader(busy).orElseThrow();
    NodeId needed = followers(leader).getFirst();
    cluster.kill(followers(leader).getLast());
    commit(busy, "before");
    cluster.runForMs(2_000);
    UUID process = cluster.node(needed).directoryHistory().processes().getLast();
    Runnable exchangeMessages =
        () -> {
          cluster
              .node(leader)
              .peerConnected(needed); // sends a Begin, to which the follower responds
          cluster.runForMs(50);
        };
    exchangeMessages.run();

    cluster
        .node(leader)
        .onPeerMessage(needed, new PeerMessage.Heartbeat(process, true, Optional.empty(), false));
    assertRejected(client.produce(leader, busy, "refused"));
    for (int i = 0; i < 110; i++) {
      exchangeMessages.run();
    }

    assertThat(client.produce(leader, busy, "after")).isInstanceOf(AppendOutcome.Committed.class);
  }

  @Test
  void leaderRejectsWritesWhenMajorityIsLowOnDisk() {
    PartitionId partition = topic("t");
    commit(partition, "before");
    NodeId leader = client.leader(partition).orElseThrow();

    followers(leader).forEach(node -> limitFreeSpace(node, RESERVE / 4));
    assertRejected(client.produce(leader, partition, "refused"));

    followers(leader).forEach(this::freeDiskSpace);
    commit(partition, "after");
    assertThat(client.values(leader, partition)).containsExactly("before", "after");
  }

  @Test
  void coordinatorWritesMayUseDiskReserve() {
    PartitionId partition = topic("__consumer_offsets");
    commit(partition, "before");

    cluster.voters().forEach(node -> limitFreeSpace(node, RESERVE / 4));

    assertThat(client.produce(client.awaitLeader(partition), partition, "in the reserve"))
        .isInstanceOf(AppendOutcome.Committed.class);
  }

  @Test
  void userTopicWithInternalPrefixCannotUseDiskReserve() {
    PartitionId partition = topic("__mine");
    commit(partition, "before");
    NodeId leader = client.leader(partition).orElseThrow();

    limitFreeSpace(leader, RESERVE - 50_000);

    assertRejected(client.produce(leader, partition, "refused"));
  }

  @Test
  void completelyFullDiskLosesNoAcknowledgedRecord() {
    PartitionId partition = topic("t");
    commit(partition, "before");
    NodeId leader = client.leader(partition).orElseThrow();

    // Another process fills the disk between two checks.
    SimDisk disk = cluster.disk(leader);
    cluster.sim(leader).afterEachTurn(() -> {});
    disk.capacity(disk.usedBytes());
    client.send(leader, partition, "no room for this".repeat(5_000));
    cluster.runUntil("the node stops", 2_000, () -> cluster.sim(leader).isDead());
    commit(partition, "by the others");

    freeDiskSpace(leader);
    disk.crashProcess();
    cluster.start(leader);
    cluster.runForMs(5_000);
    commit(partition, "by all");
    assertThat(client.values(client.leader(partition).orElseThrow(), partition))
        .containsExactlyElementsOf(committed);
  }
}
