package io.dure.writes;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.writes.WriteState.Electing;
import io.dure.writes.WriteState.Forwarding;
import io.dure.writes.WriteState.Leading;
import io.dure.writes.WriteState.NotReady;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The writes that wait for one partition on one broker. The host adds writes, and then takes
 * effects with {@link #next} until none is left. An effect may add further writes, which stay
 * behind the earlier ones. The waiting batches are part of their requests' memory, which limits
 * them.
 *
 * <pre>
 *   arrived ──▶ task ───────────────────────────▶ run on the local replica
 *           └─▶ batch ─▶ Barrier ─▶ cleared ──┬─▶ append to the local replica
 *                                             └─▶ forward to the leader
 * </pre>
 *
 * <p>A batch has no producer ID. Its producer may have neither retries nor acknowledgements, and a
 * retry could be overtaken by the batches behind it. Every other write is a task, which a client
 * repeats safely after a rejection. The rules:
 *
 * <ol>
 *   <li>Nothing leaves while the replica is not ready or an election is in progress.
 *   <li>A broker that has handed the partition over forwards its batches for ten minutes.
 *   <li>While a request is in flight, the later batches wait, however often the leader changes.
 *   <li>A request is repeated only if its receiver has stated that it appended nothing.
 *   <li>A connection's first batch in an epoch waits in the {@link Barrier}.
 *   <li>A batch belongs to the former leadership if it arrives before this broker is appointed
 *       again, so it does not wait for the brokers that are waiting for it.
 *   <li>A mark leaves after the batches that arrived before it for an earlier epoch.
 *   <li>A broker that leads again no longer forwards, but sets marks while its barrier has batches.
 * </ol>
 *
 * @param <B> the type of the batches
 */
public final class WriteQueue<B> {
  /**
   * How long a former leader forwards. Clients refresh their metadata at least this often by
   * default. A batch without acknowledgement restarts the period, because it cannot be rejected.
   */
  static final long PERIOD_MS = 600_000;

  /** How long batches wait while no leader accepts them. */
  static final long MAX_STALL_MS = 10_000;

  /** The pause before a request is repeated. */
  public static final long RETRY_MS = 10;

  /** A request ends with the batch that reaches this size. */
  static final int REQUEST_BYTES = 1 << 20;

  private static final int NONE = -1;

  /**
   * The sender of a batch.
   *
   * @param connection identifies the client's connection
   * @param isAcknowledged false if the client receives no response, and therefore no error
   */
  public record Origin(long connection, boolean isAcknowledged) {}

  /** What the host must do next. */
  public sealed interface Effect<B> {}

  /** Runs a task or a mark. */
  public record Run<B>(Runnable task) implements Effect<B> {}

  /** Passes a batch to the local replica, which rejects it unless it leads. */
  public record Append<B>(B batch) implements Effect<B> {}

  /** Sends one request, which must end with {@link #onForwarded} or {@link #onNothingAppended}. */
  public record Forward<B>(NodeId leader, List<B> batches, long sizeBytes) implements Effect<B> {}

  /** Asks brokers to set a mark. Each request must end with {@link #onAnswer}. */
  public record Ask<B>(List<NodeId> brokers, int epoch, long round) implements Effect<B> {}

  private sealed interface Entry<B> {}

  private record Task<B>(Runnable task) implements Entry<B> {}

  private record Mark<B>(int epoch, Runnable then) implements Entry<B> {}

  /**
   * @param formerEpoch the leadership to which rule 6 assigns the batch, or {@link #NONE}
   */
  private record Batch<B>(B batch, int sizeBytes, long connection, int formerEpoch)
      implements Entry<B> {}

  private final ArrayDeque<Entry<B>> arrived = new ArrayDeque<>(0);
  private final Barrier<Entry<B>> barrier;

  /** The batches and marks behind the barrier. The first {@link #inFlight} are in a request. */
  private final ArrayDeque<Entry<B>> cleared = new ArrayDeque<>(0);

  private int inFlight;

  /** The last epoch in which this broker led, while it forwards. */
  private int handedOverEpoch = NONE;

  // Monotonic times.
  private long forwardsUntilMs;
  private long progressMs;
  private long retryAtMs = Long.MIN_VALUE;

  public WriteQueue(PartitionId partition, Barrier.Shared shared) {
    this.barrier = new Barrier<>(partition, shared, cleared::add);
  }

  /** Returns whether a task may run without entering the queue, if the replica is ready. */
  public boolean letsTaskPass() {
    return arrived.isEmpty();
  }

  /** Returns whether a leader that is ready may append a batch without entering the queue. */
  public boolean letsBatchPass(int ledEpoch) {
    return isEmpty() && handedOverEpoch == NONE && barrier.isOpen(ledEpoch);
  }

  public void addTask(Runnable task) {
    arrived.add(new Task<>(task));
  }

  /**
   * @param isAppointed whether the newest metadata names this broker as the leader
   */
  public void addBatch(B batch, int sizeBytes, Origin origin, boolean isAppointed, long nowMs) {
    if (forwards(nowMs) && !origin.isAcknowledged()) {
      forwardsUntilMs = nowMs + PERIOD_MS;
    }
    int formerEpoch = isAppointed ? NONE : handedOverEpoch;
    arrived.add(new Batch<>(batch, sizeBytes, origin.connection(), formerEpoch));
  }

  /** Adds a task that runs when the present batches of the epochs before this one have left. */
  public void addMark(int epoch, Runnable then) {
    arrived.add(new Mark<>(epoch, then));
  }

  /** Called when the leader of {@code ledEpoch} receives the first fence of a planned election. */
  public void onHandover(int ledEpoch, long nowMs) {
    handedOverEpoch = ledEpoch;
    forwardsUntilMs = nowMs + PERIOD_MS;
  }

  /** Ends the request in flight, whose batches have their outcomes. These may be unknown. */
  public void onForwarded(long nowMs) {
    for (; inFlight > 0; inFlight--) {
      cleared.remove();
    }
    progressMs = nowMs;
  }

  /** Ends the request in flight. Its batches are sent again after {@link #RETRY_MS}. */
  public void onNothingAppended(long nowMs) {
    inFlight = 0;
    retryAtMs = nowMs + RETRY_MS;
  }

  /** See {@link Barrier#onAnswer}. */
  public void onAnswer(Ask<B> request, NodeId broker, boolean mayForward) {
    barrier.onAnswer(request.round(), request.epoch(), broker, mayForward);
  }

  /** Returns the next effect, or empty if the remaining writes must wait. */
  public Optional<Effect<B>> next(WriteState state, long nowMs) {
    if (state instanceof NotReady || state instanceof Electing) {
      return Optional.empty();
    }
    while (true) {
      if (cleared.isEmpty()) {
        progressMs = nowMs;
      }
      Optional<Effect<B>> effect =
          barrier
              .advance()
              .<Effect<B>>map(it -> new Ask<>(it.brokers(), it.epoch(), it.round()))
              .or(() -> nextLocal(state, nowMs));
      if (effect.isPresent()) {
        return effect;
      }
      switch (arrived.poll()) {
        case null -> {
          return nextRequest(state, nowMs);
        }
        case Task<B>(Runnable task) -> {
          return Optional.of(new Run<>(task));
        }
        case Mark<B> mark -> barrier.addBehind(mark, mark.epoch());
        case Batch<B> batch -> barrier.add(batch, batch.connection(), epochOf(batch, state));
      }
    }
  }

  private int epochOf(Batch<B> batch, WriteState state) {
    if (batch.formerEpoch() != NONE) {
      return batch.formerEpoch();
    }
    return state instanceof Leading(int epoch) ? epoch : handedOverEpoch;
  }

  /** Takes the first cleared entry, unless it is in a request or must be forwarded. */
  private Optional<Effect<B>> nextLocal(WriteState state, long nowMs) {
    if (inFlight > 0) {
      return Optional.empty();
    }
    if (cleared.peek() instanceof Mark<B> mark) {
      cleared.remove();
      return Optional.of(new Run<>(mark.then()));
    }
    if (cleared.peek() instanceof Batch<B> first && !mustForward(state, nowMs)) {
      handedOverEpoch = NONE;
      cleared.remove();
      return Optional.of(new Append<>(first.batch()));
    }
    return Optional.empty();
  }

  private boolean mustForward(WriteState state, long nowMs) {
    return handedOverEpoch != NONE
        && state instanceof Forwarding
        && nowMs - progressMs < MAX_STALL_MS;
  }

  private Optional<Effect<B>> nextRequest(WriteState state, long nowMs) {
    if (cleared.isEmpty()
        || inFlight > 0
        || nowMs < retryAtMs
        || !(state instanceof Forwarding(Optional<NodeId> leader, boolean isBusy))
        || leader.isEmpty()) {
      return Optional.empty();
    }
    if (isBusy) {
      progressMs = nowMs; // the leader is working on other partitions
      return Optional.empty();
    }
    List<B> batches = new ArrayList<>();
    long bytes = 0;
    for (Entry<B> entry : cleared) {
      if (bytes >= REQUEST_BYTES || !(entry instanceof Batch<B> batch)) {
        break;
      }
      batches.add(batch.batch());
      bytes += batch.sizeBytes();
    }
    inFlight = batches.size();
    return Optional.of(new Forward<>(leader.get(), batches, bytes));
  }

  /** Returns whether this broker still forwards. The period ends only while nothing waits. */
  public boolean forwards(long nowMs) {
    if (nowMs >= forwardsUntilMs && isEmpty()) {
      handedOverEpoch = NONE;
    }
    return handedOverEpoch != NONE;
  }

  /** Returns whether another broker's {@link Ask} needs a mark. */
  public boolean mayHoldEarlierBatches(long nowMs) {
    return forwards(nowMs) || !barrier.isEmpty();
  }

  /** Returns whether no write is waiting. */
  public boolean isEmpty() {
    return arrived.isEmpty() && barrier.isEmpty() && cleared.isEmpty();
  }

  /** Returns whether a new queue would act like this one. */
  public boolean isDisposable(boolean leads, long nowMs) {
    return isEmpty() && !forwards(nowMs) && (!leads || barrier.isOpen(0));
  }
}
