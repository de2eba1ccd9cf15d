package io.dure.broker.coordinator;

import io.dure.base.Check;
import io.dure.base.Clock;
import io.dure.base.Moment;
import io.dure.base.PartitionId;
import io.dure.broker.request.Cluster;
import io.dure.coordinator.Decision;
import io.dure.log.format.LogRecord;
import io.dure.log.format.TxnMarker;
import io.dure.memory.MemoryBudget;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.KeyValue;
import io.dure.runtime.partition.api.Partitions.LedPartition;
import io.dure.runtime.partition.api.Partitions.Preparation;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a coordinator. The host replays the partition, passes commands to the core, appends the
 * resulting records, and releases replies and effects once all records appended before them are
 * committed. Confined to the partition's event loop, except for {@link #submit} and {@link
 * #prepare}.
 *
 * <pre>
 *   Loading ── log replayed ─▶ Serving ── append failed ─▶ Loading (after a backoff)
 *   Loading ── out of memory ─▶ Loading (from the start, once more memory is free)
 *   any ── resigned ─▶ Closed
 * </pre>
 *
 * <p>The records of a failed append may or may not be in the log. The host therefore discards the
 * core and replays the log once all of it is committed.
 *
 * @param <C> the command type of the core
 * @param <A> the response type of the core
 */
public final class CoordinatorHost<C, A> {
  private static final Logger LOG = LoggerFactory.getLogger(CoordinatorHost.class);

  /**
   * The maximum number of pending commands, including joins and syncs that are waiting for other
   * members.
   */
  private static final int MAX_PENDING_COMMANDS = 50_000;

  private static final int REPLAY_BYTES = 256 << 10;
  private static final long PAUSE_AFTER_FAILURE_MS = 300;

  /** Creates an empty core for each replay. */
  public interface CoreFactory<C, A> {
    CoordinatorCore<C, A> create(CoordinatorContext<C> context);
  }

  /**
   * The environment of a core.
   *
   * @param epoch the leader epoch in which this node leads the partition
   * @param submitInternal submits an internal command, which has no response. Must be called on the
   *     partition's event loop. Commands are dropped during a replay, and also once this core has
   *     been replaced by another
   * @param memory limits and tracks the size of the core's state
   */
  public record CoordinatorContext<C>(
      PartitionId partition,
      int epoch,
      LedPartition log,
      Consumer<C> submitInternal,
      MemoryBudget memory) {}

  private enum Phase {
    LOADING,
    SERVING,
    CLOSED
  }

  private record Waiter<A>(Executor caller, Consumer<CoordinatorReply<A>> done) {}

  /** A reply or effect to release once {@code batches} batches are committed. */
  private record Held(long batches, Runnable release) {}

  private final PartitionId partition;
  private final LedPartition log;
  private final int epoch;
  private final CoreFactory<C, A> cores;
  private final Clock clock;
  private final Cluster cluster;
  private final MemoryBudget budget;

  /** This partition's part of the budget, which the core uses. */
  private final MemoryBudget memory;

  private final Map<Long, Waiter<A>> waiters = new HashMap<>();
  private final ArrayDeque<Held> held = new ArrayDeque<>();

  /**
   * The first offset of each open transaction that has written to the partition since the replay,
   * by producer ID.
   */
  private final Map<Long, Long> transactionStartOffsets = new HashMap<>();

  private CoordinatorCore<C, A> core;
  private Phase phase = Phase.LOADING;
  private WireError loadingError = WireError.COORDINATOR_LOAD_IN_PROGRESS;
  private int incarnation;
  private long nextTicket;
  private long replayedTo;
  private boolean replayPosted;
  private long replayFromMs;

  /** The memory that the last replay would have needed to continue, or 0. */
  private long neededBytes;

  private long appendedBatches;
  private long committedBatches;

  CoordinatorHost(
      PartitionId partition,
      int epoch,
      LedPartition log,
      CoreFactory<C, A> cores,
      Clock clock,
      Cluster cluster,
      MemoryBudget budget,
      MemoryBudget memory) {
    this.partition = partition;
    this.log = log;
    this.epoch = epoch;
    this.cores = cores;
    this.clock = clock;
    this.cluster = cluster;
    this.budget = budget;
    this.memory = memory;
    this.core = createCore();
  }

