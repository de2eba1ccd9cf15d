package io.dure.log.producer;

import io.dure.base.DiskException;
import io.dure.log.format.BatchFormat;
import io.dure.log.segment.AbortedTxn;
import io.dure.log.segment.BatchCursor;
import io.dure.log.segment.Segment;
import io.dure.log.settings.LogSettings;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Rebuilds the producer table as of an offset, from the newest snapshot before it and the batch
 * headers after that.
 */
public final class ProducerReplay {
  private final ProducerSnapshots snapshots;
  private final List<Segment> segments;
  private final LogSettings settings;
  private boolean skipsDamage;

  public ProducerReplay(ProducerSnapshots snapshots, List<Segment> segments, LogSettings settings) {
    this.snapshots = snapshots;
    this.segments = segments;
    this.settings = settings;
  }

  /** Leaves out damaged batches, where the table would otherwise not be restored at all. */
  public ProducerReplay skippingDamage() {
    skipsDamage = true;
    return this;
  }

  /** The table as of {@code end} (exclusive), which does not lie within a batch. */
  public ProducerTable until(long end) {
    return until(end, end, _ -> {});
  }

  /**
   * Rebuilds the table as of {@code end} from a snapshot at or before {@code snapshotUpTo}. Passes
   * on the transactions that were aborted at or past {@code snapshotUpTo}. Snapshots from before
   * the first segment are ignored, as some of the batches after them are gone. Without another one
   * there was no producer at that segment's base.
   */
  ProducerTable until(long snapshotUpTo, long end, Consumer<AbortedTxn> onAborted) {
    long first = segments.getFirst().base();
    Optional<ProducerSnapshots.Snapshot> snapshot = snapshots.newestUpTo(snapshotUpTo, first);
    var table = new ProducerTable();
    snapshot.ifPresent(s -> table.replaceBy(s.table()));
    long from = snapshot.map(ProducerSnapshots.Snapshot::end).orElse(first);
    Consumer<AbortedTxn> told =
        aborted -> {
          if (aborted.lastOffset() >= snapshotUpTo) {
            onAborted.accept(aborted);
          }
        };
    for (int i = 0; i < segments.size() && segments.get(i).base() < end; i++) {
      boolean before = i + 1 < segments.size() && segments.get(i + 1).base() <= from;
      if (!before) {
        replay(segments.get(i), from, end, table, told);
      }
    }
    return table;
  }

  private void replay(
      Segment segment, long from, long end, ProducerTable table, Consumer<AbortedTxn> onAborted) {
    BatchCursor cursor = segment.cursorBefore(from, settings);
    while (cursor.next() && cursor.endOffset() <= end) {
      if (cursor.baseOffset() >= from && isWhole(cursor)) {
        table.apply(cursor.header(), cursor.headerAt()).ifPresent(onAborted);
      }
    }
  }

  /**
   * Whether the batch can be applied. The check reads the whole batch, so batches without a
   * producer are spared it.
   */
  private boolean isWhole(BatchCursor cursor) {
    if (BatchFormat.producerId(cursor.header(), cursor.headerAt()) == BatchFormat.NO_PRODUCER) {
      return true;
    }
    try {
      cursor.verify(); // followers that begin here take the table over
      return true;
    } catch (DiskException e) {
      if (skipsDamage && e.isCorrupt()) {
        return false;
      }
      throw e;
    }
  }
}
