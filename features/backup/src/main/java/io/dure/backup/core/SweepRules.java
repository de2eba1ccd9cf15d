package io.dure.backup.core;

import io.dure.base.Check;
import io.dure.base.PartitionId;
import io.dure.metadata.backup.RemoteRange;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.model.BackupFloor;
import io.dure.model.Chunk;
import io.dure.model.ChunkSeries;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides which chunks of a series are deleted, and which are missing (invariants 1, 7 and 8).
 *
 * <p>The sweep checks all current spans, and the newest, the oldest and one random point.
 */
public final class SweepRules {
  /**
   * What may need the chunks of a partition.
   *
   * @param bounds the points that bound all others, as {@link ExpiryRules} selects them; empty if
   *     they are unknown
   * @param current the partition's remote range. After a rollback of the data directories, no point
   *     and no marker of a purge knows its spans
   * @param currentLoan keeps the chunks that restored partitions read now
   * @param pointLoan keeps the chunks that they have read at the time of a point
   */
  public record Needs(
      PartitionId partition,
      List<PointNeeds> bounds,
      RemoteRange current,
      Optional<BackupFloor> currentLoan,
      Optional<BackupFloor> pointLoan,
      boolean isPurged) {

    /** Returns the floor of everything that is needed, or empty if nothing is. */
    Optional<BackupFloor> floor() {
      List<BackupFloor> floors = new ArrayList<>();
      current.floor().ifPresent(floors::add);
      currentLoan.ifPresent(floors::add);
      if (!isPurged) {
        pointLoan.ifPresent(floors::add);
        bounds.forEach(it -> floors.add(it.floorOf(partition)));
        if (bounds.isEmpty()) {
          floors.add(BackupFloor.NONE);
        }
      }
      return floors.stream().reduce(BackupFloor::min);
    }

    /** Returns the spans that are known to be read. Later points have further ones. */
    List<Span> spans() {
      List<Span> spans = new ArrayList<>(current.spans());
      for (PointNeeds point : isPurged ? List.<PointNeeds>of() : bounds) {
        spans.addAll(point.spansOf(partition));
      }
      return spans;
    }

    /** Returns whether the bounds alone say which offsets of a series are needed. */
    boolean allowsRewrites() {
      return !bounds.isEmpty() && !isPurged && currentLoan.isEmpty() && pointLoan.isEmpty();
    }

    /**
     * Returns the first offset that is needed from a series. Series overlap, so a later one than
     * the floor's can have deleted records too; see {@link PointNeeds#floorForNext}.
     */
    long startIn(ChunkSeries series) {
      BackupFloor floor = floor().orElseThrow();
      if (floor.series().equals(series)) {
        return floor.start();
      }
      Predicate<Span> isAsNew = it -> it.last().series().compareTo(series) >= 0;
      return bounds.stream().allMatch(it -> it.spansOf(partition).stream().anyMatch(isAsNew))
          ? spans().stream().mapToLong(Span::from).min().orElseThrow()
          : 0;
    }
  }

  /**
   * Chunks whose needed offsets are all in another. They may be deleted once that has been read
   * back.
   *
   * @param from the first offset that is needed
   * @param named a chunk with whose history the replacement must agree
   */
  public record Replacement(Chunk chunk, long from, Chunk named, List<Chunk> replaced) {}

  /**
   * A chunk that begins with records that nothing needs.
   *
   * @param from the first offset that is needed
   */
  public record Straddler(Chunk chunk, long from) {}

  /** The needed offsets of a series, within which every reader can use any chunk. */
  private record Shared(long from, long end, Chunk named) {}

  private SweepRules() {}

  /** Returns the chunks that nothing needs. */
  public static List<Chunk> unneeded(Needs needs, List<Chunk> chunks) {
    Optional<BackupFloor> floor = needs.floor();
    List<Chunk> unneeded =
        chunks.stream()
            .filter(it -> floor.filter(its -> its.admits(it.series(), it.end() - 1)).isEmpty())
            .toList();
    return requireUnread(needs, unneeded);
  }

  private static List<Chunk> requireUnread(Needs needs, List<Chunk> unneeded) {
    for (Span span : unneeded.isEmpty() ? List.<Span>of() : needs.spans()) {
      for (Chunk chunk : unneeded) {
        Check.that(
            !chunk.series().equals(span.last().series()) || chunk.end() <= span.from(),
            "invariant 1: %s would be deleted, although %s needs it",
            chunk,
            span);
      }
    }
    return unneeded;
  }

  /**
   * Returns the chunks that have only deleted records, although the floor admits them.
   *
   * @param chunks the other chunks of one series than the {@link #unneeded} ones
   */
  public static List<Chunk> belowStart(Needs needs, List<Chunk> chunks) {
    long start = startIn(needs, chunks);
    return requireUnread(needs, chunks.stream().filter(it -> it.end() <= start).toList());
  }

  private static long startIn(Needs needs, List<Chunk> chunks) {
    return chunks.isEmpty() || !needs.allowsRewrites()
        ? 0
        : needs.startIn(chunks.getFirst().series());
  }

