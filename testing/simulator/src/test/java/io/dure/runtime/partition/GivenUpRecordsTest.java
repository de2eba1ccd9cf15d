package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.runtime.partition.api.Partitions.Failure;
import io.dure.runtime.peer.PeerMessage;
import io.dure.sim.SimClient;
import io.dure.sim.SimClient.Pending;
import io.dure.sim.SimCluster;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that an operator can give up corrupt records that no replica has, and only those. */
class GivenUpRecordsTest {
  private static final String SEGMENT = "t-0/00000000000000000000.log";

  /** The positions within a batch of its base offset, length and value. */
  private static final int OFFSET = 7;

  private static final int LENGTH = 11;
  private static final int VALUE = 67;

  private final SimCluster cluster = new SimCluster(9, 3, 1).startAll();
  private final SimClient client = new SimClient(cluster);
  private PartitionId partition;
  private NodeId leader;
  private List<NodeId> followers;

  @ParameterizedTest
  @ValueSource(ints = {OFFSET, LENGTH, VALUE})
  void secondReplicaCatchesUpWithASoleVoter(int position) {
    create(2, Map.of("min.insync.replicas", Optional.of("1")));
    NodeId follower = followers.getFirst();
    cluster.kill(follower);
    write("b", "c", "d");
    cluster.stop(leader);
    corrupt(leader, 2, position);
    cluster.startAll();
    write("e");
    awaitRanges(2);

    giveUp(2, 3);

    cluster.runForMs(10_000);
    assertThat(ranges(leader)).isEmpty();
    cluster.stop(leader);
    assertThat(values()).containsExactly("a", "b", "d", "e");
  }

  @Test
  void leaderCommitsTheRecordsAfterThoseThatItsFollowersNeed() {
    create(3, Map.of("durability", Optional.of("replicated")));
    write("b"); // unlike a log's first record, it is acknowledged from memory
    cluster.runForMs(2_000);
    cluster.dropMessages(PeerMessage.Replication.class::isInstance);
    List.of("c", "d").forEach(value -> client.send(leader, partition, value));
    cluster.runForMs(50);
    cluster.stop(leader);
    followers.forEach(cluster::powerOff);
    cluster.dropMessages(_ -> false);
    corrupt(leader, 2, VALUE);
    cluster.startAll();
    cluster.runForMs(20_000);
    awaitRanges(2);

    giveUp(2, 3);

    write("e");
    cluster.runForMs(5_000);
    cluster.stop(leader);
    assertThat(values()).containsExactly("a", "b", "d", "e");
  }

  @Test
  void segmentIsRewrittenOnceAllOfItsRangesAreGivenUp() {
    create(1, Map.of());
    write("b", "c", "d", "e");
    cluster.stop(leader);
    corrupt(leader, 1, VALUE);
    corrupt(leader, 4, LENGTH);
    cluster.start(leader);
    awaitRanges(1, 4);

    giveUp(1, 2);
    cluster.runForMs(5_000);
    awaitRanges(1, 4);
    giveUp(4, 5);
    awaitRanges();

    write("f");
    cluster.powerOff(leader);
    cluster.start(leader);
    assertThat(values()).containsExactly("a", "c", "d", "f");
  }

  @Test
  void followersWithTheSameDamageFollowTheLeader() {
    create(3, Map.of());
    write("b", "c");
    cluster.runForMs(1_000);
    cluster.voters().forEach(cluster::stop);
    cluster.voters().forEach(node -> corrupt(node, 1, VALUE));
    cluster.startAll();
    cluster.runForMs(30_000);
    leader = client.awaitLeader(partition);
    awaitRanges(1);

    giveUp(1, 2);

    cluster.runForMs(70_000);
    assertThat(cluster.voters()).allSatisfy(node -> assertThat(ranges(node)).isEmpty());
    assertThat(values()).containsExactly("a", "c");
  }

  @Test
  void recordsThatAnotherReplicaHasAreRepairedInstead() {
    create(3, Map.of());
    write("b", "c");
    cluster.runForMs(5_000);
    cluster.dropMessages(PeerMessage.BrokerRequest.class::isInstance);
    corrupt(leader, 1, VALUE);
    client.read(leader, partition, 1);
    awaitRanges(1);
    cluster.runForMs(30_000);
    cluster.dropMessages(_ -> false);

    giveUp(1, 2);

    awaitRanges();
    assertThat(values()).containsExactly("a", "b", "c");
  }

  private void create(int replicas, Map<String, Optional<String>> settings) {
    client.awaitServing();
    partition = new PartitionId(client.createTopic("t", 1, replicas, settings), 0);
    write("a");
    cluster.runForMs(2_000);
    leader = client.awaitLeader(partition);
    followers =
        cluster.node(leader).image().partition(partition).orElseThrow().replicas().stream()
            .filter(it -> !it.equals(leader))
            .toList();
  }

  private void write(String... values) {
    List.of(values).forEach(value -> client.produceUntilCommitted(partition, value));
  }

  private List<String> values() {
    return client.values(client.awaitLeader(partition), partition);
  }

  private void corrupt(NodeId node, long offset, int position) {
    cluster.disk(node).flipBit(SEGMENT, offset * SimClient.batch("a").remaining() + position, 0);
  }

  private void awaitRanges(long... offsets) {
    List<Tuple> expected = LongStream.of(offsets).mapToObj(it -> tuple(it, it + 1, true)).toList();
    for (int i = 0; i < 300 && !ranges(leader).equals(expected); i++) {
      cluster.runForMs(100);
    }
    assertThat(ranges(leader)).isEqualTo(expected);
  }

  private List<Tuple> ranges(NodeId node) {
    var response = new Pending<List<Failure>>();
    cluster.node(node).partitions().failures(Runnable::run, response);
    client.awaitResponse(response);
    return response.get().stream()
        .flatMap(it -> it.corruptRanges().stream())
        .map(it -> tuple(it.from(), it.end(), it.isOnLeader()))
        .toList();
  }

  private void giveUp(long from, long end) {
    var response = new Pending<Optional<String>>();
    cluster.node(leader).partitions().giveUp(partition, from, end, Runnable::run, response);
    client.awaitResponse(response);
    assertThat(response.get()).isEmpty();
  }
}
