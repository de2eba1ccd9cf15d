package io.dure.log;

import io.dure.base.DiskException;
import io.dure.log.segment.Segment;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The known damaged ranges of a log that have not been repaired yet. They are never returned to
 * readers. Confined to the log's event loop.
 */
final class DamagedRanges {
  private final LogState log;

  DamagedRanges(LogState log) {
    this.log = log;
  }

  /** See {@link LogRepair#recordDamage}. */
  boolean add(Damage damage) {
    if (damage.generation() != log.generation() || !isInLog(damage) || contains(damage)) {
      return false;
    }
    log.forgetLoads();
    removeIf(each -> each.from() < damage.end() && damage.from() < each.end());
    log.damages = Stream.concat(log.damages.stream(), Stream.of(damage)).toList();
    return true;
  }

  void markUnrepairable(Damage damage) {
    if (contains(damage) && !log.unrepairable.contains(damage)) {
      log.unrepairable = Stream.concat(log.unrepairable.stream(), Stream.of(damage)).toList();
    }
  }

  /** Forgets the ranges that are no longer in the log. A truncation's offsets are used again. */
  void dropRemoved() {
    removeIf(each -> !isInLog(each));
  }

  void markRepaired(Damage damage) {
    log.forgetLoads();
    removeIf(damage::equals);
  }

  private void removeIf(Predicate<Damage> gone) {
    if (!log.damages.isEmpty()) {
      log.damages = log.damages.stream().filter(gone.negate()).toList();
      log.unrepairable = log.unrepairable.stream().filter(gone.negate()).toList();
    }
  }

  boolean contains(Damage damage) {
    return all().contains(damage);
  }

  /** Returns the ranges that have not been removed by compaction, retention or truncation. */
  List<Damage> all() {
    dropRemoved();
    return log.damages;
  }

  /** Returns the last damaged range of {@code segment} that ends at or before {@code offset}. */
  Optional<Damage> lastBefore(Segment segment, long offset) {
    return all().stream()
        .filter(damage -> damage.segment() == segment.base() && damage.end() <= offset)
        .max(Comparator.comparingLong(Damage::end));
  }

  /** Returns the position up to which {@code segment} can be read from {@code offset}. */
  int limit(Segment segment, long offset) {
    return all().stream()
        .filter(damage -> damage.segment() == segment.base() && damage.from() > offset)
        .mapToInt(Damage::position)
        .min()
        .orElse(segment.sizeBytes());
  }

  private boolean isInLog(Damage damage) {
    // Damage below the log start offset also matters, because lookups of later offsets scan across
    // it.
    if (damage.end() <= log.segments.getFirst().base() || damage.end() > log.history().end()) {
      return false;
    }
    Segment segment = log.segments.get(log.indexOf(damage.from()));
    return segment.base() == damage.segment() && segment.version() == damage.version();
  }

  /**
   * Returns the largest offset (exclusive), at most {@code end}, up to which the log can be read
   * from {@code offset}.
   *
   * @throws DiskException if {@code offset} itself is in a damaged range
   */
  long readableTo(long offset, long end) {
    long to = end;
    for (Damage damage : log.damages) {
      if (offset >= damage.from() && offset < damage.end() && isInLog(damage)) {
        String message =
            "%s/%s is damaged from offset %d to %d: %s"
                .formatted(
                    log.directory,
                    Segment.name(damage.segment()),
                    damage.from(),
                    damage.end(),
                    damage.flaw());
        throw log.unrepairable.contains(damage)
            ? DiskException.unrepairable(message)
            : DiskException.corrupt(message);
      }
      if (damage.from() > offset && damage.from() < to && isInLog(damage)) {
        to = damage.from();
      }
    }
    return to;
  }
}
