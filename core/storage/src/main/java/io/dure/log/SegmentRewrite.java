package io.dure.log;

import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.log.compaction.Compaction;
import io.dure.log.compaction.SegmentWriter;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.EmptyBatch;
import io.dure.log.format.EpochHistory;
import io.dure.log.segment.AbortedTxn;
import io.dure.log.segment.AbortedView;
import io.dure.log.segment.BatchReader;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;

/**
 * Rewrites a closed segment, replacing its damaged ranges with batches from other replicas. This is
 * necessary because replicas compact their logs independently: another replica also has the last
 * record of each key, but not the same bytes. Created by {@link LogRepair#prepareRewrite}. {@link
 * #run} blocks and may run on any thread; the log's event loop then passes the result to {@link
 * LogRepair#replace}.
 */
public final class SegmentRewrite implements Runnable {
  /** The batches that replace a damaged range. */
  public record Patch(Damage damage, ByteBuffer batches) {}

  private final Compaction.Source source;
  private final DiskFile file;
  private final List<Patch> patches;
  private final EpochHistory history;
  private final AbortedView aborted;
  private final SegmentWriter writer;

  /**
   * @param patches the patches for all damaged ranges, ordered by position
   * @param aborted the transactions whose abort marker is in the segment; the new segment retains
   *     them
   */
  SegmentRewrite(LogState log, Compaction.Source source, AbortedView aborted, List<Patch> patches) {
    this.source = source;
    this.file = source.segment().file();
    this.patches = List.copyOf(patches);
    this.history = log.history();
    this.writer = new SegmentWriter(log.disk, log.directory, group(), log.settings());
    this.aborted = aborted;
  }

  /**
   * Returns whether {@code batches} contain every abort marker that was in the damaged range. The
   * other replica may have removed a marker along with all records of its transaction, while this
   * log still has some of those records. Without the marker, readers would skip the producer's
   * later records.
   */
  static boolean containsAbortMarkers(List<AbortedTxn> aborted, Damage damage, ByteBuffer batches) {
    var markers = new HashSet<Long>();
    int at = batches.position();
    while (at < batches.limit()) {
      if (BatchFormat.isControl(batches, at)) {
        markers.add(BatchFormat.baseOffset(batches, at));
      }
      at += (int) BatchFormat.sizeBytes(batches, at);
    }
    return aborted.stream()
        .map(AbortedTxn::lastOffset)
        .filter(marker -> marker >= damage.from() && marker < damage.end())
        .allMatch(markers::contains);
  }

  Compaction.Group group() {
    return new Compaction.Group(List.of(source));
  }

  SegmentWriter written() {
    return writer;
  }

  List<Patch> patches() {
    return patches;
  }

  /**
   * Writes the new segment next to the damaged segment. Durable on return.
   *
   * @throws DiskException if the segment has previously undetected damage, or the disk is full
   */
  @Override
  public void run() {
    int position = 0;
    long offset = source.base();
    for (Patch patch : patches) {
      copy(position, patch.damage().position(), offset);
      appendAll(patch.batches());
      position = patch.damage().endPosition();
      offset = patch.damage().end();
    }
    copy(position, source.sizeBytes(), offset);
    aborted.scan(
        0,
        it -> {
          writer.segment().aborted().add(it);
          return true;
        });
    writer.finish();
  }

  private void appendAll(ByteBuffer batches) {
    int at = batches.position();
    while (at < batches.limit()) {
      int size = (int) BatchFormat.sizeBytes(batches, at);
      append(batches.slice(at, size));
      at += size;
    }
  }

  private void copy(int start, int limit, long offset) {
    var from = new BatchReader(file, start, limit, offset, history);
    while (from.hasMore()) {
      append(from.next());
    }
  }

  private void append(ByteBuffer batch) {
    writer.append(batch, EmptyBatch.is(batch, 0) ? ByteBuffer.allocate(0) : batch);
  }

  /** Deletes the unfinished segment. Returns the error if that fails. */
  public Optional<DiskException> abandon() {
    try {
      writer.abandon();
      return Optional.empty();
    } catch (DiskException e) {
      return Optional.of(e);
    }
  }
}
