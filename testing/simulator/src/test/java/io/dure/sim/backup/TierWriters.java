package io.dure.sim.backup;

import io.dure.log.format.BatchBuilder;
import io.dure.rpc.BackupAdminRequest;
import io.dure.runtime.loop.Async;
import io.dure.sim.SimRng;
import io.dure.sim.broker.Client;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Writes to tiered partitions with and without transactions, deletes records and requests points.
 */
final class TierWriters {
  /** The age of a record when it is sent is below this. */
  static final int MAX_AGE_MS = 100;

  /** The sweep merges 16 or more. */
  private static final int SMALL_CHUNKS = 18;

  private final Deployment site;
  private final SimRng rng;
  private final Client client;
  private final List<TieredPartition> partitions;
  private final boolean isUneven;
  private boolean startsSeries = true;
  private boolean isStopped;
  private long aborts;
  private long deletions;

  TierWriters(Deployment site, List<TieredPartition> partitions) {
    this.site = site;
    this.rng = site.rng.split();
    this.client = new Client(site.brokers);
    this.partitions = partitions;
    this.isUneven = rng.below(2) == 0;
  }

  /**
   * Writes a record to a further partition and requests a point, again and again, until its series
   * has many small chunks. No point begins new series afterward.
   */
  void trickle(TieredPartition quiet, PointRules rules) {
    startsSeries = false;
    for (int i = 0; i < SMALL_CHUNKS; i++) {
      long end = quiet.log.end();
      site.await(
          "a record is committed",
          () -> {
            produce(quiet, Optional.empty()).run(_ -> {}, _ -> {});
            site.scheduler.runForMs(10);
            return quiet.log.end() > end;
          });
      site.requestPoint(false, false);
      rules.awaitNewPoint();
    }
  }

  void start() {
    feed();
    restart("first");
    restart("second");
  }

  void stop() {
    isStopped = true;
  }

  long aborts() {
    return aborts;
  }

  long deletions() {
    return deletions;
  }

  private void feed() {
    if (isStopped) {
      return;
    }
    Async<?> step =
        switch (rng.below(40)) {
          case 0 ->
              site.brokers.call(new BackupAdminRequest.CreateRestorePoint(startsSeries, false));
          case 1 -> delete(rng.pick(partitions));
          default -> produce(Optional.empty());
        };
    step.run(_ -> {}, _ -> {});
    site.scheduler.afterMs(rng.between(5, 60), this::feed);
  }

  /** Usually deletes a few of the oldest records, which are likely to be remote. */
  private Async<Async.Unit> delete(TieredPartition partition) {
    long end = partition.log.end();
    long first = Math.min(partition.firstKept(), end);
    long offset = rng.between(first, rng.below(6) == 0 ? end : first + (end - first) / 4);
    site.log(() -> "deletes %s below %d".formatted(partition, offset));
    partition.onDeletionRequested(offset);
    return client
        .deleteRecords(partition.topic, partition.id, offset)
        .accept(_ -> {
          deletions++;
          partition.onDeletionAcknowledged(offset);
        });
  }

  private Async<Async.Unit> produce(Optional<Client.Producer> producer) {
    return produce(rng.pick(partitions), producer);
  }

  private Async<Async.Unit> produce(TieredPartition to, Optional<Client.Producer> producer) {
    var batch = new BatchBuilder();
    boolean isQuiet = !partitions.contains(to);
    for (int left = rng.below(3); left >= 0; left--) {
      Optional<String> value =
          Optional.of(
              isUneven && !isQuiet ? SizeLimits.unevenValue(rng) : "v".repeat(rng.below(120)));
      Client.add(batch, "k" + rng.below(1_000), value, site.wallMs() - rng.below(MAX_AGE_MS));
    }
    return client.produce(to.topic, to.id, batch, producer);
  }

  /** Aborts the open transaction. After the end of the workload, it begins no other. */
  private void restart(String transactionalId) {
    client.init(transactionalId).run(this::transact, _ -> restartLater(transactionalId));
  }

  private void restartLater(String transactionalId) {
    site.scheduler.afterMs(rng.between(20, 100), () -> restart(transactionalId));
  }

  /** Some transactions stay open across several chunks. */
  private void transact(Client.Producer producer) {
    if (isStopped) {
      return;
    }
    boolean commits = rng.below(2) == 0;
    long openMs = rng.between(1, rng.below(6) == 0 ? 600 : 100);
    Async<Async.Unit> pause =
        (done, _) -> site.scheduler.afterMs(openMs, () -> done.accept(Async.Unit.UNIT));
    List<TieredPartition> targets =
        Stream.of(rng.pick(partitions), rng.pick(partitions)).distinct().toList();
    Async.each(targets, 2, it -> produce(it, Optional.of(producer)))
        .then(_ -> pause)
        .then(_ -> client.end(producer, commits))
        .run(
            next -> {
              aborts += commits ? 0 : 1;
              site.scheduler.afterMs(rng.between(5, 100), () -> transact(next));
            },
            _ -> restartLater(producer.transactionalId()));
  }
}
