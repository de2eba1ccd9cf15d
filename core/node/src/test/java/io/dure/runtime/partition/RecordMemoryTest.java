package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Latencies;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.log.format.BatchSpan;
import io.dure.log.format.EpochHistory;
import io.dure.memory.MemoryBudget;
import io.dure.replication.ReplicaMessage;
import io.dure.runtime.host.GroupCommitLog;
import io.dure.runtime.loop.SystemClock;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.replica.PendingAppends;
import io.dure.runtime.peer.Outbox;
import io.dure.runtime.peer.PeerMessage;
import io.dure.runtime.peer.PeerSender;
import io.dure.runtime.storage.RecentRecords;
import io.dure.sim.SimLoop;
import io.dure.sim.SimScheduler;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the memory that is retained for in-flight records and pending appends. */
class RecordMemoryTest {
  private static final NodeId PEER = new NodeId(2);
  private static final int MIB = 1 << 20;

  private static BatchSpan span(long offset, int sizeBytes) {
    return new BatchSpan(
        ByteBuffer.allocate(sizeBytes).asReadOnlyBuffer(),
        offset,
        offset + 1,
        List.of(new EpochHistory.Entry(0, offset)));
  }

  @Test
  void smallSliceDoesNotRetainLargeRequestBuffer() {
    ByteBuffer request = ByteBuffer.allocate(MIB);
    ByteBuffer small = request.slice(1_000, 200).put(0, (byte) 7);
    ByteBuffer large = request.slice(1_000, 900_000);

    ByteBuffer own = GroupCommitLog.copyIfSmallSlice(small);

    assertThat(own.array()).hasSize(200);
    assertThat(own).isEqualTo(small);
    assertThat(GroupCommitLog.copyIfSmallSlice(large)).isSameAs(large);
  }

  @Test
  void recentRecordsOfOneLoopShareOneBudget() {
    var budget = new MemoryBudget(4 * MIB);
    var tails = new ArrayList<RecentRecords>();
    for (int i = 0; i < 8; i++) {
      tails.add(new RecentRecords(budget));
    }

    for (int offset = 0; offset < 100; offset++) {
      for (RecentRecords tail : tails) {
        tail.add(span(offset, 100_000));
        tail.read(Math.max(0, offset - 2), MIB, offset + 1);
      }
    }

    assertThat(budget.usedBytes()).isLessThan(5 * MIB);
    for (RecentRecords tail : tails) {
      assertThat(tail.read(99, MIB, 100)).isPresent();
      tail.clear();
    }
    assertThat(budget.usedBytes()).isZero();
  }

  @Test
  void recordsQueuedForStalledPeerAreBounded() {
    var loop = new SimLoop(new SimScheduler());
    var waiting = new long[1];
    Outbox outbox =
        new Outbox() {
          @Override
          public void send(NodeId to, List<PeerMessage> messages) {
            waiting[0] += 3 * MIB;
          }

          @Override
          public void sendToReplicas(int loop, NodeId to, List<PeerMessage> messages) {
            send(to, messages);
          }

          @Override
          public boolean isConnected(NodeId to) {
            return true;
          }

          @Override
          public long waitingBytes(NodeId to) {
            return waiting[0];
          }
        };
    var sender = new PeerSender(new NodeId(1), loop, 0, outbox, (_, _) -> {});
    var append =
        new PeerMessage.Replication(
            new PartitionId(TopicId.ZERO, 0), new ReplicaMessage.Append(0, span(0, MIB), 0));

    for (int i = 0; i < 6; i++) {
      assertThat(sender.hasRoom(PEER, 6 * MIB)).isTrue();
      sender.send(PEER, append);
    }

    assertThat(sender.hasRoom(PEER, 6 * MIB)).isFalse();
    assertThat(sender.hasRoom(new NodeId(3), 6 * MIB)).isTrue();
  }

  @Test
  void expiryCallbackMayAppendAgainImmediately() {
    var budget = new MemoryBudget(MIB);
    var waiting = new PendingAppends(budget, new Latencies(), new SystemClock());
    var outcomes = new ArrayList<AppendOutcome>();
    var committed = new AppendOutcome.Committed(0, -1, 0);
    var later = new AppendOutcome.Committed(2, -1, 0);
    var rejected =
        new AppendOutcome.Rejected(WireError.REQUEST_TIMED_OUT, "too late", Optional.empty());
    waiting.add(
        new PendingAppends.PendingAppend(
            1,
            10,
            0,
            50,
            committed,
            Runnable::run,
            first -> {
              outcomes.add(first);
              waiting.add(
                  new PendingAppends.PendingAppend(
                      3, 10, 0, 900, later, Runnable::run, outcomes::add));
            }));
    waiting.add(
        new PendingAppends.PendingAppend(2, 10, 0, 900, committed, Runnable::run, outcomes::add));

    waiting.rejectIf(it -> it.deadlineMs() <= 100, rejected);
    assertThat(outcomes).containsExactly(rejected);
    waiting.committed(2);
    assertThat(outcomes).containsExactly(rejected, committed);
    waiting.rejectIf(_ -> true, rejected);
    assertThat(outcomes).containsExactly(rejected, committed, rejected);
    assertThat(budget.usedBytes()).isZero();
  }
}
