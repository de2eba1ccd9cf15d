package io.dure.sim.node;

import io.dure.base.Modified;
import io.dure.config.StorageKeys;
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

  /** In most runs, journaled logs write from a tail cache, and often run out of its memory. */
  private static final List<DirectSettings> DIRECT =
      List.of(
          DirectSettings.of(0),
          DirectSettings.of(0),
          new DirectSettings(4 << 10, 512, 512),
          new DirectSettings(32 << 10, 512, 2_048),
          new DirectSettings(8 << 10, 512, 1_024),
          new DirectSettings(64 << 10, 1_024, 4_096));

  private final DirectSettings direct;

  NodeConfiguration(SimRng rng) {
    this.direct = rng.pick(DIRECT);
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
