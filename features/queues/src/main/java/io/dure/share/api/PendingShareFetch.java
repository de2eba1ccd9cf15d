package io.dure.share.api;

import static io.dure.broker.fetch.PendingFetch.REJECTION_PAUSE_MS;

import io.dure.base.PartitionId;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.CompletionCounter;
import io.dure.memory.Reservation;
import io.dure.runtime.loop.Loop;
import io.dure.share.core.AcquiredRange;
import io.dure.share.core.ShareError;
import io.dure.share.host.Deliveries;
import io.dure.share.host.Deliveries.Acquisition;
import io.dure.share.host.Deliveries.Demand;
import io.dure.wire.WireError;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;

/**
 * Acquires the records of one ShareFetch request. Confined to the connection's event loop.
 *
 * <p>The partitions are visited one after another, each with what remains of the limits, so that no
 * record is locked that the response cannot hold. If none has records, the fetch waits and visits
 * the partitions that signal. The next fetch begins after the last partition that had records. It
 * omits the {@link QuietPartitions}. Suspect records have a response of their own.
 */
final class PendingShareFetch {
  /**
   * @param isExact whether {@code maxRecords} applies within a batch, too
   * @param rangeRecords the preferred number of records in a range of acquired records
   * @param memory holds the records that are copied to the heap
   * @param deadlineMs the monotonic time at which the fetch stops waiting
   */
  record Limits(
      int maxRecords,
      boolean isExact,
      int rangeRecords,
      int minBytes,
      int maxBytes,
      Reservation memory,
      long deadlineMs) {}

  private enum State {
    ACQUIRING,
    WAITING,
    FINISHED
  }

  private final Cluster cluster;
  private final Deliveries deliveries;
  private final ShareSessions sessions;
  private final SessionRequest request;
  private final Limits limits;
  private final CompletionCounter response;
  private final Loop loop;
  private final List<PartitionId> partitions;
  private final QuietPartitions quiet;
  private final IntConsumer signals = this::onAvailable;

  /** The indexes of the partitions to visit. */
  private final BitSet due = new BitSet();

  /** The indexes of the partitions that had no records, or fewer bytes than the minimum. */
  private final BitSet empty = new BitSet();

  /** The indexes of the partitions that this request may not read, even if they signal. */
  private final BitSet rejected = new BitSet();

  private State state = State.ACQUIRING;
  private Optional<Runnable> cancelTimer = Optional.empty();
  private long deadlineMs;
  private int minBytes;
  private int next;
  private long records;
  private long bytes;
  private boolean isAwaited;

  /**
   * @param response receives one part for the acquisitions and one for each confirmation
   */
  PendingShareFetch(
      Cluster cluster,
      Deliveries deliveries,
      ShareSessions sessions,
      SessionRequest request,
      Limits limits,
      CompletionCounter response) {
    this.cluster = cluster;
    this.deliveries = deliveries;
    this.sessions = sessions;
    this.request = request;
    this.limits = limits;
    this.response = response;
    this.loop = request.context().loop();
    this.partitions = request.session().partitions();
    this.quiet = request.session().quiet();
    this.deadlineMs = limits.deadlineMs();
    this.minBytes = cluster.nowMs() < deadlineMs ? limits.minBytes() : 0;
    this.next = partitions.isEmpty() ? 0 : request.session().start() % partitions.size();
  }

  /** Submits the first acquisition within the call. */
  void start() {
    response.open();
    quiet.onFetchStarted(partitions, cluster.nowMs(), deadlineMs, signals);
    boolean servesAny = false;
    for (int index = 0; index < partitions.size(); index++) {
      Optional<ShareError> rejection = request.rejection(partitions.get(index));
      if (rejection.isEmpty()) {
        servesAny = true;
        due.set(index, !quiet.contains(index));
        continue;
      }
      rejected.set(index);
      quiet.remove(index);
      if (rejection.get().error() == WireError.NOT_LEADER_OR_FOLLOWER) {
        fail(index, rejection.get());
      } else {
        // An unknown or unauthorized partition may stay so, and therefore does not end the wait.
        request.include(partitions.get(index)).fetchError = rejection;
      }
    }
    if (!servesAny) {
      waitAtMost(REJECTION_PAUSE_MS);
    }
    request.context().signals().whenAwaited(this::onAwaited);
    proceed();
  }

