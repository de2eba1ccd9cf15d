package io.dure.runtime.states;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.quorum.QuorumState;
import io.dure.replication.ReplicaState;
import io.dure.runtime.loop.ManualFlushes;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that replica state that was reported durable survives any crash or power loss. */
class ReplicaStatesTest {
  private static final Executor DIRECT = Runnable::run;

  private final ManualFlushes flushes = new ManualFlushes();

  @Test
  void unknownPartitionHasInitialState() {
    ReplicaStates states = ReplicaStates.open(new SimDisk(new SimRng(1)), flushes);

    assertThat(states.of(partition(1))).isEqualTo(ReplicaState.INITIAL);
    assertThat(states.quorum()).isEqualTo(QuorumState.INITIAL);
  }

  @Test
  void statesAndVoteSurviveRestart() {
    SimDisk disk = new SimDisk(new SimRng(2));
    ReplicaStates states = ReplicaStates.open(disk, flushes);
    states.persist(partition(1), new ReplicaState(3, 2), DIRECT, () -> {});
    states.persist(new QuorumState(7, 6, Optional.of(new NodeId(2))), DIRECT, () -> {});
    flushes.runAll();

    disk.crash();
    ReplicaStates again = ReplicaStates.open(disk, flushes);

    assertThat(again.of(partition(1))).isEqualTo(new ReplicaState(3, 2));
    assertThat(again.quorum()).isEqualTo(new QuorumState(7, 6, Optional.of(new NodeId(2))));
  }

  @Test
  void pendingChangesShareOneFlush() {
    SimDisk disk = new SimDisk(new SimRng(3));
    ReplicaStates states = ReplicaStates.open(disk, flushes);
    var done = new int[1];
    for (int i = 0; i < 1_000; i++) {
      states.persist(partition(i), new ReplicaState(1, 0), DIRECT, () -> done[0]++);
    }
    assertThat(done[0]).isZero();
    long before = disk.flushes();

    flushes.runAll();

    assertThat(done[0]).isEqualTo(1_000);
    assertThat(disk.flushes() - before).isLessThanOrEqualTo(2);
  }

  @Test
  void removedPartitionReturnsToInitialState() {
    SimDisk disk = new SimDisk(new SimRng(4));
    ReplicaStates states = ReplicaStates.open(disk, flushes);
    states.persist(partition(1), new ReplicaState(3, 2), DIRECT, () -> {});
    states.forget(partition(1), Runnable::run, () -> {});
    flushes.runAll();

    assertThat(states.of(partition(1))).isEqualTo(ReplicaState.INITIAL);
    disk.crashProcess();
    assertThat(ReplicaStates.open(disk, flushes).of(partition(1))).isEqualTo(ReplicaState.INITIAL);
  }

  @Test
  @Tag("slow")
  void powerLossKeepsStateReportedDurable() {
    for (int seed = 0; seed < 300; seed++) {
      SimRng rng = new SimRng(seed);
      SimDisk disk = new SimDisk(rng.split());
      Map<PartitionId, ReplicaState> durable = new HashMap<>();
      Map<PartitionId, ReplicaState> requested = new HashMap<>();
      for (int incarnation = 0; incarnation < 4; incarnation++) {
        flushes.forget();
        ReplicaStates states = ReplicaStates.open(disk, flushes);
        for (Map.Entry<PartitionId, ReplicaState> each : durable.entrySet()) {
          ReplicaState found = states.of(each.getKey());
          ReplicaState newest = requested.getOrDefault(each.getKey(), each.getValue());
          assertThat(found.epoch())
              .as("seed %d", seed)
              .isBetween(each.getValue().epoch(), newest.epoch());
        }
        for (int step = rng.below(60); step > 0; step--) {
          PartitionId partition = partition(rng.below(8));
          ReplicaState before = requested.getOrDefault(partition, states.of(partition));
          ReplicaState next = new ReplicaState(before.epoch() + 1, before.epoch());
          requested.put(partition, next);
          states.persist(partition, next, DIRECT, () -> durable.put(partition, next));
          if (rng.below(3) == 0) {
            flushes.runAll();
          }
        }
        disk.crash();
      }
    }
  }

  private static PartitionId partition(int index) {
    return new PartitionId(new TopicId(new UUID(1, 2)), index);
  }
}
