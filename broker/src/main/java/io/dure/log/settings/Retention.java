package io.dure.log.settings;

/**
 * How long a log keeps its records.
 *
 * @param ms a segment is dropped when its largest timestamp is more than this old; negative: no
 *     limit
 * @param bytes the oldest segment is dropped if the others have at least this many bytes; negative:
 *     no limit
 */
public record Retention(long ms, long bytes) {
  public static final Retention FOREVER = new Retention(-1, -1);

  /** Whether any segment can expire. */
  public boolean isLimited() {
    return ms >= 0 || bytes >= 0;
  }
}
