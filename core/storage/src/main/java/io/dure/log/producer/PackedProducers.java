package io.dure.log.producer;

import io.dure.base.Check;
import java.util.Optional;

/**
 * Holds a log's {@link ProducerTable}. While the log is idle, the table is stored as an encoded
 * snapshot, which uses a fifth of the memory. Confined to the log's event loop.
 */
public final class PackedProducers implements EvictableProducers {
  private static final byte[] NO_PRODUCERS = {};

  private Optional<ProducerTable> table;
  private byte[] packed = NO_PRODUCERS;
  private ProducerTracker tracker = ProducerTracker.NONE;

  /** The number of packed entries. They are still counted, because any append unpacks them. */
  private int packedEntries;

  /**
   * The last-used time of the newest packed entry, which is assigned to all entries when they are
   * unpacked.
   */
  private long packedUsedMs;

  public PackedProducers(ProducerTable table) {
    this.table = Optional.of(table);
  }

  /**
   * Returns the table, unpacking it if necessary. It must not be used after the next call to {@link
   * #pack}.
   */
  public ProducerTable table() {
    if (table.isEmpty()) {
      var unpacked = new ProducerTable();
      Check.that(
          packed.length == 0 || unpacked.decode(packed), "cannot decode the packed producer state");
      unpacked.track(tracker);
      unpacked.markUsed(packedUsedMs);
      tracker.onEntries(-packedEntries);
      packedEntries = 0;
      table = Optional.of(unpacked);
      packed = NO_PRODUCERS;
    }
    return table.get();
  }

  /** See {@link ProducerTable#firstUnstable}. Called for reads, so it does not unpack the table. */
  public long firstUnstable() {
    return table.isPresent() ? table.get().firstUnstable() : Long.MAX_VALUE;
  }

  /** Packs the table unless it has transaction state, which a snapshot does not fully capture. */
  public void pack() {
    if (table.isPresent() && !table.get().hasTransactionState()) {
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
