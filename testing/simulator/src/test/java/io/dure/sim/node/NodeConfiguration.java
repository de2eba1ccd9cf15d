package io.dure.sim.node;

import io.dure.base.Modified;
import io.dure.config.StorageKeys;
import io.dure.durability.DirectLimits;
import io.dure.runtime.settings.DirectSettings;
import io.dure.runtime.settings.JournalSettings;
import io.dure.runtime.settings.NodeSettings;
import io.dure.sim.SimRng;
import java.util.List;

/**
 * The settings with which the nodes of a run start. Limits are small, so that a run reaches them.
 */
final class NodeConfiguration {
  /** Small journal files, so that they are reused quickly. */
  private static final JournalSettings JOURNAL = new JournalSettings(48 << 10, 2, 400);

  /**
   * In half of the runs, logs often enter and leave direct writes, and run out of memory for them.
   * Wherever there is a cache, journaled logs gather their appends.
   */
  private static final List<DirectSettings> DIRECT =
      List.of(
          DirectSettings.of(0),
          DirectSettings.of(0),
          new DirectSettings(4 << 10, 512, 700, new DirectLimits(1, Integer.MAX_VALUE)),
          new DirectSettings(32 << 10, 512, 2_000, new DirectLimits(3, 1)),
          new DirectSettings(8 << 10, 512, 700, new DirectLimits(2, 200)),
          new DirectSettings(64 << 10, 1_024, 300, new DirectLimits(8, 250)));

  private final DirectSettings direct;

  NodeConfiguration(SimRng rng) {
    this.direct = rng.pick(DIRECT);
  }

  boolean usesDirectWrites() {
    return direct.cacheBytes() > 0 && direct.limits().waitingBytes() < Integer.MAX_VALUE;
  }

  /**
   * Returns {@code settings} with the limits of this run and the values that its workloads chose.
   */
  NodeSettings apply(NodeSettings settings, Operators operators, RestoreWorkload restores) {
    return Modified.of(settings)
        .with(StorageKeys.SNAPSHOT_RECORDS, 30)
        .with(NodeSettings::openBatchSize, 1)
        .with(NodeSettings::idleMs, 2_000)
        .with(NodeSettings::recoveryBacklogBytes, 4_000)
        .with(StorageKeys.UNCLEAN_RESTART_WAIT_MS, 400L)
        .with(NodeSettings::journal, JOURNAL)
        .with(NodeSettings::direct, direct)
        .with(NodeSettings::started, "log.segment.bytes", operators.segmentBytes())
        .with(NodeSettings::started, RestoreWorkload.WINDOW, restores.windowMs())
        .with(StorageKeys.DISK_RESERVE_BYTES, FullDiskInjector.RESERVE_BYTES)
        .with(StorageKeys.RETENTION_CHECK_MS, 100L)
        .with(StorageKeys.COMPACTION_CHECK_MS, 50L)
        .with(StorageKeys.SCRUB_INTERVAL_MS, 500L)
        .get();
  }
}
