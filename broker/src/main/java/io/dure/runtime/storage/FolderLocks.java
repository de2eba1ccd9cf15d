package io.dure.runtime.storage;

import io.dure.base.PartitionId;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Which partition uses which folder. A topic that is deleted and created again needs the folders of
 * the old topic, under a new id and perhaps on another event loop, while the old log may still be
 * flushed. So its partitions wait until the folders are released. Callable from all event loops.
 */
public final class FolderLocks {
  private record Retry(Executor owner, Runnable task) {}

  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by the lock. Bounded by the partitions of this node.
  private final Map<String, PartitionId> holders = new HashMap<>();
  private final Map<String, Map<PartitionId, Retry>> waiting = new HashMap<>(0);

  /**
   * Locks the folder for the partition. If it is locked already, even by an earlier replica of the
   * same partition, returns false and runs {@code retry} through {@code owner} when it is released.
   */
  public boolean claim(String folder, PartitionId partition, Executor owner, Runnable retry) {
    lock.lock();
    try {
      boolean free = holders.putIfAbsent(folder, partition) == null;
      if (!free) {
        waiting
            .computeIfAbsent(folder, _ -> new LinkedHashMap<>())
            .put(partition, new Retry(owner, retry));
      }
      return free;
    } finally {
      lock.unlock();
    }
  }

  /** Unlocks the folder if the partition has locked it. */
  public void release(String folder, PartitionId partition) {
    Map<PartitionId, Retry> next;
    lock.lock();
    try {
      if (!holders.remove(folder, partition)) {
        return;
      }
      next = waiting.remove(folder);
    } finally {
      lock.unlock();
    }
    if (next != null) {
      next.values().forEach(retry -> retry.owner().execute(retry.task()));
    }
  }
}
