package io.dure.runtime.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.runtime.storage.PartitionDirectories;
import io.dure.runtime.storage.StrayDirectories;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.sim.SimDisk;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a single broker in whose metadata log the record of the third of ten topics changes. */
class SoleVoterCorruptionTest {
  private static final NodeId NODE = NodeId.of(1);
  private static final String SEGMENT = PartitionDirectories.METADATA + "/00000000000000000000.log";

  private final SimCluster cluster = new SimCluster(1, 1, 1).startAll();
  private final SimClient client = new SimClient(cluster);
  private final SimDisk disk = cluster.disk(NODE);

  SoleVoterCorruptionTest() {
    client.awaitServing();
    for (int i = 0; i < 10; i++) {
      client.produceUntilCommitted(new PartitionId(client.createTopic("topic" + i, 1, 1), 0), "a");
    }
  }

  @Test
  void brokerThatStoppedCleanlyStartsWithAllTopics() {
    cluster.stop(NODE);
    corruptThirdTopic();

    cluster.start(NODE);
    cluster.runForMs(30_000);

    assertThat(cluster.sim(NODE).fatal()).isEmpty();
    assertAllTopicsAreServed();
  }

  @Test
  void recoveryAfterACrashFindsAllTopics() {
    cluster.runForMs(1_500);
    cluster.powerOff(NODE);
    corruptThirdTopic();

    recover();

    assertAllTopicsAreServed();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void logReplacesACorruptSnapshot(boolean hasEarlierOne) {
    if (hasEarlierOne) {
      cluster.runForMs(1_500);
    }
    cluster.stop(NODE);
    disk.flipBit(snapshots().getLast(), 40, 0);

    cluster.start(NODE);

    assertAllTopicsAreServed();
  }

  @Test
  void directoriesOfTopicsThatARecoveryHasLostAreNeverDeleted() {
    cluster.stop(NODE);
    disk.crash();
    snapshots().forEach(disk::lose);
    corruptThirdTopic();

    recover();
    client.awaitServing();
    cluster.runForMs(1_000);
    StrayDirectories.expire(disk, Long.MAX_VALUE, true);

    assertThat(cluster.node(NODE).image().topic("topic2")).isEmpty();
    assertThat(disk.list("")).filteredOn(StrayDirectories::isKept).hasSize(8);
    assertThat(StrayDirectories.followsRecovery(disk)).isFalse();
  }

  private List<String> snapshots() {
    return disk.files().stream().filter(it -> it.endsWith(".checkpoint")).sorted().toList();
  }

  private void corruptThirdTopic() {
    String log = new String(disk.contents(SEGMENT), StandardCharsets.ISO_8859_1);
    disk.flipBit(SEGMENT, log.indexOf("topic2"), 0);
  }

  private void recover() {
    StrayDirectories.beginRecovery(disk, 0);
    MetadataRecovery.becomeSoleVoter(disk, NODE, cluster.voters(), new UUID(7, 7));
    cluster.start(NODE);
  }

  private void assertAllTopicsAreServed() {
    client.awaitServing();
    for (int i = 0; i < 10; i++) {
      var id = new PartitionId(cluster.node(NODE).image().topic("topic" + i).orElseThrow().id(), 0);
      assertThat(client.values(client.awaitLeader(id), id)).containsExactly("a");
    }
  }
}
