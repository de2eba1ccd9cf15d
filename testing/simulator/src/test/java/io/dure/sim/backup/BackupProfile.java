package io.dure.sim.backup;

import io.dure.backup.BackupFeature;
import io.dure.backup.MemoryScratch;
import io.dure.backup.store.BackupSettings;
import io.dure.backup.store.TestSettings;
import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.config.BackupKeys;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import io.dure.sim.broker.CompleteBrokers;
import io.dure.sim.store.FaultyStore;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * The settings of a run. Some are below the minimum that an operator can set.
 *
 * @param maxStepMs the longest usual delay of a request between brokers
 */
public record BackupProfile(
    long intervalMs,
    long retentionMs,
    int requestTimeoutMs,
    int chunkBytes,
    int segmentBytes,
    long maxStepMs,
    FaultyStore.Faults faults) {
  public static final String URL = "file:///backup";

  static BackupProfile pick(SimRng rng) {
    return new BackupProfile(
        rng.pick(List.of(150L, 300L, 1_100L)),
        rng.pick(List.of(600L, 1_500L)),
        rng.pick(List.of(100, 300)),
        rng.pick(List.of(300, 1_000, 4_000)),
        rng.pick(List.of(500, 1_500)),
        rng.pick(List.of(2L, 40L, 150L)),
        FaultyStore.Faults.pick(rng));
  }

  public BackupSettings settings() {
    return Modified.of(TestSettings.of(Map.of(BackupKeys.URL.key(), URL)))
        .with(BackupKeys.INTERVAL_MS, intervalMs)
        .with(BackupKeys.RETENTION_MS, retentionMs)
        .with(BackupKeys.REQUEST_TIMEOUT_MS, requestTimeoutMs)
        .with(BackupKeys.CHUNK_BYTES, chunkBytes)
        .get();
  }

  /**
   * @param ofNode returns the settings of a node, given those of the profile
   */
  CompleteBrokers brokers(
      SimScheduler scheduler,
      FaultyStore store,
      SimRng rng,
      BiFunction<NodeId, BackupSettings, BackupSettings> ofNode) {
    BackupSettings settings = settings();
    return new CompleteBrokers(
        scheduler,
        rng,
        (sim, services, handlers) ->
            List.of(
                new BackupFeature(
                    services,
                    handlers,
                    ofNode.apply(sim.id(), settings),
                    store,
                    store.workersOf(sim),
                    new MemoryScratch())));
  }

  /** Returns the settings of a topic whose tombstones and markers are purged soon. */
  static Map<String, String> compacted() {
    return Map.of(
        "cleanup.policy", "compact",
        "delete.retention.ms", "50",
        "min.cleanable.dirty.ratio", "0.05");
  }
}
