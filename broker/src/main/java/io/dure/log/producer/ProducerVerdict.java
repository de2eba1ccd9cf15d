package io.dure.log.producer;

/** The result of checking a batch against the producer table before it is appended. */
public sealed interface ProducerVerdict {
  /** The batch is in order, or has no producer id: append it. */
  record Accepted() implements ProducerVerdict {}

  /**
   * A repetition of one of the producer's last batches. The log has it at {@code baseOffset};
   * acknowledge it with that offset once everything below {@code endOffset} (exclusive) is
   * committed.
   */
  record Duplicate(long baseOffset, long endOffset, long timestampMs) implements ProducerVerdict {}

  /**
   * A retry of a batch that is older than the producer's last batches. The log has it below {@code
   * endOffset} (exclusive), at an offset that is no longer known. Respond with
   * DUPLICATE_SEQUENCE_NUMBER once everything below {@code endOffset} is committed: clients treat
   * that error as an acknowledgement.
   */
  record OldDuplicate(long endOffset) implements ProducerVerdict {}

  record Refused(Reason reason, String text) implements ProducerVerdict {}

  /** Named like Kafka's errors. */
  enum Reason {
    INVALID_PRODUCER_EPOCH,
    OUT_OF_ORDER_SEQUENCE_NUMBER,
    INVALID_TXN_STATE,
    TRANSACTION_COORDINATOR_FENCED
  }
}
