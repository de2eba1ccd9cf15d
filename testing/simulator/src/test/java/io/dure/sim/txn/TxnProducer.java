package io.dure.sim.txn;

import io.dure.coordinator.ProducerRef;
import io.dure.sim.SimRng;
import io.dure.sim.Violation;
import io.dure.txn.NamedPartition;
import io.dure.txn.TxnCommand;
import io.dure.txn.TxnResponse;
import io.dure.wire.WireError;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * A producer process that writes transactions one after another, with transaction version 2 or an
 * older one. It may pause at any point and resume much later, when another process already uses its
 * transactional ID.
 */
final class TxnProducer {

  private final TxnWorld world;
  private final SimRng rng;
  private final String transactionalId;
  private final boolean version2;
  private final String name;
  private final int maxTries;
  private final Map<Integer, Integer> sequences = new HashMap<>();
  private final Set<Integer> added = new HashSet<>();
  private ProducerRef self = ProducerRef.NONE;
  private int transaction;
  private int batches;

  private int written;
  private boolean outcomeUnknown;
  private boolean stopped;

  TxnProducer(TxnWorld world, SimRng rng, String transactionalId, boolean version2, String name) {
    this.world = world;
    this.rng = rng;
    this.transactionalId = transactionalId;
    this.version2 = version2;
    this.name = name;
    this.maxTries = rng.below(7);
  }

  void start() {
    init(Optional.empty());
  }

  /** Stops the process permanently. */
  void stop() {
    stopped = true;
  }

  /** Runs the next step, immediately or after a pause, unless the process has stopped. */
  private void then(Runnable next) {
    if (stopped) {
      return;
    }
    boolean isFrozen = rng.chance(world.frozenPerMille());
    if (isFrozen) {
      world.count(TxnWorld.Event.PRODUCERS_FROZEN);
    }
    long pauseMs = isFrozen ? rng.between(100, 4_000) : rng.below(20);
    world
        .scheduler()
        .afterMs(
            pauseMs,
            () -> {
              if (!stopped) {
                next.run();
              }
            });
  }

  private void request(
      TxnCommand command, java.util.function.Consumer<Optional<TxnResponse>> done) {
    java.util.function.Consumer<java.util.function.Consumer<Optional<TxnResponse>>> server =
        response -> world.coordinator().request(command, response);
    if (version2) {
      world.network().request(server, found -> done.accept(found.flatMap(a -> a)));
    } else {
      world.network().requestInOrder(server, found -> done.accept(found.flatMap(a -> a)));
    }
  }

  private void init(Optional<ProducerRef> expected) {
    request(
        new TxnCommand.Init(
            transactionalId,
            (int) rng.between(200, 2_000),
            expected,
            OptionalLong.of(world.freshProducerId()),
            0),
        response -> {
          if (response.orElse(null) instanceof TxnResponse.ProducerResult given) {
            switch (given.error()) {
              case NONE -> {
                adoptIdentity(given.producer());
                then(this::begin);
              }
              case CONCURRENT_TRANSACTIONS -> then(() -> init(expected));
              default -> fenced("init", given.error());
            }
          } else {
            then(() -> init(expected));
          }
        });
  }

  private void adoptIdentity(ProducerRef now) {
    if (!now.equals(self)) {
      world.log(this::name, () -> "is " + now);
      self = now;
      sequences.clear();
    }
  }

  private void begin() {
    if (world.isOver()) {
      return;
    }
    transaction = world.ledger().begin();
    batches = 1 + rng.below(5);
    written = 0;
    outcomeUnknown = false;
    added.clear();
    next();
  }

  private void next() {
    if (written == batches) {
      boolean commit = rng.chance(750);
      if (commit) {
        world.ledger().onCommitRequested(transaction);
      }
      end(commit);
      return;
    }
    int partition = rng.below(world.partitions());
    String value = TxnLedger.value(transaction, written++);
    if (version2 || added.contains(partition)) {
      produce(partition, value, 0);
    } else {
      add(partition, value, 0);
    }
  }

  private void add(int partition, String value, int tries) {
    var part = new NamedPartition("t", partition);
    request(
        new TxnCommand.Add(transactionalId, self, Set.of(part), (short) 0),
        response -> {
          WireError error =
              response.orElse(null) instanceof TxnResponse.Partitions partitions
                  ? partitions.errors().getOrDefault(part, WireError.UNKNOWN_SERVER_ERROR)
                  : WireError.REQUEST_TIMED_OUT;
          switch (error) {
            case NONE -> {
              added.add(partition);
              then(() -> produce(partition, value, 0));
            }
            case REQUEST_TIMED_OUT, CONCURRENT_TRANSACTIONS -> {
              if (tries < maxTries) {
                then(() -> add(partition, value, tries + 1));
              } else {
                abort();
              }
            }
            default -> fenced("add", error);
          }
        });
  }

