package io.dure.share.host;

import io.dure.base.DiskException;
import io.dure.base.Identity;
import io.dure.base.Moment;
import io.dure.memory.Budget;
import io.dure.memory.Reservation;
import io.dure.metadata.ClusterImage;
import io.dure.rpc.ShareKey;
import io.dure.rpc.ShareRequest.ApplyRemedy;
import io.dure.rpc.ShareRequest.FindDead;
import io.dure.rpc.ShareRequest.Redrive;
import io.dure.rpc.ShareStatus;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.partition.api.LeaderLog;
import io.dure.share.core.Acknowledgement;
import io.dure.share.core.DeliveryTime;
import io.dure.share.core.Lock;
import io.dure.share.core.Selection;
import io.dure.share.core.ShareError;
import io.dure.share.core.SharePartition;
import io.dure.share.host.Deliveries.Acquisition;
import io.dure.share.host.Deliveries.Demand;
import io.dure.wire.WireError;
import io.dure.wire.WireRecords.Part;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A share-partition that this leader owns. It passes requests to the core, and reveals the results
 * once they are committed. Confined to the partition's event loop.
 */
final class LoadedPartition {
  static final ShareError NOT_OWNER =
      new ShareError(
          WireError.NOT_LEADER_OR_FOLLOWER,
          "The leader of the partition has changed, or the group's offsets have been reset.");

  static final ShareError TIMED_OUT =
      new ShareError(WireError.REQUEST_TIMED_OUT, "Timed out waiting for the group's coordinator.");

  /** Workers report this error, whereas they retry a storage error silently. */
  private static final ShareError CORRUPT =
      new ShareError(
          WireError.CORRUPT_MESSAGE, "The next records are corrupt on the broker's disk.");

  static final ShareError NO_MEMORY =
      new ShareError(
          WireError.POLICY_VIOLATION,
          "The partition's leader has no memory for more pending records. Retry when earlier records are completed, or increase the heap size of all brokers.");

  private static final String PAUSED =
      "Deliveries are paused until all locks end, because other partitions wait for memory. "
          + Budget.QUEUES.advice();

  /** Locked records cannot be given back, and each attempt restarts the scan. */
  private static final int GIVE_BACK_INTERVAL_MS = 2_000;

  private static final int MAX_POLL_DELAY_MS = 1_000;

  private final ShareServices services;
  private final ShareKey key;
  private final SharePartition core;
  private final boolean choseStart;
  private final Fetchers fetchers;
  private final StateWriter writer;
  private final WindowFeed feed;
  private final DeadLetterWriter deadLetters;
  private final Obstacle obstacle;
  private final Runnable onChange;
  private final Turn turn = new Turn();
  private ClusterImage configuredFrom = ClusterImage.EMPTY;
  private long lastDeliveryMs;
  private long nextGiveBackMs = Long.MIN_VALUE;
  private boolean isClosed;

  /**
   * @param onChange runs when {@link #nextTickMs} may have become earlier
   */
  LoadedPartition(
      ShareServices services,
      ShareKey key,
      SharePartition core,
      long owner,
      boolean choseStart,
      Fetchers fetchers,
      Reservation memory,
      Runnable onFenced,
      Runnable onChange) {
    this.onChange = onChange;
    this.services = services;
    this.key = key;
    this.core = core;
    this.choseStart = choseStart;
    this.fetchers = fetchers;
    this.lastDeliveryMs = services.clock().nowMs();
    this.writer = new StateWriter(services, key, owner, core, onFenced);
    this.feed = new WindowFeed(services, key, core, writer, memory, this::proceed);
    this.deadLetters = new DeadLetterWriter(services, key, core, writer, this::proceed);
    this.obstacle = new Obstacle(services.clock(), this::onLoaded);
    writer.write();
  }

  private void onLoaded() {
    core.resume(obstacle.offset());
    proceed();
  }

