package io.dure.share.host;

import io.dure.base.DiskFile;
import io.dure.base.Identity;
import io.dure.base.PartitionId;
import io.dure.log.format.BatchSubset;
import io.dure.log.segment.LogSlice;
import io.dure.memory.MemoryBudget.Growth;
import io.dure.memory.Reservation;
import io.dure.runtime.partition.api.LeaderLog;
import io.dure.runtime.partition.api.Partitions.Isolation;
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
 * Fills one selection, and collects the batches that contain its records. Key order selects few
 * records of a batch, so a batch of more than twice their size is replaced by a copy of them.
 */
final class SelectedBatches {
  /** A batch up to this size is sent as it is, because that is cheaper than reading it. */
  private static final int SMALL_BATCH_BYTES = 256;

  /** The selection ends at the next batch after this much decoding, to yield the event loop. */
  private static final int MAX_DECODED_BYTES = 4 << 20;

  private final ReadAhead readAhead;
  private final PartitionId partition;
  private final Demand demand;
  private final boolean copies;
  private final BatchSubset subsets = new BatchSubset();
  private final List<Part> parts = new ArrayList<>();

  SelectedBatches(ReadAhead readAhead, PartitionId partition, Demand demand, boolean copies) {
    this.readAhead = readAhead;
    this.partition = partition;
    this.demand = demand;
    this.copies = copies;
  }

  /** Returns the batches, with adjacent ones merged into one region. */
  List<Part> fill(Selection selection, LeaderLog log) {
    var batches = new BatchIterator(log, Isolation.READ_UNCOMMITTED);
    long bytes = 0;
    for (OptionalLong next = selection.nextOffset();
        next.isPresent() && subsets.decodedBytes() < MAX_DECODED_BYTES;
        next = selection.nextOffset()) {
      Optional<Batch> batch = batches.seekLoaded(next.getAsLong());
      if (batch.isEmpty()
          || (bytes > 0 && bytes + batch.get().slice().sizeBytes() > demand.maxBytes())) {
        break;
      }
      LogSlice slice = batch.get().slice();
      if (selection.take(batch.get().records() == 0 ? slice.end() : slice.from(), slice.end())) {
        bytes += slice.sizeBytes();
        copy(batch.get(), selection).ifPresentOrElse(parts::add, () -> append(slice));
      }
    }
    return parts;
  }

  /** Returns empty if the original is to be sent, as it is when memory is short. */
  private Optional<Copy> copy(Batch batch, Selection selection) {
    int sizeBytes = batch.slice().sizeBytes();
    if (!copies || sizeBytes <= SMALL_BATCH_BYTES) {
      return Optional.empty();
    }
    long[] offsets = selection.offsetsFrom(batch.slice().from());
    if (offsets.length >= batch.records()) {
      return Optional.empty();
    }
    Reservation memory = demand.memory();
    return readAhead
        .copy(partition, batch, offsets, sizeBytes / 2, subsets)
        .filter(it -> memory.tryResize(Growth.NEW, memory.bytes() + it.limit()))
        .map(Copy::new);
  }

  /** Returns whether the log has {@code minBytes} from the first record of the selection on. */
  static boolean hasBytes(Selection selection, LeaderLog log, int minBytes) {
    long offset = selection.nextOffset().orElse(log.highWatermark());
    for (long bytes = 0; bytes < minBytes; ) {
      LogSlice slice =
          log.read(offset, (int) (minBytes - bytes), Isolation.READ_UNCOMMITTED).slice();
      if (slice.sizeBytes() == 0) {
        return slice.isLoading();
      }
      bytes += slice.sizeBytes();
      offset = slice.end();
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
