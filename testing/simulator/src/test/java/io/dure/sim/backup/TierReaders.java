package io.dure.sim.backup;

import io.dure.backup.store.BackupException;
import io.dure.base.CheckFailed;
import io.dure.base.DiskException;
import io.dure.log.format.LogRecord;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.ReadLane;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.Locate;
import io.dure.runtime.partition.api.Partitions.LocateOutcome;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.partition.api.Partitions.ReadRequest;
import io.dure.sim.SimNode;
import io.dure.sim.SimRng;
import io.dure.sim.Violation;
import io.dure.sim.broker.CompleteBrokers.Broker;
import io.dure.sim.broker.ObservedLogs;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Reads and searches tiered partitions on any node, and checks every response. */
final class TierReaders {
  private static final long TIMEOUT_MS = 500;

  private final Deployment site;
  private final SimRng rng;
  private boolean isStopped;
  private long loads;
  private long reads;
  private long lookups;

  TierReaders(Deployment site) {
    this.site = site;
    this.rng = site.rng.split();
  }

  /** Returns the number of reads that have waited for the store. */
  long loads() {
    return loads;
  }

  long reads() {
    return reads;
  }

  long lookups() {
    return lookups;
  }

  void stop() {
    isStopped = true;
  }

  /** Reads at random offsets until it is stopped. It does not wait for responses. */
  void start(List<TieredPartition> partitions) {
    if (isStopped) {
      return;
    }
    TieredPartition partition = rng.pick(partitions);
    Optional<Broker> broker =
        rng.below(2) == 0 ? site.brokers.any() : site.brokers.leaderOf(partition.id);
    long first = rng.below(8) == 0 ? 0 : Math.min(partition.firstKept(), partition.log.end());
    long offset = rng.between(first, partition.log.end());
    Async<?> step =
        switch (rng.below(6)) {
          case 0 -> earliest(broker, partition);
          case 1 -> findByTime(broker, partition, offset);
          default -> read(broker, partition, offset, rng.pick(List.of(Isolation.values())));
        };
    step.run(_ -> {}, _ -> {});
    site.scheduler.afterMs(rng.between(2, 40), () -> start(partitions));
  }

  /** Begins to read a partition from its start, and stops at the first failure. */
  void consume(TieredPartition partition) {
    earliest(site.brokers.leaderOf(partition.id), partition)
        .run(it -> consume(partition, it), _ -> {});
  }

  private void consume(TieredPartition partition, long offset) {
    if (offset < partition.log.end()) {
      read(site.brokers.leaderOf(partition.id), partition, offset, Isolation.READ_COMMITTED)
          .run(it -> consume(partition, it), _ -> {});
    }
  }

  /** Reads a partition from its start to its end, which must not move. */
  void readAll(TieredPartition partition, Isolation isolation) {
    long start = retry(partition, () -> earliest(site.brokers.leaderOf(partition.id), partition));
    partition.checkDeletions(start);
    long position = start;
    while (position < partition.log.end()) {
      long from = position;
      position =
          retry(
              partition,
              () -> read(site.brokers.leaderOf(partition.id), partition, from, isolation));
    }
  }

  private long retry(TieredPartition partition, Supplier<Async<Long>> step) {
    var attempts =
        new Object() {
          long result = -1;
          String failure = "";

          void run() {
            step.get()
                .run(
                    it -> result = it,
                    e -> {
                      failure = e.text();
                      site.scheduler.afterMs(20, this::run);
                    });
          }
        };
    attempts.run();
    site.cluster.await(
        () -> partition + " is readable: " + attempts.failure,
        Deployment.TIMEOUT_MS,
        () -> attempts.result >= 0);
    return attempts.result;
  }

  /** A response, whose records are copied on the event loop that has received it. */
  private record Fetched(ReadOutcome outcome, Optional<List<LogRecord>> records) {}

