package io.dure.broker.coordinator;

import io.dure.base.Check;
import io.dure.base.Clock;
import io.dure.base.MemoryAllowance;
import io.dure.base.Moment;
import io.dure.base.PartitionId;
import io.dure.broker.request.Cluster;
import io.dure.codec.MalformedData;
import io.dure.coordinator.Decision;
import io.dure.log.format.LogRecord;
import io.dure.log.format.RecordWalk;
import io.dure.log.format.TxnMarker;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.KeyValue;
import io.dure.runtime.partition.api.Partitions.LedPartition;
import io.dure.runtime.partition.api.Partitions.Preparation;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one coordinator: replays its partition, passes commands to the core, appends the resulting
 * records, and releases replies and effects when all records appended before them are committed.
 * Confined to the partition's event loop, except {@link #submit} and {@link #prepare}.
 *
 * <pre>
 *   Loading ── log replayed ─▶ Serving ── append failed ─▶ Loading (anew, after a pause)
 *   any ── resigned ─▶ Closed
 * </pre>
 *
 * <p>Records of a failed append may or may not be in the log. So the core is dropped and the log
 * replayed, once everything in it is committed.
 *
 * @param <C> type of the core's commands
 * @param <A> type of the core's answers
 */
public final class CoordinatorHost<C, A> {
  private static final Logger LOG = LoggerFactory.getLogger(CoordinatorHost.class);

  /**
   * Maximum number of unanswered commands, including joins and syncs that wait for other members.
   */
  private static final int MAX_WAITING = 50_000;

  /** Records are appended in batches of about this size. */
  private static final int BATCH_BYTES = 512 * 1024;

  private static final int REPLAY_BYTES = 1 << 20;
  private static final long PAUSE_AFTER_FAILURE_MS = 300;

  /** Creates an empty core, once for each replay. */
  public interface CoreFactory<C, A> {
    CoordinatorCore<C, A> make(CoordinatorContext<C> context);
  }

  /**
   * The environment of a core.
   *
   * @param epoch leader epoch in which this node leads the partition
   * @param tell submits a command of the coordinator itself, which gets no answer. Call it on the
   *     partition's event loop. Commands are dropped during the replay, and after it, as another
   *     core then has the state
   * @param memory limits and counts the core's state
   */
  public record CoordinatorContext<C>(
      PartitionId partition,
      int epoch,
      LedPartition log,
      Consumer<C> tell,
      MemoryAllowance memory) {}

  private enum Phase {
    LOADING,
    SERVING,
    CLOSED
  }

  private record Waiter<A>(Loop caller, Consumer<CoordinatorReply<A>> done) {}

  /** A reply or effect to release when {@code batches} batches are committed. */
  private record Held(long batches, Runnable release) {}

  private final PartitionId partition;
  private final LedPartition log;
  private final int epoch;
  private final CoreFactory<C, A> cores;
  private final Clock clock;
  private final Cluster cluster;
  private final CoordinatorMemory memory;
  private final Map<Long, Waiter<A>> waiters = new HashMap<>();
  private final ArrayDeque<Held> held = new ArrayDeque<>();

  /**
   * By producer id: the offset at which its open transaction begins, if it wrote into the partition
   * since the replay.
   */
  private final Map<Long, Long> beginnings = new HashMap<>();

  private CoordinatorCore<C, A> core;
  private Phase phase = Phase.LOADING;
  private WireError whileLoading = WireError.COORDINATOR_LOAD_IN_PROGRESS;
  private int life;
  private long nextTicket;
  private long replayedTo;
  private boolean replayPosted;
  private long replayFromMs;
  private long appendedBatches;
  private long committedBatches;

  CoordinatorHost(
      PartitionId partition,
      int epoch,
      LedPartition log,
      CoreFactory<C, A> cores,
      Clock clock,
      Cluster cluster,
      CoordinatorMemory memory) {
    this.partition = partition;
    this.log = log;
    this.epoch = epoch;
    this.cores = cores;
    this.clock = clock;
    this.cluster = cluster;
    this.memory = memory;
    this.core = makeCore();
  }

  // ---- loading

  void start() {
    load(0);
  }

  private CoordinatorCore<C, A> makeCore() {
    int madeIn = life;
    Consumer<C> tell =
        command -> {
          if (life == madeIn) {
            tell(command);
          }
        };
    return cores.make(
        new CoordinatorContext<>(partition, epoch, log, tell, memory.renew(cluster.image())));
  }

  private void load(long pauseMs) {
    life++;
    phase = Phase.LOADING;
    core = makeCore();
    held.clear();
    beginnings.clear();
    appendedBatches = 0;
    committedBatches = 0;
    replayedTo = log.startOffset();
    replayFromMs = clock.nowMs() + pauseMs;
    if (pauseMs == 0) {
      replaySome();
    }
  }

