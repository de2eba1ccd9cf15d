package io.dure.log.producer;

import io.dure.base.Check;
import java.util.Optional;

/**
 * Holds a log's {@link ProducerTable}, as the bytes of its snapshot while the log rests. These take
 * a fifth of the memory. Confined to the log's event loop.
 */
public final class PackedProducers implements EvictableProducers {
  private static final byte[] NO_PRODUCERS = {};

  private Optional<ProducerTable> table;
  private byte[] packed = NO_PRODUCERS;
  private ProducerTracker tracker = ProducerTracker.NONE;

  /** Packed entries stay counted, as any append unpacks them. */
  private int packedEntries;

  /** The time of the newest packed entry, which all get when they are unpacked. */
  private long packedUsedMs;

  public PackedProducers(ProducerTable table) {
    this.table = Optional.of(table);
  }

  /** The table, unpacked if need be. It must not be used after the next {@link #pack}. */
  public ProducerTable table() {
    if (table.isEmpty()) {
      var unpacked = new ProducerTable();
      Check.that(packed.length == 0 || unpacked.decode(packed), "packed producers are unreadable");
      unpacked.track(tracker);
      unpacked.markUsed(packedUsedMs);
      tracker.onEntries(-packedEntries);
      packedEntries = 0;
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
      packedEntries = table.get().entries();
      packedUsedMs = table.get().lastUsedMs();
      table = Optional.empty();
    }
  }

  @Override
  public int entries() {
    return table.isPresent() ? table.get().entries() : packedEntries;
  }

  @Override
  public long idleSinceMs() {
    if (table.isPresent()) {
      return table.get().idleSinceMs();
    }
    return packedEntries == 0 ? Long.MAX_VALUE : packedUsedMs;
  }

  @Override
  public int evict(int maxEntries, long usedBeforeMs, long timestampBeforeMs) {
    boolean wasPacked = table.isEmpty();
    int evicted = table().evict(maxEntries, usedBeforeMs, timestampBeforeMs);
    if (wasPacked) {
      pack();
    }
    return evicted;
  }

  @Override
  public void track(ProducerTracker next) {
    tracker.onEntries(-packedEntries);
    next.onEntries(packedEntries);
    tracker = next;
    packedUsedMs = next.nowMs();
    table.ifPresent(unpacked -> unpacked.track(next));
  }
}