  private void produce(int partition, String value, int tries) {
    ProducerRef as = self;
    int sequence = sequences.getOrDefault(partition, 0);
    world
        .network()
        .<WireError>request(
            done ->
                world
                    .partition(partition)
                    .produce(transactionalId, as, sequence, value, version2, done),
            response -> {
              if (stopped) {
                return;
              }
              switch (response.orElse(WireError.REQUEST_TIMED_OUT)) {
                case NONE -> {
                  world.log(this::name, () -> "wrote " + value + " to p" + partition);
                  sequences.put(partition, sequence + 1);
                  world.ledger().acknowledged(transaction, value);
                  then(this::next);
                }
                case REQUEST_TIMED_OUT,
                    NOT_LEADER_OR_FOLLOWER,
                    CONCURRENT_TRANSACTIONS,
                    NOT_ENOUGH_REPLICAS -> {
                  if (tries < maxTries) {
                    then(() -> produce(partition, value, tries + 1));
                  } else {
                    abort();
                  }
                }
                case INVALID_TXN_STATE,
                    INVALID_PRODUCER_EPOCH,
                    PRODUCER_FENCED, // clients receive it as INVALID_PRODUCER_EPOCH
                    TRANSACTION_ABORTABLE ->
                    abort();
                default -> fenced("produce", response.orElseThrow());
              }
            });
  }

  /** Aborts the transaction, because the outcome of its last request is unknown. */
  private void abort() {
    world.count(TxnWorld.Event.ABORTS_AFTER_AN_ERROR);
    outcomeUnknown = true;
    then(() -> end(false));
  }

  private void end(boolean commit) {
    request(
        new TxnCommand.End(
            transactionalId, self, commit, version2, OptionalLong.of(world.freshProducerId())),
        response -> {
          if (stopped) {
            return;
          }
          if (response.orElse(null) instanceof TxnResponse.ProducerResult given) {
            switch (given.error()) {
              case NONE -> ended(commit, given.producer());
              case CONCURRENT_TRANSACTIONS -> then(() -> end(commit));
              case INVALID_PRODUCER_EPOCH -> {
                Violation.require(
                    commit && version2, "only a commit of version 2 times out", this::name);
                world.count(TxnWorld.Event.COMMITS_AFTER_THE_TIMEOUT);
                world.ledger().reportedOutcome(transaction, false);
                abort();
              }
              default -> {
                // Unlike a real client, this one aborts before any AddPartitionsToTxn has
                // succeeded. Kafka rejects that too.
                if (given.error() == WireError.INVALID_TXN_STATE && !version2 && added.isEmpty()) {
                  exit("aborted a transaction that had not begun");
                } else {
                  fenced("end", given.error());
                }
              }
            }
          } else {
            then(() -> end(commit));
          }
        });
  }

  private void ended(boolean commit, ProducerRef next) {
    world.log(this::name, () -> (commit ? "committed " : "aborted ") + transaction);
    world.ledger().reportedOutcome(transaction, commit);
    if (version2) {
      adoptIdentity(next);
      then(this::begin);
    } else if (outcomeUnknown) {
      // Older clients bump their epoch, so that delayed requests do not become part of the next
      // transaction.
      ProducerRef expected = self;
      world.count(TxnWorld.Event.EPOCH_BUMPS_OF_OLD_CLIENTS);
      then(() -> init(Optional.of(expected)));
    } else {
      then(this::begin);
    }
  }

  /**
   * Ends the process after an error. Only a successor, a full coordinator or the timeout of an
   * older client may cause one.
   */
  private void fenced(String request, WireError error) {
    String why = request + ": " + error;
    if (world.fillsCoordinator()
        && (error == WireError.POLICY_VIOLATION
            || error == WireError.INVALID_PRODUCER_ID_MAPPING
            || (error == WireError.PRODUCER_FENCED && request.equals("end")))) {
      stop();
      return;
    }
    Violation.require(
        !version2 || world.coordinator().mayHaveReplaced(transactionalId),
        "a timeout fences no producer of version 2",
        () -> name + " in " + why);
    Violation.require(
        error == WireError.PRODUCER_FENCED || error == WireError.INVALID_PRODUCER_EPOCH,
        "a producer receives no fatal error",
        () -> name + " in " + why);
    world.count(TxnWorld.Event.PRODUCERS_FENCED);
    exit("is fenced: " + why);
  }

  private void exit(String why) {
    world.log(this::name, () -> why);
    stopped = true;
    world.replace(transactionalId, version2);
  }

  private String name() {
    return name;
  }
}