  /**
   * Replays one piece of the log and posts itself for the next, so that a long log does not block
   * the event loop. The replay ends at the current log end, as transaction markers may be appended
   * meanwhile.
   */
  private void replaySome() {
    Optional<ByteBuffer> piece =
        replayedTo < log.endOffset()
            ? log.readCommitted(replayedTo, REPLAY_BYTES).filter(ByteBuffer::hasRemaining)
            : Optional.empty();
    if (piece.isPresent()) {
      RecordWalk.replay(piece.get(), replayedTo, new Replay());
      replayedTo = LogRecord.endOf(piece.get());
      int loading = life;
      replayPosted = true;
      log.loop()
          .execute(() -> {
            replayPosted = false;
            if (phase == Phase.LOADING && life == loading) {
              replaySome();
            }
          });
    } else if (replayedTo >= log.endOffset()) {
      phase = Phase.SERVING;
      whileLoading = WireError.COORDINATOR_LOAD_IN_PROGRESS;
      applyDecision(core.resume(now(), cluster.image()));
    }
    // Otherwise the rest is not committed yet; the next tick tries again.
  }

  /** Skips what no coordinator has written. */
  private final class Replay implements RecordWalk.Reader {
    @Override
    public boolean record(LogRecord record) {
      try {
        if (record.offset() >= replayedTo) {
          core.replay(record);
        }
      } catch (MalformedData e) {
        LOG.warn(
            "the coordinator of {} passes over the record at {}: {}",
            partition,
            record.offset(),
            e.getMessage());
      }
      return true;
    }

    @Override
    public boolean unreadable(long from, long to) {
      LOG.warn(
          "the coordinator of {} passes over the records from {} to {} (exclusive), as they cannot"
              + " be unpacked",
          partition,
          from,
          to);
      return true;
    }
  }

  public static byte[] bytes(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return bytes;
  }

  // ---- commands

  /** Submits a command. Callable from any thread; the reply is delivered on {@code caller}. */
  void submit(C command, Loop caller, Consumer<CoordinatorReply<A>> done) {
    var waiter = new Waiter<>(caller, done);
    log.loop()
        .execute(() -> {
          if (phase == Phase.SERVING && core.asksForNewest(command)) {
            log.checkLeadership(newest -> decideIf(newest, command, waiter));
          } else {
            decide(command, Optional.empty(), waiter);
          }
        });
  }

  private void decideIf(boolean newest, C command, Waiter<A> waiter) {
    if (newest) {
      decide(command, Optional.empty(), waiter);
    } else {
      fail(waiter, WireError.NOT_COORDINATOR);
    }
  }

  /**
   * Like {@link #submit}, but the resulting records become part of a producer's transaction. If the
   * partition would refuse such an append, nothing is decided and the reply has the error.
   */
  void submit(
      C command, VerifiedTransaction pass, Loop caller, Consumer<CoordinatorReply<A>> done) {
    log.loop().execute(() -> decide(command, Optional.of(pass), new Waiter<>(caller, done)));
  }

  /**
   * Tells whether a producer's transaction is open on the partition or its coordinator has to
   * confirm it first. Callable from any thread.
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
                case LOADING -> new CoordinatorReply.Unavailable<>(whileLoading);
                case SERVING ->
                    new CoordinatorReply.Answered<>(
                        log.prepareTransactional(producerId, producerEpoch));
              };
          caller.run(() -> done.accept(coordinatorReply));
        });
  }

  private void decide(C command, Optional<VerifiedTransaction> pass, Waiter<A> waiter) {
    switch (phase) {
      case CLOSED -> fail(waiter, WireError.NOT_COORDINATOR);
      case LOADING -> fail(waiter, whileLoading);
      case SERVING -> {
        Optional<WireError> refusal =
            waiters.size() >= MAX_WAITING
                ? Optional.of(WireError.COORDINATOR_NOT_AVAILABLE)
                : pass.flatMap(this::refusal);
        if (refusal.isPresent()) {
          fail(waiter, refusal.get());
          return;
        }
        long ticket = nextTicket++;
        waiters.put(ticket, waiter);
        decide(ticket, command, pass);
      }
    }
  }

  /**
   * The error with which the partition would refuse an append. Checked before the core decides, as
   * a decision cannot be undone.
   */
  private Optional<WireError> refusal(VerifiedTransaction pass) {
    return log.transactionalRefusal(pass.producerId(), pass.producerEpoch(), pass.guard())
        .map(AppendOutcome.Refused::error);
  }

  /** Submits a command of the coordinator itself; dropped during the replay. */
  private void tell(C command) {
    if (phase == Phase.SERVING) {
      decide(Decision.OWN_TICKET, command, Optional.empty());
    }
  }

  private void decide(long ticket, C command, Optional<VerifiedTransaction> pass) {
    Decision<KeyValue, A, Runnable> decision;
    try {
      decision = core.decide(ticket, command, now());
    } catch (RuntimeException e) {
      startOver(command, e);
      return;
    }
    applyDecision(decision, pass);
  }

