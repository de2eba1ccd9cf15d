package io.dure.backup.restore;

import io.dure.memory.MemoryBudget;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Divides the {@code backup} budget among the partitions that one broker restores. Confined to the
 * home event loop.
 *
 * <p>One half holds the small pieces that the partitions gather, in equal parts. The other holds
 * appends until they are committed. Only appends wait for memory, and they never wait for a
 * download while they have it, so memory and scratch space cannot block each other.
 */
final class AppendMemory {
  /** One append becomes one message to the followers. */
  private static final int MAX_APPEND_BYTES = 1 << 20;

  /** A leader limits the bytes that it queues for a follower. */
  private static final long MAX_UNCOMMITTED_BYTES = 16L << 20;

  private static final int MIN_APPENDS = 8;

  private record Waiter(long bytes, Runnable granted) {}

  private final MemoryBudget budget;
  private final int partitions;
  private final Queue<Waiter> waiting = new ArrayDeque<>();
  private long reservedBytes;

  /**
   * @param partitions the number of partitions that are restored at a time
   */
  AppendMemory(MemoryBudget budget, int partitions) {
    this.budget = budget;
    this.partitions = partitions;
  }

  private long uncommittedLimitBytes() {
    return Math.min(budget.limitBytes() / 2, MAX_UNCOMMITTED_BYTES);
  }

  /** Returns the size of an append, unless a single batch is larger. */
  int appendBytes() {
    return Math.clamp(uncommittedLimitBytes() / MIN_APPENDS, 1, MAX_APPEND_BYTES);
  }

  /** Returns the bytes that one partition may gather. */
  int gatherBytes() {
    return Math.clamp(budget.limitBytes() / 2 / partitions, 0, appendBytes());
  }

  /** Counts gathered bytes. A negative value releases them. */
  void addGathered(long bytes) {
    budget.add(bytes);
  }

  /** Waits for room for an append. One that exceeds the limit waits until it is the only one. */
  Async<Unit> reserve(long bytes) {
    return (done, _) -> {
      waiting.add(new Waiter(bytes, () -> done.accept(Unit.UNIT)));
      grant();
    };
  }

  void release(long bytes) {
    reservedBytes -= bytes;
    budget.release(bytes);
    grant();
  }

  private void grant() {
    while (!waiting.isEmpty()
        && (reservedBytes == 0
            || reservedBytes + waiting.element().bytes() <= uncommittedLimitBytes())) {
      Waiter next = waiting.remove();
      reservedBytes += next.bytes();
      budget.add(next.bytes());
      next.granted().run();
    }
  }
}
