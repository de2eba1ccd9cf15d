package io.dure.runtime.durability;

import io.dure.base.Clock;
import io.dure.base.Disk;
import io.dure.durability.JournalLimits;
import io.dure.runtime.loop.FlushQueue;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.states.ReplicaStates;
import io.dure.runtime.tail.TailCache;

/**
 * The state shared by the {@link DurabilityHost}s of one event loop.
 *
 * @param produced the appends of all leaders on this node that wait for the disk
 * @param replicated those of all followers
 * @param memoryLogs the logs that have acknowledged records from the page cache
 * @param followersAreRead whether consumers may fetch from followers
 */
public record DurabilityContext(
    Loop loop,
    Clock clock,
    Disk disk,
    FlushQueue flushes,
    ReplicaStates states,
    Journal journal,
    JournalLimits journalLimits,
    WriteBacklog produced,
    WriteBacklog replicated,
    JournaledLogs journaledLogs,
    DeferredFlushes memoryLogs,
    RecoveryBacklog recoveryBacklog,
    TailCache tails,
    boolean followersAreRead) {
  public void onTick() {
    journaledLogs.onTick();
    memoryLogs.onTick();
  }
}
