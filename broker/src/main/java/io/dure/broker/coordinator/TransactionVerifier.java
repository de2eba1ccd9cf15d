package io.dure.broker.coordinator;

import io.dure.runtime.loop.Loop;
import io.dure.txn.NamedPartition;
import io.dure.wire.WireError;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Asks the coordinator of a transactional id, on whichever node it is, before a partition accepts
 * records of a transaction (KIP-890). Callable from any thread.
 */
public interface TransactionVerifier {
  /** A verifier without a coordinator: every partition gets COORDINATOR_NOT_AVAILABLE. */
  static TransactionVerifier closed() {
    return (_, _, _, parts, _, _, caller, done) -> {
      Map<NamedPartition, WireError> errors = new HashMap<>();
      parts.forEach(part -> errors.put(part, WireError.COORDINATOR_NOT_AVAILABLE));
      caller.run(() -> done.accept(errors));
    };
  }

  /**
   * Asks whether partitions belong to the ongoing transaction of a producer or, with {@code add},
   * adds them to it (and begins a transaction if none is ongoing).
   *
   * <p>Replies exactly once, on {@code caller}, with an error code for each partition: NONE if it
   * is part of the transaction. If the coordinator is unreachable or moving, all partitions get
   * COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR or COORDINATOR_LOAD_IN_PROGRESS; while the
   * transaction is being completed, CONCURRENT_TRANSACTIONS.
   *
   * @param deadlineMs monotonic time at which the wait ends
   */
  void confirm(
      String transactionalId,
      long producerId,
      short producerEpoch,
      List<NamedPartition> partitions,
      boolean add,
      long deadlineMs,
      Loop caller,
      Consumer<Map<NamedPartition, WireError>> done);
}
