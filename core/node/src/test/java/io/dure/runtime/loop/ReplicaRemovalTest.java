package io.dure.runtime.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.memory.MemoryBudget;
import io.dure.replication.ReplicaState;
import io.dure.runtime.durability.Journal;
import io.dure.runtime.partition.ReplicaRemoval;
import io.dure.runtime.settings.JournalSettings;
import io.dure.runtime.states.ReplicaStates;
import io.dure.runtime.storage.DirectoryLocks;
import io.dure.runtime.storage.FileReaper;
import io.dure.runtime.storage.PartitionDirectories;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.util.UUID;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class ReplicaRemovalTest {
  private static final Executor DIRECT = Runnable::run;
  private static final String DIRECTORY = "orders-0";
  private static final PartitionId PARTITION = new PartitionId(new TopicId(new UUID(1, 2)), 0);

  private final SimDisk disk = new SimDisk(new SimRng(1));
  private final ManualFlushes flushes = new ManualFlushes();
  private final ManualFlushes chores = new ManualFlushes();
  private final ReplicaStates states = ReplicaStates.open(disk, flushes);
  private final Journal journal =
      Journal.open(disk, flushes, JournalSettings.DEFAULT, MemoryBudget.unlimited());
  private final DirectoryLocks directories = new DirectoryLocks();
  private final ReplicaRemoval removal =
      new ReplicaRemoval(
          disk, states, journal, directories, chores, new FileReaper(disk, chores, DIRECT), DIRECT);

  private void open() {
    assertThat(directories.claim(DIRECTORY, PARTITION, DIRECT, () -> {})).isTrue();
    disk.createDirectory(DIRECTORY);
    PartitionDirectories.mark(disk, DIRECTORY, PARTITION.topic());
  }

  @Test
  void replicaStateIsClearedBeforeLogIsDeleted() {
    states.persist(PARTITION, new ReplicaState(3, 3), DIRECT, () -> {});
    flushes.runAll();
    open();

    removal.delete(DIRECTORY, PARTITION);
    chores.runAll();
    assertThat(disk.exists(DIRECTORY)).isTrue();

    flushes.runAll();
    chores.runAll();
    assertThat(disk.exists(DIRECTORY)).isFalse();
    assertThat(states.of(PARTITION)).isEqualTo(ReplicaState.INITIAL);
  }

  @Test
  void directoryStaysLockedUntilItsRemovalIsFlushed() {
    open();
    removal.delete(DIRECTORY, PARTITION);
    flushes.runAll();
    long before = disk.flushes();
    long[] atRelease = {-1};
    directories.claim(DIRECTORY, PARTITION, DIRECT, () -> atRelease[0] = disk.flushes());
    chores.runAll();
    assertThat(atRelease[0]).isGreaterThan(before);
  }

  @Test
  void directoryLeftByEarlierIncarnationIsDeleted() {
    disk.createDirectory(DIRECTORY);
    PartitionDirectories.mark(disk, DIRECTORY, PARTITION.topic());

    removal.deleteUnopened(DIRECTORY, PARTITION);
    flushes.runAll();
    chores.runAll();

    assertThat(disk.exists(DIRECTORY)).isFalse();
  }

  @Test
  void reassignedReplicaIsNotDeletedByDuplicateRemoval() {
    open();
    removal.delete(DIRECTORY, PARTITION);
    removal.deleteUnopened(
        DIRECTORY, PARTITION); // assigned and unassigned again before it was opened
    flushes.runAll();
    chores.runOne();

    open();
    chores.runAll();

    assertThat(disk.exists(DIRECTORY)).isTrue();
  }
}
