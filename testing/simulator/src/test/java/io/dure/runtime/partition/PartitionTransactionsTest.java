package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.log.format.BatchBuilder;
import io.dure.log.format.TxnMarker;
import io.dure.log.producer.ProducerState;
import io.dure.log.producer.VerificationGuard;
import io.dure.log.segment.AbortedTxn;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.KeyValue;
import io.dure.runtime.partition.api.Partitions.LeadershipListener;
import io.dure.runtime.partition.api.Partitions.LedPartition;
import io.dure.runtime.partition.api.Partitions.Locate;
import io.dure.runtime.partition.api.Partitions.LocateOutcome;
import io.dure.runtime.partition.api.Partitions.Preparation;
import io.dure.runtime.partition.api.Partitions.ProducersOutcome;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.partition.api.Partitions.ReadRequest;
import io.dure.runtime.partition.api.Partitions.TxnWriter;
import io.dure.sim.SimClient;
import io.dure.sim.SimClient.Pending;
import io.dure.sim.SimCluster;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests transactions on a partition with three replicas, through the interface that handlers and
 * coordinators use.
 */
class PartitionTransactionsTest {
  private static final long PRODUCER = 77;

  private final SimCluster cluster = new SimCluster(1, 3, 1);
  private final SimClient client = new SimClient(cluster);
  private PartitionId partition = PartitionId.METADATA;

  @BeforeEach
  void createPartitionWithThreeReplicas() {
    cluster.voters().forEach(cluster::start);
    client.awaitServing();
    partition = new PartitionId(client.createTopic("t", 1, 3), 0);
  }

  private NodeId leader() {
    client.awaitLeader(partition);
    return client.leader(partition).orElseThrow();
  }

  private Partitions leaderPartitions() {
    return cluster.node(leader()).partitions();
  }

  private long deadline() {
    return cluster.scheduler().nowMs() + 5_000;
  }

  private <T> T await(Pending<T> response) {
    cluster.runUntil("the request completes", 6_000, response::isDone);
    return response.get();
  }

  private VerificationGuard guard() {
    Pending<Preparation> response = new Pending<>();
    leaderPartitions()
        .prepareTransactional(
            partition, new TxnWriter(PRODUCER, (short) 0, 0, false), Runnable::run, response);
    return await(response) instanceof Preparation.NeedsVerification(VerificationGuard guard)
        ? guard
        : VerificationGuard.NONE;
  }

  private AppendOutcome write(VerificationGuard guard, int sequence) {
    ByteBuffer batch =
        new BatchBuilder()
            .add(Optional.empty(), Optional.of(bytes("v" + sequence)), 1_000)
            .buildTransactional(PRODUCER, (short) 0, sequence);
    Pending<AppendOutcome> response = new Pending<>();
    leaderPartitions().append(partition, batch, -1, guard, deadline(), Runnable::run, response);
    return await(response);
  }

  private AppendOutcome end(boolean commit, int coordinatorEpoch) {
    Pending<AppendOutcome> response = new Pending<>();
    leaderPartitions()
        .appendMarker(
            partition,
            new TxnMarker(PRODUCER, (short) 0, coordinatorEpoch, commit, (short) 1),
            -1,
            deadline(),
            Runnable::run,
            response);
    return await(response);
  }

