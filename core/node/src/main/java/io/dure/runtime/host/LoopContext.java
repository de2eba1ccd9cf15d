package io.dure.runtime.host;

import io.dure.base.Clock;
import io.dure.base.Disk;
import io.dure.base.NodeId;
import io.dure.log.files.ReadMemory;
import io.dure.log.index.IndexCache;
import io.dure.log.index.LogFiles;
import io.dure.memory.MemoryBudget;
import io.dure.memory.MemoryBudgets;
import io.dure.model.DiskReport;
import io.dure.runtime.durability.DurabilityContext;
import io.dure.runtime.durability.Journal;
import io.dure.runtime.durability.LogOpener;
import io.dure.runtime.loop.FatalHandler;
import io.dure.runtime.loop.FlushQueue;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.peer.PeerLiveness;
import io.dure.runtime.peer.PeerSender;
import io.dure.runtime.settings.NodeSettings;
import io.dure.runtime.states.ReplicaStates;
import io.dure.runtime.storage.DirectoryLocks;
import io.dure.runtime.storage.DiskSpaceGuard;
import io.dure.runtime.storage.FileReaper;
import io.dure.runtime.storage.NewDirectories;
import java.util.Optional;

/**
 * The resources shared by the hosts of one event loop: the loop, the disk and the channels to other
 * nodes.
 *
 * @param loopCount the number of event loops of the node
 */
public record LoopContext(
    NodeSettings settings,
    Loop loop,
    int loopCount,
    PeerSender sender,
    FlushQueue flushes,
    FlushQueue reads,
    FlushQueue recoveries,
    FlushQueue backgroundTasks,
    FlushQueue planning,
    Disk disk,
    Clock clock,
    PeerLiveness peerLiveness,
    ReplicaStates states,
    DurabilityContext durability,
    DirectoryLocks directories,
    NewDirectories newDirectories,
    FileReaper reaper,
    IndexCache indexes,
    ReadMemory readMemory,
    MemoryBudget tailBytes,
    ReplicationThrottle replicationThrottle,
    DiskSpaceGuard diskSpace,
    MemoryBudgets memory,
    FatalHandler fatal) {
  /** The maximum size of the recent records that all partitions of a loop cache for followers. */
  private static final long TAIL_BYTES = 48L << 20;

  /**
   * Returns the limit of {@link #tailBytes} for each loop. All loops together use at most 1/32 of
   * the heap.
   */
  public static long tailLimit(MemoryBudgets budget, int loops) {
    return Math.min(TAIL_BYTES, budget.heapBytes() / 32 / loops);
  }

  public Journal journal() {
    return durability.journal();
  }

  public LogOpener logOpener() {
    return new LogOpener(
        disk,
        states,
        journal(),
        newDirectories,
        (files, directory) -> LogFiles.withOwnCache(files, directory, reaper.forLog()));
  }

  /**
   * Runs a step that modifies the owner of a log. If the step throws, the owner is in an unknown
   * state and the node stops. This prevents a caller that survives its own exceptions, such as a
   * connection, from continuing.
   */
  public void runOrStop(Object what, Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) {
      throw failed(what, e);
    }
  }

  /**
   * Stops the node. Returns the exception for the caller to throw, in case the process does not
   * exit immediately.
   */
  public RuntimeException failed(Object what, RuntimeException e) {
    fatal.stop(what + " failed: " + e.getMessage(), e);
    return e;
  }

  /** Returns the last known state of the disk of this node or another. */
  public Optional<DiskReport> diskOf(NodeId node) {
    return node.equals(settings().self()) ? diskSpace().report() : peerLiveness().disk(node);
  }
}
