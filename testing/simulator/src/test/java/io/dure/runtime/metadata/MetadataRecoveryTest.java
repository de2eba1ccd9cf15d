package io.dure.runtime.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.format.ImageSnapshot;
import io.dure.runtime.metadata.MetadataRecovery.Found;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.states.StoredQuorumState;
import io.dure.runtime.storage.PartitionDirectories;
import io.dure.sim.DiskCopy;
import io.dure.sim.Seeds;
import io.dure.sim.SimClient;
import io.dure.sim.SimClient.Pending;
import io.dure.sim.SimCluster;
import io.dure.sim.SimDisk;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests recovery after a majority of the voters is permanently lost at an arbitrary point. The most
 * up-to-date survivor continues, the others follow it, and no partition that retains a majority of
 * its replicas loses data.
 */
class MetadataRecoveryTest {
  private static final UUID RECOVERED = new UUID(7, 7);
  private static final int NODES = 5;
  private static final int BATCH_HEADER_BYTES = 61;
  private static final String SEGMENT = PartitionDirectories.METADATA + "/00000000000000000000.log";

  private final Map<PartitionId, List<String>> acknowledged = new HashMap<>();
  private final List<PartitionId> partitions = new ArrayList<>();

  static LongStream seeds() {
    return LongStream.range(0, Seeds.scaled(40));
  }

  @ParameterizedTest
  @Tag("seeds")
  @MethodSource("seeds")
  void survivorsRecoverAfterLossOfQuorum(long seed) {
    var random = new Random(seed);
    var cluster = new SimCluster(seed, NODES, 1).startAll();
    var client = new SimClient(cluster);
    client.awaitServing();
    runWorkload(cluster, client, random);

    var order = new ArrayList<>(cluster.voters());
    Collections.shuffle(order, random);
    List<NodeId> lost = order.subList(0, 3);
    List<NodeId> left = order.subList(3, NODES);
    order.forEach(random.nextBoolean() ? cluster::kill : cluster::powerOff);
    Map<NodeId, Found> found = new HashMap<>();
    left.forEach(
        node -> found.put(node, MetadataRecovery.inspect(cluster.disk(node), cluster.voters())));
    NodeId best = Collections.max(left, Comparator.comparing(found::get));
    NodeId other = left.get(left.getFirst().equals(best) ? 1 : 0);
    Map<PartitionId, PartitionImage> before = new HashMap<>();
    partitions.forEach(partition ->
        before.put(partition, found.get(best).image().partition(partition).orElseThrow()));
    MetadataRecovery.becomeSoleVoter(cluster.disk(best), best, cluster.voters(), RECOVERED);
    MetadataRecovery.deleteMetadata(cluster.disk(other));
    cluster.withFounders(List.of(best));
    left.forEach(cluster::start);

    client.awaitServing();
    assertThat(client.controller().image().clusterId()).contains(RECOVERED);
    assertThat(client.controller().image().voters())
        .contains(best)
        .doesNotContainAnyElementsOf(lost);
    for (PartitionId partition : partitions) {
      PartitionImage was = before.get(partition);
      // During a reassignment, the previous replica set must also have a quorum.
      if (was.votingSets().stream()
          .allMatch(set ->
              set.replicas().stream().filter(left::contains).count() >= set.commitQuorum())) {
        assertPartitionRecovers(cluster, client, partition);
        assertThat(client.controller().image().partition(partition).orElseThrow().epoch())
            .isGreaterThan(was.epoch() + 999);
      } else {
        assertThat(client.leader(partition)).isEmpty();
      }
    }
    cluster.runUntil(
        "the lost brokers are marked offline",
        15_000,
        () -> lost.stream().noneMatch(client.controller().image()::isLive));
    TopicId topic = client.createTopic("afterwards", 1, 2);
    client.produceUntilCommitted(new PartitionId(topic, 0), "new");
  }