  /** Updates the core's settings, time and log start offset. Returns the log if it is readable. */
  private Optional<LeaderLog> refresh(Moment now) {
    ClusterImage image = services.cluster().image();
    if (!Identity.same(image, configuredFrom)) {
      configuredFrom = image;
      core.configure(services.defaults().forGroup(image, key.groupId()));
      image
          .topic(key.partition().topic())
          .map(it -> DeliveryTime.isEnabled(services.settingsOf(image, it)))
          .ifPresent(core::configure);
    }
    core.onTime(now);
    Optional<LeaderLog> log = services.partitions().leaderLog(key.partition());
    if (log.isPresent()) {
      core.window().onLogStart(log.get().startOffset());
      core.window().onLocalStart(log.get().localStartOffset());
    }
    return log;
  }

  /** Does the work that a change has made possible: scanning, waking fetches, dead letters. */
  void proceed() {
    if (!isClosed) {
      doPossibleWork();
      onChange.run();
    }
  }

  private void doPossibleWork() {
    Optional<LeaderLog> log = refresh(services.now());
    if (log.isEmpty()) {
      return;
    }
    deadLetters.writeNext();
    if (fetchers.hasWaiters() || core.window().isRescanning()) {
      try {
        feed.scan(log.get(), 1);
      } catch (DiskException e) {
        fetchers.wakeAll(); // their next attempt returns the error
        return;
      }
      if (core.canDeliver() && !turn.isPaused(services.clock().nowMs())) {
        fetchers.wake(log.get().highWatermark());
      }
      if ((core.window().isRescanning() || fetchers.hasWaiters()) && feed.needsScan(1)) {
        feed.awaitRecords();
      }
    }
  }

  Acquisition acquire(Demand demand, Loop caller) {
    Moment now = services.now();
    Optional<LeaderLog> log = refresh(now);
    writer.verifyIfDue(now.nowMs());
    Attempt attempt = new Attempt(demand, now);
    if (log.isPresent()
        && !turn.isPaused(now.nowMs())
        && !core.isolatedMembers(now.nowMs()).containsKey(demand.memberId())) {
      Optional<Acquisition> result = attempt.run(log.get());
      if (result.isPresent()) {
        return result.get();
      }
    }
    fetchers.await(demand, caller, attempt.minLogEnd);
    if (log.isPresent() && feed.needsScan(1)) {
      feed.awaitRecords();
    }
    return new Acquisition.None(true);
  }

  /** One search for the records of a fetch. */
  private final class Attempt {
    private final Demand demand;
    private final Moment now;
    private Optional<DiskException> failure = Optional.empty();

    /** The high watermark from which another attempt may succeed. */
    long minLogEnd;

    Attempt(Demand demand, Moment now) {
      this.demand = demand;
      this.now = now;
    }

    /** Returns empty if the fetch must wait. It fails only if no record is readable. */
    Optional<Acquisition> run(LeaderLog log) {
      try {
        feed.scan(log, demand.maxRecords());
      } catch (DiskException e) {
        failure = Optional.of(e);
      }
      Optional<Acquisition> result = Optional.empty();
      try {
        result = select(log);
      } catch (DiskException e) {
        failure = Optional.of(e);
      }
      return result.or(() ->
          failure.map(e ->
              new Acquisition.Failed(e.isUnrepairable() ? CORRUPT : RecordRequests.UNREADABLE)));
    }

    private Optional<Acquisition> select(LeaderLog log) {
      Selection selection =
          core.select(
              demand.maxRecords(), demand.isExact(), demand.rangeRecords(), fetchers.count());
      if (core.canDeliver()
          && demand.minBytes() > 1
          && !SelectedBatches.hasBytes(selection, log, demand.minBytes())) {
        minLogEnd = log.highWatermark() + 1;
        return Optional.empty();
      }
      var selected = new SelectedBatches(services, obstacle, key.partition(), demand);
      List<Part> batches = selected.fill(selection, log);
      failure = failure.or(selected::failure);
      if (selection.isIsolating() && !demand.isFirst()) {
        return Optional.of(new Acquisition.Deferred());
      } else if (batches.isEmpty()) {
        return Optional.empty();
      }
      Lock lock = core.acquire(demand.memberId(), selection, now);
      return Optional.of(
          new Acquisition.Records(
              batches,
              selection.ranges(),
              selection.isIsolating(),
              grant(demand.memberId(), lock)));
    }
  }

