package io.dure.backup.core;

import io.dure.base.Check;
import io.dure.log.format.EpochHistory;
import io.dure.metadata.backup.RemoteRange;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.model.Chunk;
import io.dure.model.ChunkSeries;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides how a leader changes the {@link RemoteRange} of its partition. It asserts the first
 * invariant of tiered storage: a record leaves the disks only after it has been read back.
 *
 * <p>A restore point keeps all chunks from the first span of a range on. That span is therefore
 * committed, empty, while the claim of the cut that has used its series is the newest. Only then
 * are records verified and added.
 *
 * <ul>
 *   <li>A span keeps its chunks whatever its URL is, because two URLs can lead to the same objects.
 *   <li>A further empty span begins if a cut has used an earlier series than that of the last span.
 *       After the backup has moved to an older copy, the leader may continue such a series, and no
 *       more records would leave the disks.
 *   <li>The local start moves only if the range ends with the same epoch as the log at that offset.
 *       This protects the disks from a range that release 0.2.0 has left behind.
 * </ul>
 */
public final class RangeRules {
  /** Gaps divide spans, so a range can have more spans than series. */
  public static final int MAX_SPANS = 1_000;

  private static final int MAX_SERIES = 100;

  /** The other series are reserved for the repair of damage and for changes of the location. */
  private static final int MAX_REQUESTED_SERIES = 10;

  /**
   * A partition as of one task of its event loop.
   *
   * @param ownUrl the cluster's backup, if this broker has one
   * @param matches whether the range ends with the log's records
   * @param wanted the local start offset that local retention requires
   * @param history the epochs of the committed local records
   */
  public record Readings(
      Optional<String> ownUrl,
      RemoteRange range,
      boolean matches,
      long localStart,
      long wanted,
      EpochHistory history) {
    /** Returns whether the last span keeps this series of the cluster's backup from expiring. */
    boolean keeps(ChunkSeries series) {
      return !range.spans().isEmpty()
          && ownUrl.equals(Optional.of(range.spans().getLast().url()))
          && series.compareTo(range.spans().getLast().last().series()) >= 0;
    }
  }

  /** What the leader does next. */
  public sealed interface Step {
    record Wait() implements Step {}

    record Commit(RemoteRange range) implements Step {}

    /** Reads back the records that follow the range, and adds them to this empty span. */
    record Verify(Span begun) implements Step {}

    /** No further span fits into the range. */
    record Reject() implements Step {}
  }

  private RangeRules() {}

  /**
   * Returns the range with an empty span, if records are due to leave the disks and no span keeps
   * their chunks yet.
   *
   * @param uploaded the last chunk of the partition in a cut
   */
  public static Optional<RemoteRange> begin(Readings now, Chunk uploaded) {
    RemoteRange range = now.range();
    long from = Math.max(range.end(), now.localStart());
    boolean isVoid = range.end() < now.localStart();
    if (now.wanted() <= from || (!isVoid && (now.keeps(uploaded.series()) || !now.matches()))) {
      return Optional.empty();
    }
    Span empty = Span.of(now.ownUrl().orElseThrow(), uploaded, from, from, 0, -1);
    RemoteRange kept = isVoid ? new RemoteRange(range.version(), List.of(), List.of()) : range;
    return Optional.of(keepingRecords(now, kept.plus(empty, List.of())));
  }

  /**
   * @param tip the last chunk that the leader knows
   */
  public static Step next(Readings now, Optional<Chunk> tip) {
    RemoteRange range = now.range();
    if (range.spans().isEmpty()) {
      return new Step.Wait();
    } else if (range.end() < now.localStart()) {
      return new Step.Commit(keepingRecords(now, range.startAt(now.localStart())));
    }
    Span last = range.spans().getLast();
    if (!now.matches()
        || tip.isEmpty()
        || !now.keeps(tip.get().series())
        || Math.min(now.wanted(), tip.get().end()) <= range.end()) {
      return new Step.Wait();
    }
    boolean isFull = range.spans().size() >= MAX_SPANS || seriesIn(range) >= MAX_SERIES;
    return isFull && !tip.get().series().equals(last.last().series())
        ? new Step.Reject()
        : new Step.Verify(Span.of(last.url(), tip.get(), range.end(), range.end(), 0, -1));
  }