  /**
   * Returns the chunks that make others redundant. A chunk with deleted records is replaced by its
   * own rest if that exists, so that its erasure depends on no other object.
   *
   * @param chunks the needed and complete chunks of one series
   */
  public static List<Replacement> replacements(Needs needs, List<Chunk> chunks) {
    List<Replacement> all = new ArrayList<>();
    List<Chunk> others = new ArrayList<>(chunks);
    long start = startIn(needs, chunks);
    for (Chunk chunk : straddling(chunks, start)) {
      trimmed(chunk, chunks, start)
          .ifPresent(it -> {
            all.add(new Replacement(it, start, it, List.of(chunk)));
            others.remove(chunk);
          });
    }
    all.addAll(sharedReplacements(needs, others));
    return all;
  }

  private static List<Chunk> straddling(List<Chunk> chunks, long start) {
    return chunks.stream().filter(it -> it.from() < start && start < it.end()).toList();
  }

  /** A chunk with the same end and epoch serves every reader of the one that it was made from. */
  private static Optional<Chunk> trimmed(Chunk chunk, List<Chunk> chunks, long start) {
    return chunks.stream()
        .filter(it -> it.end() == chunk.end() && it.epoch() == chunk.epoch())
        .filter(it -> chunk.from() < it.from() && it.from() <= start)
        .max(Chain.BETTER);
  }

  private static List<Replacement> sharedReplacements(Needs needs, List<Chunk> chunks) {
    Optional<Shared> shared = sharedIn(needs, chunks);
    if (shared.isEmpty()) {
      return List.of();
    }
    long from = shared.get().from();
    List<Chunk> rest = new ArrayList<>(chunks);
    rest.removeIf(it -> it.end() > shared.get().end());
    // Each chunk precedes those that it replaces, and is the one that Chain would select.
    rest.sort(
        Comparator.<Chunk>comparingLong(it -> Math.max(it.from(), from))
            .thenComparing(Chain.BETTER.reversed()));
    List<Replacement> all = new ArrayList<>();
    for (int first = 0, next = 1; first < rest.size(); first = next++) {
      Chunk kept = rest.get(first);
      while (next < rest.size() && rest.get(next).end() <= kept.end()) {
        next++;
      }
      if (next > first + 1) {
        List<Chunk> replaced = List.copyOf(rest.subList(first + 1, next));
        all.add(new Replacement(kept, Math.max(kept.from(), from), shared.get().named(), replaced));
      }
    }
    List<Span> spans = all.isEmpty() ? List.of() : needs.spans();
    all.forEach(it -> spans.forEach(span -> requireUsable(it, span)));
    return all;
  }

  private static void requireUsable(Replacement replacement, Span span) {
    Chunk kept = replacement.chunk();
    Check.that(
        !span.last().series().equals(kept.series())
            || (kept.end() <= span.last().end()
                && replacement.replaced().stream()
                    .allMatch(it -> kept.from() <= Math.max(it.from(), span.from()))),
        "invariant 1: %s cannot use %s in place of the chunks that would be deleted",
        span,
        kept);
  }

  /**
   * Returns the chunks that have to be stored again without their first records.
   *
   * @param chunks the needed and complete chunks of one series
   */
  public static List<Straddler> straddlers(Needs needs, List<Chunk> chunks) {
    long start = startIn(needs, chunks);
    return straddling(chunks, start).stream()
        .filter(it -> trimmed(it, chunks, start).isEmpty())
        .map(it -> new Straddler(it, start))
        .toList();
  }

  /**
   * A reader uses no chunk that ends after its named one. The chunks that later points name end no
   * earlier than those of the bounds, or than their remote ranges.
   */
  private static Optional<Shared> sharedIn(Needs needs, List<Chunk> chunks) {
    if (chunks.isEmpty() || !needs.allowsRewrites()) {
      return Optional.empty();
    }
    ChunkSeries series = chunks.getFirst().series();
    Predicate<Span> isInSeries = it -> it.last().series().equals(series);
    long end = Long.MAX_VALUE;
    for (PointNeeds point : needs.bounds()) {
      RemoteRange range = point.rangeOf(needs.partition());
      if (point.spansOf(needs.partition()).stream().noneMatch(isInSeries)) {
        return Optional.empty();
      }
      end = range.spans().isEmpty() ? end : Math.min(end, range.end());
    }
    Chunk named =
        needs.spans().stream()
            .filter(isInSeries)
            .map(Span::last)
            .min(Comparator.comparingLong(Chunk::end))
            .orElseThrow();
    return Optional.of(new Shared(needs.startIn(series), Math.min(end, named.end()), named));
  }

  /**
   * Returns the parts of a span for which its readers have no chunk.
   *
   * @param chunks the complete chunks of its series
   */
  public static List<Span> missing(Span span, List<Chunk> chunks) {
    List<Span> missing = new ArrayList<>();
    long next = span.from();
    for (Chunk chunk :
        Chain.usableFor(span.last(), chunks).stream()
            .sorted(Comparator.comparingLong(Chunk::from))
            .toList()) {
      if (chunk.from() > next && next < span.end()) {
        missing.add(span.within(next, chunk.from()));
      }
      next = Math.max(next, chunk.end());
    }
    if (next < span.end()) {
      missing.add(span.within(next, span.end()));
    }
    return missing;
  }
}
