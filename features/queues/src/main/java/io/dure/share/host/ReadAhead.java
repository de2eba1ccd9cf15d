package io.dure.share.host;

import io.dure.base.PartitionId;
import io.dure.log.format.BatchSubset;
import io.dure.share.host.BatchIterator.Batch;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Keeps the records that follow the last ones copied from a few batches, so that a key with many
 * records in one batch does not cost a decode of the batch for each. Confined to one event loop.
 *
 * <p>The cache keeps 64 KiB of a batch, so a single key in a batch of 1 MB costs about 16 reads of
 * that batch. Records that are further apart cost a read for each fetch.
 */
final class ReadAhead {
  private static final int MAX_BATCHES = 8;
  private static final int BYTES_PER_BATCH = 64 << 10;

  /** Includes the checksum, because a recovery can replace the batch at an offset. */
  private record BatchId(PartitionId partition, long baseOffset, long crc) {}

  /** Subsets of the batches, the least recently used first. */
  private final SequencedMap<BatchId, ByteBuffer> kept = new LinkedHashMap<>();

  /** Returns a batch with only these records; empty as in {@link BatchSubset#of}. */
  Optional<ByteBuffer> copy(
      PartitionId partition, Batch batch, long[] offsets, int maxBytes, BatchSubset subsets) {
    var id = new BatchId(partition, batch.slice().from(), batch.crc());
    Optional<ByteBuffer> source = Optional.ofNullable(kept.remove(id));
    Optional<ByteBuffer> copy = source.flatMap(it -> subsets.of(it, offsets, maxBytes, 0));
    if (copy.isEmpty()) {
      source = subsets.of(batch.read(), offsets, maxBytes, BYTES_PER_BATCH);
      copy = source.flatMap(it -> subsets.of(it, offsets, maxBytes, 0));
    }
    source.filter(it -> it.limit() <= BYTES_PER_BATCH).ifPresent(it -> kept.put(id, it));
    if (kept.size() > MAX_BATCHES) {
      kept.pollFirstEntry();
    }
    return copy;
  }
}
