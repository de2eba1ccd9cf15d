package io.dure.log.producer;

import java.util.Set;

/**
 * The batches by which a producer is recognized. In a compacted log they are kept without their
 * records, so that a replica copied from it knows as much of the producer as the log itself. All of
 * them are kept, not only the last one: that may not be committed yet and be cut off, while the
 * producer still waits for the response to the one before.
 *
 * @param lastOffsets the last offset of each; empty if only markers of this epoch are known
 */
public record RememberedBatches(short epoch, Set<Long> lastOffsets) {
  public static final RememberedBatches NONE = new RememberedBatches((short) -1, Set.of());

  public RememberedBatches {
    lastOffsets = Set.copyOf(lastOffsets);
  }
}
