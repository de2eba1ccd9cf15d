package io.dure.sim.core;

import io.dure.base.NodeId;
import io.dure.quorum.VoterSets;
import io.dure.replication.ReplicaEffect;
import io.dure.replication.ReplicaEvent;
import io.dure.replication.ReplicaMessage;
import io.dure.replication.ReplicaState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Supplier;

/**
 * One node: its log, its state file and, while it runs, its cores ({@link NodeCore}). Runs the
 * effects of the cores immediately and in order, like a production host. Its disk has latency and
 * completes writes in order.
 */
final class SimNode {
  static final long TICK_MS = 20;

  /** Creates the cores of a node's next process. */
  interface CoreFactory {
    NodeCore core(SimNode node, Object state, boolean shapeKnownDurable);
  }

  private final CoreWorld world;
  private final NodeId id;
  private final CoreFactory coreFactory;
  private final SimLog log = new SimLog();
  private final Queue<Runnable> backlog = new ArrayDeque<>();
  private final List<Object> unflushedStates = new ArrayList<>();
  private Object durableState;
  private int deletions;
  private NodeCore core;
  private int processNumber;
  private boolean running;
  private boolean frozen;
  private boolean flushing;
  private int replicaGeneration;
  private long stateReadyUs;
  private long repairedAtMs;

  /** The content of the disk when it lost records; empty once they have been replicated again. */
  private SimLog.Content lost = SimLog.Content.EMPTY;

  SimNode(CoreWorld world, NodeId id, Object initialState, CoreFactory coreFactory) {
    this.world = world;
    this.id = id;
    this.coreFactory = coreFactory;
    this.durableState = initialState;
    this.core = coreFactory.core(this, initialState, true);
  }

  NodeId id() {
    return id;
  }

  CoreWorld world() {
    return world;
  }

  SimLog log() {
    return log;
  }

  NodeCore core() {
    return core;
  }

  boolean running() {
    return running;
  }

  boolean frozen() {
    return frozen;
  }

  int processNumber() {
    return processNumber;
  }

  // ---- processes ----

  /** Starts a new process, immediately or once the disk is repaired. */
  void start() {
    long restMs = repairedAtMs - world.scheduler().nowMs();
    if (restMs > 0) {
      world
          .scheduler()
          .afterMs(
              restMs,
              () -> {
                if (!running) {
                  start();
                  world.connectAll();
                }
              });
      return;
    }
    processNumber++;
    running = true;
    frozen = false;
    flushing = false;
    stateReadyUs = 0;
    trace(() -> "starts with " + durableState + " and " + log.history());
    core = coreFactory.core(this, durableState, !log.dirty());
    world.olderDisk().started(this);
    world.report(new Fact.Started(this));
    flushIfDirty();
    tickPeriodically(processNumber);
  }

  /**
   * Kills the process. Its writes remain in the page cache, and the next process flushes them
   * first.
   */
  void crash() {
    world.count(CoreWorld.Event.CRASHES);
    trace(() -> "CRASHES");
    stop();
    log.crash();
    if (!unflushedStates.isEmpty()) {
      durableState = unflushedStates.getLast();
      unflushedStates.clear();
    }
  }

  void losePower() {
    world.count(CoreWorld.Event.POWER_LOSSES);
    trace(() -> "LOSES POWER");
    stop();
    log.losePower(world.rng());
    if (!unflushedStates.isEmpty()) {
      int kept = world.rng().below(unflushedStates.size() + 1);
      durableState = kept == 0 ? durableState : unflushedStates.get(kept - 1);
      unflushedStates.clear();
    }
    world.report(new Fact.DiskChanged(this));
  }

  // ---- disks ----

  /** Removes the records from {@code end} on while the node is down. Its host detects the loss. */
  void loseRecords(long end) {
    world.count(CoreWorld.Event.LOG_TAILS_LOST);
    trace(() -> "LOSES ITS LOG FROM " + end);
    rememberLost();
    log.lose(end);
    durableState = core.incomplete(durableState);
    world.report(new Fact.DiskChanged(this));
  }

  /** Replaces the disk with an empty one while the node is down. */
  void loseDisk() {
    world.count(CoreWorld.Event.DISKS_LOST);
    trace(() -> "LOSES ITS DISK");
    rememberLost();
    log.lose(0);
    durableState = core.emptyDiskState();
    world.report(new Fact.DiskChanged(this));
  }

