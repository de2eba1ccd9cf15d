package io.dure.log.settings;

/**
 * The retention limits of a log.
 *
 * @param ms a segment is deleted when its largest timestamp is older than this; negative for no
 *     limit
 * @param bytes the oldest segment is deleted if the remaining segments have at least this many
 *     bytes; negative for no limit
 * @param sparedBytes a segment with records that a queue has not completed is deleted only if the
 *     remaining segments have at least this many bytes
 */
public record Retention(long ms, long bytes, long sparedBytes) {
  public static final Retention FOREVER = new Retention(-1, -1, 0);

  /**
   * Returns whether records of this time exceed the time limit. A negative time is unknown, and
   * never does.
   */
  public boolean hasExpired(long timeMs, long wallMs) {
    return ms >= 0 && timeMs >= 0 && wallMs > timeMs && wallMs - timeMs > ms;
  }

  /** Returns whether segments can expire. */
  public boolean isLimited() {
    return ms >= 0 || bytes >= 0;
  }
}
