package io.dure.log.producer;

import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.log.format.BatchFormat;
import io.dure.log.index.LogFiles;
import io.dure.log.segment.AbortedTxn;
import io.dure.log.segment.BatchCursor;
import io.dure.log.segment.Segment;
import io.dure.log.settings.LogSettings;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Rebuilds the producer table as of an offset from the latest preceding snapshot and the subsequent
 * batch headers.
 */
public final class ProducerReplay {
  /** A segment, which passes a reader a cursor at or before an offset. */
  private record Source(long base, BiConsumer<Long, Consumer<BatchCursor>> read) {}

  private final ProducerSnapshots snapshots;
  private final List<Source> segments;
  private boolean skipsDamage;

  /** Creates a replay for the log's event loop. */
  public ProducerReplay(ProducerSnapshots snapshots, List<Segment> segments, LogSettings settings) {
    this(
        snapshots,
        segments.stream()
            .map(it ->
                new Source(
                    it.base(), (from, reader) -> reader.accept(it.cursorBefore(from, settings))))
            .toList());
  }

  private ProducerReplay(ProducerSnapshots snapshots, List<Source> segments) {
    this.snapshots = snapshots;
    this.segments = segments;
  }

  /** Creates a replay that may run on any thread. It reads each segment from its start. */
  public static ProducerReplay detached(LogFiles files, List<Segment> segments) {
    return new ProducerReplay(
        new ProducerSnapshots(files), segments.stream().map(ProducerReplay::detached).toList());
  }

  private static Source detached(Segment segment) {
    segment.endBuffering();
    int sizeBytes = segment.sizeBytes();
    return new Source(
        segment.base(),
        (_, reader) -> {
          try (DiskFile file = segment.openSeparately()) {
            reader.accept(new BatchCursor(file, 0, sizeBytes, segment.base()));
          }
        });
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
  public ProducerTable until(long snapshotUpTo, long end, Consumer<AbortedTxn> onAborted) {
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
      if (!before && from < end) {
        Source segment = segments.get(i);
        succeeds(() ->
            segment.read().accept(from, cursor -> replay(cursor, from, end, table, listener)));
      }
    }
    return table;
  }

  private void replay(
      BatchCursor cursor,
      long from,
      long end,
      ProducerTable table,
      Consumer<AbortedTxn> onAborted) {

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
