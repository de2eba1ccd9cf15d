package io.dure.broker.coordinator;

import io.dure.runtime.loop.Loop;
import io.dure.txn.NamedPartition;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Verifies a transaction with the coordinator of its transactional ID, which may be on any node,
 * before a partition accepts transactional records (KIP-890). May be called from any thread.
 */
public interface TransactionVerifier {
  /**
   * Verifies that the partitions belong to the producer's ongoing transaction or, if {@code add} is
   * set, adds them to it, starting a transaction if necessary.
   *
   * <p>The reply is delivered exactly once, on {@code caller}, and has an error code for each
   * partition, which is NONE if the partition is part of the transaction. If the coordinator is
   * unreachable or moving, all partitions get COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR or
   * COORDINATOR_LOAD_IN_PROGRESS. The coordinator waits for the markers of the previous
   * transaction, and returns CONCURRENT_TRANSACTIONS if they take too long.
   *
   * @param deadlineMs the monotonic time at which the request times out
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
