package io.dure.backup.sweep;

import io.dure.backup.core.DamageRules;
import io.dure.backup.core.Gap;
import io.dure.backup.core.PointNeeds;
import io.dure.backup.host.BackupServices;
import io.dure.backup.read.Directory;
import io.dure.backup.read.Downloads;
import io.dure.backup.read.GapException;
import io.dure.backup.read.Gaps;
import io.dure.backup.read.Series;
import io.dure.backup.store.Bucket;
import io.dure.base.PartitionId;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.model.Chunk;
import io.dure.runtime.loop.Async;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Confirms a suspected gap by reading its offsets. Confined to the home event loop.
 *
 * @param oldest the oldest restore point that has not expired, if it is known
 */
record GapCheck(
    BackupServices services, Downloads downloads, Supplier<Optional<PointNeeds>> oldest) {
  /**
   * Offsets that cannot be read.
   *
   * @param isUnreadable whether a remote range has them, so that consumers fail
   * @param cause a sentence that names the object
   */
  record Finding(Gap gap, boolean isUnreadable, String cause) {}

  /** Reads as consumers do, and otherwise as the restore point that has the fewest chunks. */
  Async<List<Finding>> run(Gap suspected) {
    PartitionId id = suspected.partition();
    List<Span> spans = services.image().backup().remoteOf(id).spans();
    List<Finding> found = new ArrayList<>();
    List<Span> affected = spans.stream().filter(suspected::mayAffect).toList();
    Function<Span, Async<?>> readSpan =
        span ->
            read(Series.of(services::reader, services.ownUrl(), id, span), span.from(), suspected)
                .accept(gaps -> gaps.forEach(it -> found.add(within(it, span))));
    return Async.each(affected, 1, readSpan)
        .then(_ -> {
          found.removeIf(it -> it.gap().from() >= it.gap().end());
          String ownUrl = services.ownUrl().orElseThrow();
          if (!spans.stream().filter(suspected::isIn).allMatch(it -> it.isCompleteAt(ownUrl))) {
            return Async.of(found);
          }
          Gap needed = suspected.upTo(neededEnd(affected));
          return needed.from() < needed.end()
              ? ofPoints(needed).map(gaps -> combined(found, gaps))
              : Async.of(found);
        });
  }

  /**
   * A restored series is copied only as far as its spans need it, and no point has its later
   * offsets.
   */
  private static long neededEnd(List<Span> affected) {
    return affected.stream()
        .mapToLong(it -> it.isRestored() ? it.end() : Long.MAX_VALUE)
        .max()
        .orElse(Long.MAX_VALUE);
  }

  private static Finding within(GapException e, Span span) {
    Span part = span.within(e.gap().from(), e.gap().end());
    var gap = new Gap(e.gap().partition(), e.gap().series(), part.from(), part.end());
    return new Finding(gap, true, e.reason());
  }

  /** Adds the offsets that only restore points need. */
  private static List<Finding> combined(List<Finding> unreadable, List<Finding> ofPoints) {
    List<Finding> all = new ArrayList<>(unreadable);
    for (Finding each : ofPoints) {
      for (Gap rest : each.gap().without(unreadable.stream().map(Finding::gap).toList())) {
        all.add(new Finding(rest, false, each.cause()));
      }
    }
    return all;
  }

  private Async<List<Finding>> ofPoints(Gap suspected) {
    Bucket bucket = services.own();
    var directory = new Directory(bucket, suspected.partition(), suspected.series());
    Optional<Chunk> named = oldest.get().flatMap(it -> DamageRules.namedAfter(it, suspected));
    return downloads
        .run(() ->
            named.or(() -> directory.listFrom(suspected.end() - 1).chunks().stream().findFirst()))
        .then(first -> {
          // The lost chunk may have been the last of its series.
          Chunk last =
              first.orElse(
                  new Chunk(
                      suspected.series(),
                      suspected.end(),
                      suspected.end(),
                      Integer.MAX_VALUE,
                      -1,
                      0));
          Series series = Series.of(bucket, suspected.partition(), last, false);
          return Gaps.unreadable(downloads, series, suspected.from(), suspected.end());
        })
        .map(gaps ->
            gaps.stream()
                .map(it -> new Finding(it.gap().upTo(suspected.end()), false, it.reason()))
                .toList());
  }

  /** Includes the transactions before the gap that have their outcome in it. */
  private Async<List<GapException>> read(Series series, long start, Gap suspected) {
    long from = Math.max(start, suspected.from());
    return downloads
        .run(() -> from > start ? Gaps.lastStableBefore(series, from) : from)
        .then(stable ->
            Gaps.unreadable(
                downloads,
                series,
                Math.clamp(stable, start, from),
                Math.min(suspected.end(), series.last().end())));
  }
}
