package io.dure.runtime;

import io.dure.base.Clock;
import io.dure.config.NetworkKeys;
import io.dure.config.StorageKeys;
import io.dure.durability.JournalLimits;
import io.dure.log.index.IndexCache;
import io.dure.memory.Budget;
import io.dure.memory.MemoryBudget;
import io.dure.runtime.durability.DeferredFlushes;
import io.dure.runtime.durability.DurabilityContext;
import io.dure.runtime.durability.Journal;
import io.dure.runtime.durability.JournaledLogs;
import io.dure.runtime.durability.RecoveryBacklog;
import io.dure.runtime.durability.WriteBacklog;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.host.ReplicationThrottle;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.peer.PeerLiveness;
import io.dure.runtime.peer.PeerSender;
import io.dure.runtime.settings.DirectSettings;
import io.dure.runtime.settings.NodeSettings;
import io.dure.runtime.states.ReplicaStates;
import io.dure.runtime.storage.DirectoryLocks;
import io.dure.runtime.storage.DiskSpaceGuard;
import io.dure.runtime.storage.FileReaper;
import io.dure.runtime.storage.NewDirectories;
import io.dure.runtime.storage.PartitionDirectories;
import io.dure.runtime.storage.StrayDirectories;
import io.dure.runtime.tail.ChunkPool;
import io.dure.runtime.tail.ReadRing;
import io.dure.runtime.tail.TailCache;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/** Opens what the event loops of a node share, and creates the context of each loop. */
final class LoopContexts {
  private static final String STRAY_DIRECTORIES = "stray directories";

  /** A loop flushes up to 100 logs per second whose records are acknowledged from memory. */
  private static final int MEMORY_FLUSHES_PER_TICK = 5;

  private final NodeSettings settings;
  private final NodeEnvironment environment;
  private final ReplicaStates states;
  private final Journal journal;
  private final FileReaper reaper;
  private final WriteBacklog produced;
  private final WriteBacklog replicated;
  private final List<LoopContext> contexts = new ArrayList<>();

  /** Reads the node's durable state from disk. This call blocks. */
  LoopContexts(
      NodeSettings settings,
      NodeEnvironment environment,
      PeerLiveness peerLiveness,
      BiFunction<Loop, Integer, PeerSender> senders) {
    this.settings = settings;
    this.environment = environment;
    this.produced = new WriteBacklog(environment.clock()::nowMs);
    this.replicated = new WriteBacklog(environment.clock()::nowMs);

    var diskSpace =
        new DiskSpaceGuard(
            environment.disk(), settings.get(StorageKeys.DISK_RESERVE_BYTES), this::unwrittenBytes);
    this.reaper =
        new FileReaper(
            environment.disk(), environment.backgroundTasks(), environment.loops().getFirst());
    // On a full disk, the following steps need the space.
    PartitionDirectories.listRetired(environment.disk())
        .forEach(diskSpace.isLow() ? environment.disk()::delete : reaper::removeDirectory);
    this.states = ReplicaStates.open(environment.disk(), environment.flushes(), settings);
    MemoryBudget indexes = environment.memory().of(Budget.INDEXES);
    this.journal =
        Journal.open(environment.disk(), environment.flushes(), settings.journal(), indexes);
    DirectoryLocks directories = new DirectoryLocks();
    NewDirectories newDirectories = new NewDirectories(environment.disk());
    ReplicationThrottle replicationThrottle = new ReplicationThrottle();
    var readMemory =
        new ReadRing(
            environment.disk(), environment.reads(), settings.direct(), environment.loops().size());
    for (Loop loop : environment.loops()) {
      contexts.add(
          new LoopContext(
              settings,
              loop,
              environment.loops().size(),
              senders.apply(loop, contexts.size()),
              environment.flushes(),
              environment.reads(),
              environment.recoveries(),
              environment.backgroundTasks(),
              environment.planning(),
              environment.disk(),
              environment.clock(),
              peerLiveness,
              states,
              durabilityContext(loop),
              directories,
              newDirectories,
              reaper,
              new IndexCache(indexes.limitBytes() / environment.loops().size(), indexes::add),
              readMemory,
              new MemoryBudget(
                  LoopContext.tailLimit(environment.memory(), environment.loops().size())),
              replicationThrottle,
              diskSpace,
              environment.memory(),
              environment.fatal()));
    }
  }

  List<LoopContext> contexts() {
    return contexts;
  }

  Journal journal() {
    return journal;
  }

  FileReaper reaper() {
    return reaper;
  }

  /** Deletes old stray directories in the background. */
  void expireStrayDirectories() {
    long wallMs = environment.clock().plausibleWallMs();
    LoopContext first = contexts.getFirst();
    environment
        .backgroundTasks()
        .submit(
            () ->
                StrayDirectories.expire(
                        environment.disk(), wallMs, first.diskSpace().isNearlyFull())
                    .ifPresentOrElse(
                        cause -> reaper.degradation().begin(STRAY_DIRECTORIES, cause),
                        () -> reaper.degradation().end(STRAY_DIRECTORIES)),
            first.loop(),
            () -> {});
  }

  private DurabilityContext durabilityContext(Loop loop) {
    Clock clock = environment.clock();
    DirectSettings direct = settings.direct();
    var tails =
        new TailCache(
            environment.disk(),
            direct,
            direct.cacheBytes() / environment.loops().size(),
            new ChunkPool(
                direct.minChunkBytes(),
                environment.spareMemory(),
                loop,
                clock,
                environment.planning()),
            environment.flushes());
    return new DurabilityContext(
        loop,
        clock,
        environment.disk(),
        environment.flushes(),
        states,
        journal,
        new JournalLimits(settings.journal().minAppends(), settings.journal().entryBytes()),
        produced,
        replicated,
        new JournaledLogs(
            loop, environment.flushes(), clock::nowMs, journal::filledFiles, tails::ownBytes),
        new DeferredFlushes(clock::nowMs, MEMORY_FLUSHES_PER_TICK, () -> {}),
        new RecoveryBacklog(settings.recoveryBacklogBytes() / environment.loops().size()),
        tails,
        settings.get(NetworkKeys.FETCH_FROM_FOLLOWER));
  }

  private long unwrittenBytes() {
    return contexts.stream()
        .mapToLong(context -> context.durability().tails().unwrittenBytes())
        .sum();
  }

  /** Returns the size of the tail caches, including the memory that they have borrowed. */
  long tailCacheBytes() {
    return contexts.stream().mapToLong(context -> context.durability().tails().bytes()).sum();
  }

  /** Returns the number of logs whose appends bypass the page cache. */
  int directLogs() {
    return contexts.stream().mapToInt(context -> context.durability().tails().logs()).sum();
  }
}
