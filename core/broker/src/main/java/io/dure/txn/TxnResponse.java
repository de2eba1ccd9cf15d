package io.dure.txn;

import io.dure.coordinator.ProducerRef;
import io.dure.wire.WireError;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A shard's response to a command. */
public sealed interface TxnResponse {
  /**
   * The error for a transaction of version 2 that has timed out, whereas PRODUCER_FENCED means that
   * the producer was replaced. The handlers translate it for their client.
   */
  WireError TIMED_OUT = WireError.INVALID_PRODUCER_EPOCH;

  /** The producer ID and epoch to use, or {@link ProducerRef#NONE} on error. */
  record ProducerResult(WireError error, ProducerRef producer) implements TxnResponse {
    static ProducerResult rejected(WireError error) {
      return new ProducerResult(error, ProducerRef.NONE);
    }
  }

  /** The command had no effect and must be retried with an unused producer ID. */
  record NeedsId() implements TxnResponse {}

  record Partitions(Map<NamedPartition, WireError> errors) implements TxnResponse {
    public Partitions {
      errors = Map.copyOf(errors);
    }

    static Partitions all(Collection<NamedPartition> partitions, WireError error) {
      var errors = new HashMap<NamedPartition, WireError>();
      partitions.forEach(each -> errors.put(each, error));
      return new Partitions(errors);
    }
  }

  /** The state of a transactional ID, or empty if it does not exist. */
  record Described(Optional<Transaction> transaction) implements TxnResponse {}

  /**
   * @param isIntact whether the hold was granted, and no commit has been decided since
   */
  record Held(boolean isIntact, long heldMs) implements TxnResponse {}

  /** The transactional IDs, sorted. */
  record Listed(List<Entry> entries) implements TxnResponse {
    public Listed {
      entries = List.copyOf(entries);
    }
  }

  record Entry(String transactionalId, Transaction transaction) {}
}
