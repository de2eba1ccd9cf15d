package io.dure.log.format;

/**
 * A log end offset (exclusive) and the epoch of the log's last record, or -1 if the log is empty.
 */
public record LogPosition(int lastEpoch, long end) {
  public static final LogPosition START = new LogPosition(-1, 0);
}
