package io.dure.log.producer;

/** The result of checking a batch against the producer table before it is appended. */
public sealed interface ProducerVerdict {
  /** The batch is in sequence or has no producer ID, and may be appended. */
  record Accepted() implements ProducerVerdict {}

  /**
   * A duplicate of one of the producer's recent batches, which is stored at {@code baseOffset}.
   * Acknowledge it with that offset once all records below {@code endOffset} (exclusive) are
   * committed.
   */
  record Duplicate(long baseOffset, long endOffset, long timestampMs) implements ProducerVerdict {}

  /**
   * A retry of a batch that is older than the producer's recent batches. It is stored below {@code
   * endOffset} (exclusive), at an offset that is no longer known. Respond with
   * DUPLICATE_SEQUENCE_NUMBER once all records below {@code endOffset} are committed; clients treat
   * that error as an acknowledgment.
   */
  record OldDuplicate(long endOffset) implements ProducerVerdict {}

  record Rejected(Reason reason, String text) implements ProducerVerdict {}

  /** The rejection reasons, named after the corresponding Kafka errors. */
  enum Reason {
    INVALID_PRODUCER_EPOCH,
    OUT_OF_ORDER_SEQUENCE_NUMBER,
    INVALID_TXN_STATE,
    TRANSACTION_COORDINATOR_FENCED
  }
}
