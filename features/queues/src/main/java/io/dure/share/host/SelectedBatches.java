package io.dure.share.host;

import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.base.Identity;
import io.dure.base.PartitionId;
import io.dure.log.format.BatchSubset;
import io.dure.log.segment.LogSlice;
import io.dure.memory.MemoryBudget.Growth;
import io.dure.memory.Reservation;
import io.dure.runtime.partition.api.LeaderLog;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.partition.api.Partitions.ReadOutcome.Loading;
import io.dure.share.core.Selection;
import io.dure.share.host.BatchIterator.Batch;
import io.dure.share.host.Deliveries.Demand;
import io.dure.wire.WireRecords.Copy;
import io.dure.wire.WireRecords.Part;
import io.dure.wire.WireRecords.Region;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Fills one selection, and collects the batches that contain its records. Key order, retries and
 * delivery times select few records of a batch, so a batch of more than twice their size is
 * replaced by a copy of them.
 */
final class SelectedBatches {
  /** A batch up to this size is sent as it is, because that is cheaper than reading it. */
  private static final int SMALL_BATCH_BYTES = 256;

  /** The selection ends at the next batch after this much decoding, to yield the event loop. */
  private static final int MAX_DECODED_BYTES = 4 << 20;

  private final ShareServices services;
  private final Obstacle obstacle;
  private final PartitionId partition;
  private final Demand demand;
  private final BatchSubset subsets = new BatchSubset();
  private final List<Part> parts = new ArrayList<>();
  private long bytes;

  private int obstacles;
  private Optional<DiskException> failure = Optional.empty();

  SelectedBatches(ShareServices services, Obstacle obstacle, PartitionId partition, Demand demand) {
    this.services = services;
    this.obstacle = obstacle;
    this.partition = partition;
    this.demand = demand;
  }

  /**
   * Returns the batches, with adjacent ones merged into one region. Records that the log cannot
   * provide now are postponed, so that they delay no others.
   */
  List<Part> fill(Selection selection, LeaderLog log) {
    var batches = new BatchIterator(log, Isolation.READ_UNCOMMITTED);
    boolean continues = true;
    for (OptionalLong next = selection.nextOffset();
        continues && next.isPresent() && subsets.decodedBytes() < MAX_DECODED_BYTES;
        next = selection.nextOffset()) {
      long offset = next.getAsLong();
      BatchIterator.Next found;
      try {
        found = batches.at(offset);
      } catch (DiskException e) {
        failure = Optional.of(e);
        if (obstacles == 0) {
          obstacle.onFailure(offset, e);
        }
        continues = postpone(selection, log, offset);
        continue;
      }
      continues =
          switch (found) {
            case Batch batch -> add(batch, selection);
            case BatchIterator.End _ -> false;
            case BatchIterator.Waiting(Loading loading) ->
                !waitsFor(loading, log) && postpone(selection, log, offset);
          };
    }
    return parts;
  }

  /** Returns why the log has failed to provide a selected record. */
  Optional<DiskException> failure() {
    return failure;
  }

  /** Returns false if the batch does not fit. */
  private boolean add(Batch batch, Selection selection) {
    LogSlice slice = batch.slice();
    obstacle.onRead(slice.from(), slice.end());
    if (bytes > 0 && bytes + slice.sizeBytes() > demand.maxBytes()) {
      return false;
    }
    int before = selection.size();
    if (selection.take(batch.records() == 0 ? slice.end() : slice.from(), slice.end())) {
      bytes += slice.sizeBytes();
      copy(batch, selection, selection.size() - before)
          .ifPresentOrElse(parts::add, () -> append(slice));
    }
    return true;
  }

  /**
   * A fetch waits for the disk. It waits for the store only if the records have been loaded before,
   * because a slow worker would otherwise always come too late for them.
   */
  private boolean waitsFor(Loading loading, LeaderLog log) {
    if (obstacles == 0) {
      obstacle.onLoading(log, loading);
    }
    return !loading.isRemote()
        || (obstacles == 0 && obstacle.isRepeated() && obstacle.isWorthWaiting());
  }

  /** Returns whether the selection may continue. */
  private boolean postpone(Selection selection, LeaderLog log, long offset) {
    boolean isRemote = offset < log.localStartOffset();
    boolean onlyRun = obstacles++ < Obstacle.MAX_PASSED;
    if (isRemote || onlyRun) {
      long untilMs = services.now().wallMs() + Obstacle.PATIENCE_MS;
      selection.postpone(isRemote ? log.localStartOffset() : offset + 1, onlyRun, untilMs);
    }
    return isRemote || onlyRun;
  }

  /** Returns empty if the original is to be sent, as it is when memory is short. */
  private Optional<Copy> copy(Batch batch, Selection selection, int selected) {
    int sizeBytes = batch.slice().sizeBytes();
    if (sizeBytes <= SMALL_BATCH_BYTES || 2 * selected > batch.records()) {
      return Optional.empty();
    }
    long[] offsets = selection.lastOffsets(selected);
    Reservation memory = demand.memory();
    return services
        .readAhead()
        .copy(partition, batch, offsets, sizeBytes / 2, subsets)
        .filter(it -> memory.tryResize(Growth.NEW, memory.bytes() + it.limit()))
        .map(Copy::new);
  }

  /** Returns whether the log has {@code minBytes} from the first record of the selection on. */
  static boolean hasBytes(Selection selection, LeaderLog log, int minBytes) {
    long offset = selection.nextOffset().orElse(log.highWatermark());
    if (offset < log.localStartOffset()) {
      return true;
    }
    for (long bytes = 0; bytes < minBytes; ) {
      switch (log.read(offset, (int) (minBytes - bytes), Isolation.READ_UNCOMMITTED)) {
        case Loading _ -> {
          return true;
        }
        case ReadOutcome.Found found when found.slice().sizeBytes() == 0 -> {
          return false;
        }
        case ReadOutcome.Found found -> {
          bytes += found.slice().sizeBytes();
          offset = found.slice().end();
        }
      }
    }
    return true;
  }

  private void append(LogSlice next) {
    if (!parts.isEmpty()
        && parts.getLast() instanceof Region(DiskFile file, long position, int sizeBytes)
        && Identity.same(file, next.file())
        && position + sizeBytes == next.position()) {
      parts.set(parts.size() - 1, new Region(file, position, sizeBytes + next.sizeBytes()));
    } else {
      parts.add(new Region(next.file(), next.position(), next.sizeBytes()));
    }
  }
}
