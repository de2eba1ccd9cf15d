package io.dure.model;

/**
 * The oldest chunks of a partition that a restore point or any later point uses. Expiry deletes
 * what is below the floor of the oldest point, so a floor never decreases.
 *
 * @param start the lowest offset that is used from {@code series} itself
 */
public record BackupFloor(ChunkSeries series, long start) {
  public static final BackupFloor NONE = new BackupFloor(ChunkSeries.NONE, 0);

  public BackupFloor atLeast(ChunkSeries first) {
    return first.compareTo(series) > 0 ? new BackupFloor(first, 0) : this;
  }

  /** Returns the floor that admits everything that either admits. */
  public BackupFloor min(BackupFloor other) {
    return admits(other.series, other.start) ? this : other;
  }

  /** Returns whether this offset of a series is at or above the floor. */
  public boolean admits(ChunkSeries other, long offset) {
    return other.equals(series) ? offset >= start : other.compareTo(series) > 0;
  }
}
