package io.dure.runtime.partition.replica;

import io.dure.memory.MemoryBudget;
import io.dure.runtime.loop.Loop;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.SequencedMap;
import java.util.SequencedSet;

/**
 * Spreads the first writes of many replicas over several turns of their event loop. A first write
 * creates a directory and three files, or adds an epoch to one, and one request may cause
 * thousands, during which the loop would send no heartbeats. Each replica's writes keep their
 * order. Accessed only from that loop.
 *
 * <p>Replicated records go first. A broker that falls behind then starts fewer first writes as a
 * leader, instead of making other leaders time out and resend theirs.
 *
 * @param <R> the type of the replicas
 */
final class FirstWriteQueue<R> {
  private static final long PAUSE_MS = 1;

  /** The files that a write would create. */
  enum Creates {
    NOTHING,
    FOLLOWER_FILES,
    LEADER_FILES
  }

  private record QueuedWrite(int sizeBytes, Runnable write) {}

  private final Loop loop;
  private final int batchSize;
  private final MemoryBudget budget;
  private final SequencedMap<R, ArrayDeque<QueuedWrite>> waiting = new LinkedHashMap<>();

  /** The replicas in {@link #waiting} that go first. */
  private final SequencedSet<R> followers = new LinkedHashSet<>();

  private int left;
  private boolean scheduled;

  /**
   * Creates the queue.
   *
   * @param batchSize the number of first writes before the loop does other work
   * @param budget limits the queued bytes; a write that does not fit runs immediately
   */
  FirstWriteQueue(Loop loop, int batchSize, MemoryBudget budget) {
    this.loop = loop;
    this.batchSize = batchSize;
    this.budget = budget;
    this.left = batchSize;
  }

  /** Returns whether a write may run without {@link #submit}. */
  boolean letsPass(R replica, Creates creates) {
    return creates == Creates.NOTHING && (waiting.isEmpty() || !waiting.containsKey(replica));
  }

  /**
   * Runs {@code write} now or in a later turn, after the earlier writes of the same replica.
   *
   * @param sizeBytes the memory that the write retains while queued
   */
  void submit(R replica, Creates creates, int sizeBytes, Runnable write) {
    if (letsPass(replica, creates)) {
      write.run();
      return;
    }
    schedule();
    if (!waiting.containsKey(replica) && left > 0) {
      left--;
      write.run();
      return;
    }
    boolean fits = budget.fitsOrIsEmpty(sizeBytes);
    budget.add(sizeBytes);
    waiting
        .computeIfAbsent(replica, _ -> new ArrayDeque<>(2))
        .add(new QueuedWrite(sizeBytes, write));
    if (creates == Creates.FOLLOWER_FILES) {
      followers.add(replica);
    }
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
      runWrites(followers.isEmpty() ? waiting.firstEntry().getKey() : followers.getFirst());
    }
  }

  /**
   * Runs the waiting writes of a replica now. It stays in the queue meanwhile, because a response
   * callback may submit a write.
   */
  private void runWrites(R replica) {
    ArrayDeque<QueuedWrite> writes = waiting.getOrDefault(replica, new ArrayDeque<>(0));
    for (QueuedWrite next = writes.poll(); next != null; next = writes.poll()) {
      budget.release(next.sizeBytes());
      next.write().run();
    }
    if (waiting.remove(replica, writes)) {
      followers.remove(replica);
    }
  }
}
