package io.dure.controller.election;

import static io.dure.controller.TestCluster.node;
import static io.dure.controller.TestCluster.nodes;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.controller.TestCluster;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.api.ControllerEffect;
import io.dure.controller.api.ControllerEvent;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.PartitionImage;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code leader.racks} with brokers 1 and 2 in rack a, 3 and 4 in b, and 5 in c. */
class LeaderRacksTest {
  private final TestCluster cluster = TestCluster.of(0);
  private final SimulatedReplicas replicas = new SimulatedReplicas(cluster);

  LeaderRacksTest() {
    List<String> racks = List.of("a", "a", "b", "b", "c");
    for (int id = 1; id <= racks.size(); id++) {
      cluster.register(id, racks.get(id - 1));
    }
  }

  private void prefer(String racks) {
    assertThat(cluster.setForAllBrokers("leader.racks", racks).error()).isEqualTo(WireError.NONE);
  }

  private List<Long> leaderCounts() {
    return IntStream.rangeClosed(1, 5).mapToObj(id -> replicas.leaders("t", id)).toList();
  }

  /** Creates one partition with a manual assignment, which the balancer does not reorder. */
  private PartitionId assign(Integer... brokers) {
    cluster.create(
        new Command.NewTopic(
            cluster.freshId(),
            "t",
            -1,
            -1,
            List.of(new Command.Assignment(0, nodes(brokers))),
            Map.of()));
    return partition().id();
  }

  private PartitionImage partition() {
    return cluster.partition("t", 0);
  }

  private List<NodeId> appointedSince(int offset) {
    return cluster.log.stream()
        .skip(offset)
        .filter(MetadataRecord.LeaderAppointed.class::isInstance)
        .map(record -> ((MetadataRecord.LeaderAppointed) record).leader())
        .toList();
  }

  @Test
  void newPartitionsAreLedEvenlyInFirstRack() {
    prefer("b,a");
    cluster.create("t", 12, 3);

    assertThat(leaderCounts()).containsExactly(0L, 0L, 6L, 6L, 0L);
    assertThat(cluster.topic("t").partitions())
        .allMatch(it -> it.leader().equals(Optional.of(it.firstReplica())))
        .allMatch(it -> it.hasMember(node(5)));
  }

  @Test
  void newPartitionsAreLedInSecondRackWhileFirstIsOffline() {
    prefer("b,a");
    cluster.disconnect(3);
    cluster.disconnect(4);
    cluster.create("t", 12, 1);

    assertThat(leaderCounts()).containsExactly(6L, 6L, 0L, 0L, 0L);
  }