  private PendingGrant grant(String memberId, Lock lock) {
    lastDeliveryMs = services.clock().nowMs();
    turn.onDelivery(lastDeliveryMs);
    var grant =
        new PendingGrant(
            services.loop(),
            lock,
            () -> {
              core.abandon(lock);
              writer.write(); // the coordinator may have isolated the member for this lock
              proceed();
            });
    writer.confirm(result ->
        grant.onWritten(
            result == StateWriter.Result.COMMITTED && !writer.isIsolatedElsewhere(memberId)));
    return grant;
  }

  void acknowledge(
      String memberId,
      List<Acknowledgement> acknowledgements,
      Consumer<Optional<ShareError>> done) {
    Moment now = services.now();
    refresh(now);
    Optional<ShareError> rejection = core.acknowledge(memberId, acknowledgements, now);
    if (rejection.isPresent()) {
      done.accept(rejection);
    } else {
      writer.confirm(result -> done.accept(errorOf(result)));
      proceed();
    }
  }

  private static Optional<ShareError> errorOf(StateWriter.Result result) {
    return switch (result) {
      case COMMITTED -> Optional.empty();
      case TIMED_OUT -> Optional.of(TIMED_OUT);
      case FENCED -> Optional.of(NOT_OWNER);
    };
  }

  void release(String memberId) {
    core.release(memberId, services.now());
    proceed();
  }

  /** Passes on the dead records once the log has shown which of the offsets have no record. */
  private void withDeadSet(List<Long> offsets, Consumer<DeadSet> done, Consumer<ShareError> fail) {
    if (refresh(services.now()).isEmpty()) {
      fail.accept(NOT_OWNER);
      return;
    }
    new RemovedRecords(services, key, LogScanner.isolationOf(core.settings()), offsets)
        .find()
        .run(
            removed -> {
              if (isClosed) {
                fail.accept(NOT_OWNER);
              } else {
                done.accept(new DeadSet(core, removed));
              }
            },
            e -> fail.accept(new ShareError(WireError.KAFKA_STORAGE_ERROR, e.text())));
  }

  void redrive(List<Long> offsets, Consumer<Redrive.Response> done) {
    withDeadSet(offsets, it -> redrive(it, offsets, done), error -> done.accept(rejected(error)));
  }

  private void redrive(DeadSet dead, List<Long> offsets, Consumer<Redrive.Response> done) {
    Optional<ShareError> rejection =
        refresh(services.now()).map(log -> outOfRange(offsets, log)).orElse(Optional.of(NOT_OWNER));
    long bytes = SharePartition.sizeBytes(offsets.size(), core.settings());
    if (rejection.isPresent() || !feed.reserve(bytes)) {
      done.accept(rejected(rejection.orElse(NO_MEMORY)));
      return;
    }
    Redrive.Response response = dead.redrive(offsets);
    writer.confirm(
        result -> done.accept(errorOf(result).map(LoadedPartition::rejected).orElse(response)));
    proceed();
  }

  private static Optional<ShareError> outOfRange(List<Long> offsets, LeaderLog log) {
    return offsets.stream()
        .filter(offset -> offset < log.startOffset() || offset >= log.highWatermark())
        .findFirst()
        .map(offset ->
            new ShareError(
                WireError.OFFSET_OUT_OF_RANGE,
                "Offset %d is not in the partition, which starts at offset %d and ends before %d."
                    .formatted(offset, log.startOffset(), log.highWatermark())));
  }

  static Redrive.Response rejected(ShareError error) {
    return new Redrive.Response(error.error().code(), Optional.of(error.message()), 0, List.of());
  }

  void findDead(FindDead request, Consumer<FindDead.Response> done, Consumer<ShareError> fail) {
    proceed(); // notices deleted records
    withDeadSet(request.offsets(), it -> done.accept(it.find(request)), fail);
  }

  /** Returns the access to single records; empty during an election. */
  Optional<RecordRequests> records() {
    onChange.run();
    return refresh(services.now())
        .map(_ -> new RecordRequests(services, key, core, feed, () -> !isClosed));
  }

  void remedy(ApplyRemedy request, Consumer<Optional<ShareError>> done) {
    records()
        .map(it -> it.apply(request))
        .orElse(Async.of(Optional.of(NOT_OWNER)))
        .whenDone(rejection -> {
          writer.confirm(result -> done.accept(errorOf(result).or(() -> rejection)));
          proceed();
        });
  }