  private ReadOutcome.Found read(Isolation isolation) {
    Pending<ReadOutcome> response = new Pending<>();
    leaderPartitions()
        .read(partition, new ReadRequest(0, 1 << 20, -1, -1, isolation), Runnable::run, response);
    return (ReadOutcome.Found) await(response);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static void assertCommitted(AppendOutcome outcome, long offset) {
    assertThat(outcome)
        .isInstanceOfSatisfying(
            AppendOutcome.Committed.class, c -> assertThat(c.baseOffset()).isEqualTo(offset));
  }

  private static void assertRejected(AppendOutcome outcome, WireError error) {
    assertThat(outcome)
        .isInstanceOfSatisfying(
            AppendOutcome.Rejected.class, r -> assertThat(r.error()).isEqualTo(error));
  }

  @Test
  void newTransactionIsRejectedUntilPreviousMarkerIsWritten() {
    write(guard(), 0);

    assertThat(prepareInEpoch((short) 1))
        .isInstanceOfSatisfying(
            Preparation.Rejected.class,
            rejected -> assertThat(rejected.error()).isEqualTo(WireError.CONCURRENT_TRANSACTIONS));

    end(true, 0);
    assertThat(prepareInEpoch((short) 1)).isInstanceOf(Preparation.NeedsVerification.class);
  }

  private Preparation prepareInEpoch(short epoch) {
    Pending<Preparation> response = new Pending<>();
    leaderPartitions()
        .prepareTransactional(
            partition, new TxnWriter(PRODUCER, epoch, 0, true), Runnable::run, response);
    return await(response);
  }

  @Test
  void openTransactionIsHiddenFromReadCommittedAcrossFailover() {
    client.produceUntilCommitted(partition, "before");
    assertCommitted(write(guard(), 0), 1);
    client.produceUntilCommitted(partition, "after");

    assertThat(read(Isolation.READ_COMMITTED).lastStable()).isEqualTo(1);
    assertThat(read(Isolation.READ_COMMITTED).slice().end()).isEqualTo(1);
    assertThat(read(Isolation.READ_UNCOMMITTED).slice().end()).isEqualTo(3);
    cluster.kill(leader());

    assertThat(read(Isolation.READ_COMMITTED).slice().end()).isEqualTo(1);
    assertThat(locate(new Locate.Latest(Isolation.READ_COMMITTED))).isEqualTo(1);
    assertThat(locate(new Locate.Latest(Isolation.READ_UNCOMMITTED))).isEqualTo(3);
    assertThat(guard())
        .as("the transaction is also open on the new leader")
        .isEqualTo(VerificationGuard.NONE);
    assertCommitted(end(false, 1), 3);
    assertThat(read(Isolation.READ_COMMITTED).slice().end()).isEqualTo(4);
    assertThat(read(Isolation.READ_COMMITTED).aborted())
        .containsExactly(new AbortedTxn(PRODUCER, 1, 3, 4));
  }

  private long locate(Locate what) {
    Pending<LocateOutcome> response = new Pending<>();
    leaderPartitions().locate(partition, what, -1, Runnable::run, response);
    return ((LocateOutcome.Found) await(response)).offset();
  }

  @Test
  void lateBatchAfterAbortDoesNotOpenTransaction() {
    assertCommitted(write(guard(), 0), 0);
    end(false, 1);
    VerificationGuard beforeTheEnd = guard();
    end(false, 1);

    assertRejected(write(VerificationGuard.NONE, 1), WireError.INVALID_TXN_STATE);
    assertRejected(write(beforeTheEnd, 1), WireError.NOT_ENOUGH_REPLICAS);
    assertCommitted(write(guard(), 1), 3);
  }

  @Test
  void guardOfEarlierLeaderEpochIsRejectedWithRetriableError() {
    VerificationGuard before = guard();
    cluster.kill(leader());

    assertRejected(write(before, 0), WireError.NOT_ENOUGH_REPLICAS);
    assertCommitted(write(guard(), 0), 0);
  }

  @Test
  void offsetsWithGuardOfEarlierLeaderEpochAreRejectedWithRetriableError() {
    VerificationGuard before = guard();
    cluster.kill(leader());
    var recorder = new Recorder(new ArrayList<>());
    leaderPartitions().listen("t", recorder);
    cluster.runUntil("the partition is opened", 1_000, () -> recorder.led.isPresent());
    LedPartition led = recorder.led.orElseThrow();

    Pending<AppendOutcome> response = new Pending<>();
    var offset = new KeyValue(bytes("k"), Optional.of(bytes("v")));
    led.loop()
        .execute(
            () -> led.appendTransactional(PRODUCER, (short) 0, before, List.of(offset), response));

    assertRejected(await(response), WireError.NOT_ENOUGH_REPLICAS);
  }

  @Test
  void markerFromReplacedCoordinatorIsFenced() {
    write(guard(), 0);
    assertCommitted(end(true, 5), 1);

    assertRejected(end(true, 4), WireError.TRANSACTION_COORDINATOR_FENCED);
    cluster.kill(leader());
    assertRejected(end(true, 4), WireError.TRANSACTION_COORDINATOR_FENCED);
  }

  @Test
  void markerWithUnknownLeaderEpochIsRejected() {
    write(guard(), 0);
    Pending<AppendOutcome> response = new Pending<>();
    leaderPartitions()
        .appendMarker(
            partition,
            new TxnMarker(PRODUCER, (short) 0, 1, true, (short) 1),
            9,
            deadline(),
            Runnable::run,
            response);

    assertRejected(await(response), WireError.UNKNOWN_LEADER_EPOCH);
  }

  @Test
  void readCommittedFetchIsWokenWhenTransactionEnds() {
    write(guard(), 0);
    List<String> woken = new ArrayList<>();
    leaderPartitions()
        .watch(partition, 0, Isolation.READ_COMMITTED, Runnable::run, () -> woken.add("stable"));
    leaderPartitions()
        .watch(partition, 1, Isolation.READ_UNCOMMITTED, Runnable::run, () -> woken.add("all"));

    client.produceUntilCommitted(partition, "more");
    assertThat(woken).containsExactly("all");
    end(true, 1);
    assertThat(woken).containsExactly("all", "stable");
  }

  @Test
  void producersAreDescribed() {
    write(guard(), 0);
    Pending<ProducersOutcome> response = new Pending<>();
    leaderPartitions().describeProducers(partition, Runnable::run, response);

    assertThat(await(response))
        .isEqualTo(
            new ProducersOutcome.Found(
                List.of(new ProducerState(PRODUCER, (short) 0, 0, 1_000, -1, 0))));
  }

  /** A tool that searches a broker for hanging transactions queries all of its replicas. */
  @Test
  void followerDescribesProducers() {
    write(guard(), 0);
    NodeId follower = cluster.voters().stream().filter(n -> !n.equals(leader())).findFirst().get();
    Pending<ProducersOutcome> response = new Pending<>();
    cluster.node(follower).partitions().describeProducers(partition, Runnable::run, response);

    assertThat(await(response))
        .isInstanceOfSatisfying(
            ProducersOutcome.Found.class,
            found ->
                assertThat(found.producers())
                    .extracting(ProducerState::producerId)
                    .containsExactly(PRODUCER));
  }

  /** A coordinator that records its notifications in order. */
  private static final class Recorder implements LeadershipListener {
    private final List<String> events;
    private Optional<LedPartition> led = Optional.empty();

    Recorder(List<String> events) {
      this.events = events;
    }

    @Override
    public void opened(PartitionId partition, int epoch, LedPartition log) {
      led = Optional.of(log);
    }

    @Override
    public void resigned(PartitionId partition, int epoch) {
      led = Optional.empty();
    }

    @Override
    public void tick(PartitionId partition, long nowMs) {}

    @Override
    public void markerCommitted(PartitionId partition, TxnMarker marker, long offset) {
      events.add((marker.commit() ? "commit at " : "abort at ") + offset);
    }
  }

  @Test
  void coordinatorIsNotifiedOfMarkerBeforeRequester() {
    List<String> events = new ArrayList<>();
    var recorder = new Recorder(events);
    NodeId leader = leader();
    cluster.node(leader).partitions().listen("t", recorder);
    cluster.runUntil("the partition is opened", 1_000, () -> recorder.led.isPresent());
    LedPartition led = recorder.led.orElseThrow();
    Pending<AppendOutcome> written = new Pending<>();
    led.loop()
        .execute(() -> {
          var preparation =
              (Preparation.NeedsVerification) led.prepareTransactional(PRODUCER, (short) 0);
          led.appendTransactional(
              PRODUCER,
              (short) 0,
              preparation.guard(),
              List.of(new KeyValue(bytes("k"), Optional.of(bytes("v")))),
              written);
        });
    assertCommitted(await(written), 0);

    Pending<AppendOutcome> ended = new Pending<>();
    cluster
        .node(leader)
        .partitions()
        .appendMarker(
            partition,
            new TxnMarker(PRODUCER, (short) 0, 1, true, (short) 1),
            -1,
            deadline(),
            Runnable::run,
            outcome -> {
              events.add("answered");
              ended.accept(outcome);
            });
    await(ended);

    assertThat(events).containsExactly("commit at 1", "answered");
    Pending<Boolean> rejected = new Pending<>();
    led.loop()
        .execute(() ->
            rejected.accept(
                led.transactionalRejection(PRODUCER, (short) 0, VerificationGuard.NONE)
                    .filter(r -> r.error() == WireError.INVALID_TXN_STATE)
                    .isPresent()));
    assertThat(await(rejected)).isTrue();
  }
}
