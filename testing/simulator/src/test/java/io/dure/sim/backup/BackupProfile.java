package io.dure.sim.backup;

import io.dure.config.BackupKeys;
import io.dure.sim.SimRng;
import io.dure.sim.store.FaultyStore;
import java.util.List;
import java.util.Map;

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

  /** Returns the startup settings of the brokers. */
  public Map<String, String> settings() {
    return Map.of(
        BackupKeys.URL.key(),
        URL,
        BackupKeys.INTERVAL_MS.key(),
        Long.toString(intervalMs),
        BackupKeys.RETENTION_MS.key(),
        Long.toString(retentionMs),
        BackupKeys.REQUEST_TIMEOUT_MS.key(),
        Integer.toString(requestTimeoutMs),
        BackupKeys.CHUNK_BYTES.key(),
        Integer.toString(chunkBytes));
  }

  /** Returns the settings of a topic whose tombstones and markers are purged soon. */
  static Map<String, String> compacted() {
    return Map.of(
        "cleanup.policy", "compact",
        "delete.retention.ms", "50",
        "min.cleanable.dirty.ratio", "0.05");
  }
}
