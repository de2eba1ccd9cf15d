package io.dure.log.format;

/** The end of a log (exclusive), and the epoch of its last record, or -1 if it has none. */
public record LogPosition(int lastEpoch, long end) {
  public static final LogPosition START = new LogPosition(-1, 0);
}
