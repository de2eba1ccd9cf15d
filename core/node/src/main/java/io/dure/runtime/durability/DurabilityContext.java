package io.dure.runtime.durability;

import io.dure.base.Disk;
import io.dure.durability.DirectLimits;
import io.dure.durability.JournalLimits;
import io.dure.runtime.loop.FlushQueue;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.states.ReplicaStates;
import io.dure.runtime.tail.TailCache;

/**
 * The state shared by the {@link DurabilityHost}s of one event loop.
 *
 * @param followersAreRead whether consumers may fetch from followers
 */
public record DurabilityContext(
    Loop loop,
    Disk disk,
    FlushQueue flushes,
    ReplicaStates states,
    Journal journal,
    JournalLimits journalLimits,
    DirectLimits directLimits,
    JournaledLogs journaledLogs,
    RecoveryBacklog recoveryBacklog,
    WritePolicy writePolicy,
    JournalRounds journalRounds,
    DirectRounds directRounds,
    TailCache tails,
    boolean followersAreRead) {
  public void onTick(long nowMs) {
    journaledLogs.onTick();
    writePolicy.onTick(nowMs, directRounds.meanWriteMs());
  }
}
