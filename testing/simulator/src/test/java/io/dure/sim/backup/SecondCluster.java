package io.dure.sim.backup;

import io.dure.backup.store.Workers;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.sim.Simulation;
import io.dure.sim.Trace;
import io.dure.sim.broker.Client;
import io.dure.sim.node.FaultyCluster;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Another cluster restores a tiered topic, while the source deletes the oldest records and expires
 * their chunks. Each record must be readable there, or within a gap that the status has reported.
 */
final class SecondCluster {
  private static final long STEP_MS = 5;
  private static final long OPERATOR_MS = 150;

  private final Deployment source;
  private final Deployment site;
  private final TieredPartition original;
  private Optional<TieredPartition> restored = Optional.empty();
  private boolean isDeleting;

  SecondCluster(Deployment source, TieredPartition original, Trace.Sink sink) {
    this.source = source;
    this.original = original;
    var cluster = new FaultyCluster(source.rng.nextLong(), sink, Map.of());
    cluster.skipReplicaChecks();
    site =
        new Deployment(cluster, source.store.contents(), source.profile, source.rng.split(), sink);
  }

  /** Runs both clusters, after the faults of the source. */
  Simulation.Stats run(PointRules ofSource) {
    try {
      site.scheduler.runForMs(source.scheduler.nowMs() - site.scheduler.nowMs());
      var rules = new PointRules(site, _ -> {});
      site.start();
      advanceSource();
      site.health.permit((_, offset) -> offset < original.firstKept());
      var restore = new TierRestore(site, original, ofSource::newest, this::onRestored);
      restore.begin(0);
      restore.awaitEnd();
      acceptGaps();
      restore.finish();
      restored.ifPresent(it -> new TierReaders(site).readAll(it, Isolation.READ_COMMITTED));
      source.await("the deletion in the source ends", () -> !isDeleting);
      return site.stats(
          Map.of("restores into another cluster", 1L, "chunks deleted", rules.deletedChunks()));
    } finally {
      site.store.close();
    }
  }

  private void advanceSource() {
    source.scheduler.runForMs(Math.max(0, site.scheduler.nowMs() - source.scheduler.nowMs()));
    site.scheduler.afterMs(STEP_MS, this::advanceSource);
  }

  /** Delays the copying, often until the source has deleted some chunks. */
  private void onRestored(TieredPartition copy) {
    restored = Optional.of(copy);
    long first = Math.min(original.firstKept(), original.log.end());
    long offset = site.rng.between(first, original.log.end());
    original.onDeletionRequested(offset);
    isDeleting = true;
    new Client(source.brokers)
        .deleteRecords(original.topic, original.id, offset)
        .accept(_ -> original.onDeletionAcknowledged(offset))
        .andAlways(() -> isDeleting = false);
    site.store.block(Workers.Lane.READ::equals);
    long expiryMs = source.profile.retentionMs() + 2 * source.profile.intervalMs();
    site.scheduler.afterMs(
        site.rng.between(expiryMs / 2, 2 * expiryMs),
        () -> {
          site.store.block(_ -> false);
          new TierReaders(site).start(List.of(copy));
        });
  }

  private void acceptGaps() {
    site.health.acceptUnreadable();
    site.scheduler.afterMs(OPERATOR_MS, this::acceptGaps);
  }
}