  // ---- loading

  void start() {
    load(0);
  }

  private CoordinatorCore<C, A> createCore() {
    int createdIn = incarnation;
    Consumer<C> submitInternal =
        command -> {
          if (incarnation == createdIn) {
            submitInternal(command);
          }
        };
    memory.clear();
    adjustLimit();
    return cores.create(new CoordinatorContext<>(partition, epoch, log, submitInternal, memory));
  }

  /**
   * Each partition of the internal topic gets an equal part of the budget, regardless of which
   * broker leads it, so that a single broker can load all partitions.
   */
  private void adjustLimit() {
    int partitions =
        cluster.image().topic(partition.topic()).map(t -> t.partitions().size()).orElse(1);
    memory.setLimitBytes(budget.limitBytes() / Math.max(partitions, 1));
  }

  private void load(long pauseMs) {
    incarnation++;
    phase = Phase.LOADING;
    core = createCore();
    held.clear();
    transactionStartOffsets.clear();
    appendedBatches = 0;
    committedBatches = 0;
    replayedTo = log.startOffset();
    replayPosted = false;
    replayFromMs = clock.nowMs() + pauseMs;
    if (pauseMs == 0) {
      replayNextChunk();
    }
  }

  /**
   * Replays one chunk of the log and schedules the next, so that a long log does not block the
   * event loop. The replay continues to the current log end offset, because transaction markers may
   * be appended while it is running.
   */
  private void replayNextChunk() {
    int loading = incarnation;
    Runnable next =
        () -> {
          if (phase == Phase.LOADING && incarnation == loading) {
            replayNextChunk();
          }
        };
    replayPosted = replayedTo < log.endOffset() && !log.prepareRead(replayedTo, REPLAY_BYTES, next);
    if (replayPosted) {
      return;
    }
    Optional<ByteBuffer> piece =
        replayedTo < log.endOffset()
            ? log.readCommitted(replayedTo, REPLAY_BYTES).filter(ByteBuffer::hasRemaining)
            : Optional.empty();
    if (piece.isPresent()) {
      neededBytes = new ChunkReplay(partition, core, memory, replayedTo).run(piece.get());
      if (neededBytes > 0) {
        onOutOfMemory();
        return;
      }
      replayedTo = LogRecord.endOf(piece.get());
      replayPosted = true;
      log.loop().execute(next);
    } else if (replayedTo >= log.endOffset()) {
      phase = Phase.SERVING;
      loadingError = WireError.COORDINATOR_LOAD_IN_PROGRESS;
      applyDecision(core.resume(now(), cluster.image()));
    }
    // Otherwise the remaining records are not committed yet, and the next tick retries.
  }

  /** A coordinator never serves a part of its state. The state remains in the log. */
  private void onOutOfMemory() {
    LOG.error(
        "the coordinator for {} is unavailable because its stored state needs more than {} KiB,"
            + " which do not fit into the heap; increase the heap size (docs/reference/limits.md)",
        partition,
        neededBytes >> 10);
    memory.countRejection("a coordinator");
    loadingError = WireError.COORDINATOR_NOT_AVAILABLE;
    load(PAUSE_AFTER_FAILURE_MS);
  }

  // ---- commands

  /** Submits a command. May be called from any thread. The reply is delivered on {@code caller}. */
  void submit(C command, Executor caller, Consumer<CoordinatorReply<A>> done) {
    var waiter = new Waiter<>(caller, done);
    log.loop()
        .execute(() -> {
          if (phase == Phase.SERVING && core.requiresLeadershipCheck(command)) {
            log.checkLeadership(isLeader -> decideIf(isLeader, command, waiter));
          } else {
            decide(command, Optional.empty(), waiter);
          }
        });
  }

  private void decideIf(boolean isLeader, C command, Waiter<A> waiter) {
    if (isLeader) {
      decide(command, Optional.empty(), waiter);
    } else {
      fail(waiter, WireError.NOT_COORDINATOR);
    }
  }