  /** The operator needs this information to choose among the surviving voters. */
  @Test
  void replicaThatLostAcknowledgedRecordsIsReportedIncomplete() {
    var cluster = new SimCluster(1, 3, 1).startAll();
    var client = new SimClient(cluster);
    client.awaitServing();
    client.createTopic("t", 1, 3);
    cluster.runForMs(2_000);
    NodeId node = cluster.voters().getFirst();
    cluster.kill(node);

    Found whole = MetadataRecovery.inspect(cluster.disk(node), cluster.voters());
    assertThat(whole.log().flaw()).isEmpty();
    assertThat(whole.log().end()).isEqualTo(whole.end()).isPositive();

    Disk disk = cluster.disk(node);
    disk.list(PartitionDirectories.METADATA)
        .forEach(file -> disk.delete(PartitionDirectories.METADATA + "/" + file));
    Found damaged = MetadataRecovery.inspect(cluster.disk(node), cluster.voters());
    assertThat(damaged.log().flaw()).isPresent();
    assertThat(damaged.log().end()).isZero();
  }

  /** After an unclean shutdown, a bare majority delays its elections. */
  @Test
  void inspectionKeepsACleanShutdown() {
    var cluster = new SimCluster(1, 3, 1).startAll();
    new SimClient(cluster).awaitServing();
    NodeId node = cluster.voters().getFirst();
    cluster.stop(node);

    MetadataRecovery.inspect(cluster.disk(node), cluster.voters());

    assertThat(StoredQuorumState.read(cluster.disk(node)).stoppedCleanly()).isTrue();
  }

  @Test
  void corruptLogThatASnapshotCoversDoesNotPreventRecovery() {
    var cluster = new SimCluster(1, 3, 1).startAll();
    var client = new SimClient(cluster);
    client.awaitServing();
    client.createTopic("t", 1, 3);
    cluster.runForMs(2_000);
    NodeId node = cluster.voters().getFirst();
    cluster.stop(node);
    SimDisk disk = cluster.disk(node);
    Found whole = MetadataRecovery.inspect(disk, cluster.voters());
    new MetadataSnapshots(disk, PartitionDirectories.METADATA)
        .write(
            new MetadataSnapshots.Stored(whole.end(), whole.epoch()),
            ImageSnapshot.write(whole.image()));
    DiskCopy intact = disk.copyWithUnflushed(); // a stop does not flush its recovery point

    for (int at = 0; at < whole.log().sizeBytes(); at += 7) {
      disk.restore(intact);
      disk.flipBit(SEGMENT, at, 0);
      MetadataRecovery.becomeSoleVoter(disk, node, cluster.voters(), RECOVERED);

      assertThat(MetadataRecovery.inspect(disk, cluster.voters()).image().topic("t"))
          .as("with byte %d corrupt", at)
          .isPresent();
    }
  }

  @Test
  void corruptLogIsRecoveredUpToTheCorruptionOrDiscarded() {
    var cluster = new SimCluster(1, 3, 1).startAll();
    var client = new SimClient(cluster);
    client.awaitServing();
    client.createTopic("early", 1, 3);
    cluster.runForMs(2_000);
    NodeId node = cluster.voters().getFirst();
    cluster.stop(node);
    SimDisk disk = cluster.disk(node);
    Found early = MetadataRecovery.inspect(disk, cluster.voters());
    cluster.start(node);
    client.awaitServing();
    client.createTopic("late", 1, 3);
    cluster.runForMs(2_000);
    cluster.stop(node);
    Found whole = MetadataRecovery.inspect(disk, cluster.voters());
    DiskCopy intact = disk.copyWithUnflushed(); // a stop does not flush its recovery point

    for (int at = 0; at < whole.log().sizeBytes(); at += 7) {
      disk.restore(intact);
      disk.flipBit(SEGMENT, at, 0);
      DiskCopy corrupt = disk.copy();
      Found found = MetadataRecovery.inspect(disk, cluster.voters());
      MetadataRecovery.becomeSoleVoter(disk, node, cluster.voters(), RECOVERED);
      Found recovered = MetadataRecovery.inspect(disk, cluster.voters());
      disk.restore(corrupt);
      MetadataRecovery.deleteMetadata(disk);

      assertThat(found.log().flaw()).as("with byte %d corrupt", at).isPresent();
      assertThat(found).isLessThan(whole);
      assertThat(recovered.log().flaw()).isEmpty();
      assertThat(recovered.image().topics()).hasSameSizeAs(found.image().topics());
      assertThat(MetadataRecovery.inspect(disk, cluster.voters()).end()).isZero();
      // A read also verifies the header of the next batch.
      if (at >= early.log().sizeBytes() + BATCH_HEADER_BYTES) {
        assertThat(found.end()).as("with byte %d corrupt", at).isGreaterThanOrEqualTo(early.end());
        assertThat(recovered.image().topic("early")).isPresent();
      }
    }
  }

