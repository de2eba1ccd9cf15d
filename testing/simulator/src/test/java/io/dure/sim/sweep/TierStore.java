package io.dure.sim.sweep;

import io.dure.backup.MemoryBuckets;
import io.dure.config.BackupKeys;
import io.dure.sim.SimCluster;
import io.dure.sim.SimRng;
import io.dure.sim.Trace;
import io.dure.sim.broker.CompleteBrokers;
import io.dure.sim.store.FaultyStore;
import java.util.Map;

/** Gives the brokers a backup without faults, whose restore points soon expire. */
final class TierStore {
  private static final String INTERVAL_MS = "500";

  private TierStore() {}

  static void attach(SimCluster cluster, MemoryBuckets objects, Trace trace) {
    cluster.withSettings(_ ->
        Map.of(
            BackupKeys.URL.key(),
            "file:///backup",
            BackupKeys.INTERVAL_MS.key(),
            INTERVAL_MS,
            BackupKeys.RETENTION_MS.key(),
            INTERVAL_MS));
    SimRng rng = cluster.rng().split();
    var store = new FaultyStore(objects, cluster.scheduler(), rng.split(), trace);
    var brokers = new CompleteBrokers(cluster.scheduler(), rng.split());
    brokers.setStore(store);
    brokers.attachTo(cluster);
  }
}
