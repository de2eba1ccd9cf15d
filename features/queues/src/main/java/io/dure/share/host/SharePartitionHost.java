package io.dure.share.host;

import io.dure.base.Moment;
import io.dure.memory.MemoryBudget.Growth;
import io.dure.memory.Reservation;
import io.dure.rpc.ShareKey;
import io.dure.rpc.ShareRequest;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.partition.api.LeaderLog;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.Leadership;
import io.dure.share.core.ShareError;
import io.dure.share.core.SharePartition;
import io.dure.share.host.Deliveries.Acquisition;
import io.dure.share.host.Deliveries.Demand;
import io.dure.wire.WireError;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The life cycle of a share-partition on the leader of its partition. It is loaded while it is in
 * use and its memory is reserved. It has one timer, for its next deadline. Confined to the
 * partition's event loop.
 *
 * <pre>
 *   Unloaded ── used ─▶ Waiting ── reserved ─▶ Loading ─▶ Loaded ── fenced or evicted ─▶ Unloaded
 *      ▲                   ▲─── too large ───────┤
 *      └────────────────────── failed ───────────┘
 *   Loaded ── evicted with nothing to deliver ─▶ Parked ── new or due records, or a reset ─▶ Unloaded
 *   any ── idle, or another leader ─▶ Closed
 * </pre>
 *
 * <p>Only an empty group can be reset, so an idle leader checks its ownership when a member is new,
 * after 3 s without a fetch, and once a minute.
 *
 * <p>A share-partition is unloaded a minute after its last fetch, or when it must take turns with
 * others. This is safe, because all that it has revealed is stored.
 */
final class SharePartitionHost implements StateLoader.Listener {
  /** The minimum delay of the timer, so that a busy share-partition does its checks in bulk. */
  static final int TICK_MS = 50;

  /** How often a parked share-partition checks for a reset although its members have stayed. */
  private static final int PARKED_CHECK_MS = 300_000;

  /** The time after its last use at which a share-partition is unloaded. */
  private static final int IDLE_MS = 30_000;

  /** The time for which clients receive the error of a failed load before it is repeated. */
  private static final int ERROR_MS = 200;

  /** The time without a delivery or scan after which a share-partition yields its memory. */
  private static final int EVICTABLE_AFTER_MS = 2_000;

  /** After this time without a fetch, the members may have left their group and joined again. */
  private static final int ABSENT_MS = 3_000;

  private static final int LOAD_TIMEOUT_MS = 8_000;

  /** Manages the hosts of an event loop. */
  interface Owner {
    /** The host needs memory, and waits for a call of {@link #tryLoad}. */
    void onWaiting(SharePartitionHost host);

    /** The budget is too full for a share-partition to reach its fair part. */
    void onCrowded();

    void onClosed(ShareKey key);
  }

  private sealed interface State {
    /**
     * @param error why the last load failed, if that is not temporary
     */
    record Unloaded(long retryMs, Optional<ShareError> error) implements State {}

    /**
     * Evicted with nothing to deliver before {@code untilMs}, unless the log grows.
     *
     * @param owner the ID under which the state was loaded, which a reset revokes
     */
    record Parked(long untilMs, long owner, Partitions.Watch watch) implements State {}

    record Waiting(long neededBytes) implements State {}

    record Loading(Reservation memory) implements State {}

    record Loaded(LoadedPartition partition, Reservation memory) implements State {}

    record Closed() implements State {}
  }

  private record Task(long deadlineMs, Consumer<LoadedPartition> run, Consumer<ShareError> fail) {}

  private static final State UNLOADED = new State.Unloaded(Long.MIN_VALUE, Optional.empty());

  private final ShareServices services;
  private final ShareKey key;
  private final Owner owner;
  private final StartOffset startOffset;
  private final Fetchers fetchers = new Fetchers();

  /** The requests of other nodes that wait for the load, each within its limit of requests. */
  private final ArrayDeque<Task> tasks = new ArrayDeque<>(0);

