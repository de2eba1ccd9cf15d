package io.dure.backup.tier;

import io.dure.backup.host.BackupServices;
import io.dure.backup.read.GapException;
import io.dure.backup.store.Workers;
import io.dure.base.PartitionId;
import io.dure.metadata.backup.MeasuredSize;
import io.dure.metadata.backup.RemoteRange;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Measures the spans whose size is unknown, because they have lost offsets or an earlier release
 * has written them. It keeps the results that the metadata does not have yet. Confined to the home
 * event loop.
 *
 * <p>After DeleteRecords, only the footers of the deleted records are read. Any other span costs
 * one footer per chunk, and is measured only if its topic has a size limit.
 */
final class RemoteSizes {
  private final BackupServices services;
  private final Map<PartitionId, List<Span>> remembered = new HashMap<>();

  RemoteSizes(BackupServices services) {
    this.services = services;
  }

  void retainOnly(Set<PartitionId> led) {
    remembered.keySet().retainAll(led);
  }

  void remember(PartitionId id, RemoteRange range) {
    remembered.put(id, range.spans());
  }

  /** Returns a range with the measurements that this broker has made. */
  RemoteRange known(PartitionId id, RemoteRange range) {
    List<Span> earlier = remembered.getOrDefault(id, List.of());
    return range.withSpans(
        range.spans().stream()
            .map(it -> it.size().isPresent() ? it : withBest(it, earlier))
            .toList());
  }

  private static Span withBest(Span span, List<Span> earlier) {
    return span.withMeasured(
        Stream.concat(Stream.of(span), earlier.stream())
            .filter(it -> it.last().series().equals(span.last().series()))
            .flatMap(it -> it.measured().stream())
            .filter(it -> canContinue(it, span))
            .max(Comparator.comparingLong(MeasuredSize::from).thenComparingLong(MeasuredSize::end))
            .or(span::measured));
  }

  private static boolean canContinue(MeasuredSize size, Span span) {
    return size.from() <= span.from() && span.from() < size.end() && size.end() <= span.end();
  }

  /**
   * Returns the span to measure next. The newest comes first, because its size can expire the older
   * ones even if they are unreadable.
   *
   * @param needsAll false if sizes are only displayed. Only the effect of DeleteRecords is then
   *     measured, which costs no more than what it has deleted
   */
  static Optional<Span> next(RemoteRange known, boolean needsAll) {
    Stream<Span> candidates =
        needsAll
            ? known.spans().reversed().stream()
            : known.spans().stream()
                .limit(1)
                .filter(span -> span.measured().filter(it -> it.end() == span.end()).isPresent());
    return candidates.filter(it -> it.size().isEmpty()).findFirst();
  }

  /** Continues the measurement of a span for one task. */
  Async<Unit> measure(PartitionId id, RemoteRange known, Span span) {
    var blocks = new BlockCursor(services, id, span);
    return services
        .work(Workers.Lane.UPLOAD, () -> span.withMeasured(Optional.of(measure(blocks, span))))
        .accept(measured -> remember(id, known.map(it -> it.equals(span) ? measured : it)));
  }

  /** Subtracts the batches that the span has lost, and adds those that it has gained. Blocks. */
  private static MeasuredSize measure(BlockCursor blocks, Span span) {
    MeasuredSize none = MeasuredSize.emptyAt(span.from());
    MeasuredSize size = span.measured().filter(it -> canContinue(it, span)).orElse(none);
    try {
      while (size.from() < span.from() && blocks.mayContinue()) {
        size = size.minus(blocks.measure(size.from(), span.from()));
      }
    } catch (GapException _) {
      // The deleted batches have left the store, so the remaining ones are measured instead.
      size = blocks.measure(span.from(), span.end());
    }
    while (size.end() < span.end() && blocks.mayContinue()) {
      size = size.plus(blocks.measure(size.end(), span.end()));
    }
    return size;
  }
}
