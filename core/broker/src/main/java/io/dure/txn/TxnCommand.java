package io.dure.txn;

import io.dure.coordinator.CoordinatorCommand;
import io.dure.coordinator.ProducerRef;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;

/**
 * A command for a shard. Most commands have a single response type, which is stated in their
 * Javadoc.
 */
public sealed interface TxnCommand extends CoordinatorCommand<TxnResponse> {
  /**
   * Requests a producer ID and epoch (InitProducerId). The response is {@link
   * TxnResponse.ProducerResult}.
   *
   * @param expected the producer ID and epoch that the producer has used so far (KIP-360)
   * @param freshId an unused producer ID, in case one is needed
   * @param minId a new producer receives a new ID if the current one is below this value
   */
  record Init(
      String transactionalId,
      int timeoutMs,
      Optional<ProducerRef> expected,
      OptionalLong freshId,
      long minId)
      implements TxnCommand {}

  /**
   * Adds partitions to the transaction; the first partition starts it. The response is {@link
   * TxnResponse.Partitions}, with the same error for all partitions.
   *
   * @param clientVersion the transaction version that the client uses: 0 or 2
   */
  record Add(
      String transactionalId,
      ProducerRef producer,
      Set<NamedPartition> partitions,
      short clientVersion)
      implements TxnCommand {
    public Add {
      partitions = Set.copyOf(partitions);
    }
  }

  /**
   * Verifies that partitions are part of the transaction. The response is {@link
   * TxnResponse.Partitions}.
   */
  record Verify(String transactionalId, ProducerRef producer, Set<NamedPartition> partitions)
      implements TxnCommand {
    public Verify {
      partitions = Set.copyOf(partitions);
    }
  }

  /**
   * Ends the producer's transaction. The response is {@link TxnResponse.ProducerResult}, with the
   * epoch for the next transaction.
   *
   * @param bumpsEpoch whether the client uses version 2, which bumps the epoch
   * @param freshId an unused producer ID, in case the epochs of the old ID are exhausted
   */
  record End(
      String transactionalId,
      ProducerRef producer,
      boolean commit,
      boolean bumpsEpoch,
      OptionalLong freshId)
      implements TxnCommand {}

  /** Reports that all markers of a {@link MarkerRequest} are written. Has no response. */
  record MarkersWritten(String transactionalId, ProducerRef producer) implements TxnCommand {}

  /** Begins a {@link CommitHold}, and ends any other. The response is {@link TxnResponse.Held}. */
  record Hold(UUID cut) implements TxnCommand {}

  /** Ends the hold of a cut. The response is {@link TxnResponse.Held}. */
  record Release(UUID cut) implements TxnCommand {}

  /** Describes one transactional ID. The response is {@link TxnResponse.Described}. */
  record Describe(String transactionalId) implements TxnCommand {}

  /** Lists all transactional IDs in the shard. The response is {@link TxnResponse.Listed}. */
  record ListAll() implements TxnCommand {}
}
