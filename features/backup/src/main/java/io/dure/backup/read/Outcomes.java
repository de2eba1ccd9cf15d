package io.dure.backup.read;

import io.dure.log.segment.AbortedTxn;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What the footers say about the transactions in a range of offsets.
 *
 * @param aborted the aborted transactions that may have records in the range
 * @param lastStable every transaction that began below this offset has a known outcome
 * @param gap prevents the reading of the footers that have the other outcomes
 */
record Outcomes(List<AbortedTxn> aborted, long lastStable, Optional<GapException> gap) {
  static final Outcomes UNKNOWN = new Outcomes(List.of(), 0, Optional.empty());

  /** The part of a footer that concerns transactions, with the end of its chunk. */
  record Summary(long end, long lastStable, List<AbortedTxn> aborted) {}

  /**
   * Reads the footers up to the first that was written after these transactions had ended. Blocks.
   *
   * @param following chunks after this one that are already listed
   */
  static Outcomes of(
      Series series, SeriesCursor.Opened chunk, long end, List<StoredChunk> following) {
    var cursor = new SeriesCursor(series, following);
    Set<AbortedTxn> all = new LinkedHashSet<>(chunk.footer().aborted());
    long lastStable = chunk.footer().lastStable();
    Optional<GapException> gap = Optional.empty();
    try {
      for (long next = chunk.stored().chunk().end();
          lastStable < end && next < series.last().end(); ) {
        Summary later = cursor.read(next, it -> series.summary(it, end));
        all.addAll(later.aborted());
        lastStable = Math.max(lastStable, later.lastStable());
        next = later.end();
      }
    } catch (GapException e) {
      gap = Optional.of(e);
    }
    List<AbortedTxn> aborted =
        all.stream()
            .filter(it -> it.firstOffset() < end)
            .sorted(Comparator.comparingLong(AbortedTxn::firstOffset))
            .toList();
    return new Outcomes(aborted, lastStable, gap);
  }

  /**
   * Returns the offset up to which a range can be read. Beyond it, a consumer could take aborted
   * records for committed ones.
   */
  long readableEnd(long from, long end) {
    if (gap.isPresent() && lastStable <= from) {
      throw gap.get().startingAt(from);
    }
    return gap.isPresent() ? lastStable : end;
  }
}
