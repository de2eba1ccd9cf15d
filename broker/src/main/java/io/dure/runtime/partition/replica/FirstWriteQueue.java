package io.dure.runtime.partition.replica;

import io.dure.runtime.loop.ByteBudget;
import io.dure.runtime.loop.Loop;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Spreads the first writes of many replicas over several turns of their event loop. A first write
 * creates a directory and three files, and one request may cause thousands, during which the loop
 * would send no heartbeats. Each replica's writes keep their order. Accessed only from that loop.
 *
 * @param <R> the type of the replicas
 */
final class FirstWriteQueue<R> {
  private static final long PAUSE_MS = 1;

  private record QueuedWrite(int sizeBytes, Runnable write) {}

  private final Loop loop;
  private final int batchSize;
  private final ByteBudget budget;
  private final SequencedMap<R, ArrayDeque<QueuedWrite>> waiting = new LinkedHashMap<>();
  private int left;
  private boolean scheduled;

  /**
   * Creates the queue.
   *
   * @param batchSize the number of first writes before the loop does other work
   * @param budget limits the queued bytes; a write that does not fit runs immediately
   */
  FirstWriteQueue(Loop loop, int batchSize, ByteBudget budget) {
    this.loop = loop;
    this.batchSize = batchSize;
    this.budget = budget;
    this.left = batchSize;
  }

  /**
   * Runs {@code write} now or in a later turn, after the earlier writes of the same replica.
   *
   * @param createsFiles whether the write would create the replica's files
   * @param sizeBytes the memory that the write retains while queued
   */
  void submit(R replica, boolean createsFiles, int sizeBytes, Runnable write) {
    boolean isBehind = !waiting.isEmpty() && waiting.containsKey(replica);
    if (!isBehind && !createsFiles) {
      write.run();
      return;
    }
    schedule();
    if (!isBehind && left > 0) {
      left--;
      write.run();
      return;
    }
    boolean fits = budget.allows(sizeBytes);
    budget.acquire(sizeBytes);
    waiting
        .computeIfAbsent(replica, _ -> new ArrayDeque<>(2))
        .add(new QueuedWrite(sizeBytes, write));
    if (!fits) {
      runWrites(replica);
    }
  }

  private void schedule() {
    if (!scheduled) {
      scheduled = true;
      loop.schedule(PAUSE_MS, this::runBatch);
    }
  }

  private void runBatch() {
    scheduled = false;
    left = batchSize;
    while (left > 0 && !waiting.isEmpty()) {
      left--;
      schedule();
      runWrites(waiting.firstEntry().getKey());
    }
  }

  /** The replica stays in the queue meanwhile, because a response callback may submit a write. */
  private void runWrites(R replica) {
    ArrayDeque<QueuedWrite> writes = waiting.getOrDefault(replica, new ArrayDeque<>(0));
    for (QueuedWrite next = writes.poll(); next != null; next = writes.poll()) {
      budget.release(next.sizeBytes());
      next.write().run();
    }
    waiting.remove(replica, writes);
  }
}
