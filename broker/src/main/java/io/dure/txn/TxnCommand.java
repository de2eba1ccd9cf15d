package io.dure.txn;

import io.dure.coordinator.CoordinatorCommand;
import io.dure.coordinator.ProducerRef;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** A command for a shard. Most have an answer of one type, which their comment names. */
public sealed interface TxnCommand extends CoordinatorCommand<TxnAnswer> {
  /**
   * A producer requests its id and epoch (InitProducerId): {@link TxnAnswer.Given}.
   *
   * @param expected the producer id and epoch that it has used so far (KIP-360)
   * @param freshId an unused producer id, in case one is needed
   */
  record Init(
      String transactionalId, int timeoutMs, Optional<ProducerRef> expected, OptionalLong freshId)
      implements TxnCommand {}

  /**
   * Adds partitions to the transaction, which begins with the first: {@link TxnAnswer.Partitions},
   * all with the same error.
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

  /** Asks whether partitions are part of the transaction: {@link TxnAnswer.Partitions}. */
  record Verify(String transactionalId, ProducerRef producer, Set<NamedPartition> partitions)
      implements TxnCommand {
    public Verify {
      partitions = Set.copyOf(partitions);
    }
  }

  /**
   * The producer ends its transaction: {@link TxnAnswer.Given}, with the epoch for the next one.
   *
   * @param bumpsEpoch whether the client uses version 2, in which the epoch rises
   * @param freshId an unused producer id, in case the epochs of the old one are used up
   */
  record End(
      String transactionalId,
      ProducerRef producer,
      boolean commit,
      boolean bumpsEpoch,
      OptionalLong freshId)
      implements TxnCommand {}

  /** All markers of a {@link MarkerRequest} are written. Has no answer. */
  record MarkersWritten(String transactionalId, ProducerRef producer) implements TxnCommand {}

  /** Describes one transactional id: {@link TxnAnswer.Described}. */
  record Describe(String transactionalId) implements TxnCommand {}

  /** Lists all transactional ids of the shard: {@link TxnAnswer.Listed}. */
  record ListAll() implements TxnCommand {}
}
