package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.log.producer.VerificationGuard;
import io.dure.replication.ReplicaMessage;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.Batch;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.partition.api.Partitions.ReadRequest;
import io.dure.runtime.peer.PeerMessage;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.sim.SimLoop;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Counts what the batches of a request cost: tasks that pass between threads, and memory. */
class WriteCostTest {
  private static final NodeId LEADER = NodeId.of(1);
  private static final NodeId FOLLOWER = NodeId.of(2);

  private final List<AppendOutcome> outcomes = new ArrayList<>();
  private SimCluster cluster;
  private List<PartitionId> led;
  private int loops;
  private int replies;

  private final Executor caller =
      task -> {
        replies++;
        task.run();
      };

  /** Starts three nodes, of which each leads this many partitions with records. */
  private void start(int loopCount, int partitions) {
    loops = loopCount;
    cluster = new SimCluster(5, 3, loops).startAll();
    var client = new SimClient(cluster);
    client.awaitServing();
    TopicId topic = client.createTopic("t", 3 * partitions, 3);
    led =
        IntStream.range(0, 3 * partitions)
            .mapToObj(it -> new PartitionId(topic, it))
            .filter(it -> client.awaitLeader(it).equals(LEADER))
            .toList();
    assertThat(led).hasSize(partitions);
    for (int i = 0; i < 20; i++) {
      List<Batch> request = request("v");
      partitions().append(request, caller);
      awaitCommits();
    }
    replies = 0;
  }

  private Partitions partitions() {
    return cluster.node(LEADER).partitions();
  }

  private List<Batch> request(String value) {
    return led.stream().map(it -> batch(it, SimClient.batch(value))).toList();
  }

  private Batch batch(PartitionId partition, ByteBuffer bytes) {
    long deadlineMs = cluster.sim(LEADER).clock().nowMs() + 10_000;
    return new Batch(
        partition,
        bytes,
        -1,
        VerificationGuard.NONE,
        Optional.empty(),
        Optional.empty(),
        deadlineMs,
        outcomes::add);
  }

  private void awaitCommits() {
    cluster.runUntil("the commits", 10_000, () -> outcomes.size() == led.size());
    assertThat(outcomes).allMatch(AppendOutcome.Committed.class::isInstance);
    outcomes.clear();
  }

  private long loopsWithPartitions() {
    return led.stream().map(it -> PartitionRouter.loopOf(it, loops)).distinct().count();
  }

  /** Returns the number of tasks that a call from another thread posts to a node's loops. */
  private long postsOf(NodeId node, Runnable call) {
    List<SimLoop> all = IntStream.range(0, loops).mapToObj(cluster.sim(node)::loopOf).toList();
    long before = all.stream().mapToLong(SimLoop::waitingTasks).sum();
    call.run();
    return all.stream().mapToLong(SimLoop::waitingTasks).sum() - before;
  }

  /** Returns the records of one request, which the follower has not received. */
  private List<PeerMessage> withheldFrame(String value) {
    List<PeerMessage> frame = new ArrayList<>();
    cluster.dropMessages(
        FOLLOWER,
        it ->
            it instanceof PeerMessage.Replication(var id, ReplicaMessage.Append _)
                && led.contains(id)
                && frame.add(it));
    partitions().append(request(value), caller);
    awaitCommits();
    cluster.runUntil("the records", 1_000, () -> frame.size() >= led.size());
    return frame;
  }

  @ParameterizedTest
  @CsvSource({"1, 32", "8, 16", "8, 64"})
  void requestFrameAndFetchEachReachALoopInOneTask(int loopCount, int partitions) {
    start(loopCount, partitions);

    assertThat(postsOf(LEADER, () -> partitions().append(request("v"), caller)))
        .isEqualTo(loopsWithPartitions());
    awaitCommits();
    assertThat(replies).isOne();

    replies = 0;
    List<ReadOutcome> found = new ArrayList<>();
    var read = new ReadRequest(20, 1_000, -1, -1, Isolation.READ_UNCOMMITTED);
    Runnable fetch =
        () ->
            partitions()
                .forEachOnItsLoop(
                    led, it -> it, caller, (it, to) -> partitions().read(it, read, to, found::add));
    assertThat(postsOf(LEADER, fetch)).isEqualTo(loopsWithPartitions());
    cluster.runUntil("the reads", 1_000, () -> found.size() == led.size());
    assertThat(replies).isEqualTo(loopsWithPartitions());

    List<PeerMessage> frame = withheldFrame("v");
    assertThat(postsOf(FOLLOWER, () -> cluster.node(FOLLOWER).onPeerFrame(LEADER, frame)))
        .isEqualTo(loopsWithPartitions());
  }

  /** The limits hold without the optimizing compiler, and include the simulated disk's objects. */
  @Test
  void leaderCopiesABatchOnceAndAFollowerNever() {
    start(1, 32);
    String value = "v".repeat(16 << 10);
    for (int i = 0; i < 3; i++) {
      partitions().append(request(value), caller);
      awaitCommits();
    }
    List<Batch> request = inOneBuffer(request(value));
    SimLoop loop = cluster.sim(LEADER).loop();

    long asLeader = bytesPerBatch(LEADER, () -> partitions().append(request, loop));
    awaitCommits();
    List<PeerMessage> frame = withheldFrame(value);
    long asFollower =
        bytesPerBatch(FOLLOWER, () -> cluster.node(FOLLOWER).onPeerFrame(LEADER, frame));

    assertThat(asLeader).isLessThan(value.length() + 3_500);
    assertThat(asFollower).isLessThan(1_500);
  }

  /** The batches of a real request are slices of its frame. */
  private List<Batch> inOneBuffer(List<Batch> batches) {
    int size = batches.getFirst().bytes().remaining();
    ByteBuffer frame = ByteBuffer.allocate(batches.size() * size);
    return batches.stream()
        .map(
            it -> batch(it.partition(), frame.put(it.bytes()).slice(frame.position() - size, size)))
        .toList();
  }

  private long bytesPerBatch(NodeId node, Runnable call) {
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    var allocated = new SimClient.Pending<Long>();
    cluster
        .sim(node)
        .loop()
        .execute(() -> {
          long before = threads.getCurrentThreadAllocatedBytes();
          call.run();
          allocated.accept(threads.getCurrentThreadAllocatedBytes() - before);
        });
    cluster.runUntil("the call", 1_000, allocated::isDone);
    return allocated.get() / led.size();
  }
}
