package io.dure.log.producer;

import java.util.Set;

/**
 * The batches that make up a producer's state. Compaction retains them without their records, so
 * that a replica copied from the log has the same producer state. All of them are retained rather
 * than only the last, because the last batch may be uncommitted and later truncated while the
 * producer is still waiting for the response to the previous batch.
 *
 * @param lastOffsets the last offset of each batch; empty if only markers are known for this epoch
 */
public record RememberedBatches(short epoch, Set<Long> lastOffsets) {
  public static final RememberedBatches NONE = new RememberedBatches((short) -1, Set.of());

  public RememberedBatches {
    lastOffsets = Set.copyOf(lastOffsets);
  }
}
