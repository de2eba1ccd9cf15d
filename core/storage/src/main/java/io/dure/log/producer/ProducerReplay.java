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
 * Rebuilds the producer table as of an offset from the latest preceding snapshot and the subsequent
 * batch headers.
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

  /** Sets whether to skip corrupt batches, and the rest of a segment after a corrupt header. */
  public ProducerReplay skippingDamage(boolean skips) {
    skipsDamage = skips;
    return this;
  }

  /** Returns the table as of {@code end} (exclusive), which must not be inside a batch. */
  public ProducerTable until(long end) {
    return until(end, end, _ -> {});
  }

  /**
   * Rebuilds the table as of {@code end} from a snapshot at or before {@code snapshotUpTo}, and
   * reports the transactions aborted at or after {@code snapshotUpTo}. Snapshots before the first
   * segment are ignored, because some of the batches after them have been deleted. If no other
   * snapshot exists, there were no producers at that segment's base offset.
   */
  ProducerTable until(long snapshotUpTo, long end, Consumer<AbortedTxn> onAborted) {
    long first = segments.getFirst().base();
    Optional<ProducerSnapshots.Snapshot> snapshot = snapshots.newestUpTo(snapshotUpTo, first);
    var table = new ProducerTable();
    snapshot.ifPresent(s -> table.replaceWith(s.table()));
    long from = snapshot.map(ProducerSnapshots.Snapshot::end).orElse(first);
    Consumer<AbortedTxn> listener =
        aborted -> {
          if (aborted.lastOffset() >= snapshotUpTo) {
            onAborted.accept(aborted);
          }
        };
    for (int i = 0; i < segments.size() && segments.get(i).base() < end; i++) {
      boolean before = i + 1 < segments.size() && segments.get(i + 1).base() <= from;
      if (!before) {
        Segment segment = segments.get(i);
        succeeds(() -> replay(segment, from, end, table, listener));
      }
    }
    return table;
  }

  private void replay(
      Segment segment, long from, long end, ProducerTable table, Consumer<AbortedTxn> onAborted) {
    BatchCursor cursor = segment.cursorBefore(from, settings);
    while (cursor.next() && cursor.endOffset() <= end) {
      if (cursor.baseOffset() >= from && isIntact(cursor)) {
        table.apply(cursor.header(), cursor.headerAt()).ifPresent(onAborted);
      }
    }
  }

  /**
   * Returns whether the batch can be applied. The check reads the entire batch, so it is skipped
   * for batches without a producer ID.
   */
  private boolean isIntact(BatchCursor cursor) {
    if (BatchFormat.producerId(cursor.header(), cursor.headerAt()) == BatchFormat.NO_PRODUCER) {
      return true;
    }
    return succeeds(cursor::verify); // followers that start here adopt this table
  }

  /** Returns false if the read finds corruption that may be skipped. */
  private boolean succeeds(Runnable read) {
    try {
      read.run();
      return true;
    } catch (DiskException e) {
      if (skipsDamage && e.isCorrupt()) {
        return false;
      }
      throw e;
    }
  }
}
