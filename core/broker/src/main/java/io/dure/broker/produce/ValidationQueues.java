package io.dure.broker.produce;

import io.dure.broker.produce.RecordValidator.Outcome;
import io.dure.broker.produce.RecordValidator.Parked;
import io.dure.broker.produce.RecordValidator.Rejection;
import io.dure.broker.request.RecordChecks;
import io.dure.broker.request.RequestContext;
import io.dure.log.compression.Decompressor;
import io.dure.runtime.loop.Loop;
import io.dure.wire.ConnectionSignals;
import io.dure.wire.Request;
import io.dure.wire.WireError;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides where the batches of one event loop's connections are validated, and delivers the
 * outcomes in each connection's order. The cost of a compressed batch is unknown until it has been
 * decoded, so an attempt stops at a limit, and is repeated in the next place:
 *
 * <ol>
 *   <li>on the event loop, within the connection's share of the turn;
 *   <li>on a thread for {@linkplain ValidationThreads#large large} batches, where connections take
 *       turns;
 *   <li>on the thread for {@linkplain ValidationThreads#oversized oversized} batches.
 * </ol>
 *
 * <p>A batch whose records are decoded with their schemas begins on a thread for {@linkplain
 * ValidationThreads#contents contents} instead, where tenants take turns. One that needs a response
 * of the registry waits in its connection's queue, and is then validated again.
 *
 * <p>The queued batches are part of their requests' memory. Confined to the event loop.
 *
 * <p>The first two limits are a quarter as large if the records are also recompressed or searched
 * for delivery times. A connection's later batches wait behind one that has left the event loop,
 * which preserves their order. While 1 MiB is waiting, the connection starts no further request.
 * The threads' time counts toward the client's {@code request_percentage}.
 *
 * <p>After decompression, the event loop's limit is 2 MiB per connection and turn, and 128 KiB once
 * the turn has decoded 4 MiB; no recompression runs there. A task for a large batch has 16 MiB. An
 * oversized batch has 256 MiB, or 32 times its size if that is more. Up to 16 of these wait, and
 * further ones get REQUEST_TIMED_OUT.
 */
final class ValidationQueues {
  private static final Logger LOG = LoggerFactory.getLogger(ValidationQueues.class);

  /** The cost that a connection may cause in one turn of the event loop. */
  private static final long CONNECTION_TURN_COST = 2 << 20;

  /** Once a turn has cost this much, each connection has only {@link #BUSY_TURN_COST}. */
  private static final long TURN_COST = 4 << 20;

  private static final long BUSY_TURN_COST = 128 << 10;

  /** The cost of one task on a thread for large batches. */
  private static final long TASK_COST = 16 << 20;

  private static final int TASK_BATCHES = 256;

  /** A connection with this many queued bytes starts no further requests. */
  private static final long BACKLOG_BYTES = 1 << 20;

  private static final Rejection OVERLOADED =
      new Rejection(
          WireError.REQUEST_TIMED_OUT,
          "Too many oversized batches are waiting to be decompressed. Retry, or send smaller"
              + " batches.",
          List.of());

  private record Job(RecordValidator validator, RequestContext context, Consumer<Outcome> done) {
    /** The topic stands for the tenant if the client has no user. */
    String tenant() {
      return context.principal().equals(Request.ANONYMOUS)
          ? validator.topic()
          : context.principal();
    }
  }

  /** The batches of a connection that are not yet validated. A thread is working on the first. */
  private static final class Backlog {
    final Queue<Job> jobs = new ArrayDeque<>();
    final ConnectionSignals connection;
    long bytes;

    Backlog(ConnectionSignals connection) {
      this.connection = connection;
    }
  }

  private final Loop loop;
  private final ValidationThreads threads;
  private final Queue<Decompressor> spares;
  private final Decompressor decompressor = new Decompressor();
  private final Map<ConnectionSignals, Backlog> backlogs = new HashMap<>();
  private final Map<ConnectionSignals, Long> turnCosts = new HashMap<>();
  private long turnCost;

  /**
   * @param spares the idle decompressors of the threads, at most one for each; thread-safe
   */
  ValidationQueues(Loop loop, ValidationThreads threads, Queue<Decompressor> spares) {
    this.loop = loop;
    this.threads = threads;
    this.spares = spares;
  }

  /** Calls {@code done} on the event loop, now or after the connection's earlier batches. */
  void validate(RequestContext context, RecordValidator validator, Consumer<Outcome> done) {
    ConnectionSignals connection = context.signals();
    if (!backlogs.containsKey(connection)) {
      Optional<Outcome> outcome = tryOnLoop(connection, validator);
      if (outcome.isPresent() && !(outcome.get() instanceof Parked)) {
        done.accept(outcome.get());
        return;
      }
    }
    Backlog backlog = backlogs.computeIfAbsent(connection, Backlog::new);
    backlog.jobs.add(new Job(validator, context, done));
    backlog.bytes += validator.sizeBytes();
    if (backlog.bytes >= BACKLOG_BYTES) {
      connection.setBacklogged(true);
    }
    if (backlog.jobs.size() == 1) {
      startLarge(backlog);
    }
  }

  private Optional<Outcome> tryOnLoop(ConnectionSignals connection, RecordValidator validator) {
    if (validator.needsRecompression() || validator.decodesRecords()) {
      return Optional.empty(); // a high compression level is slow even for a small batch
    }
    if (!validator.isCompressed()) {
      // The cost is proportional to the bytes received, which are already limited in each turn.
      return validator.tryValidate(decompressor, CONNECTION_TURN_COST);
    }
    long share = turnCost < TURN_COST ? CONNECTION_TURN_COST : BUSY_TURN_COST;
    long room = share - turnCosts.getOrDefault(connection, 0L);
    if (validator.expectedCost() > room) {
      return Optional.empty();
    }
    Optional<Outcome> outcome = validator.tryValidate(decompressor, room);
    if (turnCosts.isEmpty()) {
      loop.atTurnEnd(this::endTurn);
    }
    turnCosts.merge(connection, validator.cost(), Long::sum);
    turnCost += validator.cost();
    return outcome;
  }

  private void endTurn() {
    turnCosts.clear();
    turnCost = 0;
  }

  private void startLarge(Backlog backlog) {
    Job first = backlog.jobs.element();
    boolean decodes = first.validator().decodesRecords();
    List<RecordValidator> validators =
        backlog.jobs.stream()
            .limit(TASK_BATCHES)
            .map(Job::validator)
            .takeWhile(it -> decodes || !it.decodesRecords())
            .toList();
    Executor on =
        decodes ? task -> threads.contents().execute(first.tenant(), task) : threads.large();
    start(on, backlog, with -> validateLarge(validators, with));
  }

  /** Returns the outcomes of the first batches, or none if the very first is oversized. */
  private static List<Outcome> validateLarge(List<RecordValidator> validators, Decompressor with) {
    List<Outcome> outcomes = new ArrayList<>();
    long room = TASK_COST;
    for (RecordValidator validator : validators) {
      Optional<Outcome> outcome = validator.tryValidate(with, room);
      if (outcome.isEmpty()) {
        break;
      }
      outcomes.add(outcome.get());
      room -= validator.cost();
      if (outcome.get() instanceof Parked) {
        break;
      }
    }
    return outcomes;
  }

  private void startOversized(Backlog backlog) {
    RecordValidator validator = backlog.jobs.element().validator();
    try {
      start(threads.oversized(), backlog, with -> List.of(validator.validate(with)));
    } catch (RejectedExecutionException e) {
      deliver(backlog, List.of(OVERLOADED));
    }
  }

  private void start(Executor on, Backlog backlog, Function<Decompressor, List<Outcome>> task) {
    on.execute(() -> {
      long startNs = threads.nowNs().getAsLong();
      List<Outcome> outcomes = run(task);
      long elapsedNs = threads.nowNs().getAsLong() - startNs;
      loop.execute(() -> {
        backlog.jobs.element().context().allowance().countTime(elapsedNs);
        if (outcomes.isEmpty()) {
          startOversized(backlog);
        } else {
          deliver(backlog, outcomes);
        }
      });
    });
  }

  /** Runs on one of the threads. */
  private List<Outcome> run(Function<Decompressor, List<Outcome>> task) {
    Decompressor with = Optional.ofNullable(spares.poll()).orElseGet(Decompressor::new);
    try {
      return task.apply(with);
    } catch (RuntimeException e) {
      LOG.error("failed to validate a produced batch", e);
      return List.of(
          new Rejection(
              WireError.UNKNOWN_SERVER_ERROR,
              "The broker failed to validate the batch. Its log has the cause.",
              List.of()));
    } finally {
      spares.add(with);
    }
  }

  private void deliver(Backlog backlog, List<Outcome> outcomes) {
    for (Outcome outcome : outcomes) {
      if (!(outcome instanceof Parked)) {
        // A response can start the connection's next request, which must find this job queued.
        Job job = backlog.jobs.element();
        job.done().accept(outcome);
        backlog.jobs.remove();
        backlog.bytes -= job.validator().sizeBytes();
      }
    }
    if (outcomes.getLast() instanceof Parked(RecordChecks.BatchCheck check)) {
      check.load(() -> loop.execute(() -> startLarge(backlog)));
    } else if (backlog.jobs.isEmpty()) {
      backlogs.remove(backlog.connection);
    } else {
      startLarge(backlog);
    }
    backlog.connection.setBacklogged(backlog.bytes >= BACKLOG_BYTES);
  }
}
