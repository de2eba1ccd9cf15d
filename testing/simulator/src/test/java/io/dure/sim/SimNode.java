package io.dure.sim;

import io.dure.base.Clock;
import io.dure.base.DiskException;
import io.dure.base.Endpoint;
import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.broker.BrokerParts;
import io.dure.broker.NodeCluster;
import io.dure.broker.StartupSettings;
import io.dure.codec.MalformedData;
import io.dure.config.GroupKeys;
import io.dure.config.StorageKeys;
import io.dure.controller.api.BalanceSettings;
import io.dure.controller.api.ControllerSettings;
import io.dure.memory.Budget;
import io.dure.memory.SmallBudgets;
import io.dure.quorum.QuorumSettings;
import io.dure.replication.ReplicaSettings;
import io.dure.runtime.Node;
import io.dure.runtime.NodeEnvironment;
import io.dure.runtime.host.PeerComparedClock;
import io.dure.runtime.loop.FatalHandler;
import io.dure.runtime.loop.FlushQueue;
import io.dure.runtime.peer.Outbox;
import io.dure.runtime.peer.PeerCodec;
import io.dure.runtime.peer.PeerMessage;
import io.dure.runtime.peer.RpcHandler;
import io.dure.runtime.settings.NodeSettings;
import io.dure.runtime.settings.TestNodeSettings;
import io.dure.runtime.stall.ThreadActivity;
import io.dure.runtime.stall.Withdrawal;
import io.dure.runtime.storage.DescriptorPool;
import io.dure.runtime.storage.SpareMemory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * One process of a complete node in the simulator: the same {@link Node} as in production, on
 * simulated event loops, disk and clock. Messages to peers go through the production codec.
 */
public final class SimNode {
  /**
   * Changes the default settings that a process starts with. These are the production defaults,
   * except that elections do not wait after an unclean stop, because the wait would hide faults
   * that a replica must detect on its own.
   */
  public interface Tuning extends UnaryOperator<NodeSettings> {}

  /** The timeouts of a node's cores. */
  public record Timeouts(
      QuorumSettings quorum, ReplicaSettings replica, ControllerSettings controller) {
    public static final Timeouts DEFAULT =
        new Timeouts(QuorumSettings.DEFAULT, ReplicaSettings.DEFAULT, ControllerSettings.DEFAULTS);

    /** Short timeouts, which make elections several times more frequent. */
    public static final Timeouts SHORT =
        new Timeouts(
            new QuorumSettings(150, 80, 20, 60, 20, 15, 200, 30, 0, 0),
            new ReplicaSettings(48 << 10, 40, 300, 200, 500, 30),
            new ControllerSettings(
                200,
                0,
                50,
                150,
                100,
                60,
                1,
                3,
                Map.of(),
                10_000,
                200_000,
                1_000,
                1_000,
                BalanceSettings.of(400, 2, 50),
                GroupKeys.Brokers.DEFAULTS,
                0,
                Optional.empty(),
                ControllerSettings.DEFAULTS.initialDureVersion()));
  }

  /** The operations that wait while a disk is stalled. */
  public enum DiskStall {
    /** The device completes nothing, but the page cache still accepts writes. */
    FLUSHES,
    /** Writes wait too, because the page cache is full or the file system's journal is blocked. */
    WRITES
  }

  private final NodeId id;
  private final SimScheduler scheduler;
  private final SimRng rng;
  private final SimDisk disk;
  private final SimDevice device;
  private final Clock clock;
  private final List<SimLoop> loops = new ArrayList<>();
  private final UUID process;
  private final StartupSettings startup;
  private final Endpoint endpoint;
  private final Node node;
  private boolean dead;
  private long clockSkewMs;
  private long recoveryMs;
  private long recoveredMs;
  private boolean frozen;
  private Predicate<PeerMessage> lost = _ -> false;
  private Optional<String> fatal = Optional.empty();
  private Runnable onFatal = () -> {};
  private long maxFlushUs = 2_000;
  private LongSupplier turnUs = () -> 0;
  private final List<Runnable> whenThawed = new ArrayList<>();
  private Optional<DiskStall> stall = Optional.empty();
  private OptionalLong oldestStalledFlushMs = OptionalLong.empty();
  private final List<Runnable> whenResumed = new ArrayList<>();

  /** Carries frames to other nodes. */
  public interface Wire {
    /** The connection that is not the replication connection of the loop with this index. */
    int CONTROL = -1;

