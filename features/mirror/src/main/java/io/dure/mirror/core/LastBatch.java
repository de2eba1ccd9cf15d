package io.dure.mirror.core;

import io.dure.log.format.BatchFormat;
import io.dure.log.format.EmptyBatch;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The identity of a copy's last batch. Compaction on either cluster may rewrite a batch, but
 * preserves its offsets and its producer.
 *
 * <p>A source that was restored from a snapshot reuses epochs, so after any interruption, the
 * leader fetches and compares its last batch. A removed or unreadable batch cannot be compared.
 *
 * @param end exclusive
 * @param checksum empty if compaction has rewritten the batch
 */
record LastBatch(long base, long end, long producerId, int baseSequence, Optional<Long> checksum) {
  /** Returns empty for a batch that only covers a gap. Reads only the header. */
  static Optional<LastBatch> of(ByteBuffer batches, int at) {
    boolean rewritten =
        BatchFormat.count(batches, at) <= BatchFormat.lastOffsetDelta(batches, at)
            || BatchFormat.hasDeleteHorizon(batches, at);
    return EmptyBatch.is(batches, at)
        ? Optional.empty()
        : Optional.of(
            new LastBatch(
                BatchFormat.baseOffset(batches, at),
                BatchFormat.endOffset(batches, at),
                BatchFormat.producerId(batches, at),
                BatchFormat.baseSequence(batches, at),
                rewritten ? Optional.empty() : Optional.of(BatchFormat.crcOf(batches, at))));
  }

  boolean contradicts(LastBatch other) {
    return base != other.base
        || end != other.end
        || producerId != other.producerId
        || baseSequence != other.baseSequence
        || (checksum.isPresent() && other.checksum.isPresent() && !checksum.equals(other.checksum));
  }
}
