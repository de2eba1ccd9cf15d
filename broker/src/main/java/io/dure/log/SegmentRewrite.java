package io.dure.log;

import io.dure.base.DiskException;
import io.dure.log.compaction.Compaction;
import io.dure.log.compaction.SegmentWriter;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.EmptyBatch;
import io.dure.log.format.EpochHistory;
import io.dure.log.segment.AbortedIndex;
import io.dure.log.segment.AbortedTxn;
import io.dure.log.segment.BatchReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;

/**
 * Rewrites a closed segment with other replicas' batches in place of its damaged stretches. Needed
 * because replicas compact their logs independently: the other replica has the last record of each
 * key, too, but not the same bytes. Created by {@link LogRepair#rewriting}. {@link #run} blocks and
 * may run on any thread; then the log's event loop passes the result to {@link LogRepair#replace}.
 */
public final class SegmentRewrite implements Runnable {
  /** The batches that take the place of a damaged stretch. */
  public record Patch(Damage damage, ByteBuffer batches) {}

  private final Compaction.Source source;
  private final List<Patch> patches;
  private final EpochHistory history;
  private final SegmentWriter writer;

  /**
   * @param patches for all damaged stretches, by their positions
   * @param aborted the transactions whose abort marker is in the segment; the new segment keeps
   *     them
   */
  SegmentRewrite(
      LogState log, Compaction.Source source, AbortedIndex aborted, List<Patch> patches) {
    this.source = source;
    this.patches = List.copyOf(patches);
    this.history = log.history();
    this.writer = new SegmentWriter(log.disk, log.folder, group(), log.settings());
    writer.segment().aborted(AbortedIndex.of(aborted.entries()));
  }

  /**
   * Whether {@code batches} have every abort marker that was in the damaged stretch. The other
   * replica may have dropped a marker with all records of its transaction, while this log still has
   * some of them. Without the marker, readers would skip what the producer wrote later.
   */
  static boolean endsAborted(AbortedIndex aborted, Damage damage, ByteBuffer batches) {
    var markers = new HashSet<Long>();
    int at = batches.position();
    while (at < batches.limit()) {
      if (BatchFormat.isControl(batches, at)) {
        markers.add(BatchFormat.baseOffset(batches, at));
      }
      at += (int) BatchFormat.sizeBytes(batches, at);
    }
    var ended = new ArrayList<AbortedTxn>();
    aborted.collect(damage.from(), damage.end(), ended);
    return ended.stream()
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
   * Writes the new segment beside the damaged one; durable on return.
   *
   * @throws DiskException if the segment has damage that nobody knew of, or there is no room
   */
  @Override
  public void run() {
    int position = 0;
    long offset = source.base();
    for (Patch patch : patches) {
      copy(position, patch.damage().position(), offset);
      takeAll(patch.batches());
      position = patch.damage().endPosition();
      offset = patch.damage().end();
    }
    copy(position, source.sizeBytes(), offset);
    writer.finish();
  }

  private void takeAll(ByteBuffer batches) {
    int at = batches.position();
    while (at < batches.limit()) {
      int size = (int) BatchFormat.sizeBytes(batches, at);
      take(batches.slice(at, size));
      at += size;
    }
  }

  private void copy(int start, int limit, long offset) {
    var from = new BatchReader(source.file(), start, limit, offset, history);
    while (from.hasMore()) {
      take(from.next());
    }
  }

  private void take(ByteBuffer batch) {
    writer.take(batch, EmptyBatch.is(batch, 0) ? ByteBuffer.allocate(0) : batch);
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