  @Test
  void logWithoutItsSnapshotIsReportedAsUnusable() {
    var cluster = new SimCluster(1, 3, 1).startAll();
    new SimClient(cluster).awaitServing();
    NodeId node = cluster.voters().getFirst();
    cluster.stop(node);
    SimDisk disk = cluster.disk(node);
    MetadataRecovery.becomeSoleVoter(disk, node, cluster.voters(), RECOVERED);
    var snapshots = new MetadataSnapshots(disk, PartitionDirectories.METADATA);
    snapshots.list().forEach(snapshots::delete);

    Found found = MetadataRecovery.inspect(disk, cluster.voters());

    assertThat(found.end()).isZero();
    assertThat(found.log().flaw().orElseThrow()).contains("snapshot", "missing or corrupt");
  }

  /** Covers the failure of each write or flush, followed by a power loss. */
  @Test
  void stepInterruptedByDiskFailureReportsErrorAndCanBeRetried() {
    var cluster = new SimCluster(1, 3, 1).startAll();
    var client = new SimClient(cluster);
    client.awaitServing();
    client.createTopic("t", 1, 3);
    cluster.runForMs(2_000);
    cluster.voters().forEach(cluster::kill);
    NodeId alone = cluster.voters().getFirst();
    NodeId follower = cluster.voters().getLast();

    failAtEach(
        cluster.disk(alone),
        () ->
            MetadataRecovery.becomeSoleVoter(
                cluster.disk(alone), alone, cluster.voters(), RECOVERED));
    failAtEach(
        cluster.disk(follower), () -> MetadataRecovery.deleteMetadata(cluster.disk(follower)));

    cluster.withFounders(List.of(alone));
    List.of(alone, follower).forEach(cluster::start);
    client.awaitServing();
    assertThat(client.controller().image().topic("t")).isPresent();
  }

  private static void failAtEach(SimDisk disk, Runnable step) {
    for (int flushes = 0; ; flushes++) {
      disk.failFlushAfter(flushes);
      try {
        step.run();
        disk.failFlushAfter(-1);
        disk.crash();
        assertThat(flushes).isPositive();
        return;
      } catch (DiskException e) {
        assertThat(e).hasMessageContaining("simulated");
        disk.crash();
      }
    }
  }

  private void assertPartitionRecovers(
      SimCluster cluster, SimClient client, PartitionId partition) {
    cluster.runUntil(
        "a leader for " + partition, 8_000, () -> client.leader(partition).isPresent());
    client.produceUntilCommitted(partition, "afterwards");
    NodeId leader = client.leader(partition).orElseThrow();
    assertThat(client.values(leader, partition))
        .containsAll(acknowledged.getOrDefault(partition, List.of()))
        .endsWith("afterwards");
  }

  /** Creates topics and writes to them while nodes crash and restart. */
  private void runWorkload(SimCluster cluster, SimClient client, Random random) {
    for (int i = 0; i < 3; i++) {
      TopicId topic = client.createTopic("t" + i, 3, 3);
      for (int index = 0; index < 3; index++) {
        partitions.add(new PartitionId(topic, index));
      }
    }
    Optional<NodeId> offline = Optional.empty();
    int actions = 5 + random.nextInt(30);
    for (int i = 0; i < actions; i++) {
      if (random.nextInt(4) == 0) {
        if (offline.isPresent()) {
          cluster.start(offline.get());
          offline = Optional.empty();
        } else {
          offline = Optional.of(cluster.voters().get(random.nextInt(NODES)));
          cluster.kill(offline.get());
        }
      }
      write(cluster, client, partitions.get(random.nextInt(partitions.size())), "v" + i);
      cluster.runForMs(random.nextInt(400));
    }
    offline.ifPresent(cluster::start);
    cluster.runForMs(random.nextInt(50));
  }

  private void write(SimCluster cluster, SimClient client, PartitionId partition, String value) {
    Optional<NodeId> leader = client.leader(partition);
    if (leader.isPresent()) {
      Pending<AppendOutcome> response = client.send(leader.get(), partition, value);
      cluster.runForMs(50);
      if (response.isDone() && response.get() instanceof AppendOutcome.Committed) {
        acknowledged.computeIfAbsent(partition, _ -> new ArrayList<>()).add(value);
      }
    }
  }
}
