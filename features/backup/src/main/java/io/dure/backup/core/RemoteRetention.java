package io.dure.backup.core;

import io.dure.log.settings.Retention;
import io.dure.metadata.backup.MeasuredSize;
import io.dure.metadata.backup.RemoteRange;
import io.dure.metadata.backup.RemoteRange.Span;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Applies a topic's total retention to its remote records. Only sizes and times that have been read
 * can expire a record: a span of unknown size counts toward no limit, and unreadable offsets expire
 * only with their whole span, which needs no request to the store.
 *
 * <p>A local segment that begins before the local start is not counted, because replicas roll
 * independently and a new leader would count remote records twice. A record without a timestamp has
 * the time of its upload.
 *
 * @param localBytes at most the size of the records that follow the range
 * @param wallMs empty while the clock is implausible
 */
public record RemoteRetention(Retention retention, long localBytes, Optional<Long> wallMs) {
  /**
   * Batches that a footer describes.
   *
   * @param timeMs the time from which their age counts; empty if it is unknown
   */
  public record Block(MeasuredSize size, Optional<Long> timeMs) {}

  /** Returns whether these limits depend on the size of the records. */
  public static boolean needsSizes(Retention retention) {
    return retention.bytes() >= 0 || (retention.isLimited() && retention.sparedBytes() > 0);
  }

  /** Returns the range without its first span, if all of that has expired. */
  public Optional<RemoteRange> withoutFirstSpan(RemoteRange range) {
    Span first = range.spans().getFirst();
    Optional<Long> timeMs = Optional.of(first.maxTimestampMs()).filter(ms -> ms >= 0);
    return first.from() < first.end() && hasExpired(timeMs, sizesAfterFirstSpan(range))
        ? Optional.of(range.startAt(first.end()))
        : Optional.empty();
  }

  /**
   * Returns the batches at the start of a range that have expired, which may be none.
   *
   * @param expired those that are already known to have expired
   * @param following the blocks of the first span that follow them, without a gap
   */
  public MeasuredSize expired(RemoteRange range, MeasuredSize expired, List<Block> following) {
    Optional<MeasuredSize> first = range.spans().getFirst().size();
    MeasuredSize all = expired;
    for (Block block : following) {
      MeasuredSize more = all.plus(block.size());
      Stream<MeasuredSize> rest = first.map(it -> it.minus(more)).stream();
      if (!hasExpired(block.timeMs(), Stream.concat(rest, sizesAfterFirstSpan(range)))) {
        break;
      }
      all = more;
    }
    return all;
  }

  private static Stream<MeasuredSize> sizesAfterFirstSpan(RemoteRange range) {
    return range.spans().stream().skip(1).flatMap(it -> it.size().stream());
  }

  /**
   * @param kept the known sizes of the remote records that would remain
   */
  private boolean hasExpired(Optional<Long> timeMs, Stream<MeasuredSize> kept) {
    long keptBytes = localBytes + kept.mapToLong(MeasuredSize::bytes).sum();
    Optional<Long> ageMs = wallMs.flatMap(nowMs -> timeMs.map(ms -> nowMs - ms));
    boolean isOld = retention.ms() >= 0 && ageMs.filter(ms -> ms > retention.ms()).isPresent();
    return keptBytes >= retention.sparedBytes()
        && (isOld || (retention.bytes() >= 0 && keptBytes >= retention.bytes()));
  }
}
