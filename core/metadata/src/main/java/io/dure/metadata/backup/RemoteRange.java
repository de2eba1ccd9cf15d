package io.dure.metadata.backup;

import io.dure.base.Check;
import io.dure.base.TopicId;
import io.dure.codec.Tag;
import io.dure.model.BackupFloor;
import io.dure.model.Chunk;
import io.dure.model.ChunkSeries;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The records of a tiered partition that are verified in a bucket, so that they may leave the
 * disks. They belong to the log only while they reach its local start offset: a deletion beyond
 * them needs no bucket, and no change of the metadata.
 *
 * <p>If an extension is being committed during such a deletion, the expired records return until
 * retention is applied again. Chunks that were uploaded meanwhile lack their epochs, so later
 * records begin a span of their own.
 *
 * <p>A range has at most 1,000 spans in 100 series, and keeps its last 200 leader epochs. {@code
 * backup create --full} adds a series only to a range with fewer than ten.
 *
 * @param version increases with each change, so that a delayed one is rejected
 * @param spans ascending ranges of offsets. The records between two spans are lost, and an operator
 *     has accepted that
 * @param epochs the leader epochs of these offsets, in ascending order
 */
public record RemoteRange(long version, List<Span> spans, List<Epoch> epochs) {
  public static final RemoteRange NONE = new RemoteRange(0, List.of(), List.of());

  /** Clients learn less precisely where an older epoch has ended. */
  private static final int MAX_EPOCHS = 200;