  private State state = UNLOADED;
  private long publishedBytes;
  private long lastUseMs;
  private long nextCheckMs;
  private long timerMs = Long.MAX_VALUE;
  private Runnable cancelTimer = () -> {};

  SharePartitionHost(ShareServices services, ShareKey key, Owner owner) {
    this.owner = owner;
    this.services = services;
    this.key = key;
    this.startOffset = new StartOffset(services, key);
  }

  Optional<LoadedPartition> loaded() {
    return state instanceof State.Loaded(LoadedPartition partition, _)
        ? Optional.of(partition)
        : Optional.empty();
  }

  Acquisition acquire(Demand demand, Loop caller) {
    Acquisition result = tryAcquire(demand, caller);
    scheduleTick();
    return result;
  }

  private Acquisition tryAcquire(Demand demand, Loop caller) {
    long nowMs = services.clock().nowMs();
    boolean isNew = fetchers.onFetch(demand.memberId(), nowMs) || nowMs - lastUseMs > ABSENT_MS;
    use();
    if (state instanceof State.Parked parked && (isNew || nowMs >= nextCheckMs)) {
      unparkIfReset(parked, nowMs);
    }
    if (state instanceof State.Loaded(LoadedPartition partition, _)) {
      if (isNew) {
        // Offsets can be reset only while the group is empty, so that may just have happened.
        partition.verify(_ -> {});
      }
      return partition.acquire(demand, caller);
    }
    if (state instanceof State.Unloaded unloaded && unloaded.error().isPresent()) {
      return new Acquisition.Failed(unloaded.error().get());
    }
    fetchers.await(demand, caller, 0);
    return new Acquisition.None(true);
  }

  void release(String memberId) {
    fetchers.remove(memberId);
    loaded().ifPresent(partition -> partition.release(memberId));
    scheduleTick();
  }

  /** Loads the share-partition if necessary. Exactly one of the callbacks runs. */
  void whenLoaded(Consumer<LoadedPartition> run, Consumer<ShareError> fail) {
    unpark();
    use();
    loaded()
        .ifPresentOrElse(run, () -> tasks.add(new Task(lastUseMs + LOAD_TIMEOUT_MS, run, fail)));
    scheduleTick();
  }

  private void use() {
    lastUseMs = services.clock().nowMs();
    loadIfDue();
  }

  private void unpark() {
    if (state instanceof State.Parked) {
      free(UNLOADED);
    }
  }

  /** Asks the coordinator, which needs neither memory nor a write. A failure counts as a reset. */
  private void unparkIfReset(State.Parked parked, long nowMs) {
    nextCheckMs = nowMs + PARKED_CHECK_MS;
    services.requestCoordinator(
        key.groupId(),
        new ShareRequest.Verify(key, parked.owner()),
        response -> {
          if (response.filter(it -> it.errorCode() == WireError.NONE.code()).isEmpty()) {
            unpark();
          }
        });
  }

  private void loadIfDue() {
    if (state instanceof State.Parked(long untilMs, _, _) && services.clock().nowMs() >= untilMs) {
      unpark();
    }
    if (state instanceof State.Unloaded unloaded
        && services.clock().nowMs() >= unloaded.retryMs()
        && leadership().isPresent()) {
      awaitMemory(WindowFeed.MIN_BYTES);
    }
  }

  private Optional<LeaderLog> log() {
    return services.partitions().leaderLog(key.partition());
  }

  private Optional<Leadership> leadership() {
    return log().flatMap(_ -> services.cluster().leaderForClients(key.partition()));
  }

  private void awaitMemory(long bytes) {
    state = new State.Waiting(bytes);
    owner.onWaiting(this);
  }

  /** Returns the memory that the share-partition waits for, or 0. */
  long awaitedBytes() {
    return state instanceof State.Waiting(long bytes) ? bytes : 0;
  }

