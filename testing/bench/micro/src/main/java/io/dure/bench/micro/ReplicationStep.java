package io.dure.bench.micro;

import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.log.format.EpochHistory;
import io.dure.replication.Appointment;
import io.dure.replication.Replica;
import io.dure.replication.ReplicaEffect;
import io.dure.replication.ReplicaEvent;
import io.dure.replication.ReplicaMessage;
import io.dure.replication.ReplicaSettings;
import io.dure.replication.ReplicaState;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** Measures the steps by which a leader with two followers commits one batch. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class ReplicationStep {
  private static final int BATCH_BYTES = 1024;
  private static final int EPOCH = 1;
  private static final NodeId SELF = new NodeId(1);
  private static final List<NodeId> FOLLOWERS = List.of(new NodeId(2), new NodeId(3));

  private Replica leader;
  private long end;

  @Setup(Level.Trial)
  public void lead() {
    var incarnation = new Incarnation(1);
    leader =
        new Replica(
            SELF,
            incarnation,
            ReplicaState.INITIAL,
            Replica.NO_PUBLISHED_EPOCH,
            EpochHistory.EMPTY,
            0,
            ReplicaSettings.DEFAULT);
    List<NodeId> replicas = List.of(SELF, FOLLOWERS.get(0), FOLLOWERS.get(1));
    leader.step(
        new ReplicaEvent.Appointed(
            new Appointment(EPOCH, SELF, incarnation, replicas, List.of(), 2)));
    leader.step(new ReplicaEvent.Persisted(new ReplicaState(EPOCH, EPOCH)));
    acknowledged();
  }

  @Benchmark
  public long commit() {
    end++;
    for (ReplicaEffect effect : leader.step(new ReplicaEvent.Appended(end))) {
      if (effect instanceof ReplicaEffect.SendRecords(NodeId to, int epoch, long _, long _)) {
        leader.step(new ReplicaEvent.Sent(to, epoch, end, BATCH_BYTES));
      }
    }
    leader.step(new ReplicaEvent.Flushed(0, end));
    acknowledged();
    if (leader.highWatermark() != end) {
      throw new IllegalStateException("committed " + leader.highWatermark() + " of " + end);
    }
    return end;
  }

  private void acknowledged() {
    for (NodeId follower : FOLLOWERS) {
      leader.step(
          new ReplicaEvent.Received(follower, new ReplicaMessage.FollowerAck(EPOCH, true, end)));
    }
  }
}