  /**
   * Offsets in one series of chunks. An empty span only keeps that series from expiring.
   *
   * @param url the backup that has the chunks. In a restore point, empty for the point's own
   * @param last a chunk of the series that ends at or after {@code end}
   * @param estimatedBytes the size of the batches, for display. Only {@link #size} may decide a
   *     deletion
   * @param maxTimestampMs not below the timestamp of any record, nor the time at which one without
   *     a timestamp was written. Releases up to 0.3.0 have ignored such records
   * @param isRestored whether another topic has written the chunks. Their footers name that topic,
   *     and their leader epochs are not those of this log
   * @param origins where the chunks of a restored span are read until {@code url} has them all
   * @param measured the last measurement, whose offsets may differ from the span's. Stored from
   *     {@code dure.version} 3
   * @param times the index of the offsets up to {@link #indexedEnd}. Stored from {@code
   *     dure.version} 3
   */
  public record Span(
      String url,
      Chunk last,
      long from,
      long end,
      long estimatedBytes,
      long maxTimestampMs,
      @Tag(0) boolean isRestored,
      @Tag(1) List<Origin> origins,
      @Tag(2) Optional<MeasuredSize> measured,
      @Tag(3) List<TimeSection> times) {
    /** The leader epoch that clients see in the records of a restored span. */
    public static final int RESTORED_EPOCH = 0;

    public Span {
      estimatedBytes = sizeOf(from, end, measured).map(MeasuredSize::bytes).orElse(estimatedBytes);
    }

    /** Creates a span that the partition's own leaders have uploaded. */
    public static Span of(
        String url, Chunk last, long from, long end, long estimatedBytes, long maxTimestampMs) {
      return new Span(
          url,
          last,
          from,
          end,
          estimatedBytes,
          maxTimestampMs,
          false,
          List.of(),
          Optional.empty(),
          List.of());
    }

    /** Returns the size, or empty if exactly these offsets have not been measured. */
    public Optional<MeasuredSize> size() {
      return sizeOf(from, end, measured);
    }

    private static Optional<MeasuredSize> sizeOf(
        long from, long end, Optional<MeasuredSize> measured) {
      return from == end
          ? Optional.of(MeasuredSize.emptyAt(from))
          : measured.filter(it -> it.from() == from && it.end() == end);
    }

    public Span withMeasured(Optional<MeasuredSize> next) {
      return new Span(
          url, last, from, end, estimatedBytes, maxTimestampMs, isRestored, origins, next, times);
    }

    /** Returns the offset (exclusive) up to which the span has an index of its timestamps. */
    public long indexedEnd() {
      return times.isEmpty() ? from : times.getLast().end();
    }

    /** Returns this span with a section that begins at {@link #indexedEnd}. */
    public Span indexing(TimeSection next) {
      Check.that(
          indexedEnd() < next.end() && next.end() <= end, "%s does not continue %s", next, this);
      return withTimes(TimeSection.join(times, List.of(next)));
    }

    public Span withoutIndex() {
      return withTimes(List.of());
    }

    private Span withTimes(List<TimeSection> next) {
      return new Span(
          url,
          last,
          from,
          end,
          estimatedBytes,
          maxTimestampMs,
          isRestored,
          origins,
          measured,
          next);
    }

    /** Returns this span as a restore point in the backup at this URL stores it. */
    public Span relativeTo(String pointUrl) {
      UnaryOperator<String> relative = it -> it.equals(pointUrl) ? "" : it;
      List<Origin> places =
          origins.stream()
              .map(it -> new Origin(relative.apply(it.url), it.topic, it.series))
              .toList();
      return new Span(
          relative.apply(url),
          last,
          from,
          end,
          estimatedBytes,
          maxTimestampMs,
          isRestored,
          places,
          measured,
          times);
    }

    /** Returns this span with its chunks in another series. */
    public Span in(ChunkSeries series) {
      return new Span(
          url,
          last.in(series),
          from,
          end,
          estimatedBytes,
          maxTimestampMs,
          isRestored,
          origins,
          measured,
          times);
    }

    /** Returns the backups that the span names, other than that of its restore point. */
    public List<String> urls() {
      return Stream.concat(Stream.of(url), origins.stream().map(Origin::url))
          .filter(it -> !it.isEmpty())
          .distinct()
          .toList();
    }

    /** Returns whether the backup at this URL is known to have all chunks. */
    public boolean isCompleteAt(String ownUrl) {
      return url.equals(ownUrl) && origins.isEmpty();
    }

    /** Returns this span after all its chunks have been copied to the backup at this URL. */
    public Span completeAt(String ownUrl) {
      return new Span(
          ownUrl,
          last,
          from,
          end,
          estimatedBytes,
          maxTimestampMs,
          isRestored,
          List.of(),
          measured,
          times);
    }

    /** Returns the part within these offsets. The size of a smaller part is unknown. */
    public Span within(long first, long limit) {
      long start = Math.clamp(first, from, end);
      long stop = Math.clamp(limit, start, end);
      long bytes = (long) ((double) estimatedBytes * (stop - start) / Math.max(1, end - from));
      return new Span(
          url,
          last,
          start,
          stop,
          bytes,
          maxTimestampMs,
          isRestored,
          origins,
          measured,
          TimeSection.within(times, from, start, stop));
    }

    /** Returns this span with batches that follow it, and have just been read. */
    public Span plus(MeasuredSize batches, long timestampMs) {
      return plus(
          Span.of(url, last, end, batches.end(), 0, timestampMs)
              .withMeasured(Optional.of(batches)));
    }

    /** Returns this span united with one that follows it in the same series and locations. */
    public Span plus(Span next) {
      Optional<MeasuredSize> both =
          size()
              .or(() -> measured)
              .filter(it -> it.end() == next.from)
              .flatMap(it -> next.size().map(it::plus));
      return new Span(
          url,
          next.last,
          from,
          next.end,
          estimatedBytes + next.estimatedBytes,
          Math.max(maxTimestampMs, next.maxTimestampMs),
          isRestored,
          origins,
          both.or(() -> measured),
          indexedEnd() == next.from ? TimeSection.join(times, next.times) : times);
    }

    /** Returns this span up to the end of its named chunk. */
    public Span throughNamedChunk() {
      return plus(Span.of(url, last, end, last.end(), 0, -1));
    }

    Span emptyAt(long offset) {
      return new Span(
          url, last, offset, offset, 0, -1, isRestored, origins, Optional.empty(), List.of());
    }

    Span withoutFirst(MeasuredSize first) {
      return new Span(
          url,
          last,
          first.end(),
          end,
          Math.max(0, estimatedBytes - first.bytes()),
          maxTimestampMs,
          isRestored,
          origins,
          size().map(it -> it.minus(first)).or(() -> measured),
          TimeSection.within(times, from, first.end(), end));
    }
  }

  /**
   * A series of another topic, whose partition with the same index has a span's chunks.
   *
   * @param url in a restore point, empty for the point's own backup
   */
  public record Origin(String url, TopicId topic, ChunkSeries series) {}

  public record Epoch(int epoch, long start) {}

  public long end() {
    return spans.isEmpty() ? -1 : spans.getLast().end();
  }

  /**
   * Returns the floor that keeps the chunks of all spans. Their URLs do not matter, because any of
   * them may lead to the cluster's own backup, or that may hold the last copy of their chunks.
   */
  public Optional<BackupFloor> floor() {
    return spans.stream()
        .map(it -> new BackupFloor(it.last().series(), it.from()))
        .reduce(BackupFloor::min);
  }