  /** Checks whether an operator has reset or deleted the state, and then runs {@code done}. */
  void verify(Consumer<Boolean> done) {
    writer.verify(done);
  }

  ShareStatus status(String holder) {
    Moment now = services.now();
    Optional<LeaderLog> log = refresh(now);
    onChange.run();
    return core.status(
            now,
            deadLetters
                .problem()
                .or(() -> Optional.of(PAUSED + holder).filter(_ -> turn.isPaused(now.nowMs())))
                .or(obstacle::problem)
                .or(() -> log.flatMap(it -> feed.problem(it, holder))))
        .withChoseStart(choseStart);
  }

  /** Returns false if the share-partition has outgrown its memory, as after enabling key order. */
  boolean onTick(long nowMs) {
    proceed();
    services.partitions().leaderLog(key.partition()).ifPresent(log -> feed.onTick(log, nowMs));
    writer.onTick(nowMs);
    return isClosed || feed.reserve(0);
  }

  /**
   * Returns when {@link #onTick} is needed next, unless a request or a record arrives before.
   * Writes, elections and fetches that wait for anything but new records are polled.
   */
  long nextTickMs(Moment now) {
    Optional<LeaderLog> log = services.partitions().leaderLog(key.partition());
    if (log.isEmpty() || !writer.isIdle() || core.hasDeadLetters()) {
      return now.nowMs();
    }
    return Math.min(core.nextDeadlineMs(now), nextPollMs(log.get(), now.nowMs()));
  }

  /** Thousands may wait for memory at once, so they are polled more rarely as the wait lasts. */
  private long nextPollMs(LeaderLog log, long nowMs) {
    if (!fetchers.hasWaiters()) {
      return Long.MAX_VALUE;
    } else if (core.canDeliver()) {
      return Math.max(nowMs, turn.pausedUntilMs());
    }
    long delayMs = Math.min(MAX_POLL_DELAY_MS, (nowMs - lastActiveMs()) / 2);
    return wantsToScan(log) ? nowMs + delayMs : Long.MAX_VALUE;
  }

  private boolean wantsToScan(LeaderLog log) {
    return core.needsRecords(1) && feed.hasUnscannedRecords(log);
  }

  /** Shelves the records that no member holds. They are read again as far as memory allows. */
  void giveBack() {
    nextGiveBackMs = services.clock().nowMs() + GIVE_BACK_INTERVAL_MS;
    feed.giveBack();
    proceed();
  }

  boolean canGiveBack(long nowMs) {
    return nowMs >= nextGiveBackMs && feed.unusedFairBytes() < 0;
  }

  int blockedRecords() {
    return core.blockedRecords();
  }

  /** Returns whether the log has records to read, for which the fair part has room. */
  boolean mayGrow(LeaderLog log) {
    return feed.hasUnscannedRecords(log) && feed.unusedFairBytes() > 0;
  }

  long owner() {
    return writer.owner();
  }

  Turn turn() {
    return turn;
  }

  /** Returns whether its turn is over, and a pause would bring the share-partition to rest. */
  boolean canYield(long nowMs) {
    return nowMs >= turn.endMs() && deadLetters.problem().isEmpty();
  }

  /** Returns whether a fetch would find a record now, or could look for one in the log. */
  boolean hasWork(LeaderLog log) {
    return core.canDeliver() || (feed.needsScan(1) && feed.hasUnscannedRecords(log));
  }

  /** Returns the time for which there is nothing to deliver unless the log grows. */
  long quietMs(LeaderLog log) {
    return core.canDeliver() || feed.hasUnscannedRecords(log)
        ? 0
        : core.summary().nextDueMs().map(it -> it - services.now().wallMs()).orElse(Long.MAX_VALUE);
  }

  /** Returns the time of the last delivery or scan step. */
  long lastActiveMs() {
    return Math.max(lastDeliveryMs, feed.lastScanMs());
  }

  /** Returns whether the share-partition can be unloaded without losing or delaying anything. */
  boolean isAtRest() {
    return !core.hasDeadLetters() && !core.hasLocks() && writer.isStored();
  }

  void close() {
    isClosed = true;
    writer.close();
    feed.close();
  }
}