    void send(NodeId from, NodeId to, int connection, byte[] frame);

    /** Returns whether the sender has an open control connection, which may be dead. */
    default boolean isConnected(NodeId from, NodeId to) {
      return true;
    }
  }

  /**
   * @param given the contents of the configuration file; see {@link GivenSettings}
   */
  public SimNode(
      NodeId id,
      List<NodeId> voters,
      int loopCount,
      SimScheduler scheduler,
      SimRng rng,
      SimDisk disk,
      Wire wire,
      Tuning tuning,
      Map<String, String> given,
      Timeouts timeouts,
      Map<Budget, Long> memoryLimits) {
    this.id = id;
    this.scheduler = scheduler;
    this.rng = rng;
    this.disk = disk;
    this.device = new SimDevice(scheduler, () -> stall.isPresent());
    this.clock = newClock();
    disk.setWallClock(clock::wallMs);
    long maxWaitUs = timeouts.quorum().electionTimeoutMs() * 1000 / 4;
    for (int i = 0; i < loopCount; i++) {
      loops.add(new SimLoop(scheduler, () -> beginTurn(maxWaitUs)));
    }
    NodeSettings tuned =
        tuning.apply(
            Modified.of(
                    TestNodeSettings.of(
                        id,
                        new UUID(rng.nextLong(), rng.nextLong()),
                        new Endpoint("node" + id.value(), 9092),
                        voters))
                .with(StorageKeys.UNCLEAN_RESTART_WAIT_MS, 0L)
                .get());
    var file = new GivenSettings(given);
    NodeSettings settings = file.applyTo(tuned);
    this.startup = file.startupOf(settings);
    this.endpoint = settings.endpoint();
    this.process = settings.process();
    Outbox outbox =
        new Outbox() {
          @Override
          public void send(NodeId to, List<PeerMessage> messages) {
            wire.send(id, to, Wire.CONTROL, frame(messages));
          }

          @Override
          public void sendToReplicas(int loop, NodeId to, List<PeerMessage> messages) {
            wire.send(id, to, loop, frame(messages));
          }

          @Override
          public boolean isConnected(NodeId to) {
            return wire.isConnected(id, to);
          }
        };
    FatalHandler stop = (reason, _) -> die(reason);
    var memory = SmallBudgets.of(memoryLimits);
    // A quarter of the processes in hectic runs constantly close and reopen their segments.
    boolean fewDescriptors =
        timeouts.equals(Timeouts.SHORT) && settings.process().getLeastSignificantBits() % 4 == 0;
    OptionalInt descriptors = fewDescriptors ? OptionalInt.of(2) : disk.segmentDescriptors();
    node =
        new Node(
            settings,
            new NodeEnvironment(
                descriptors.isPresent() ? new DescriptorPool(disk, descriptors.getAsInt()) : disk,
                clock,
                rng,
                List.copyOf(loops),
                new Flushes(),
                this::access,
                this::recover,
                this::access,
                this::plan,
                new Activity(),
                outbox,
                memory,
                spareMemory(settings.direct().maxChunkBytes()),
                stop),
            timeouts.quorum(),
            timeouts.replica(),
            startup.controller(timeouts.controller()).withBalance(timeouts.controller().balance()));
  }

  /** The machine has memory to spare for three seconds at a time, and then needs all of it back. */
  private SpareMemory spareMemory(int chunkBytes) {
    return new SimSpareMemory(
        4 * chunkBytes, () -> clock.nowMs() / 3_000 % 2 == 0 ? 16L * chunkBytes : 0);
  }

  /** Sets the skew of the machine's wall clock from now on. */
  public void setClockSkewMs(long ms) {
    clockSkewMs = ms;
  }

  public Clock clock() {
    return clock;
  }

  private Clock newClock() {
    return new PeerComparedClock(
        new Clock() {
          @Override
          public long nowMs() {
            return scheduler.nowMs();
          }

          @Override
          public long wallMs() {
            return 1_700_000_000_000L + scheduler.nowMs() + clockSkewMs;
          }
        });
  }

  private byte[] frame(List<PeerMessage> messages) {
    List<ByteBuffer> parts = PeerCodec.encode(messages);
    ByteBuffer all = ByteBuffer.allocate(parts.stream().mapToInt(ByteBuffer::remaining).sum());
    parts.forEach(all::put);
    return all.array();
  }

