package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.Locate;
import io.dure.runtime.partition.api.Partitions.LocateOutcome;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.partition.api.Partitions.ReadRequest;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Readers that are served by a follower because it is nearer to them than the leader (KIP-392). */
class ReadingNearbyTest {
  private final SimCluster cluster = new SimCluster(2, 3, 1);
  private final SimClient client = new SimClient(cluster);
  private PartitionId partition = PartitionId.METADATA;
  private NodeId leader = new NodeId(1);
  private NodeId follower = new NodeId(1);

  @BeforeEach
  void twoRecordsOnThreeReplicas() {
    cluster.voters().forEach(cluster::start);
    client.awaitServing();
    partition = new PartitionId(client.createTopic("t", 1, 3), 0);
    client.produceUntilCommitted(partition, "a");
    client.produceUntilCommitted(partition, "b");
    leader = client.leader(partition).orElseThrow();
    follower =
        cluster.voters().stream().filter(node -> !node.equals(leader)).findFirst().orElseThrow();
    cluster.runUntil(
        "all keep up, and know it", 10_000, () -> cluster.voters().stream().allMatch(this::knows));
  }

  private boolean knows(NodeId node) {
    var committed = new ArrayList<Long>();
    NodeProbe.each(
        cluster.node(node),
        replica -> {
          if (replica.partition().equals(partition)) {
            committed.add(replica.highWatermark());
          }
        });
    return committed.equals(List.of(2L))
        && cluster.node(node).image().partition(partition).orElseThrow().inSync().size() == 3;
  }

  private ReadOutcome read(NodeId from, long offset, int leaderEpoch, Set<NodeId> near) {
    return client.read(
        from,
        partition,
        new ReadRequest(offset, 1 << 20, leaderEpoch, -1, Isolation.READ_UNCOMMITTED, near));
  }

  private void assertSentToTheLeader(ReadOutcome outcome) {
    assertThat(outcome)
        .isInstanceOfSatisfying(
            ReadOutcome.Refused.class,
            refused -> {
              assertThat(refused.error()).isEqualTo(WireError.NOT_LEADER_OR_FOLLOWER);
              assertThat(refused.where().orElseThrow().leader()).isEqualTo(leader);
            });
  }

  @Test
  void theLeaderNamesAFollowerThatIsNear() {
    assertThat(read(leader, 0, -1, Set.of(follower)))
        .isInstanceOfSatisfying(
            ReadOutcome.Nearer.class, it -> assertThat(it.follower()).isEqualTo(follower));
  }

  @Test
  void theLeaderServesWhomItIsNearItselfAndWhoDoesNotSay() {
    assertThat(read(leader, 0, -1, Set.of(leader, follower))).isInstanceOf(ReadOutcome.Found.class);
    assertThat(read(leader, 0, -1, Set.of())).isInstanceOf(ReadOutcome.Found.class);
  }

  @Test
  void theFollowerServesWhatIsCommitted() {
    assertThat(read(follower, 0, -1, Set.of(follower)))
        .isInstanceOfSatisfying(
            ReadOutcome.Found.class,
            found -> {
              assertThat(found.slice().end()).isEqualTo(2);
              assertThat(found.highWatermark()).isEqualTo(2);
            });
  }

  @Test
  void aStrangerIsSentToTheLeader() {
    assertSentToTheLeader(read(follower, 0, -1, Set.of()));
    assertSentToTheLeader(read(follower, 0, -1, Set.of(leader)));
  }

  @Test
  void anOffsetThatTheFollowerDoesNotHaveIsTheLeadersToJudge() {
    assertSentToTheLeader(read(follower, 3, -1, Set.of(follower)));
    assertThat(read(leader, 3, -1, Set.of(follower)))
        .isInstanceOfSatisfying(
            ReadOutcome.Refused.class,
            refused -> assertThat(refused.error()).isEqualTo(WireError.OFFSET_OUT_OF_RANGE));
  }

  private void cutOff() {
    cluster.voters().stream()
        .filter(node -> !node.equals(follower))
        .forEach(other -> cluster.cut(follower, other));
  }

  private boolean countsAsInSync(NodeId in) {
    return cluster.node(in).image().partition(partition).orElseThrow().inSync().contains(follower);
  }

  @Test
  void nobodyIsSentToAFollowerForWhatItDoesNotHaveYet() {
    cutOff();
    client.produceUntilCommitted(partition, "c");

    assertThat(countsAsInSync(leader)).isTrue();
    assertThat(read(leader, 2, -1, Set.of(follower))).isInstanceOf(ReadOutcome.Nearer.class);
    assertThat(read(leader, 3, -1, Set.of(follower))).isInstanceOf(ReadOutcome.Found.class);
  }

  @Test
  void aFollowerThatDoesNotKeepUpServesNobodyUntilItDoesAgain() {
    cutOff();
    client.produceUntilCommitted(partition, "c");
    cluster.runUntil("it is missed", 60_000, () -> !countsAsInSync(leader));
    assertThat(read(leader, 0, -1, Set.of(follower))).isInstanceOf(ReadOutcome.Found.class);

    cluster.mendAll();
    cluster.runUntil(
        "it is back and knows",
        10_000,
        () -> !countsAsInSync(follower) && cluster.node(follower).reachable(leader));
    assertSentToTheLeader(read(follower, 0, -1, Set.of(follower)));
    cluster.runUntil("it keeps up", 60_000, () -> countsAsInSync(follower));
    assertThat(read(follower, 0, -1, Set.of(follower))).isInstanceOf(ReadOutcome.Found.class);
  }

  @Test
  void aFollowerThatIsCutOffGivesWhatItHasAndThenSendsAway() {
    cutOff();
    cluster.runForMs(5_000);

    assertThat(read(follower, 0, -1, Set.of(follower))).isInstanceOf(ReadOutcome.Found.class);
    assertSentToTheLeader(read(follower, 2, -1, Set.of(follower)));
    assertThat(read(follower, 2, -1, Set.of())).isInstanceOf(ReadOutcome.Found.class);
  }

  /** A consumer that has read on would take the answer for a truncated log, and give up. */
  @Test
  void aFollowerThatIsCutOffDoesNotTellWhereTheEpochEnds() {
    int epoch = cluster.node(leader).image().partition(partition).orElseThrow().epoch();
    cutOff();
    client.produceUntilCommitted(partition, "c");
    cluster.runForMs(5_000);

    var answer = new SimClient.Pending<LocateOutcome>();
    cluster
        .node(follower)
        .partitions()
        .locate(partition, new Locate.EndOfEpoch(epoch), epoch, Runnable::run, answer);
    client.until(answer);

    assertThat(answer.get())
        .isInstanceOfSatisfying(
            LocateOutcome.Refused.class,
            refused -> assertThat(refused.error()).isEqualTo(WireError.OFFSET_NOT_AVAILABLE));
  }

  @Test
  void whoKnowsAnotherEpochIsSentToTheLeader() {
    assertThat(read(follower, 0, 99, Set.of(follower)))
        .isInstanceOfSatisfying(
            ReadOutcome.Refused.class,
            refused -> assertThat(refused.error()).isEqualTo(WireError.UNKNOWN_LEADER_EPOCH));
  }
}