  /** Returns whether a partition may begin a series that it does not need. */
  public static boolean hasSpareSeries(RemoteRange range) {
    return seriesIn(range) < MAX_REQUESTED_SERIES;
  }

  private static long seriesIn(RemoteRange range) {
    return range.spans().stream().map(it -> it.last().series()).distinct().count();
  }

  /**
   * Returns the offset up to which a span may be extended, or its start if it may not. The records
   * must be the log's, and their transactions must have ended in the series, because a reader finds
   * the aborted ones there.
   *
   * @param stored the epochs in the footer of the span's last chunk
   * @param lastStable the last stable offset in that footer
   */
  public static long verifiableEnd(Readings now, Span begun, EpochHistory stored, long lastStable) {
    long end = Math.min(now.wanted(), Math.min(begun.last().end(), lastStable));
    boolean isSame =
        stored.epochAt(end - 1) == now.history().epochAt(end - 1) && stored.start() <= begun.from();
    return isSame ? Math.max(end, begun.from()) : begun.from();
  }

  /**
   * Returns the range with a span whose records have been read back.
   *
   * @param historyStart the first offset whose epoch the span's named chunk knows. If a deletion
   *     has been undone, the range has earlier ones, which must keep their own named chunk to stay
   *     readable
   */
  public static RemoteRange extend(Readings now, Span verified, long historyStart) {
    Check.that(
        verified.from() == now.range().end()
            && verified.size().filter(it -> it.bytes() > 0).isPresent(),
        "tiers invariant 1: the offsets from %d to %d have not been read back",
        now.range().end(),
        verified.end());
    List<RemoteRange.Epoch> epochs =
        now.history().entries().stream()
            .map(it -> new RemoteRange.Epoch(it.epoch(), it.start()))
            .toList();
    RemoteRange next = now.range().plus(verified, epochs);
    if (next.spans().getLast().from() < historyStart) {
      next =
          next.withSpans(
              Stream.concat(
                      now.range().spans().stream().filter(it -> it.from() < it.end()),
                      Stream.of(verified))
                  .toList());
    }
    return keepingRecords(now, next);
  }

  /**
   * Returns the range in which these offsets no longer need another location, or empty if that
   * changes nothing. The range may have changed since they were read from the own backup.
   */
  public static Optional<RemoteRange> complete(RemoteRange range, Span verified, String ownUrl) {
    List<Span> spans = new ArrayList<>();
    for (Span span : range.spans()) {
      Span part = span.within(verified.from(), verified.end());
      boolean isVerified =
          span.last().equals(verified.last())
              && !span.isCompleteAt(ownUrl)
              && (part.from() < part.end() || span.from() == span.end());
      if (!isVerified) {
        append(spans, span);
        continue;
      }
      if (span.from() < part.from()) {
        append(spans, span.within(0, part.from()));
      }
      append(spans, part.completeAt(ownUrl));
      if (part.end() < span.end()) {
        append(spans, span.within(part.end(), span.end()));
      }
    }
    if (spans.equals(range.spans()) || spans.size() > MAX_SPANS) {
      return Optional.empty();
    }
    var next = new RemoteRange(range.version() + 1, List.copyOf(spans), range.epochs());
    Check.that(
        next.end() == range.end() && next.floor().equals(range.floor()),
        "tiers invariant 2: a copy would change %s to %s",
        range,
        next);
    return Optional.of(next);
  }

  /** Unites the parts of a span that are in the same locations again. */
  private static void append(List<Span> spans, Span added) {
    Span last = spans.isEmpty() ? null : spans.getLast();
    if (last != null
        && last.end() == added.from()
        && last.last().equals(added.last())
        && last.url().equals(added.url())
        && last.origins().equals(added.origins())) {
      spans.set(spans.size() - 1, last.plus(added));
    } else {
      spans.add(added);
    }
  }

  /** Only retention, DeleteRecords and an operator's acceptance of a gap remove remote records. */
  private static RemoteRange keepingRecords(Readings now, RemoteRange next) {
    long start = now.range().logStart(now.localStart());
    Check.that(
        next.logStart(now.localStart()) <= start,
        "tiers invariant 2: the log start offset would move from %d to %d",
        start,
        next.logStart(now.localStart()));
    return next;
  }
}
