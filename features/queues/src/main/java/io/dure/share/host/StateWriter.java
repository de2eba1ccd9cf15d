package io.dure.share.host;

import io.dure.rpc.ShareKey;
import io.dure.rpc.SharePage;
import io.dure.rpc.ShareRequest;
import io.dure.rpc.ShareSummary;
import io.dure.share.core.SharePartition;
import io.dure.wire.WireError;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Stores the changes of a share-partition with its coordinator. One round of writes is in flight at
 * a time, and the decisions made meanwhile share the next round. A write is repeated until it is
 * committed or fenced, so locks survive a change of coordinator. Confined to the partition's event
 * loop.
 *
 * <p>A fetch usually carries the acknowledgements of the previous one, so its delivery needs no
 * additional write.
 */
final class StateWriter {
  /** The time after which a caller stops waiting for its confirmation. */
  private static final int CONFIRMATION_TIMEOUT_MS = 8_000;

  /** The time without a write after which a fetch checks whether the state has been reset. */
  private static final int VERIFY_INTERVAL_MS = 60_000;

  /** The same while the coordinator is full, to learn when it has room again. */
  private static final int FULL_VERIFY_INTERVAL_MS = 1_000;

  /** The size that a page adds to a write beyond its entries and the group ID. */
  private static final int PAGE_OVERHEAD_BYTES = 64;

  enum Result {
    COMMITTED,
    /** The changes are not committed yet, but may still be. */
    TIMED_OUT,
    /** This leader no longer owns the share-partition. */
    FENCED
  }

  private record Waiter(long round, long deadlineMs, Consumer<Result> done) {}

  private final ShareServices services;
  private final ShareKey key;
  private final long owner;
  private final SharePartition core;
  private final Runnable onFenced;
  private final ArrayDeque<Waiter> waiters = new ArrayDeque<>();

  /** The writes of the current round that are not committed yet. */
  private final ArrayDeque<ShareRequest.Write> writes = new ArrayDeque<>();

  private long startedRounds;
  private long sequence;
  private Optional<ShareSummary> lastSummary = Optional.empty();
  private List<String> isolatedElsewhere = List.of();
  private long verifiedMs;
  private boolean isRoundWanted;
  private boolean isCoordinatorFull;
  private boolean isClosed;

  StateWriter(
      ShareServices services, ShareKey key, long owner, SharePartition core, Runnable onFenced) {
    this.services = services;
    this.key = key;
    this.owner = owner;
    this.core = core;
    this.onFenced = onFenced;
  }

  /**
   * Completes when all decisions made so far are committed by a write that starts after this call.
   * That also proves that no other owner had taken over at the time of the call.
   */
  void confirm(Consumer<Result> done) {
    if (isClosed) {
      done.accept(Result.FENCED);
      return;
    }
    long deadlineMs = services.clock().nowMs() + CONFIRMATION_TIMEOUT_MS;
    waiters.add(new Waiter(startedRounds + 1, deadlineMs, done));
    write();
  }

  /** Stores all decisions made so far, together with those of tasks that are already posted. */
  void write() {
    if (!isRoundWanted) {
      isRoundWanted = true;
      services.loop().execute(this::startRound);
    }
  }

  private void startRound() {
    if (isClosed || !isRoundWanted || !writes.isEmpty()) {
      return;
    }
    isRoundWanted = false;
    startedRounds++;
    Map<String, Long> isolated = core.isolatedMembers(services.clock().nowMs());
    List<SharePage> chunk = new ArrayList<>();
    long bytes = 0;
    for (SharePage page : core.takeChanges()) {
      if (bytes >= ShareRequest.CHUNK_BYTES) {
        addWrite(chunk, Optional.empty(), isolated);
        chunk = new ArrayList<>();
        bytes = 0;
      }
      chunk.add(page);
      bytes += page.entries().remaining() + key.groupId().length() + PAGE_OVERHEAD_BYTES;
    }
    lastSummary = Optional.of(core.summary());
    addWrite(chunk, lastSummary, isolated);
    send();
  }

  private void addWrite(
      List<SharePage> pages, Optional<ShareSummary> summary, Map<String, Long> isolated) {
    writes.add(
        new ShareRequest.Write(
            key, owner, ++sequence, pages, summary, isolated, core.hasDelivered()));
  }

  private void send() {
    if (!isClosed) {
      services.requestCoordinator(key.groupId(), writes.getFirst(), this::onWritten);
    }
  }

  private void onWritten(Optional<ShareRequest.Written> response) {
    if (!isAccepted(response)) {
      services.loop().schedule(ShareServices.RETRY_MS, this::send);
      return;
    }
    writes.removeFirst();
    if (!writes.isEmpty()) {
      send();
      return;
    }
    long committedRound = startedRounds;
    isolatedElsewhere = response.orElseThrow().isolatedElsewhere();
    while (!waiters.isEmpty() && waiters.getFirst().round() <= committedRound) {
      waiters.removeFirst().done().accept(Result.COMMITTED);
    }
    startRound();
  }

  /** Checks the ownership without storing anything. The result may be outdated. */
  void verify(Consumer<Boolean> done) {
    verifiedMs = services.clock().nowMs();
    services.requestCoordinator(
        key.groupId(),
        new ShareRequest.Verify(key, owner),
        response -> done.accept(isAccepted(response)));
  }

  private boolean isAccepted(Optional<ShareRequest.Written> response) {
    if (isClosed || response.isEmpty()) {
      return false;
    }
    short code = response.get().errorCode();
    if (code == WireError.FENCED_STATE_EPOCH.code()
        || code == WireError.GROUP_ID_NOT_FOUND.code()) {
      onFenced.run();
    }
    if (code != WireError.NONE.code()) {
      return false;
    }
    isCoordinatorFull = response.get().isFull();
    verifiedMs = services.clock().nowMs();
    return true;
  }

  /** Expires waiters, and stores the changes that no request has caused. */
  void onTick(long nowMs) {
    while (!waiters.isEmpty() && waiters.getFirst().deadlineMs() <= nowMs) {
      waiters.removeFirst().done().accept(Result.TIMED_OUT);
    }
    if (writes.isEmpty() && !isStored()) {
      write();
    }
  }

  /** Checks the ownership if the coordinator has not responded for some time. */
  void verifyIfDue(long nowMs) {
    if (nowMs - verifiedMs >= (isCoordinatorFull ? FULL_VERIFY_INTERVAL_MS : VERIFY_INTERVAL_MS)) {
      verify(_ -> {});
    }
  }

  /** Returns whether {@link #onTick} has nothing to do. */
  boolean isIdle() {
    return waiters.isEmpty() && isStored();
  }

  /** Returns whether the coordinator has committed the current state. */
  boolean isStored() {
    return writes.isEmpty()
        && !core.hasChanges()
        && lastSummary.equals(Optional.of(core.summary()));
  }

  /** Returns whether the last round found that a member holds suspect records elsewhere. */
  boolean isIsolatedElsewhere(String memberId) {
    return isolatedElsewhere.contains(memberId);
  }

  long owner() {
    return owner;
  }

  boolean isCoordinatorFull() {
    return isCoordinatorFull;
  }

  void close() {
    isClosed = true;
    while (!waiters.isEmpty()) {
      waiters.removeFirst().done().accept(Result.FENCED);
    }
  }
}
