package io.dure.metadata.backup;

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
   * @param sizeBytes the size of the batches
   * @param maxTimestampMs not below the timestamp of any record
   * @param isRestored whether another topic has written the chunks. Their footers name that topic,
   *     and their leader epochs are not those of this log
   * @param origins where the chunks of a restored span are read until {@code url} has them all
   */
  public record Span(
      String url,
      Chunk last,
      long from,
      long end,
      long sizeBytes,
      long maxTimestampMs,
      @Tag(0) boolean isRestored,
      @Tag(1) List<Origin> origins) {
    /** The leader epoch that clients see in the records of a restored span. */
    public static final int RESTORED_EPOCH = 0;

    /** Creates a span that the partition's own leaders have uploaded. */
    public static Span of(
        String url, Chunk last, long from, long end, long sizeBytes, long maxTimestampMs) {
      return new Span(url, last, from, end, sizeBytes, maxTimestampMs, false, List.of());
    }

    public Span at(String otherUrl) {
      return new Span(otherUrl, last, from, end, sizeBytes, maxTimestampMs, isRestored, origins);
    }

    /** Returns this span as a restore point in the backup at this URL stores it. */
    public Span relativeTo(String pointUrl) {
      UnaryOperator<String> relative = it -> it.equals(pointUrl) ? "" : it;
      List<Origin> places =
          origins.stream()
              .map(it -> new Origin(relative.apply(it.url), it.topic, it.series))
              .toList();
      return new Span(
          relative.apply(url), last, from, end, sizeBytes, maxTimestampMs, isRestored, places);
    }

    /** Returns this span with its chunks in another series. */
    public Span in(ChunkSeries series) {
      return new Span(
          url, last.in(series), from, end, sizeBytes, maxTimestampMs, isRestored, origins);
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
      return new Span(ownUrl, last, from, end, sizeBytes, maxTimestampMs, isRestored, List.of());
    }

    /** Returns the part within these offsets, with an estimated size. */
    public Span within(long first, long limit) {
      long start = Math.clamp(first, from, end);
      long stop = Math.clamp(limit, start, end);
      long bytes = (long) ((double) sizeBytes * (stop - start) / Math.max(1, end - from));
      return new Span(url, last, start, stop, bytes, maxTimestampMs, isRestored, origins);
    }

    /** Returns this span with the batches that follow it up to {@code nextEnd}. */
    public Span plus(long nextEnd, long bytes, long timestampMs) {
      long maxMs = Math.max(maxTimestampMs, timestampMs);
      return new Span(url, last, from, nextEnd, sizeBytes + bytes, maxMs, isRestored, origins);
    }

    Span emptyAt(long offset) {
      return new Span(url, last, offset, offset, 0, -1, isRestored, origins);
    }

    Span withSize(long bytes) {
      return new Span(url, last, from, end, bytes, maxTimestampMs, isRestored, origins);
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

  /** Returns whether the range has a format that release 0.2.0 cannot read. */
  public boolean hasGapOrRestoredSpan() {
    for (int i = 1; i < spans.size(); i++) {
      if (spans.get(i - 1).end() != spans.get(i).from()) {
        return true;
      }
    }
    return spans.stream().anyMatch(Span::isRestored);
  }

  /** Returns the log start offset of both tiers. */
  public long logStart(long localStart) {
    return localStart > end() ? localStart : Math.min(localStart, spans.getFirst().from());
  }

  /** Returns the spans that belong to the log, but are not on its disks. */
  public List<Span> below(long localStart) {
    return logStart(localStart) == localStart ? List.of() : endAt(localStart).spans;
  }

  public long sizeBytes() {
    return spans.stream().mapToLong(Span::sizeBytes).sum();
  }

  public long maxTimestampMs() {
    return spans.stream().mapToLong(Span::maxTimestampMs).max().orElse(-1);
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

  /** Like {@link #startAt(long)}, given the size of the records that remain. */
  public RemoteRange startAt(long start, long remainingBytes) {
    RemoteRange rest = startAt(start);
    List<Span> kept = new ArrayList<>(rest.spans);
    if (!kept.isEmpty()) {
      Span it = kept.getFirst();
      long bytes = Math.max(0, it.sizeBytes() + remainingBytes - rest.sizeBytes());
      kept.set(0, it.withSize(bytes));
    }
    return next(kept, epochs);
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
      long bytes = last.sizeBytes() + added.sizeBytes();
      long maxMs = Math.max(last.maxTimestampMs(), added.maxTimestampMs());
      all.set(
          all.size() - 1,
          Span.of(added.url(), added.last(), last.from(), added.end(), bytes, maxMs));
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
