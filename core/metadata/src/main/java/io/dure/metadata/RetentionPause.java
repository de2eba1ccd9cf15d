package io.dure.metadata;

/**
 * A period that does not count toward the age of a topic's records, because no client could read
 * them. For a topic that was restored from a backup, it is all the time before the restore.
 *
 * @param lengthMs the length of the period, or the sum of several
 * @param endMs the wall-clock time at which the topic became available
 */
public record RetentionPause(long lengthMs, long endMs) {
  /** Returns the pause after which no record counts as older than {@code endMs}. */
  public static RetentionPause until(long endMs) {
    return new RetentionPause(Long.MAX_VALUE, endMs);
  }

  /**
   * Returns the age at which records expire at {@code wallMs}. No record from after the pause can
   * expire until one retention after its end, and by then all earlier ones have expired.
   *
   * @param retentionMs the topic's {@code retention.ms}; negative for no limit
   */
  public long extend(long retentionMs, long wallMs) {
    return applies(retentionMs, wallMs) ? sum(retentionMs, lengthMs) : retentionMs;
  }

  /** Returns this pause with the length of an earlier one, if that applied when this one began. */
  public RetentionPause after(RetentionPause earlier, long retentionMs) {
    return earlier.applies(retentionMs, endMs - lengthMs)
        ? new RetentionPause(sum(lengthMs, earlier.lengthMs), endMs)
        : this;
  }

  private boolean applies(long retentionMs, long wallMs) {
    return retentionMs >= 0 && wallMs - endMs <= retentionMs;
  }

  /** Adds durations that are not negative, without an overflow. */
  private static long sum(long firstMs, long secondMs) {
    return firstMs + Math.min(secondMs, Long.MAX_VALUE - firstMs);
  }
}
