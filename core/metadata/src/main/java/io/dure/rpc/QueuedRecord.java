package io.dure.rpc;

import java.util.Optional;

/**
 * A record that a share group has not completed, and what it waits for.
 *
 * @param key the beginning of the key, decoded as UTF-8
 * @param timestampMs empty if the record has none or cannot be decoded
 * @param deliveries includes the delivery that is in flight
 * @param dueMs the future wall-clock time before which it is not delivered
 * @param behind the offset of the first pending record of its key, if that is another
 * @param holder the member that has acquired it
 * @param isBlocking whether it is the first of its key, and a later record is known to wait for it
 */
public record QueuedRecord(
    String topic,
    int partition,
    long offset,
    Optional<String> key,
    Optional<Long> timestampMs,
    int deliveries,
    Reason reason,
    Optional<Long> dueMs,
    Optional<Long> behind,
    Optional<String> holder,
    boolean isBlocking) {

  /** The maximum length of a list of records. */
  public static final int MAX_LISTED = 500;

  public enum Reason {
    /** It waits for a member to fetch it. */
    WAITING,
    RETRY_DELAY,
    DELIVERY_TIME,
    /** It waits for another record of its key. */
    BLOCKED,
    IN_FLIGHT,
    /** Its dead letter is not committed yet. */
    ARCHIVING
  }

  /** What an operator can do with a pending record. */
  public enum Remedy {
    /** Ends its delay. */
    RETRY,
    /** Completes it without a delivery. */
    SKIP,
    /** Sends it to the dead letters. */
    REJECT
  }
}
