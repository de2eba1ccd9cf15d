package io.dure.runtime.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.replication.ReplicaState;
import io.dure.runtime.durability.Journal;
import io.dure.runtime.partition.ReplicaRemoval;
import io.dure.runtime.settings.JournalSettings;
import io.dure.runtime.storage.FolderLocks;
import io.dure.runtime.storage.PartitionFolders;
import io.dure.runtime.storage.ReplicaStates;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.util.UUID;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class ReplicaRemovalTest {
  private static final Executor HERE = Runnable::run;
  private static final String FOLDER = "orders-0";
  private static final PartitionId PARTITION = new PartitionId(new TopicId(new UUID(1, 2)), 0);

  private final SimDisk disk = new SimDisk(new SimRng(1));
  private final ManualFlushes flushes = new ManualFlushes();
  private final ManualFlushes chores = new ManualFlushes();
  private final ReplicaStates states = ReplicaStates.open(disk, flushes);
  private final Journal journal = Journal.open(disk, flushes, JournalSettings.DEFAULT);
  private final FolderLocks folders = new FolderLocks();
  private final ReplicaRemoval removal =
      new ReplicaRemoval(disk, states, journal, folders, chores, HERE);

  private void open() {
    assertThat(folders.claim(FOLDER, PARTITION, HERE, () -> {})).isTrue();
    disk.makeFolder(FOLDER);
    PartitionFolders.mark(disk, FOLDER, PARTITION.topic());
  }

  @Test
  void whatWasJoinedIsForgottenBeforeTheLogGoes() {
    states.persist(PARTITION, new ReplicaState(3, 3), HERE, () -> {});
    flushes.runAll();
    open();

    removal.delete(FOLDER, PARTITION);
    chores.runAll();
    assertThat(disk.exists(FOLDER)).isTrue();

    flushes.runAll();
    chores.runAll();
    assertThat(disk.exists(FOLDER)).isFalse();
    assertThat(states.of(PARTITION)).isEqualTo(ReplicaState.INITIAL);
  }

  @Test
  void whatAnEarlierLifeLeftGoesToo() {
    disk.makeFolder(FOLDER);
    PartitionFolders.mark(disk, FOLDER, PARTITION.topic());

    removal.deleteUnopened(FOLDER, PARTITION);
    flushes.runAll();
    chores.runAll();

    assertThat(disk.exists(FOLDER)).isFalse();
  }

  @Test
  void aCopyThatIsWantedAgainIsNotDeletedForHavingBeenUnwantedTwice() {
    open();
    removal.delete(FOLDER, PARTITION);
    removal.deleteUnopened(FOLDER, PARTITION); // wanted and unwanted again before it was opened
    flushes.runAll();
    chores.runOne();

    open();
    chores.runAll();

    assertThat(disk.exists(FOLDER)).isTrue();
  }
}
