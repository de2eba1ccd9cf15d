package io.dure.backup.core;

import io.dure.model.Chunk;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Selects the chunks that a reader uses, where those of a series overlap. */
public final class Chain {
  /**
   * Reaching further saves requests. Beginning later omits records that have been deleted. Of two
   * uploads of the same offsets, the larger one lists more aborted transactions.
   */
  static final Comparator<Chunk> BETTER =
      Comparator.comparingLong(Chunk::end)
          .thenComparingLong(Chunk::from)
          .thenComparingLong(Chunk::sizeBytes);

  private Chain() {}

  /**
   * Returns the chunks that the reader of a named one may use, as far as their keys show. One that
   * ends later may lack records that compaction has removed since.
   */
  public static List<Chunk> usableFor(Chunk named, List<Chunk> chunks) {
    return chunks.stream()
        .filter(it -> it.end() <= named.end() && it.epoch() <= named.epoch())
        .toList();
  }

  /**
   * Returns the fewest chunks that hold the offsets from this one on, up to the first gap. The
   * result is empty if no chunk contains the offset.
   */
  public static List<Chunk> from(List<Chunk> chunks, long offset) {
    List<Chunk> byStart = chunks.stream().sorted(Comparator.comparingLong(Chunk::from)).toList();
    List<Chunk> chain = new ArrayList<>();
    int index = 0;
    for (long next = offset; ; next = chain.getLast().end()) {
      Chunk best = null;
      for (; index < byStart.size() && byStart.get(index).from() <= next; index++) {
        Chunk each = byStart.get(index);
        if (each.end() > next && (best == null || BETTER.compare(each, best) > 0)) {
          best = each;
        }
      }
      if (best == null) {
        return chain;
      }
      chain.add(best);
    }
  }
}
