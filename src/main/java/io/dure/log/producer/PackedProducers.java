package io.dure.log.producer;

import io.dure.base.Check;
import java.util.Optional;

/**
 * Holds a log's {@link ProducerTable}, as the bytes of its snapshot while the log rests. These take
 * a fifth of the memory. Confined to the log's event loop.
 */
public final class PackedProducers {
  private static final byte[] NO_PRODUCERS = {};

  private Optional<ProducerTable> table;
  private byte[] packed = NO_PRODUCERS;

  public PackedProducers(ProducerTable table) {
    this.table = Optional.of(table);
  }

  /** The table, unpacked if need be. It must not be used after the next {@link #pack}. */
  public ProducerTable table() {
    if (table.isEmpty()) {
      var unpacked = new ProducerTable();
      Check.that(packed.length == 0 || unpacked.decode(packed), "packed producers are unreadable");
      table = Optional.of(unpacked);
      packed = NO_PRODUCERS;
    }
    return table.get();
  }

  /** See {@link ProducerTable#firstUnstable}. Readers ask for it, which unpacks nothing. */
  public long firstUnstable() {
    return table.isPresent() ? table.get().firstUnstable() : Long.MAX_VALUE;
  }

  /** Packs the table, unless it knows of transactions: a snapshot does not have all of that. */
  public void pack() {
    if (table.isPresent() && !table.get().knowsTransactions()) {
      packed = table.get().isEmpty() ? NO_PRODUCERS : table.get().encode();
      table = Optional.empty();
    }
  }
}
