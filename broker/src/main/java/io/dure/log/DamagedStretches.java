package io.dure.log;

import io.dure.base.DiskException;
import io.dure.log.segment.Segment;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The known damaged stretches of a log that are not repaired yet. Readers do not get them. Confined
 * to the log's event loop.
 */
final class DamagedStretches {
  private final LogState log;

  DamagedStretches(LogState log) {
    this.log = log;
  }

  /** See {@link LogRepair#noteDamage}. */
  boolean add(Damage damage) {
    boolean isOfNow = damage.generation() == log.generation() && isHeld(damage);
    if (isOfNow && !log.damages.contains(damage)) {
      removeIf(each -> each.from() < damage.end() && damage.from() < each.end());
      log.damages = Stream.concat(log.damages.stream(), Stream.of(damage)).toList();
    }
    return isOfNow;
  }

  void mended(Damage damage) {
    removeIf(damage::equals);
  }

  private void removeIf(Predicate<Damage> gone) {
    if (!log.damages.isEmpty()) {
      log.damages = log.damages.stream().filter(gone.negate()).toList();
    }
  }

  boolean contains(Damage damage) {
    return all().contains(damage);
  }

  /** The stretches that compaction, retention or a cut has not removed meanwhile. */
  List<Damage> all() {
    removeIf(each -> !isHeld(each));
    return log.damages;
  }

  /** The last stretch of {@code segment} that ends at or before {@code offset}. */
  Optional<Damage> lastBefore(Segment segment, long offset) {
    return all().stream()
        .filter(damage -> damage.segment() == segment.base() && damage.end() <= offset)
        .max(Comparator.comparingLong(Damage::end));
  }

  private boolean isHeld(Damage damage) {
    // Damage below the log's start counts, too: lookups of later offsets scan across it.
    if (damage.end() <= log.segments.getFirst().base() || damage.end() > log.history().end()) {
      return false;
    }
    Segment segment = log.segments.get(log.indexOf(damage.from()));
    return segment.base() == damage.segment() && segment.version() == damage.version();
  }

  /**
   * The largest end (exclusive), at most {@code end}, up to which the log can be read from {@code
   * offset}.
   *
   * @throws DiskException if {@code offset} itself is damaged
   */
  long readableTo(long offset, long end) {
    long to = end;
    for (Damage damage : log.damages) {
      if (offset >= damage.from() && offset < damage.end() && isHeld(damage)) {
        throw DiskException.corrupt(
            "%s/%s is damaged from offset %d to %d: %s"
                .formatted(
                    log.folder,
                    Segment.name(damage.segment()),
                    damage.from(),
                    damage.end(),
                    damage.flaw()));
      }
      if (damage.from() > offset && damage.from() < to && isHeld(damage)) {
        to = damage.from();
      }
    }
    return to;
  }
}
