package io.dure.backup.core;

import io.dure.base.Check;
import io.dure.metadata.backup.RemoteRange;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.model.BackupFloor;
import io.dure.model.Chunk;
import io.dure.model.ChunkSeries;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Decides what follows from offsets that cannot be read (invariant 8). */
public final class DamageRules {
  private DamageRules() {}

  /**
   * Returns whether a restore point, as old as this one or newer, may need some of the offsets. The
   * point's floor would also admit those after its spans, which a later series has replaced.
   */
  public static boolean isNeededSince(PointNeeds oldest, Gap gap) {
    return oldest.rangeOf(gap.partition()).spans().stream().anyMatch(gap::isIn)
        || reachesLocalRecords(oldest, gap);
  }

  /**
   * Returns the earliest chunk that a restore point names in the gap's series, unless that ends
   * within the gap or before it. Later points can use every chunk that its reader can. A span that
   * ends before the gap does not count, because a copy of it may omit its named chunk.
   */
  public static Optional<Chunk> namedAfter(PointNeeds oldest, Gap gap) {
    return oldest.spansOf(gap.partition()).stream()
        .filter(it -> it.end() > gap.from())
        .map(Span::last)
        .filter(it -> it.series().equals(gap.series()))
        .min(Comparator.comparingLong(Chunk::end))
        .filter(it -> it.end() >= gap.end());
  }

  /**
   * Returns whether the partition begins a new series, which uploads its local records again. This
   * does not help if all offsets have left the disks.
   */
  public static boolean needsNewSeries(PointNeeds newest, Gap gap) {
    return reachesLocalRecords(newest, gap);
  }

  private static boolean reachesLocalRecords(PointNeeds point, Gap gap) {
    return point
        .localOf(gap.partition())
        .map(it -> new BackupFloor(it.last().series(), it.from()))
        .orElse(new BackupFloor(new ChunkSeries(point.nextSeries(), 0), 0))
        .admits(gap.series(), gap.end() - 1);
  }

  /** Returns the range without the offsets of a gap, or empty if it does not have them. */
  public static Optional<RemoteRange> accept(RemoteRange range, Gap gap) {
    List<Span> affected = range.spans().stream().filter(gap::isIn).toList();
    if (affected.isEmpty()) {
      return Optional.empty();
    }
    long from = Math.max(gap.from(), affected.getFirst().from());
    long end = Math.min(gap.end(), affected.getLast().end());
    RemoteRange next = range.without(from, end);
    Check.that(
        next.end() == range.end()
            && offsetsOf(next, 0, gap.from()) == offsetsOf(range, 0, gap.from())
            && offsetsOf(next, gap.end(), range.end()) == offsetsOf(range, gap.end(), range.end()),
        "invariant 8: accepting %s would change other offsets of %s",
        gap,
        range);
    return Optional.of(next);
  }

  private static long offsetsOf(RemoteRange range, long from, long end) {
    return range.spans().stream()
        .map(it -> it.within(from, end))
        .mapToLong(it -> it.end() - it.from())
        .sum();
  }
}
