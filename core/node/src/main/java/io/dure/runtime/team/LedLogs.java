package io.dure.runtime.team;

import io.dure.metadata.team.TeamUsage;

/**
 * The sizes of logs that this node leads, each multiplied by its number of replicas.
 *
 * @param bytes the size of their segments
 * @param hiddenBytes the part of {@code bytes} below the log start offsets
 * @param deletedBytes the part of {@code bytes} in deleted topics
 * @param deletedHiddenBytes the part of {@code hiddenBytes} in deleted topics
 */
public record LedLogs(
    int partitions, long bytes, long hiddenBytes, long deletedBytes, long deletedHiddenBytes) {
  public static final LedLogs NONE = new LedLogs(0, 0, 0, 0, 0);

  public static LedLogs of(long bytes, long hiddenBytes, int replicas, boolean isDeleted) {
    long all = bytes * replicas;
    long hidden = hiddenBytes * replicas;
    return new LedLogs(1, all, hidden, isDeleted ? all : 0, isDeleted ? hidden : 0);
  }

  public LedLogs plus(LedLogs other) {
    return plus(other, 1);
  }

  public LedLogs minus(LedLogs other) {
    return plus(other, -1);
  }

  private LedLogs plus(LedLogs other, int sign) {
    return new LedLogs(
        partitions + sign * other.partitions,
        bytes + sign * other.bytes,
        hiddenBytes + sign * other.hiddenBytes,
        deletedBytes + sign * other.deletedBytes,
        deletedHiddenBytes + sign * other.deletedHiddenBytes);
  }

  /** Returns the usage without this many hidden bytes at most, those of live topics first. */
  TeamUsage usage(long maxUncountedBytes) {
    long uncounted = Math.min(hiddenBytes, maxUncountedBytes);
    long ofDeleted = Math.max(0, uncounted - (hiddenBytes - deletedHiddenBytes));
    return new TeamUsage(partitions, bytes - uncounted, deletedBytes - ofDeleted, 0, 0);
  }
}