  /**
   * Reloads the coordinator after its core threw. This delays the clients of one partition; an
   * uncaught exception would stop the whole node.
   */
  private void startOver(C command, RuntimeException e) {
    LOG.error("{}: the coordinator starts over, as it failed at {}", partition, command, e);
    whileLoading = WireError.COORDINATOR_NOT_AVAILABLE;
    failAll(WireError.COORDINATOR_NOT_AVAILABLE);
    load(PAUSE_AFTER_FAILURE_MS);
  }

  private static <A> void fail(Waiter<A> waiter, WireError error) {
    waiter.caller().run(() -> waiter.done().accept(new CoordinatorReply.Unavailable<>(error)));
  }

  /**
   * Passes a committed transaction marker to the core. During the replay it does nothing: the
   * replay reads up to the log end and so meets the marker there.
   *
   * <p>A marker that stands before the first record of the producer's open transaction is a
   * duplicate for the previous transaction and is ignored. The core knows its own records when they
   * are appended, but markers only when they are committed, which may be much later.
   */
  void markerCommitted(TxnMarker marker, long offset) {
    if (phase != Phase.SERVING || offset < beginnings.getOrDefault(marker.producerId(), 0L)) {
      return;
    }
    beginnings.remove(marker.producerId());
    core.ended(marker);
  }

  void tick() {
    memory.report(cluster.image());
    switch (phase) {
      case CLOSED -> {}
      case LOADING -> {
        if (!replayPosted && clock.nowMs() >= replayFromMs) {
          replaySome();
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
      Decision<KeyValue, A, Runnable> decision, Optional<VerifiedTransaction> pass) {
    int deciding = life;
    for (List<KeyValue> batch : batches(decision.records())) {
      if (life == deciding && phase == Phase.SERVING) {
        appendedBatches++;
        append(batch, pass, outcome -> onOutcome(deciding, outcome));
      }
    }
    if (life != deciding || phase != Phase.SERVING) {
      return; // the append was refused at once, which has failed all waiting commands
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
      List<KeyValue> batch, Optional<VerifiedTransaction> pass, Consumer<AppendOutcome> done) {
    if (pass.isPresent()) {
      VerifiedTransaction p = pass.get();
      beginnings.putIfAbsent(p.producerId(), log.endOffset());
      log.appendTransactional(p.producerId(), p.producerEpoch(), p.guard(), batch, done);
    } else {
      log.append(batch, done);
    }
  }

  private static List<List<KeyValue>> batches(List<KeyValue> records) {
    List<List<KeyValue>> batches = new ArrayList<>();
    List<KeyValue> batch = new ArrayList<>();
    int sizeBytes = 0;
    for (KeyValue entry : records) {
      int entryBytes = entry.key().length + entry.value().map(v -> v.length).orElse(0);
      if (!batch.isEmpty() && sizeBytes + entryBytes > BATCH_BYTES) {
        batches.add(batch);
        batch = new ArrayList<>();
        sizeBytes = 0;
      }
      batch.add(entry);
      sizeBytes += entryBytes;
    }
    if (!batch.isEmpty()) {
      batches.add(batch);
    }
    return batches;
  }

  private void onOutcome(int appendedIn, AppendOutcome outcome) {
    if (appendedIn != life || phase == Phase.CLOSED) {
      return;
    }
    switch (outcome) {
      case AppendOutcome.Committed _ -> {
        committedBatches++;
        Check.that(committedBatches <= appendedBatches, "more committed than appended");
        runCommitted();
      }
      case AppendOutcome.Refused refused -> {
        if (refused.error() != WireError.NOT_LEADER_OR_FOLLOWER) {
          LOG.info(
              "the coordinator of {} starts over, as its append was refused: {} {}",
              partition,
              refused.error(),
              refused.reason());
        }
        whileLoading = asCoordinator(refused.error());
        failAll(whileLoading);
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
    if (core.rejectsClient(reply.answer())) {
      log.checkLeadership(confirmed -> {
        if (confirmed) {
          send(waiter, reply.answer());
        } else {
          fail(waiter, WireError.NOT_COORDINATOR);
        }
      });
    } else {
      send(waiter, reply.answer());
    }
  }

  private static <A> void send(Waiter<A> waiter, A answer) {
    waiter.caller().run(() -> waiter.done().accept(new CoordinatorReply.Answered<>(answer)));
  }

  /**
   * Maps the error of an append to one that group members and producers expect, as Kafka's
   * coordinator does.
   */
  private static WireError asCoordinator(WireError error) {
    return switch (error) {
      case NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH, KAFKA_STORAGE_ERROR ->
          WireError.NOT_COORDINATOR;
      case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE, INVALID_RECORD, CORRUPT_MESSAGE ->
          WireError.UNKNOWN_SERVER_ERROR;
      default -> WireError.COORDINATOR_NOT_AVAILABLE;
    };
  }

  private void failAll(WireError error) {
    List<Waiter<A>> all = List.copyOf(waiters.values());
    waiters.clear();
    held.clear();
    all.forEach(waiter -> fail(waiter, error));
  }

  void close() {
    phase = Phase.CLOSED;
    memory.release();
    life++;
    failAll(WireError.NOT_COORDINATOR);
  }
}
