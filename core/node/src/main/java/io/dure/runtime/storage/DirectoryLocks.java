package io.dure.runtime.storage;

import io.dure.base.PartitionId;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Tracks which partition uses each directory. A topic that is deleted and recreated needs the
 * directories of the old topic, under a new ID and possibly on another event loop, while the old
 * log may still be flushing. Its partitions therefore wait until the directories are released.
 * Callable from all event loops.
 */
public final class DirectoryLocks {
  private record Retry(Executor owner, Runnable task) {}

  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by the lock. Bounded by the number of partitions on this node.
  private final Map<String, PartitionId> holders = new HashMap<>();
  private final Map<String, Map<PartitionId, Retry>> waiting = new HashMap<>(0);

  /**
   * Locks the directory for the partition. If it is already locked, even by an earlier replica of
   * the same partition, returns false and runs {@code retry} on {@code owner} when it is released.
   */
  public boolean claim(String directory, PartitionId partition, Executor owner, Runnable retry) {
    lock.lock();
    try {
      boolean free = holders.putIfAbsent(directory, partition) == null;
      if (!free) {
        waiting
            .computeIfAbsent(directory, _ -> new LinkedHashMap<>())
            .put(partition, new Retry(owner, retry));
      }
      return free;
    } finally {
      lock.unlock();
    }
  }

  /** Unlocks the directory if the partition holds its lock. */
  public void release(String directory, PartitionId partition) {
    Map<PartitionId, Retry> next;
    lock.lock();
    try {
      if (!holders.remove(directory, partition)) {
        return;
      }
      next = waiting.remove(directory);
    } finally {
      lock.unlock();
    }
    if (next != null) {
      next.values().forEach(retry -> retry.owner().execute(retry.task()));
    }
  }
}
