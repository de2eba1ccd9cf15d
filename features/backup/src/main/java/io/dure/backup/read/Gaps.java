package io.dure.backup.read;

import io.dure.runtime.loop.Async;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Finds the offsets of a series that cannot be read. */
public final class Gaps {
  /** The chunks that one task passes, which limits its listings. */
  private static final int CHUNKS_PER_TASK = 2_000;

  /**
   * The result of a search.
   *
   * @param gaps in ascending order
   * @param checkedEnd the offset up to which the search has come
   */
  public record Found(List<GapException> gaps, long checkedEnd) {}

  private Gaps() {}

  /**
   * Finds missing objects by their keys, and reads only the footer before each gap. Stops after a
   * few listings; another call continues. Blocks.
   */
  public static Found missing(Series series, long from, long end) {
    var cursor = new SeriesCursor(series);
    List<GapException> gaps = new ArrayList<>();
    long intactFrom = from;
    long next = from;
    for (int i = 0; i < CHUNKS_PER_TASK && next < end; i++) {
      try {
        next = cursor.listedAt(next).chunk().end();
      } catch (GapException e) {
        long start = next > intactFrom ? lastStableBefore(series, next) : next;
        gaps.add(e.startingAt(Math.clamp(start, intactFrom, next)));
        next = e.gap().end();
        intactFrom = next;
        i += CHUNKS_PER_TASK / 4;
      }
    }
    return new Found(gaps, Math.min(next, end));
  }

  /** Returns the first offset whose transaction may have ended after this one. Blocks. */
  public static long lastStableBefore(Series series, long offset) {
    try {
      return new SeriesCursor(series).open(offset - 1).footer().lastStable();
    } catch (GapException _) {
      return offset; // reading that chunk finds this damage
    }
  }

  /** Reads and verifies these offsets, and returns the gaps among them in ascending order. */
  public static Async<List<GapException>> unreadable(
      Downloads downloads, Series series, long from, long end) {
    if (from >= end) {
      return Async.of(List.of());
    }
    return downloads
        .forEach(series, from, end, _ -> Async.DONE)
        .map(_ -> List.<GapException>of())
        .recover(e ->
            e instanceof GapException first
                ? unreadable(downloads, series, first.gap().end(), end)
                    .map(rest -> Stream.concat(Stream.of(first), rest.stream()).toList())
                : Async.failure(e));
  }
}
