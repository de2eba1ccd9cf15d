package io.dure.server;

import io.dure.base.Clock;
import io.dure.broker.produce.ValidationThreads;
import io.dure.memory.MemoryBudget;
import io.dure.runtime.loop.TenantTurns;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Creates the threads that validate large batches, which exist only while they have work. They are
 * platform threads, because a busy virtual thread would delay the handlers that share its carrier.
 */
final class ValidationThreadsFactory {
  /** A thread for large batches can need 16 MiB, which must be a small part of the heap. */
  private static final long HEAP_BYTES_PER_THREAD = 128 << 20;

  /** Each waiting batch holds request memory that other clients need. */
  private static final int MAX_WAITING_OVERSIZED = 16;

  private static final long IDLE_SECONDS = 60;

  private ValidationThreadsFactory() {}

  static ValidationThreads create(Clock clock) {
    Runtime runtime = Runtime.getRuntime();
    int large =
        Math.clamp(runtime.maxMemory() / HEAP_BYTES_PER_THREAD, 1, runtime.availableProcessors());
    return new ValidationThreads(
        pool("validate-", large, new LinkedBlockingQueue<>()),
        pool("validate-oversized-", 1, new ArrayBlockingQueue<>(MAX_WAITING_OVERSIZED)),
        // One tenant gets half of the processors, and always leaves a thread to the others.
        new TenantTurns(
            pool("validate-contents-", Math.max(2, large), new LinkedBlockingQueue<>()),
            Math.max(1, large / 2)),
        clock::nowNs,
        new MemoryBudget(runtime.maxMemory() / 8));
  }

  private static Executor pool(String name, int threads, BlockingQueue<Runnable> waiting) {
    var pool =
        new ThreadPoolExecutor(
            threads,
            threads,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            waiting,
            Thread.ofPlatform().name(name, 0).daemon(true).factory());
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }
}
