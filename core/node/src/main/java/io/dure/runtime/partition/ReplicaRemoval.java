package io.dure.runtime.partition;

import io.dure.base.Disk;
import io.dure.base.PartitionId;
import io.dure.runtime.durability.Journal;
import io.dure.runtime.loop.FlushQueue;
import io.dure.runtime.states.ReplicaStates;
import io.dure.runtime.storage.DirectoryLocks;
import io.dure.runtime.storage.FileReaper;
import io.dure.runtime.storage.PartitionDirectories;
import io.dure.runtime.storage.StrayDirectories;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * Deletes the files of replicas that one event loop has removed. The replica's joined epoch is
 * durably removed before its log is deleted; otherwise a later replica would claim records that it
 * does not have. The directory stays locked until it is renamed.
 *
 * <p>Accessed only from that loop. Disk I/O runs in background tasks, because thousands of replicas
 * may be deleted at the same time.
 */
public final class ReplicaRemoval {
  private final Disk disk;
  private final ReplicaStates states;
  private final Journal journal;
  private final DirectoryLocks directories;
  private final FlushQueue backgroundTasks;
  private final FileReaper reaper;
  private final Executor loop;
  private long count;

  /**
   * Creates an instance.
   *
   * @param backgroundTasks runs blocking disk I/O
   */
  public ReplicaRemoval(
      Disk disk,
      ReplicaStates states,
      Journal journal,
      DirectoryLocks directories,
      FlushQueue backgroundTasks,
      FileReaper reaper,
      Executor loop) {
    this.disk = disk;
    this.states = states;
    this.journal = journal;
    this.directories = directories;
    this.backgroundTasks = backgroundTasks;
    this.loop = loop;
    this.reaper = reaper;
  }

  /** Deletes a closed replica that holds the lock on its directory. */
  public void delete(String directory, PartitionId partition) {
    // The directory that an earlier process has renamed may still be waiting for its deletion.
    String gone =
        Stream.generate(() -> PartitionDirectories.retiredName(partition, count++))
            .filter(name -> !disk.exists(name))
            .findFirst()
            .orElseThrow();
    states.forget(partition, loop, () -> retire(directory, partition, gone));
  }

  /**
   * Deletes a replica that this process has not opened. Does nothing if its directory is locked,
   * which means that another topic uses it or it is already being deleted.
   */
  public void deleteUnopened(String directory, PartitionId partition) {
    if (directories.claim(directory, partition, loop, () -> {})) {
      delete(directory, partition);
    }
  }

  /**
   * Like {@link #deleteUnopened}, for a partition that is not in the metadata. The directory is
   * retained for some time.
   */
  void setAsideUnopened(String directory, PartitionId partition, long wallMs) {
    if (directories.claim(directory, partition, loop, () -> {})) {
      states.forget(
          partition,
          loop,
          () ->
              backgroundTasks.submit(
                  () ->
                      StrayDirectories.trySetAside(
                          disk, directory, wallMs, "the metadata does not have this replica"),
                  loop,
                  () -> released(directory, partition)));
    }
  }

  private void retire(String directory, PartitionId partition, String gone) {
    backgroundTasks.submit(
        () -> PartitionDirectories.renameForDeletion(disk, directory, partition.topic(), gone),
        loop,
        () -> {
          released(directory, partition);
          reaper.removeDirectory(gone);
        });
  }

  private void released(String directory, PartitionId partition) {
    journal.forget(partition);
    directories.release(directory, partition);
  }
}
