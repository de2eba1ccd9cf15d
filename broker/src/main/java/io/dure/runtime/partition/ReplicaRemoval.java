package io.dure.runtime.partition;

import io.dure.base.Disk;
import io.dure.base.PartitionId;
import io.dure.runtime.durability.Journal;
import io.dure.runtime.loop.FlushQueue;
import io.dure.runtime.storage.FolderLocks;
import io.dure.runtime.storage.PartitionFolders;
import io.dure.runtime.storage.ReplicaStates;
import io.dure.runtime.storage.StrayFolders;
import java.util.concurrent.Executor;

/**
 * Deletes the files of replicas that one event loop has removed. It durably forgets the replica's
 * joined epoch before it deletes the log: otherwise a later copy would claim to hold records that
 * it does not have. The folder stays locked until it is renamed.
 *
 * <p>Accessed only from that loop. Background tasks do the work on the disk, because thousands of
 * replicas may be deleted at once.
 */
public final class ReplicaRemoval {
  private final Disk disk;
  private final ReplicaStates states;
  private final Journal journal;
  private final FolderLocks folders;
  private final FlushQueue backgroundTasks;
  private final Executor loop;
  private long count;

  /**
   * @param backgroundTasks runs work that waits for the disk
   */
  public ReplicaRemoval(
      Disk disk,
      ReplicaStates states,
      Journal journal,
      FolderLocks folders,
      FlushQueue backgroundTasks,
      Executor loop) {
    this.disk = disk;
    this.states = states;
    this.journal = journal;
    this.folders = folders;
    this.backgroundTasks = backgroundTasks;
    this.loop = loop;
  }

  /** Deletes a replica that is closed and holds the lock of its folder. */
  public void delete(String folder, PartitionId partition) {
    String gone = PartitionFolders.retiredName(partition, count++);
    states.forget(partition, loop, () -> retire(folder, partition, gone));
  }

  /**
   * Deletes a replica that this process has not opened. Does nothing if its folder is locked: then
   * another topic uses it, or it is being deleted already.
   */
  public void deleteUnopened(String folder, PartitionId partition) {
    if (folders.claim(folder, partition, loop, () -> {})) {
      delete(folder, partition);
    }
  }

  /**
   * As {@link #deleteUnopened}, for a partition that the metadata does not know. The folder is kept
   * for some time.
   */
  void setAsideUnopened(String folder, PartitionId partition, long wallMs) {
    if (folders.claim(folder, partition, loop, () -> {})) {
      states.forget(
          partition,
          loop,
          () ->
              backgroundTasks.submit(
                  () ->
                      StrayFolders.trySetAside(disk, folder, wallMs, "no topic is known by its id"),
                  loop,
                  () -> released(folder, partition)));
    }
  }

  private void retire(String folder, PartitionId partition, String gone) {
    backgroundTasks.submit(
        () -> PartitionFolders.renameForDeletion(disk, folder, partition.topic(), gone),
        loop,
        () -> {
          released(folder, partition);
          backgroundTasks.submit(() -> PartitionFolders.deleteRetired(disk, gone), loop, () -> {});
        });
  }

  private void released(String folder, PartitionId partition) {
    journal.forget(partition);
    folders.release(folder, partition);
  }
}