  /** Returns the next offset to read, which is above {@code offset}. */
  private Async<Long> read(
      Optional<Broker> broker, TieredPartition partition, long offset, Isolation isolation) {
    var request =
        new ReadRequest(
            offset,
            rng.pick(List.of(1, 500, 100_000, 100_000)),
            -1,
            -1,
            isolation,
            broker.filter(_ -> rng.below(3) == 0).map(it -> Set.of(it.sim().id())).orElse(Set.of()),
            new ReadLane(),
            true);
    return this.<Fetched>call(
            broker,
            (sim, done) ->
                partitionsOf(sim)
                    .read(partition.id, request, sim.loop(), it -> done.accept(copy(it, offset))))
        .then(it -> {
          SimNode sim = broker.orElseThrow().sim();
          String source = "a read of offset %d on %s".formatted(offset, sim.id());
          return switch (it.outcome()) {
            case ReadOutcome.Loading _ -> {
              loads++;
              yield watch(broker, partition, request)
                  .then(_ -> read(broker, partition, offset, isolation));
            }
            case ReadOutcome.Found found when it.records().isPresent() -> {
              reads++;
              partition.checkRecords(offset, found.slice().end(), it.records().get());
              if (isolation == Isolation.READ_COMMITTED) {
                partition.checkVisibility(it.records().get(), found.aborted());
              }
              yield Async.of(found.slice().end());
            }
            case ReadOutcome.Rejected rejected
                when rejected.error() == WireError.OFFSET_OUT_OF_RANGE -> {
              partition.checkStart(offset + 1, source + ": " + rejected);
              yield Async.of(Math.max(offset + 1, rejected.logStart()));
            }
            case ReadOutcome.Diverged diverged -> throw new Violation(source + ": " + diverged);
            default -> Async.failure(BackupException.retriable(source + ": " + it.outcome()));
          };
        });
  }

  private static Fetched copy(ReadOutcome outcome, long offset) {
    try {
      if (outcome instanceof ReadOutcome.Found found && found.slice().sizeBytes() > 0) {
        List<LogRecord> all = LogRecord.in(ObservedLogs.bytesOf(found.slice()));
        return new Fetched(
            outcome, Optional.of(all.stream().filter(it -> it.offset() >= offset).toList()));
      }
    } catch (DiskException _) {
      // A consumer would lose its connection, or reject the checksum.
    } catch (CheckFailed e) {
      // A reassignment can close the log between the read and its response.
      if (!String.valueOf(e.getMessage()).endsWith(".log was closed")) {
        throw e;
      }
    }
    return new Fetched(outcome, Optional.empty());
  }

  private Async<Boolean> watch(
      Optional<Broker> broker, TieredPartition partition, ReadRequest request) {
    return call(
        broker,
        (sim, done) -> {
          Partitions.Watch watch =
              partitionsOf(sim)
                  .watch(
                      partition.id,
                      request.offset(),
                      request.isolation(),
                      sim.loop(),
                      () -> done.accept(true));
          site.scheduler.afterMs(TIMEOUT_MS, watch::close);
        });
  }

  private Async<Long> earliest(Optional<Broker> broker, TieredPartition partition) {
    return locate(broker, partition, new Locate.Earliest())
        .map(it -> {
          partition.checkStart(it.offset(), "ListOffsets on " + broker.orElseThrow().sim().id());
          return it.offset();
        });
  }

  private Async<Async.Unit> findByTime(
      Optional<Broker> broker, TieredPartition partition, long offset) {
    return partition
        .log
        .at(offset)
        .map(it -> it.record)
        .map(wanted ->
            locate(
                    broker,
                    partition,
                    new Locate.AtTime(wanted.timestampMs(), Isolation.READ_UNCOMMITTED))
                .accept(it -> partition.checkLookup(wanted, it)))
        .orElse(Async.DONE);
  }

  private Async<LocateOutcome.Found> locate(
      Optional<Broker> broker, TieredPartition partition, Locate what) {
    return this.<LocateOutcome>call(
            broker,
            (sim, done) -> partitionsOf(sim).locate(partition.id, what, -1, sim.loop(), done))
        .then(it -> {
          if (it instanceof LocateOutcome.Found found) {
            lookups++;
            return Async.of(found);
          }
          return Async.failure(BackupException.retriable(it.toString()));
        });
  }

  private static Partitions partitionsOf(SimNode sim) {
    return sim.node().partitions();
  }

  /** Sends a request on a node's event loop, and continues outside of it. */
  private <T> Async<T> call(Optional<Broker> broker, BiConsumer<SimNode, Consumer<T>> send) {
    return (done, failed) -> {
      var isComplete = new AtomicBoolean();
      site.scheduler.afterMs(
          broker.isPresent() ? TIMEOUT_MS : 0,
          () -> {
            if (!isComplete.getAndSet(true)) {
              failed.accept(BackupException.retriable("no response"));
            }
          });
      Consumer<T> respond =
          it ->
              site.scheduler.afterUs(
                  100,
                  () -> {
                    if (!isComplete.getAndSet(true)) {
                      done.accept(it);
                    }
                  });
      broker.map(Broker::sim).ifPresent(sim -> sim.loop().execute(() -> send.accept(sim, respond)));
    };
  }
}
