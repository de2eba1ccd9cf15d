package io.dure.group.consumer;

/** Takes the records of a decision, and gives the time of the decision. */
public interface RecordSink {
  /**
   * Adds a record to the decision and applies it at once, so that the rest of the decision sees its
   * effect.
   */
  void store(ConsumerRecord record);

  /** The monotonic time, for timeouts. */
  long nowMs();

  /** The wall time (ms since 1970, UTC), for timestamps in records. */
  long wallMs();

  /** Schedules a check of the group for {@code atMs} at the latest. */
  void scheduleCheck(ConsumerGroup group, long atMs);
}