  /**
   * Restores an outdated backup of the disk while the node is down. Its host does not detect this.
   */
  void restore(SimLog.Content older, Object state) {
    trace(() -> "IS RESTORED FROM A BACKUP WITH " + state);
    rememberLost();
    log.restore(older);
    durableState = state;
    world.report(new Fact.DiskChanged(this));
  }

  /**
   * Records the content before a loss. The content before an earlier loss is kept if it had more
   * committed records.
   */
  private void rememberLost() {
    if (world.committedIn(log.durable()) >= world.committedIn(lost)) {
      lost = log.durable();
    }
  }

  /** Returns the number of times the node has deleted its replica. */
  int deletions() {
    return deletions;
  }

  Object durableState() {
    return durableState;
  }

  void repairUntil(long ms) {
    repairedAtMs = ms;
  }

  /**
   * Returns true if the node may have lost records and not yet replicated them again, or if it is
   * down.
   */
  boolean mayLackRecords() {
    boolean lacks = !running || world.olderDisk().affects(this) || core.isIncomplete();
    lost = lacks ? lost : SimLog.Content.EMPTY;
    return lacks;
  }

  /**
   * Returns the number of committed records that the node had before its disk lost some, or 0 if
   * none are missing.
   */
  long committedBeforeLoss() {
    return lost.end() > 0 && mayLackRecords() ? world.committedIn(lost) : 0;
  }

  private void stop() {
    running = false;
    frozen = false;
    backlog.clear();
  }

  void freeze() {
    world.count(CoreWorld.Event.FREEZES);
    trace(() -> "FREEZES");
    frozen = true;
  }

  void thaw() {
    if (running && frozen) {
      trace(() -> "resumes");
      frozen = false;
      while (!backlog.isEmpty() && running && !frozen) {
        backlog.poll().run();
      }
    }
  }

  /**
   * Runs a task of a process. The task is deferred if the node is frozen, and dropped if that
   * process has exited.
   */
  void post(int expectedProcess, Runnable work) {
    if (!running || processNumber != expectedProcess) {
      return;
    }
    if (frozen) {
      backlog.add(work);
    } else {
      work.run();
    }
  }

  private void tickPeriodically(int expectedProcess) {
    if (running && processNumber == expectedProcess) {
      if (!frozen) {
        core.onTick(world.scheduler().nowMs());
      }
      world.scheduler().afterMs(TICK_MS, () -> tickPeriodically(expectedProcess));
    }
  }

  // ---- inputs ----

  void receive(NodeId from, Object message) {
    post(
        processNumber,
        () -> {
          trace(() -> "<- " + from + " " + message);
          core.onMessage(from, message);
        });
  }

  void connected(NodeId peer) {
    post(
        processNumber,
        () -> {
          world.olderDisk().connected(this, world.node(peer));
          local(new ReplicaEvent.PeerConnected(peer));
        });
  }

  void peerGone(NodeId peer) {
    post(processNumber, () -> core.onPeerGone(peer));
  }

  void local(ReplicaEvent event) {
    trace(event::toString);
    core.onLocal(event);
  }

  /** Appends client records, if this node leads. */
  void append(int count) {
    if (running && !frozen && core.replica().leads()) {
      int epoch = core.replica().epoch();
      for (int i = 0; i < count; i++) {
        write(epoch, world.nextValue());
      }
      local(new ReplicaEvent.Appended(log.end()));
      flushIfDirty();
    }
  }

  /** Appends a voter change as the leader. */
  void appendVoters(long value) {
    if (running && !frozen && core instanceof QuorumCore quorum) {
      trace(() -> "changes the voters to " + VoterValues.voters(value));
      var change = new VoterSets.Change(log.end(), VoterValues.voters(value));
      write(core.replica().epoch(), value);
      quorum.votersAppended(change);
      local(new ReplicaEvent.Appended(log.end()));
      flushIfDirty();
      world.onVotersChanged(this, change);
    }
  }

  void moveStart() {
    long newest = Math.min(core.replica().highWatermark(), log.end());
    if (running && !frozen && newest > log.start()) {
      world.count(CoreWorld.Event.LOG_STARTS_MOVED);
      log.advanceStart(world.rng().between(log.start() + 1, newest));
      local(new ReplicaEvent.StartMoved(log.start()));
    }
  }

  // ---- effects ----

  void run(List<ReplicaEffect> effects) {
    var sent = new ArrayList<ReplicaEvent.Sent>();
    for (ReplicaEffect effect : effects) {
      trace(() -> "   " + effect);
      run(effect, sent);
    }
    flushIfDirty();
    sent.forEach(core::onLocal);
  }