  /**
   * Like {@link #submit}, but the resulting records become part of a producer's transaction. If the
   * partition would reject such an append, the command is not processed and the reply contains the
   * error.
   */
  void submit(
      C command, VerifiedTransaction transaction, Loop caller, Consumer<CoordinatorReply<A>> done) {
    log.loop().execute(() -> decide(command, Optional.of(transaction), new Waiter<>(caller, done)));
  }

  /**
   * Determines whether a producer's transaction is already open on the partition or must first be
   * verified with its coordinator. May be called from any thread.
   */
  void prepare(
      long producerId,
      short producerEpoch,
      Loop caller,
      Consumer<CoordinatorReply<Preparation>> done) {
    log.loop()
        .execute(() -> {
          CoordinatorReply<Preparation> coordinatorReply =
              switch (phase) {
                case CLOSED -> new CoordinatorReply.Unavailable<>(WireError.NOT_COORDINATOR);
                case LOADING -> new CoordinatorReply.Unavailable<>(loadingError);
                case SERVING ->
                    new CoordinatorReply.Answered<>(
                        log.prepareTransactional(producerId, producerEpoch));
              };
          caller.run(() -> done.accept(coordinatorReply));
        });
  }

  private void decide(C command, Optional<VerifiedTransaction> transaction, Waiter<A> waiter) {
    switch (phase) {
      case CLOSED -> fail(waiter, WireError.NOT_COORDINATOR);
      case LOADING -> fail(waiter, loadingError);
      case SERVING -> {
        Optional<WireError> rejection =
            waiters.size() >= MAX_PENDING_COMMANDS
                ? Optional.of(WireError.COORDINATOR_NOT_AVAILABLE)
                : transaction.flatMap(this::rejection);
        if (rejection.isPresent()) {
          fail(waiter, rejection.get());
          return;
        }
        long ticket = nextTicket++;
        waiters.put(ticket, waiter);
        decide(ticket, command, transaction);
      }
    }
  }

  /**
   * Returns the error with which the partition would reject an append, if any. This is checked
   * before the core processes the command, because a decision cannot be undone.
   */
  private Optional<WireError> rejection(VerifiedTransaction transaction) {
    return log.transactionalRejection(
            transaction.producerId(), transaction.producerEpoch(), transaction.guard())
        .map(AppendOutcome.Rejected::error);
  }

  /** Submits an internal command. The command is dropped if a replay is in progress. */
  private void submitInternal(C command) {
    if (phase == Phase.SERVING) {
      decide(Decision.OWN_TICKET, command, Optional.empty());
    }
  }

  private void decide(long ticket, C command, Optional<VerifiedTransaction> transaction) {
    Decision<KeyValue, A, Runnable> decision;
    try {
      decision = core.decide(ticket, command, now());
    } catch (RuntimeException e) {
      reload(command, e);
      return;
    }
    applyDecision(decision, transaction);
  }

  /**
   * Reloads the coordinator after its core threw an exception. This only delays the clients of one
   * partition, whereas an uncaught exception would stop the whole node.
   */
  private void reload(C command, RuntimeException e) {
    LOG.error(
        "{}: reloading the coordinator because it failed to process {}", partition, command, e);
    loadingError = WireError.COORDINATOR_NOT_AVAILABLE;
    failAll(WireError.COORDINATOR_NOT_AVAILABLE);
    load(PAUSE_AFTER_FAILURE_MS);
  }

  private static <A> void fail(Waiter<A> waiter, WireError error) {
    Loop.reply(waiter.caller(), waiter.done(), new CoordinatorReply.Unavailable<>(error));
  }

  /**
   * Passes a committed transaction marker to the core. Does nothing during a replay, which reads to
   * the log end and therefore encounters the marker itself.
   *
   * <p>A marker that precedes the first record of the producer's open transaction is a duplicate
   * from the previous transaction and is ignored. The core sees its own records when they are
   * appended, but sees markers only when they are committed, which may be much later.
   */
  void markerCommitted(TxnMarker marker, long offset) {
    if (phase != Phase.SERVING
        || offset < transactionStartOffsets.getOrDefault(marker.producerId(), 0L)) {
      return;
    }
    transactionStartOffsets.remove(marker.producerId());
    core.onTransactionEnded(marker);
  }

