package io.dure.model;

/**
 * A consumer group that needs attention, with its worst partition.
 *
 * @param durationMs how long the offset has not changed if the group is stuck; otherwise the age of
 *     the oldest unconsumed record
 */
public record LagProblem(String group, Kind kind, String topic, int partition, long durationMs) {
  public enum Kind {
    STUCK,
    FAR_BEHIND,
    /** Far behind and without members, while records arrive. */
    STOPPED
  }
}