  /** Starts loading if the memory can be reserved. Returns whether the host has stopped waiting. */
  boolean tryLoad() {
    if (!(state instanceof State.Waiting(long bytes))) {
      return true;
    }
    Optional<Leadership> leader = leadership();
    if (leader.isEmpty()) {
      free(UNLOADED);
      return true;
    }
    Optional<Reservation> reserved = services.memory().tryReserve(name(), bytes);
    reserved.ifPresent(memory -> {
      state = new State.Loading(memory);
      new StateLoader(services, key, startOffset, memory, this).start(leader.get().epoch());
    });
    return reserved.isPresent();
  }

  String name() {
    return services.nameOf(key);
  }

  @Override
  public void onOutOfMemory(long neededBytes) {
    if (state instanceof State.Loading(Reservation memory)) {
      memory.close();
      awaitMemory(neededBytes);
    }
  }

  @Override
  public void onLoaded(SharePartition core, long owner, boolean choseStart) {
    if (state instanceof State.Loading(Reservation memory)) {
      startOffset.onLoaded();
      var partition =
          new LoadedPartition(
              services,
              key,
              core,
              owner,
              choseStart,
              fetchers,
              memory,
              this::unload,
              this::scheduleTick);
      state = new State.Loaded(partition, memory);
      while (!tasks.isEmpty()) {
        tasks.removeFirst().run().accept(partition);
      }
      partition.proceed();
    }
  }

  @Override
  public void onLoadFailed(Optional<ShareError> error) {
    if (state instanceof State.Loading) {
      long delayMs = error.isPresent() ? ERROR_MS : ShareServices.RETRY_MS;
      free(new State.Unloaded(services.clock().nowMs() + delayMs, error));
      if (error.isPresent()) {
        failTasks(Long.MAX_VALUE, error.get());
        fetchers.wakeAll();
      }
    }
  }

  private void failTasks(long nowMs, ShareError error) {
    while (!tasks.isEmpty() && tasks.getFirst().deadlineMs() <= nowMs) {
      tasks.removeFirst().fail().accept(error);
    }
  }

  /** Records that members have yet to fetch keep the memory longer, or turns would be wasted. */
  boolean isEvictable(long nowMs) {
    if (!(state instanceof State.Loaded(LoadedPartition partition, _))
        || nowMs - partition.lastActiveMs() < EVICTABLE_AFTER_MS) {
      return false;
    }
    boolean isNeeded = fetchers.count() > 0 && log().filter(partition::hasWork).isPresent();
    return (!isNeeded || nowMs - partition.lastActiveMs() >= IDLE_MS) && partition.isAtRest();
  }

  /** Returns whether it is loaded, but has delivered nothing and has nothing to do. */
  boolean isUnused() {
    return loaded()
        .filter(it -> !it.turn().hasBegun() && log().filter(it::hasWork).isEmpty() && it.isAtRest())
        .isPresent();
  }

  long reservedBytes() {
    return state instanceof State.Loaded it ? it.memory().bytes() : 0;
  }

  private void publishUsage() {
    boolean mayGrow = loaded().flatMap(it -> log().filter(it::mayGrow)).isPresent();
    long bytes = reservedBytes();
    services.memory().onUsage(key, bytes - publishedBytes, mayGrow || bytes > WindowFeed.MIN_BYTES);
    publishedBytes = bytes;
    if (mayGrow && !services.memory().budget().fits(Growth.NEW, 1)) {
      owner.onCrowded();
    }
  }

  /** Unloads a share-partition that is at rest. Its fetches continue to wait. */
  void evict(long nowMs) {
    LoadedPartition partition = loaded().orElseThrow();
    services.memory().budget().countEvictions(1);
    long quietMs = log().map(partition::quietMs).orElse(0L);
    // Other settings could make delayed records available.
    long untilMs = quietMs == Long.MAX_VALUE ? Long.MAX_VALUE : nowMs + Math.min(quietMs, IDLE_MS);
    nextCheckMs = nowMs + PARKED_CHECK_MS;
    free(quietMs > 0 ? new State.Parked(untilMs, partition.owner(), unparkOnAppend()) : UNLOADED);
  }