  @Test
  void firstLeaderOfManualAssignmentIsInFirstRack() {
    prefer("a,b");
    assign(5, 3, 1);

    assertThat(partition().leader()).contains(node(1));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void leadersFollowChangeOfSetting(boolean balancerEnabled) {
    cluster.setForAllBrokers("balance.enable", "" + balancerEnabled);
    cluster.create("t", 12, 3);
    prefer("a,b");
    replicas.run(20_000, 1, 2, 3, 4, 5);
    assertThat(leaderCounts()).containsExactly(6L, 6L, 0L, 0L, 0L);

    prefer("b,a");
    replicas.run(20_000, 1, 2, 3, 4, 5);
    assertThat(leaderCounts()).containsExactly(0L, 0L, 6L, 6L, 0L);

    int settled = cluster.log.size();
    replicas.run(20_000, 1, 2, 3, 4, 5);
    assertThat(cluster.log).hasSize(settled);
  }

  @Test
  void leadersSpreadAgainWhenSettingIsCleared() {
    prefer("a,b");
    cluster.create("t", 10, 3);
    prefer("");
    replicas.run(20_000, 1, 2, 3, 4, 5);

    assertThat(leaderCounts()).containsOnly(2L);
  }

  @Test
  void unlistedRackNeverLeadsWhileFirstRackFailsAndReturns() {
    prefer("b,a");
    cluster.create("t", 12, 3);
    cluster.disconnect(3);
    cluster.disconnect(4);
    replicas.run(20_000, 1, 2, 5);
    assertThat(leaderCounts()).containsExactly(6L, 6L, 0L, 0L, 0L);

    cluster.register(3);
    replicas.run(10_000, 1, 2, 3, 5);
    assertThat(replicas.leaders("t", 3)).isEqualTo(6);
    cluster.register(4);
    replicas.run(10_000, 1, 2, 3, 4, 5);
    assertThat(leaderCounts()).containsExactly(0L, 0L, 6L, 6L, 0L);
    assertThat(appointedSince(0)).doesNotContain(node(5));
  }

  @Test
  void unlistedRackLeadsBrieflyIfItAloneMayHaveAllCommittedRecords() {
    prefer("b,a");
    PartitionId id = assign(3, 5, 1);
    cluster.disconnect(3);
    cluster.respondToFence(1, id, 1, 0, 9);
    cluster.respondToFence(5, id, 1, 0, 10);
    assertThat(partition().leader()).contains(node(5));

    replicas.run(4_000, 1, 2, 4, 5);
    assertThat(partition().leader()).contains(node(1));
  }

  @Test
  void leaderLeavesUnlistedRackWhilePreferredLeaderCatchesUp() {
    PartitionId id = assign(5, 3, 1);
    cluster.reportInSync("t", 0, 5, 3);
    prefer("a,b");
    cluster.advanceTime(4_000, 1, 2, 3, 4, 5);
    assertThat(cluster.fenceSentTo(5, id)).contains(1);
    cluster.respondToFence(5, id, 1, 0, 10);
    cluster.respondToFence(3, id, 1, 0, 10);

    assertThat(partition().leader()).contains(node(3));
  }

  @Test
  void outdatedInterimPlanDoesNotMoveLeaderToWorseRack() {
    cluster.setForAllBrokers("balance.enable", "false");
    assign(3, 5, 1);
    prefer("b,c");
    cluster.disconnect(3);
    PartitionId id = partition().id();
    cluster.respondToFence(1, id, 1, 0, 10);
    cluster.respondToFence(5, id, 1, 0, 9);
    cluster.reportInSync("t", 0, 1, 5);
    cluster.advanceTime(1_000, 1, 2, 4, 5);
    List<ControllerEffect.Compute> neverCompleted = new ArrayList<>();
    cluster.planner = neverCompleted::add;
    prefer("b,a");
    replicas.run(10_000, 1, 2, 4, 5);

    assertThat(partition().leader()).contains(node(1));
  }

  @Test
  void stoppingBrokerHandsOverToNextListedRack() {
    prefer("a,b");
    assign(1, 5, 3);
    cluster.step(new ControllerEvent.ShutdownRequested(node(1), cluster.incarnation(1)));
    replicas.run(100, 1, 2, 3, 4, 5);

    assertThat(partition().leader()).contains(node(3));
  }

  @Test
  void listedRackReplacesLeaderInUnlistedRackIfPreferredLeaderLacksRecords() {
    PartitionId id = assign(5, 3, 1);
    prefer("a,b");
    cluster.execute(new Command.ElectLeaders(false, Optional.empty()));
    cluster.respondToFence(1, id, 1, 0, 9);
    cluster.respondToFence(3, id, 1, 0, 10);
    cluster.respondToFence(5, id, 1, 0, 10);

    assertThat(partition().leader()).contains(node(3));
  }

  @Test
  void successorIsFencedAfterLeader() {
    PartitionId id = assign(3, 5, 1);
    prefer("a,b");
    electPreferred();
    cluster.respondToFence(5, id, 1, 0, 10);
    assertThat(cluster.fenceSentTo(1, id)).isEmpty();

    cluster.respondToFence(3, id, 1, 0, 10);
    assertThat(cluster.fenceSentTo(1, id)).contains(1);
  }

  @Test
  void successorIsElectedIfLeaderDoesNotRespond() {
    PartitionId id = assign(3, 5, 1);
    prefer("a,b");
    electPreferred();
    cluster.respondToFence(5, id, 1, 0, 10);
    cluster.advanceTime(4_100, 1, 2, 3, 4, 5);
    assertThat(cluster.fenceSentTo(1, id)).contains(1);

    cluster.respondToFence(1, id, 1, 0, 10);
    cluster.advanceTime(300, 1, 2, 3, 4, 5);
    assertThat(partition().leader()).contains(node(1));
  }

  @Test
  void requestedElectionElectsReplicaInFirstRack() {
    assign(5, 3, 2, 1);
    prefer("a,b");
    assertThat(electPreferred()).isEqualTo(WireError.NONE);
    replicas.run(100, 1, 2, 3, 4, 5);

    assertThat(partition().leader()).contains(node(2));
    assertThat(electPreferred()).isEqualTo(WireError.ELECTION_NOT_NEEDED);
  }

  private WireError electPreferred() {
    var command =
        new Command.ElectLeaders(false, Optional.of(List.of(new Command.PartitionRef("t", 0))));
    return ((CommandResult.PartitionsDecided) cluster.execute(command))
        .partitions()
        .getFirst()
        .result()
        .error();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "a,x|leader.racks contains rack 'x', but no registered broker has this broker.rack; the racks are a, b, c",
        "a,,b|leader.racks contains rack '', but",
        "a,b,a|leader.racks contains a rack more than once"
      })
  void invalidListIsRejected(String racks, String message) {
    assertThat(cluster.setForAllBrokers("leader.racks", racks).message().orElseThrow())
        .startsWith(message);
    assertThat(cluster.image.configs().leaderRacks().names()).isEmpty();
  }

  @Test
  void rackWithoutBrokersDoesNotPreventOtherChanges() {
    prefer("c,a");
    cluster.disconnect(5);
    cluster.register(5, "d");

    assertThat(cluster.setForAllBrokers("brokers.drained", "2").error()).isEqualTo(WireError.NONE);
  }
}