  void tick() {
    adjustLimit();
    switch (phase) {
      case CLOSED -> {}
      case LOADING -> {
        if (!replayPosted && clock.nowMs() >= replayFromMs && memory.canLoad(neededBytes)) {
          replayNextChunk();
        }
      }
      case SERVING -> applyDecision(core.tick(now(), cluster.image()));
    }
  }

  private Moment now() {
    return Moment.of(clock);
  }

  // ---- decisions

  private void applyDecision(Decision<KeyValue, A, Runnable> decision) {
    applyDecision(decision, Optional.empty());
  }

  private void applyDecision(
      Decision<KeyValue, A, Runnable> decision, Optional<VerifiedTransaction> transaction) {
    int deciding = incarnation;
    for (List<KeyValue> batch : CoordinatorAppends.batches(decision.records())) {
      if (incarnation == deciding && phase == Phase.SERVING) {
        appendedBatches++;
        append(batch, transaction, outcome -> onOutcome(deciding, outcome));
      }
    }
    if (incarnation != deciding || phase != Phase.SERVING) {
      return; // the append was rejected immediately, which failed all pending commands
    }
    for (Runnable effect : decision.effects()) {
      held.add(new Held(appendedBatches, effect));
    }
    for (Decision.Reply<A> reply : decision.replies()) {
      held.add(new Held(appendedBatches, () -> reply(reply)));
    }
    runCommitted();
  }

  private void append(
      List<KeyValue> batch,
      Optional<VerifiedTransaction> transaction,
      Consumer<AppendOutcome> done) {
    if (transaction.isPresent()) {
      VerifiedTransaction p = transaction.get();
      transactionStartOffsets.putIfAbsent(p.producerId(), log.endOffset());
      log.appendTransactional(p.producerId(), p.producerEpoch(), p.guard(), batch, done);
    } else {
      log.append(batch, done);
    }
  }

  private void onOutcome(int appendedIn, AppendOutcome outcome) {
    if (appendedIn != incarnation || phase == Phase.CLOSED) {
      return;
    }
    switch (outcome) {
      case AppendOutcome.Committed _ -> {
        committedBatches++;
        Check.that(
            committedBatches <= appendedBatches, "more batches were committed than appended");
        runCommitted();
      }
      case AppendOutcome.Rejected rejected -> {
        if (rejected.error() != WireError.NOT_LEADER_OR_FOLLOWER) {
          LOG.info(
              "reloading the coordinator for {} because an append was rejected: {} {}",
              partition,
              rejected.error(),
              rejected.reason());
        }
        loadingError = CoordinatorAppends.toCoordinatorError(rejected.error());
        failAll(loadingError);
        load(PAUSE_AFTER_FAILURE_MS);
      }
    }
  }

  private void runCommitted() {
    while (!held.isEmpty() && held.peek().batches() <= committedBatches) {
      held.poll().release().run();
    }
  }

  private void reply(Decision.Reply<A> reply) {
    Waiter<A> waiter = waiters.remove(reply.ticket());
    if (waiter == null) {
      return;
    }
    if (core.rejectsClient(reply.response())) {
      log.checkLeadership(confirmed -> {
        if (confirmed) {
          send(waiter, reply.response());
        } else {
          fail(waiter, WireError.NOT_COORDINATOR);
        }
      });
    } else {
      send(waiter, reply.response());
    }
  }

  private static <A> void send(Waiter<A> waiter, A response) {
    Loop.reply(waiter.caller(), waiter.done(), new CoordinatorReply.Answered<>(response));
  }

  private void failAll(WireError error) {
    List<Waiter<A>> all = List.copyOf(waiters.values());
    waiters.clear();
    held.clear();
    all.forEach(waiter -> fail(waiter, error));
  }

  void close() {
    phase = Phase.CLOSED;
    memory.clear();
    incarnation++;
    failAll(WireError.NOT_COORDINATOR);
  }
}