  private void proceed() {
    if (isAwaited
        || records >= limits.maxRecords()
        || bytes >= limits.maxBytes()
        || !sessions.isCurrent(request.session())) {
      finish();
    } else if (!due.isEmpty()) {
      int index = due.nextSetBit(next);
      acquire(index < 0 ? due.nextSetBit(0) : index);
    } else if (records > 0) {
      finish();
    } else if (cluster.nowMs() < deadlineMs) {
      state = State.WAITING;
      if (cancelTimer.isEmpty()) {
        cancelTimer =
            Optional.of(loop.scheduleTimeout(deadlineMs - cluster.nowMs(), this::onDeadline));
      }
    } else if (minBytes > 1) {
      // With a minimum of one byte, a partition that has any record has already signaled.
      minBytes = 0;
      due.or(empty);
      proceed();
    } else {
      finish();
    }
  }

  private void acquire(int index) {
    state = State.ACQUIRING;
    due.clear(index);
    empty.clear(index);
    next = index + 1;
    var demand =
        new Demand(
            request.session().member().memberId(),
            (int) (limits.maxRecords() - records),
            limits.isExact(),
            limits.rangeRecords(),
            minBytes,
            (int) (limits.maxBytes() - bytes),
            records == 0,
            limits.memory(),
            quiet.add(partitions, index));
    deliveries.acquire(
        request.key(partitions.get(index)), demand, loop, result -> onAcquisition(index, result));
  }

  private void onAcquisition(int index, Acquisition result) {
    // A partition with fewer bytes than the minimum does not signal when the fetch has expired.
    if (!(result instanceof Acquisition.None(boolean willSignal) && willSignal && minBytes <= 1)) {
      quiet.remove(index);
    }
    switch (result) {
      case Acquisition.None _ -> empty.set(index);
      case Acquisition.Deferred _ -> {
        request.startNextFetchAt(index);
        due.clear();
      }
      case Acquisition.Failed(ShareError error) -> fail(index, error);
      case Acquisition.Records acquired -> add(index, acquired);
    }
    proceed();
  }

  private void add(int index, Acquisition.Records acquired) {
    for (AcquiredRange range : acquired.ranges()) {
      records += range.records();
    }
    bytes += PartitionResult.sizeBytes(acquired);
    minBytes = 0;
    due.clear(index);
    if (acquired.areSuspect()) {
      due.clear();
    }
    // A member that acknowledges suspect records is isolated until then, except in this partition.
    request.startNextFetchAt(acquired.areSuspect() ? index : (index + 1) % partitions.size());
    response.open();
    acquired
        .grant()
        .awaitConfirmation(
            loop,
            confirmed -> {
              if (confirmed) {
                request.include(partitions.get(index)).records = Optional.of(acquired);
                response.close();
              } else {
                // An isolated member would otherwise repeat the fetch, and its write, at once.
                loop.schedule(REJECTION_PAUSE_MS, response::close);
              }
            });
  }

  /** A client that is not redirected repeats the request at once, so its response is delayed. */
  private void fail(int index, ShareError error) {
    PartitionId partition = partitions.get(index);
    request.include(partition).fetchError = Optional.of(error);
    due.clear(index);
    boolean isRedirected =
        error.error() == WireError.NOT_LEADER_OR_FOLLOWER
            && request.otherLeader(partition).isPresent();
    waitAtMost(isRedirected ? 0 : REJECTION_PAUSE_MS);
  }

  private void waitAtMost(long ms) {
    deadlineMs = Math.min(deadlineMs, cluster.nowMs() + ms);
    stopTimer();
  }

  private void onAvailable(int index) {
    // After the deadline, or with records to send, signals would only delay the response.
    if (state != State.FINISHED
        && records == 0
        && cluster.nowMs() < deadlineMs
        && !rejected.get(index)) {
      due.set(index);
      resume();
    }
  }

  private void onDeadline() {
    cancelTimer = Optional.empty();
    resume();
  }

  /** Acquires nothing more, because the reason may be that the client has disconnected. */
  private void onAwaited() {
    isAwaited = true;
    resume();
  }

  private void resume() {
    if (state == State.WAITING) {
      proceed();
    }
  }

  private void stopTimer() {
    cancelTimer.ifPresent(Runnable::run);
    cancelTimer = Optional.empty();
  }

  private void finish() {
    state = State.FINISHED;
    quiet.onFetchEnded(signals, cluster.nowMs());
    stopTimer();
    response.close();
  }
}
