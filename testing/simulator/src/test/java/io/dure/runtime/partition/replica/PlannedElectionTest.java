package io.dure.runtime.partition.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.replication.ReplicaMessage;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.peer.PeerMessage;
import io.dure.sim.SimClient;
import io.dure.sim.SimClient.Pending;
import io.dure.sim.SimCluster;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/**
 * Tests planned epoch changes under client load. No request is rejected without the new leader's
 * ID, because the client would then back off for longer than the whole change takes.
 */
class PlannedElectionTest {
  private static final int CHANGES = 6;

  private final SimCluster cluster = new SimCluster(31, 3, 1).startAll();
  private final SimClient client = new SimClient(cluster);
  private final List<Pending<AppendOutcome>> sent = new ArrayList<>();
  private final List<Pending<ReadOutcome>> reads = new ArrayList<>();
  private PartitionId partition = new PartitionId(PartitionId.METADATA.topic(), 1);

  private void topic() {
    client.awaitServing();
    partition = new PartitionId(client.createTopic("t", 1, 3), 0);
    client.produceUntilCommitted(partition, "first");
    cluster.runForMs(5_000);
  }

  private List<NodeId> replicas() {
    return client.controller().image().partition(partition).orElseThrow().replicas();
  }

  private NodeId leader() {
    client.awaitLeader(partition);
    return client.leader(partition).orElseThrow();
  }

  /**
   * Reassigns the partition to {@code wanted}, and writes and reads at {@code at} until the
   * reassignment completes.
   */
  private void change(List<NodeId> wanted, NodeId at) {
    var response = new Pending<Optional<CommandResult>>();
    var reassignment = new Command.Reassignment("t", 0, Optional.of(wanted));
    client
        .controller()
        .command(
            new Command.AlterReassignments(List.of(reassignment), true), Runnable::run, response);
    for (int ms = 0; ms < 8_000 && !(response.isDone() && isDone(wanted)); ms++) {
      if (ms % 5 == 0) {
        sent.add(client.send(at, partition, "v" + sent.size()));
      }
      reads.add(readAtEnd(at));
      cluster.runForMs(1);
    }
    assertThat(isDone(wanted)).isTrue();
    cluster.runForMs(1_000);
  }

  private boolean isDone(List<NodeId> wanted) {
    return replicas().equals(wanted)
        && client.leader(partition).equals(Optional.of(wanted.getFirst()));
  }

  private Pending<ReadOutcome> readAtEnd(NodeId at) {
    var response = new Pending<ReadOutcome>();
    cluster
        .node(at)
        .partitions()
        .read(
            partition,
            new Partitions.ReadRequest(1, 1 << 20, -1, -1, Partitions.Isolation.READ_UNCOMMITTED),
            Runnable::run,
            response);
    return response;
  }

  @Test
  void writesToReelectedLeaderAreNeverRejected() {
    topic();
    for (int i = 0; i < CHANGES; i++) {
      NodeId leader = leader();
      List<NodeId> wanted = new ArrayList<>(replicas());
      wanted.add(wanted.remove(1));
      change(wanted, leader);
    }

    assertThat(sent)
        .allSatisfy(each -> assertThat(each.get()).isInstanceOf(AppendOutcome.Committed.class));
    assertThat(sent.stream().map(each -> ((AppendOutcome.Committed) each.get()).baseOffset()))
        .isSorted()
        .doesNotHaveDuplicates();
    assertThat(reads)
        .allSatisfy(each -> assertThat(each.get()).isInstanceOf(ReadOutcome.Found.class));
  }

  /** Returns the leader, after making sure that its responses to fences travel over the network. */
  private NodeId leaderOtherThanController() {
    topic();
    if (cluster.node(leader()).equals(client.controller())) {
      awaitMove(beginMove());
    }
    return leader();
  }

  /** Returns the wanted replicas when the first fence has been sent, and lost. */
  private List<NodeId> beginMove() {
    List<PeerMessage> fences = new ArrayList<>();
    cluster.dropMessages(it -> it instanceof PeerMessage.Fence && fences.add(it));
    List<NodeId> wanted = new ArrayList<>(replicas());
    wanted.add(wanted.removeFirst());
    var reassignment = new Command.Reassignment("t", 0, Optional.of(wanted));
    client.execute(new Command.AlterReassignments(List.of(reassignment), true));
    cluster.runUntil("a fence", 30_000, () -> !fences.isEmpty());
    cluster.dropMessages(_ -> false);
    return wanted;
  }

