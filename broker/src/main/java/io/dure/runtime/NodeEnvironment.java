package io.dure.runtime;

import io.dure.base.Clock;
import io.dure.base.Disk;
import io.dure.base.Rng;
import io.dure.runtime.loop.FatalHandler;
import io.dure.runtime.loop.FlushQueue;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.loop.MemoryAccounts;
import io.dure.runtime.peer.Outbox;
import java.util.List;

/**
 * Everything that a {@link Node} gets from outside.
 *
 * @param loops at least one. The first owns the metadata, and all own partitions
 * @param flushes runs disk work that requests wait for
 * @param backgroundTasks runs disk work that may take long: compaction, scrubbing, deletion of
 *     files
 */
public record NodeEnvironment(
    Disk disk,
    Clock clock,
    Rng rng,
    List<Loop> loops,
    FlushQueue flushes,
    FlushQueue backgroundTasks,
    Outbox outbox,
    MemoryAccounts memory,
    FatalHandler fatal) {
  public NodeEnvironment {
    loops = List.copyOf(loops);
  }
}