  /** Returns the number of entries in the indexes of all spans. */
  public int sections() {
    return spans.stream().mapToInt(it -> it.times().size()).sum();
  }

  public boolean hasRecords() {
    return spans.stream().anyMatch(it -> it.from() < it.end());
  }

  /** Returns the log start offset of both tiers. */
  public long logStart(long localStart) {
    return localStart > end() ? localStart : Math.min(localStart, spans.getFirst().from());
  }

  /** Returns the spans that belong to the log, but are not on its disks. */
  public List<Span> below(long localStart) {
    return logStart(localStart) == localStart ? List.of() : endAt(localStart).spans;
  }

  /** Returns the size for display. */
  public long estimatedBytes() {
    return spans.stream().mapToLong(Span::estimatedBytes).sum();
  }

  public int lastEpoch() {
    return epochs.isEmpty() ? -1 : epochs.getLast().epoch();
  }

  /** Returns the next version, without the offsets below {@code start}. */
  public RemoteRange startAt(long start) {
    return next(
        spans.stream()
            .filter(it -> it.end() > start)
            .map(it -> it.within(start, it.end()))
            .toList(),
        epochs);
  }

  /** Returns the next version, without these batches at the start of the first span. */
  public RemoteRange withoutFirst(MeasuredSize batches) {
    if (batches.end() == spans.getFirst().end()) {
      return startAt(batches.end());
    }
    List<Span> kept = new ArrayList<>(spans);
    kept.set(0, spans.getFirst().withoutFirst(batches));
    return next(kept, epochs);
  }

  /** Returns the same version with other spans, which have the same offsets. */
  public RemoteRange withSpans(List<Span> others) {
    return new RemoteRange(version, others, epochs);
  }

  /** Returns the next version, without the offsets from {@code end} on. */
  public RemoteRange endAt(long end) {
    List<Span> kept =
        spans.stream().filter(it -> it.from() < end).map(it -> it.within(0, end)).toList();
    return next(endingAt(kept, Math.min(end, end())), epochs);
  }

  /** Returns the next version, with a gap from {@code from} (inclusive) to {@code end}. */
  public RemoteRange without(long from, long end) {
    List<Span> kept =
        spans.stream()
            .flatMap(it -> Stream.of(it.within(0, from), it.within(end, it.end())))
            .filter(it -> it.from() < it.end())
            .toList();
    return next(
        kept.isEmpty() ? List.of(spans.getLast().emptyAt(end())) : endingAt(kept, end()), epochs);
  }

  /** After a gap at the end, an empty span lets the range reach the local records. */
  private List<Span> endingAt(List<Span> kept, long end) {
    return kept.isEmpty() || kept.getLast().end() == end
        ? kept
        : Stream.concat(kept.stream(), Stream.of(spans.getLast().emptyAt(end))).toList();
  }

  /** Returns the next version, with each span replaced. */
  public RemoteRange map(UnaryOperator<Span> change) {
    return next(spans.stream().map(change).toList(), epochs);
  }

  /** Returns the next version, with a span that begins at the end of this one. */
  public RemoteRange plus(Span added, List<Epoch> itsEpochs) {
    List<Span> all = new ArrayList<>(spans);
    // The added span takes over from an empty one, which retention could never pass.
    all.removeIf(it -> it.from() == it.end());
    Span last = all.isEmpty() ? null : all.getLast();
    if (last != null
        && last.end() == added.from()
        && last.url().equals(added.url())
        && last.last().series().equals(added.last().series())) {
      all.set(all.size() - 1, last.plus(added));
    } else {
      all.add(added);
    }
    return next(
        all,
        Stream.concat(epochs.stream(), itsEpochs.stream().filter(it -> it.epoch() > lastEpoch()))
            .toList());
  }

  private RemoteRange next(List<Span> nextSpans, List<Epoch> all) {
    if (nextSpans.isEmpty()) {
      return new RemoteRange(version + 1, List.of(), List.of());
    }
    int end = (int) all.stream().filter(it -> it.start() < nextSpans.getLast().end()).count();
    int first = (int) all.stream().filter(it -> it.start() <= nextSpans.getFirst().from()).count();
    List<Epoch> kept = all.subList(Math.clamp(Math.max(first - 1, end - MAX_EPOCHS), 0, end), end);
    return new RemoteRange(version + 1, List.copyOf(nextSpans), List.copyOf(kept));
  }
}