  /**
   * A turn that takes time also waits for the flushes that it performs itself. That wait is
   * limited, because the short timeouts do not adapt to slow disks; longer waits are injected as
   * stalls.
   */
  private LongSupplier beginTurn(long maxWaitUs) {
    long flushes = disk.flushes();
    long writes = disk.writes();
    return () -> {
      boolean wrote = stall.equals(Optional.of(DiskStall.WRITES)) && disk.writes() > writes;
      if (wrote || (stall.isPresent() && disk.flushes() > flushes)) {
        return SimLoop.BLOCKED;
      }
      long us = turnUs.getAsLong();
      if (us == 0 || disk.flushes() == flushes) {
        return us;
      }
      return us + Math.min(maxWaitUs, (disk.flushes() - flushes) * rng.between(100, maxFlushUs));
    };
  }

  /** Makes this process open one log at a time, each of which takes this long. */
  public void slowDownRecovery(long ms) {
    recoveryMs = ms;
  }

  private void recover(Runnable work, Executor owner, Runnable done) {
    if (recoveryMs == 0) {
      access(work, owner, done);
    } else {
      recoveredMs = Math.max(recoveredMs, scheduler.nowMs()) + recoveryMs;
      scheduler.afterUs((recoveredMs - scheduler.nowMs()) * 1_000, () -> finish(work, owner, done));
    }
  }

  /** One plan in eight is so slow that the metadata or the controller is likely to change first. */
  private void plan(Runnable work, Executor owner, Runnable done) {
    long maxUs = rng.chance(125) ? 500_000 : 20_000;
    scheduler.afterUs(rng.between(100, maxUs), () -> finish(work, owner, done));
  }

  private final class Flushes implements FlushQueue {
    @Override
    public void submit(Runnable work, Executor owner, Runnable done) {
      flush(work, false, owner, done);
    }

    @Override
    public void submitFirst(Runnable work, Executor owner, Runnable done) {
      flush(work, true, owner, done);
    }

    private void flush(Runnable work, boolean first, Executor owner, Runnable done) {
      if (stall.isPresent() && oldestStalledFlushMs.isEmpty()) {
        oldestStalledFlushMs = OptionalLong.of(scheduler.nowMs());
      }
      write(work, first, owner, done);
    }
  }

  /** The work takes effect first, and is reported when the device has had the time for it. */
  private void write(Runnable work, boolean first, Executor owner, Runnable done) {
    long[] bytes = new long[1];
    access(
        () -> {
          long before = disk.flushedBytes();
          work.run();
          bytes[0] = disk.flushedBytes() - before;
        },
        Runnable::run,
        () -> device.transfer(bytes[0], first, () -> finish(() -> {}, owner, done)));
  }

  private void access(Runnable work, Executor owner, Runnable done) {
    if (stall.isPresent()) {
      whenResumed.add(() -> access(work, owner, done));
    } else {
      scheduler.afterUs(rng.between(100, maxFlushUs), () -> finish(work, owner, done));
    }
  }

  /** Simulated turns use no CPU time, so every long turn counts as blocked. */
  private final class Activity implements ThreadActivity {
    @Override
    public long turns(int loop) {
      return loops.get(loop).turns();
    }

    @Override
    public long cpuMs(int loop) {
      return 0;
    }

    @Override
    public long longestFlushMs() {
      long stalledMs = scheduler.nowMs() - oldestStalledFlushMs.orElse(scheduler.nowMs());
      return Math.max(stalledMs, device.longestRunningMs());
    }

    @Override
    public long completedFlushes() {
      return device.completed();
    }
  }

  /** Limits the bandwidth of this process's flushes. */
  public void limitDisk(long bytesPerSecond) {
    device.limit(bytesPerSecond);
  }

  public void unlimitDisk() {
    device.limit(SimDevice.UNLIMITED);
  }

  /** Returns the longest time since {@link #limitDisk} in which flushes ran and none ended. */
  public long longestFlushGapMs() {
    return device.longestGapMs();
  }

  /** Makes new disk operations wait. An event loop that performs one is blocked after that turn. */
  public void stallDisk(DiskStall kind) {
    stall = Optional.of(kind);
  }

  public void resumeDisk() {
    stall = Optional.empty();
    oldestStalledFlushMs = OptionalLong.empty();
    loops.forEach(SimLoop::unblock);
    whenResumed.forEach(Runnable::run);
    whenResumed.clear();
  }