  private void run(ReplicaEffect effect, List<ReplicaEvent.Sent> sent) {
    switch (effect) {
      case ReplicaEffect.Truncate e -> log.truncateTo(e.end());
      case ReplicaEffect.Reset e -> {
        log.resetTo(e.start());
        world.onLogReset(this);
      }
      case ReplicaEffect.Append e -> {
        log.append(e.records());
        for (long i = e.records().from(); i < e.records().end(); i++) {
          world.report(new Fact.Wrote(this, i));
        }
      }
      case ReplicaEffect.Persist e -> persist(e.state());
      case ReplicaEffect.Send e -> send(e.to(), e.message());
      case ReplicaEffect.SendRecords e -> sent.add(sendRecords(e));
      case ReplicaEffect.RespondToFence e -> world.onFenceResponse(this, e);
      case ReplicaEffect.Committed e ->
          world.report(new Fact.Committed(this, e.highWatermark(), core.replica().leads()));
      case ReplicaEffect.BecameLeader _ ->
          world.report(new Fact.BecameLeader(this, core.appointment()));
      case ReplicaEffect.Opened _ -> world.report(new Fact.Opened(this, core.appointment()));
      case ReplicaEffect.Resigned _, ReplicaEffect.InSync _ -> {}
    }
  }

  void send(NodeId to, Object message) {
    world.network().send(id, to, message);
  }

  private ReplicaEvent.Sent sendRecords(ReplicaEffect.SendRecords e) {
    long to = Math.min(log.end(), e.from() + 1 + world.rng().below(8));
    send(e.to(), new ReplicaMessage.Append(e.epoch(), log.span(e.from(), to), e.highWatermark()));
    return new ReplicaEvent.Sent(e.to(), e.epoch(), to, 0);
  }

  /** Called when a new replica starts with the current log. */
  void onReplicaOpened() {
    trace(() -> "opens a replica with " + log.history());
    world.report(new Fact.Started(this));
    flushIfDirty();
  }

  /** Returns true if the current log is durable, including its start and end offsets. */
  boolean logIsDurable() {
    return !log.dirty() && !flushing;
  }

  /** Writes the initial state, then runs {@code then}. */
  void resetState(Runnable then) {
    trace(() -> "resets its replica state");
    persist(ReplicaState.INITIAL, then);
  }

  /** Deletes the log. Until the deletion is flushed, a power loss may restore the log. */
  void deleteLog() {
    deletions++;
    trace(() -> "deletes its replica");
    replicaGeneration++;
    log.delete();
    world.onReplicaDeleted(this);
    flushIfDirty();
  }

  void persist(Object state) {
    persist(
        state,
        () -> {
          core.onPersisted(state);
          world.olderDisk().persisted(this);
        });
  }

  private void persist(Object state, Runnable then) {
    unflushedStates.add(state);
    int expectedProcess = processNumber;
    long nowUs = world.scheduler().nowUs();
    stateReadyUs = Math.max(stateReadyUs, nowUs + world.stateDelayUs());
    world
        .scheduler()
        .afterUs(
            stateReadyUs - nowUs,
            () -> {
              if (processNumber != expectedProcess || !running) {
                return;
              }
              durableState = state;
              unflushedStates.removeFirst();
              post(
                  expectedProcess,
                  () -> {
                    trace(() -> "persisted " + state);
                    then.run();
                  });
            });
  }

  private void write(int epoch, long value) {
    log.append(epoch, value);
    world.report(new Fact.Wrote(this, log.end() - 1));
  }

  private void flushIfDirty() {
    if (flushing || !log.dirty() || !running) {
      return;
    }
    flushing = true;
    int expectedProcess = processNumber;
    int ofCopy = replicaGeneration;
    SimLog.Flush flush = log.beginFlush();
    world
        .scheduler()
        .afterUs(
            world.diskDelayUs(),
            () -> {
              if (processNumber != expectedProcess || !running) {
                return;
              }
              log.flushed(flush);
              world.report(new Fact.DiskChanged(this));
              post(
                  expectedProcess,
                  () -> {
                    flushing = false;
                    if (replicaGeneration == ofCopy) {
                      local(new ReplicaEvent.Flushed(flush.generation(), flush.content().end()));
                    }
                    flushIfDirty();
                  });
            });
  }

  private void trace(Supplier<String> what) {
    world.trace().log(id.toString(), what);
  }
}
