package io.dure.group.consumer;

/** Collects the records of a decision and provides the time of the decision. */
public interface RecordSink {
  /**
   * Adds a record to the decision and applies it immediately, so that the rest of the decision sees
   * its effect.
   */
  void store(ConsumerRecord record);

  /** Returns the monotonic time, for timeouts. */
  long nowMs();

  /** Returns the wall-clock time in milliseconds since the epoch, for timestamps in records. */
  long wallMs();

  /** Schedules a check of the group no later than {@code atMs}. */
  void scheduleCheck(ConsumerGroup group, long atMs);
}
