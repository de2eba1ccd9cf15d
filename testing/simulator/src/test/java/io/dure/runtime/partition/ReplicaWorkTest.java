package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.log.format.TxnMarker;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.append.TransactionalAppends;
import io.dure.runtime.partition.replica.CommitWatchers;
import io.dure.runtime.partition.replica.FenceRequest;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.runtime.partition.replica.ReplicaInbox;
import io.dure.runtime.partition.replica.ReplicaUpkeep;
import io.dure.runtime.peer.PeerMessage;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that an idle replica releases its queues only when no request is waiting in them. */
class ReplicaWorkTest {
  private static final long IDLE_MS = 20_000;

  private final SimCluster cluster = new SimCluster(7, 3, 1).startAll();
  private final SimClient client = new SimClient(cluster);
  private PartitionId partition;
  private NodeId leader;
  private ReplicaHost host;

  @BeforeEach
  void commitOneRecord() {
    client.awaitServing();
    partition = new PartitionId(client.createTopic("t", 1, 3), 0);
    client.produceUntilCommitted(partition, "first");
    leader = client.awaitLeader(partition);
    host = cluster.node(leader).replicasByLoop().getFirst().host(partition).orElseThrow();
  }

  @Test
  void fetchWaitingOnIdleReplicaIsWokenByNextRecord() {
    var woken = new AtomicBoolean();
    host.clients()
        .commitWatchers()
        .add(new CommitWatchers.Entry(1, false, Runnable::run, () -> woken.set(true)));
    cluster.runForMs(IDLE_MS);
    assertThat(woken).isFalse();

    client.produceUntilCommitted(partition, "second");

    assertThat(woken).isTrue();
  }

  /** The coordinator must be notified if the marker is committed later. */
  @Test
  void markerIsRetainedAfterRequestTimeout() {
    cluster.dropMessages(message ->
        message instanceof PeerMessage.Replication replication
            && replication.partition().equals(partition));
    var marker = new TxnMarker(5, (short) 0, 0, true, (short) 1);
    long nowMs = cluster.scheduler().nowMs();
    List<AppendOutcome> responses = new ArrayList<>();
    new TransactionalAppends(
            host,
            cluster
                .node(client.awaitLeader(partition))
                .replicasByLoop()
                .getFirst()
                .producerAdmission())
        .appendMarker(marker, -1, nowMs + 100, Runnable::run, responses::add);

    new ReplicaUpkeep(host).onTick(nowMs + IDLE_MS);

    assertThat(responses).singleElement().isInstanceOf(AppendOutcome.Rejected.class);
    List<TxnMarker> committed = new ArrayList<>();
    host.pendingMarkers().committed(host.log().endOffset(), (each, _) -> committed.add(each));
    assertThat(committed).containsExactly(marker);
  }

  @Test
  void fenceCompletesEvenIfPersistingEpochIsSlow() {
    NodeId requester =
        cluster.voters().stream().filter(id -> !id.equals(leader)).findAny().orElseThrow();
    int controllerEpoch = 77;
    List<PeerMessage> responses = new ArrayList<>();
    cluster.dropMessages(message ->
        message instanceof PeerMessage.Fenced fenced
            && fenced.controllerEpoch() == controllerEpoch
            && responses.add(message));

    new ReplicaInbox(host)
        .onFence(
            new FenceRequest(requester, controllerEpoch),
            new PeerMessage.FenceOf(host.id(), host.replica().epoch() + 1, false));
    new ReplicaUpkeep(host).onTick(cluster.scheduler().nowMs() + IDLE_MS);
    cluster.runForMs(100);

    assertThat(responses).hasSize(1);
  }
}
