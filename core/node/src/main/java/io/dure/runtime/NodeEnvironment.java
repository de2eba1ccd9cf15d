package io.dure.runtime;

import io.dure.base.Clock;
import io.dure.base.Disk;
import io.dure.base.Rng;
import io.dure.memory.MemoryBudgets;
import io.dure.runtime.loop.FatalHandler;
import io.dure.runtime.loop.FlushQueue;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.peer.Outbox;
import io.dure.runtime.stall.ThreadActivity;
import io.dure.runtime.storage.SpareMemory;
import java.util.List;

/**
 * The external dependencies of a {@link Node}.
 *
 * @param loops at least one event loop. The first owns the metadata, and all of them own partitions
 * @param flushes runs disk I/O that requests wait for
 * @param reads loads the records that consumers request from the device
 * @param recoveries opens logs
 * @param backgroundTasks runs long-running disk I/O: compaction, scrubbing and file deletion
 * @param planning runs work that must not wait for disk I/O: the controller's computations, and the
 *     loans of {@code spareMemory}
 * @param activity the progress of {@code loops} and {@code flushes}
 * @param spareMemory extends the tail caches
 */
public record NodeEnvironment(
    Disk disk,
    Clock clock,
    Rng rng,
    List<Loop> loops,
    FlushQueue flushes,
    FlushQueue reads,
    FlushQueue recoveries,
    FlushQueue backgroundTasks,
    FlushQueue planning,
    ThreadActivity activity,
    Outbox outbox,
    MemoryBudgets memory,
    SpareMemory spareMemory,
    FatalHandler fatal) {
  public NodeEnvironment {
    loops = List.copyOf(loops);
  }
}
