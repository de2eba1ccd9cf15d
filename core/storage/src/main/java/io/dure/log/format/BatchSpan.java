package io.dure.log.format;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * A sequence of complete record batches (magic 2) with contiguous offsets, as stored in a log.
 *
 * @param bytes read-only from position to limit; never modified after the span is created
 * @param from the offset of the first record (inclusive)
 * @param end the offset after the last record (exclusive); greater than {@code from}
 * @param epochs the leader epochs of the batches in ascending order; the first starts at {@code
 *     from}
 */
public record BatchSpan(ByteBuffer bytes, long from, long end, List<EpochHistory.Entry> epochs) {
  public BatchSpan {
    epochs = List.copyOf(epochs);
  }

  /**
   * Returns whether the offsets and epochs are valid. Used to validate input from another broker.
   */
  public boolean isWellFormed() {
    return bytes.hasRemaining()
        && !epochs.isEmpty()
        && epochs.getFirst().start() == from
        && EpochHistory.isAscending(epochs, end);
  }

  public int sizeBytes() {
    return bytes.remaining();
  }
}
