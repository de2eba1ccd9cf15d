package io.dure.log.producer;

import io.dure.log.segment.AbortedIndex;
import io.dure.log.segment.AbortedTxn;
import io.dure.log.segment.Segment;
import java.util.ArrayList;
import java.util.List;

/**
 * Rebuilds a segment's aborted transaction index from its batches if the index file did not survive
 * a power loss.
 */
public final class AbortedReplay {
  private AbortedReplay() {}

  /**
   * Returns the segment's index, rebuilt if necessary.
   *
   * @param end the end (exclusive) of the offsets that the index must cover
   */
  public static AbortedIndex indexOf(Segment segment, ProducerReplay producers, long end) {
    return segment
        .aborted()
        .orElseGet(() -> {
          List<AbortedTxn> found = new ArrayList<>();
          producers.until(segment.base(), end, found::add);
          AbortedIndex index = AbortedIndex.of(found);
          segment.aborted(index);
          return index;
        });
  }
}