  /** Returns whether the node has withdrawn because of a stall. */
  public boolean isWithdrawn() {
    return node.withdrawal().reason().isPresent();
  }

  private void finish(Runnable work, Executor owner, Runnable done) {
    if (frozen) {
      whenThawed.add(() -> finish(work, owner, done));
    } else if (!dead) {
      try {
        work.run();
      } catch (DiskException e) {
        die("a flush failed: " + e.getMessage());
        return;
      }
      owner.execute(done);
    }
  }

  /** Makes this node drop the matching peer messages. */
  void dropMessages(Predicate<PeerMessage> which) {
    lost = which;
  }

  /** Sets the maximum duration of a flush. */
  public void maxFlushUs(long us) {
    maxFlushUs = us;
  }

  /** Sets the duration of each turn of the event loops. By default, turns take no time. */
  public void turnUs(LongSupplier us) {
    turnUs = us;
  }

  /** Runs {@code task} after every turn of an event loop of this node, until the node dies. */
  public void afterEachTurn(Runnable task) {
    loops.forEach(loop -> {
      loop.afterEachTurn(task);
      loop.onDiskFailure(e -> die(e.getMessage()));
    });
  }

  /** Runs {@code task} once, when the node stops because of a fatal error. */
  public void onFatal(Runnable task) {
    onFatal = task;
  }

  public NodeId id() {
    return id;
  }

  public UUID process() {
    return process;
  }

  public StartupSettings startup() {
    return startup;
  }

  public Endpoint endpoint() {
    return endpoint;
  }

  public Node node() {
    return node;
  }

  /** Sets the handler of the Kafka requests to this node. */
  public void onKafkaRequest(RpcHandler handler) {
    handler.registerWith(node.brokerHandlers());
  }

  /** Sets the handler of the Kafka requests to the controller on this node. */
  public void onControllerRequest(RpcHandler handler) {
    handler.registerWith(node.controllerHandlers());
  }

  /** Returns the view of the node that the Kafka API handlers use. */
  public NodeCluster cluster() {
    return new NodeCluster(id, node, clock, BrokerParts.SINGLE_LISTENER);
  }

  public SimLoop loop() {
    return loops.getFirst();
  }

  /** Returns the event loop that owns the client connection with this number. */
  public SimLoop loopOf(int connection) {
    return loops.get(Math.floorMod(connection, loops.size()));
  }

  /** Returns whether the caller runs on an event loop of this node. */
  public boolean isInTurn() {
    return loops.stream().anyMatch(SimLoop::isCurrent);
  }

  public boolean isDead() {
    return dead;
  }

  /** Returns the fatal error that stopped the node, if any. */
  public Optional<String> fatal() {
    return fatal;
  }

  public void start() {
    node.start();
    watch();
  }

  private void watch() {
    if (!dead) {
      if (!frozen) {
        node.checkForStalls();
      }
      scheduler.afterMs(Withdrawal.CHECK_MS, this::watch);
    }
  }

  public void receive(NodeId from, int connection, byte[] frame) {
    loops
        .get((connection + 1) % loops.size())
        .execute(() -> {
          try {
            List<PeerMessage> messages = PeerCodec.decode(ByteBuffer.wrap(frame));
            if (messages.stream().allMatch(PeerMessage::isForReplica)) {
              deliver(from, messages);
            } else {
              messages.forEach(it -> deliver(from, List.of(it))); // each may kill the process
            }
          } catch (MalformedData e) {
            throw new AssertionError(e);
          }
        });
  }

  private void deliver(NodeId from, List<PeerMessage> messages) {
    if (!dead) {
      node.onPeerFrame(from, messages.stream().filter(lost.negate()).toList());
    }
  }

  public boolean isFrozen() {
    return frozen;
  }

  public void freeze() {
    frozen = true;
    loops.forEach(SimLoop::freeze);
  }

  public void thaw() {
    frozen = false;
    loops.forEach(SimLoop::thaw);
    List<Runnable> flushes = List.copyOf(whenThawed);
    whenThawed.clear();
    flushes.forEach(Runnable::run);
  }

  /** Kills the process. */
  public void die() {
    dead = true;
    loops.forEach(SimLoop::die);
  }

  private void die(String reason) {
    fatal = Optional.of(reason);
    die();
    onFatal.run();
  }
}