  private Partitions.Watch unparkOnAppend() {
    return services
        .partitions()
        .watch(
            key.partition(),
            log().orElseThrow().highWatermark(),
            Partitions.Isolation.READ_UNCOMMITTED,
            task -> services.loop().execute(task),
            this::unpark);
  }

  private void unload() {
    unload(UNLOADED);
  }

  private void unload(State next) {
    free(next);
    fetchers.wakeAll();
  }

  private void free(State next) {
    State last = state;
    state = next;
    if (last instanceof State.Loading(Reservation memory)) {
      memory.close();
    } else if (last instanceof State.Loaded(LoadedPartition partition, Reservation memory)) {
      memory.close();
      partition.close();
    } else if (last instanceof State.Parked(_, _, Partitions.Watch watch)) {
      watch.close();
    }
    publishUsage();
    scheduleTick();
  }

  private void scheduleTick() {
    Moment now = services.now();
    if (timerMs > now.nowMs() + TICK_MS) {
      tickBy(nextTickMs(now));
    }
  }

  /** Moves the timer forward to a monotonic time, but not closer than {@link #TICK_MS}. */
  void tickBy(long deadlineMs) {
    long nowMs = services.clock().nowMs();
    long atMs = Math.max(deadlineMs, nowMs + TICK_MS);
    if (atMs < timerMs && !(state instanceof State.Closed)) {
      cancelTimer.run();
      timerMs = atMs;
      cancelTimer =
          services
              .loop()
              .scheduleTimeout(
                  atMs - nowMs,
                  () -> {
                    onTick(services.clock().nowMs());
                    timerMs = Long.MAX_VALUE;
                    scheduleTick();
                  });
    }
  }

  private long nextTickMs(Moment now) {
    boolean isAwaited = fetchers.hasWaiters() || !tasks.isEmpty();
    long workMs =
        switch (state) {
          case State.Loaded it -> it.partition().nextTickMs(now);
          case State.Unloaded it when isAwaited -> it.retryMs();
          case State.Parked it when isAwaited -> it.untilMs();
          case State.Unloaded _, State.Parked _, State.Waiting _, State.Loading _, State.Closed _ ->
              Long.MAX_VALUE;
        };
    long idleMs = lastUseMs + (fetchers.count() == 0 ? IDLE_MS : Fetchers.IDLE_MS) + 1;
    if (idleMs > now.nowMs() || loaded().map(LoadedPartition::isAtRest).orElse(true)) {
      workMs = Math.min(workMs, idleMs);
    }
    return tasks.isEmpty() ? workMs : Math.min(workMs, tasks.getFirst().deadlineMs());
  }

  private void onTick(long nowMs) {
    fetchers.removeIdle(nowMs);
    failTasks(nowMs, LoadedPartition.TIMED_OUT);
    boolean isIdle =
        fetchers.count() == 0
            && nowMs - lastUseMs > IDLE_MS
            && loaded().map(LoadedPartition::isAtRest).orElse(true);
    if (isIdle || hasMoved()) {
      unload(new State.Closed());
      failTasks(Long.MAX_VALUE, LoadedPartition.NOT_OWNER);
      owner.onClosed(key);
      return;
    }
    if (fetchers.hasWaiters() || !tasks.isEmpty()) {
      loadIfDue();
    }
    if (state instanceof State.Loaded(LoadedPartition partition, _) && !partition.onTick(nowMs)) {
      unload();
    } else if (services.memory().awaitedBytes() > 0 && fetchers.hasWaiters() && isUnused()) {
      evict(nowMs); // thousands of idle ones may be waiting to store their start offsets
    }
    publishUsage();
  }

  /** Locks are kept during an election, in case this node wins it. */
  private boolean hasMoved() {
    return services.cluster().image().partition(key.partition()).isEmpty()
        || services
            .cluster()
            .leaderForClients(key.partition())
            .filter(it -> !it.leader().equals(services.cluster().self()))
            .isPresent();
  }
}
