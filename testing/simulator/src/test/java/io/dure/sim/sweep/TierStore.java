package io.dure.sim.sweep;

import io.dure.backup.BackupFeature;
import io.dure.backup.MemoryBuckets;
import io.dure.backup.MemoryScratch;
import io.dure.backup.store.BackupSettings;
import io.dure.backup.store.TestSettings;
import io.dure.base.Modified;
import io.dure.broker.NodeCluster;
import io.dure.broker.request.ClientAddresses;
import io.dure.config.BackupKeys;
import io.dure.sim.SimCluster;
import io.dure.sim.SimRng;
import io.dure.sim.Trace;
import io.dure.sim.broker.CompleteBrokers;
import io.dure.sim.store.FaultyStore;
import java.util.List;
import java.util.Map;

/** Gives the brokers a backup without faults, whose restore points soon expire. */
final class TierStore {
  private static final long INTERVAL_MS = 500;

  private TierStore() {}

  static void attach(SimCluster cluster, MemoryBuckets objects, Trace trace) {
    BackupSettings settings =
        Modified.of(TestSettings.of(Map.of(BackupKeys.URL.key(), "file:///backup")))
            .with(BackupKeys.INTERVAL_MS, INTERVAL_MS)
            .with(BackupKeys.RETENTION_MS, INTERVAL_MS)
            .get();
    SimRng rng = cluster.rng().split();
    var store = new FaultyStore(objects, cluster.scheduler(), rng.split(), trace);
    var brokers =
        new CompleteBrokers(
            cluster.scheduler(),
            rng.split(),
            (sim, services, handlers) ->
                List.of(
                    new BackupFeature(
                        services,
                        handlers,
                        settings,
                        store,
                        store.workersOf(sim),
                        new MemoryScratch())));
    cluster.withSetup(sim ->
        brokers.onStart(
            sim,
            NodeCluster.of(
                sim.id(), sim.node(), sim.clock(), rng.split(), ClientAddresses.SINGLE_LISTENER)));
  }
}
