package io.dure.metadata.backup;

import io.dure.config.BackupKeys;
import io.dure.metadata.ClusterImage;

/** The effective value of {@code backup.retention.ms}. */
public final class BackupRetention {
  private BackupRetention() {}

  /**
   * Returns the cluster-wide value, or else the longest startup value that this node knows.
   *
   * @param startupMs this node's startup value
   */
  public static long of(ClusterImage image, long startupMs) {
    return BackupKeys.RETENTION_MS
        .in(image.configs().ofAllBrokers())
        .orElse(Math.max(startupMs, image.backup().history().retentionMs().orElse(0L)));
  }
}
