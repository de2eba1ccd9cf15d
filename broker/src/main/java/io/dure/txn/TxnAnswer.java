package io.dure.txn;

import io.dure.coordinator.ProducerRef;
import io.dure.wire.WireError;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** An answer of a shard. */
public sealed interface TxnAnswer {
  /** The producer id and epoch to use; {@link ProducerRef#NONE} if there is an error. */
  record Given(WireError error, ProducerRef producer) implements TxnAnswer {
    static Given refused(WireError error) {
      return new Given(error, ProducerRef.NONE);
    }
  }

  /** Nothing was decided: the command must be repeated with an unused producer id. */
  record NeedsId() implements TxnAnswer {}

  record Partitions(Map<NamedPartition, WireError> errors) implements TxnAnswer {
    public Partitions {
      errors = Map.copyOf(errors);
    }

    static Partitions all(Collection<NamedPartition> partitions, WireError error) {
      var errors = new HashMap<NamedPartition, WireError>();
      partitions.forEach(each -> errors.put(each, error));
      return new Partitions(errors);
    }
  }

  /** The state of a transactional id; empty if it does not exist. */
  record Described(Optional<Transaction> transaction) implements TxnAnswer {}

  /** The transactional ids, sorted. */
  record Listed(List<Entry> entries) implements TxnAnswer {
    public Listed {
      entries = List.copyOf(entries);
    }
  }

  record Entry(String transactionalId, Transaction transaction) {}
}