  private void awaitMove(List<NodeId> wanted) {
    cluster.runUntil("the move", 30_000, () -> isDone(wanted));
  }

  /** Matches the partition's messages of this type in the current epoch. */
  private Predicate<PeerMessage> inThisEpoch(Class<? extends ReplicaMessage> type) {
    int epoch = client.controller().image().partition(partition).orElseThrow().epoch();
    return it ->
        it instanceof PeerMessage.Replication(PartitionId id, ReplicaMessage message)
            && id.equals(partition)
            && type.isInstance(message)
            && message.epoch() == epoch;
  }

  @Test
  void appendThatOutlastsTheDrainIsAcknowledgedAfterTheMove() {
    NodeId former = leaderOtherThanController();
    List<NodeId> wanted = beginMove();
    // As with slow disks, the followers have the record, and the leader asks for no election.
    cluster.dropMessages(
        inThisEpoch(ReplicaMessage.FollowerAck.class).or(PeerMessage.CannotLead.class::isInstance));
    var response = client.send(former, partition, SimClient.batch("late"), 30_000);

    awaitMove(wanted);
    client.awaitResponse(response);

    assertThat(response.get()).isEqualTo(new AppendOutcome.Committed(1, -1, 0));
    assertThat(client.values(leader(), partition)).containsExactly("first", "late");
  }

  @Test
  void appendThatTheSuccessorLacksIsNotAcknowledged() {
    NodeId former = leaderOtherThanController();
    var process = client.controller().image().broker(former).orElseThrow().incarnation();
    List<NodeId> wanted = beginMove();
    cluster.dropMessages(
        inThisEpoch(ReplicaMessage.Append.class)
            .or(PeerMessage.CannotLead.class::isInstance)
            .or(it -> it instanceof PeerMessage.Fenced of && of.incarnation().equals(process)));
    var response = client.send(former, partition, SimClient.batch("lost"), 30_000);

    awaitMove(wanted);
    client.produceUntilCommitted(partition, "other");
    client.awaitResponse(response);

    assertThat(client.values(leader(), partition)).containsExactly("first", "other");
    assertThat(response.get()).isInstanceOf(AppendOutcome.Rejected.class);
  }

  @Test
  void fetchWithStaleEpochReturnsCurrentLeader() {
    topic();
    NodeId leader = leader();
    List<NodeId> wanted = new ArrayList<>(replicas());
    wanted.add(wanted.remove(1));
    change(wanted, leader);

    var response = new Pending<ReadOutcome>();
    var request =
        new Partitions.ReadRequest(1, 1 << 20, 0, -1, Partitions.Isolation.READ_UNCOMMITTED);
    cluster.node(leader).partitions().read(partition, request, Runnable::run, response);
    client.awaitResponse(response);

    assertThat(response.get())
        .isInstanceOfSatisfying(
            ReadOutcome.Rejected.class,
            rejected -> {
              assertThat(rejected.error()).isEqualTo(WireError.FENCED_LEADER_EPOCH);
              assertThat(rejected.where()).contains(new Partitions.Leadership(leader, 1));
            });
  }

  @Test
  void writeToReplacedLeaderReturnsNewLeader() {
    topic();
    int rejected = 0;
    for (int i = 0; i < CHANGES; i++) {
      sent.clear();
      List<NodeId> wanted = new ArrayList<>(replicas());
      wanted.add(wanted.removeFirst());
      change(wanted, leader());

      for (Pending<AppendOutcome> each : sent) {
        if (each.get() instanceof AppendOutcome.Rejected rejection) {
          rejected++;
          assertThat(rejection.error()).isEqualTo(WireError.NOT_LEADER_OR_FOLLOWER);
          assertThat(rejection.where())
              .hasValueSatisfying(there -> assertThat(there.leader()).isEqualTo(wanted.getFirst()));
        }
      }
    }
    assertThat(rejected).as("some writes arrived during the leader change").isPositive();
  }
}
