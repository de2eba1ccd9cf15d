package io.dure.mirror.copy;

import io.dure.metadata.MirroredPartition;
import io.dure.mirror.core.PartitionCopy;
import io.dure.mirror.source.FetchQuery;
import io.dure.mirror.source.SourcePartition;
import io.dure.model.MirrorFinding;
import io.dure.rpc.CopyProgress;
import java.util.Optional;
import java.util.stream.Stream;

/** The connection between a partition's copier and the source's leader of that partition. */
final class Route {
  private static final long RATE_WINDOW_MS = 2_000;

  /** The time for which a source may respond without records while it loads remote ones. */
  private static final long LOAD_MS = 30_000;

  /** What is known of the source's leader. */
  private sealed interface State {}

  /** The next response will show the source's state. An earlier problem is reported until then. */
  private record Unconfirmed(Optional<String> problem) implements State {}

  /**
   * Each response of the fetcher confirms what the core knows about the source.
   *
   * @param offset the offset that is being fetched
   * @param since the response since which this offset has been below the high watermark
   */
  private record Confirmed(long offset, long highWatermark, Fetcher.Contact since)
      implements State {}

  /** A fetch has failed. It is repeated once the source's metadata has been read. */
  private record Failed(String reason) implements State {}

  /** The source lacks the fetch offset, and its offsets must be looked up. */
  private record OutOfRange(String reason) implements State {}

  final PartitionCopier copier;

  /** The time without a response after which the lag is unknown. */
  private final long silenceMs;

  /** The fetcher of the source's leader, and that leader's epoch. */
  private Optional<Fetcher> fetcher = Optional.empty();

  private int leaderEpoch = -1;
  private final UnreadableBatch unreadable = new UnreadableBatch();
  private State state = new Unconfirmed(Optional.empty());
  private Optional<Long> contactMs = Optional.empty();
  private long windowStartMs;
  private long windowStartBytes;
  private long bytesPerSecond;

  Route(PartitionCopier copier, long nowMs, long silenceMs) {
    this.silenceMs = silenceMs;
    this.copier = copier;
    this.windowStartMs = nowMs;
  }

  /**
   * Returns the parameters of the next fetch, or empty if the partition must not be fetched now.
   */
  Optional<FetchQuery.Position> position() {
    PartitionCopy copy = copier.copy();
    // A leader of an earlier epoch than the copy's last batch would report a false divergence.
    if (!copier.isReady()
        || state instanceof OutOfRange
        || state instanceof Failed
        || leaderEpoch < copy.lastFetchedEpoch()) {
      return Optional.empty();
    }
    return copy.fetchOffset()
        .map(offset ->
            new FetchQuery.Position(
                copier.topic().sourceId(), offset, copy.lastFetchedEpoch(), leaderEpoch));
  }

  int leaderEpoch() {
    return leaderEpoch;
  }

  boolean isConfirmed() {
    return state instanceof Confirmed;
  }

  /** Returns whether the source's offsets must be looked up before the next fetch. */
  boolean needsLookup() {
    return copier.isReady()
        && (state instanceof OutOfRange
            || (!(state instanceof Failed) && copier.copy().fetchOffset().isEmpty()));
  }

  boolean needsMetadata() {
    return copier.isCopying() && (state instanceof Failed || fetcher.isEmpty() || needsLookup());
  }

  /** Called when the position may have changed. */
  void onChange() {
    fetcher.ifPresent(it -> it.onChange(this));
  }

  /** Moves the partition to another fetcher or epoch, or repeats a fetch that has failed. */
  void assign(Optional<Fetcher> next, int nextEpoch) {
    if (next.isPresent() && state instanceof Failed(String reason)) {
      state = new Unconfirmed(Optional.of(reason));
    }
    if (!next.equals(fetcher) || nextEpoch != leaderEpoch) {
      interrupt();
      fetcher.ifPresent(it -> it.remove(this));
      fetcher = next;
      leaderEpoch = nextEpoch;
      next.ifPresent(it -> it.add(this));
    }
    onChange();
  }

  /** Records the source's high watermark for a fetch at {@code offset}. */
  void confirm(long offset, long highWatermark, Fetcher.Contact response) {
    if (!(state instanceof Confirmed it && it.offset() == offset && offset < it.highWatermark())) {
      state = new Confirmed(offset, highWatermark, response);
    }
  }

  /** Records that the next responses do not cover the partition. */
  void unconfirm() {
    if (isConfirmed()) {
      catchUpWithFetcher();
      state = new Unconfirmed(Optional.empty());
    }
  }

  /** Records that the source may have restarted with another log since its last response. */
  void interrupt() {
    unconfirm();
    unreadable.clear();
    copier.copy().onInterrupted();
  }

  /**
   * Like {@link #interrupt}, for a pause between fetches, which may be the backoff after a storage
   * error.
   */
  void onIdle() {
    unconfirm();
    copier.copy().onInterrupted();
  }

  /** Records that the source cannot read the fetch offset from its disk or its store. */
  void onStorageError(String reason, long nowMs) {
    PartitionCopy copy = copier.copy();
    if (!copy.isComparing()) {
      fail(reason);
      return;
    }
    unconfirm();
    state = new Failed(reason);
    if (unreadable.onFailure(copier.onSource(), copy.end(), nowMs)) {
      copy.onLastBatchUnavailable();
    }
  }

  void fail(String reason) {
    interrupt();
    state = new Failed(reason);
  }

  void onOutOfRange(long offset) {
    unconfirm();
    // An earlier problem may be the reason why the last lookup did not help.
    Optional<String> earlier = state instanceof Unconfirmed it ? it.problem() : Optional.empty();
    state = new OutOfRange(earlier.orElse("The source has no offset %d.".formatted(offset)));
  }

  void onLookedUp() {
    if (state instanceof OutOfRange(String reason)) {
      state = new Unconfirmed(Optional.of(reason));
    }
  }

  /** Takes into account that an incremental response omits a partition that has not changed. */
  private void catchUpWithFetcher() {
    if (isConfirmed()) {
      Fetcher.Contact contact = fetcher.orElseThrow().contact();
      contactMs = Optional.of(contact.receivedMs());
      copier.copy().onUnchanged(contact.sentWallMs());
    }
  }

  /**
   * Returns whether the source persistently sends no batch below its high watermark. It serves the
   * partitions in turn, so a partition with records waits for at most one response of each other.
   */
  private boolean isAtGap() {
    if (!(state instanceof Confirmed it)
        || it.offset() >= it.highWatermark()
        || position().filter(at -> at.offset() == it.offset()).isEmpty()) {
      return false;
    }
    Fetcher.Contact last = fetcher.orElseThrow().contact();
    return last.number() - it.since().number() > fetcher.orElseThrow().size()
        && last.receivedMs() - it.since().receivedMs()
            > (copier.isCompacted() ? silenceMs : LOAD_MS);
  }

  /** Returns the condition on the source that prevents copying, if any. */
  private Optional<String> problem() {
    Optional<String> throttling = fetcher.flatMap(Fetcher::throttling);
    return switch (state) {
      case Failed(String reason) -> Optional.of(reason);
      case OutOfRange(String reason) -> Optional.of(reason);
      case Unconfirmed(Optional<String> problem) -> throttling.or(() -> problem);
      case Confirmed it when throttling.isEmpty() && isAtGap() ->
          Optional.of(
              "The source returns no records for offsets %d to %d. %s Write one record to this partition on the source."
                  .formatted(
                      it.offset(),
                      it.highWatermark() - 1,
                      copier.isCompacted()
                          ? "Compaction by older Kafka releases leaves such a gap at the end of a log."
                          : "If they are in tiered storage, check the source's store. Otherwise, earlier compaction has left a gap."));
      case Confirmed _ -> throttling;
    };
  }

  void onTick(long nowMs) {
    catchUpWithFetcher();
    if (state instanceof Confirmed it) {
      // The source does not report a partition merely because its fetch offset has changed.
      Fetcher.Contact last = fetcher.orElseThrow().contact();
      position().ifPresent(at -> confirm(at.offset(), it.highWatermark(), last));
    }
    // Only compaction removes a batch. A tiered source may still be loading it.
    if (copier.copy().isComparing() && copier.isCompacted() && isAtGap()) {
      copier.update(PartitionCopy::onLastBatchUnavailable);
    }
    if (nowMs - windowStartMs >= RATE_WINDOW_MS) {
      bytesPerSecond = (copier.copiedBytes() - windowStartBytes) * 1000 / (nowMs - windowStartMs);
      windowStartMs = nowMs;
      windowStartBytes = copier.copiedBytes();
    }
    copier.onTick();
  }

  CopyProgress progress(long nowMs, long wallMs) {
    catchUpWithFetcher();
    PartitionCopy copy = copier.copy();
    Optional<Long> contactAgeMs = contactMs.map(it -> nowMs - it);
    Optional<String> problem = problem();
    boolean responding =
        copier.isCopying()
            && fetcher.isPresent()
            && problem.isEmpty()
            && !copy.isComparing()
            && contactAgeMs.filter(it -> it <= silenceMs).isPresent();
    Optional<Long> lag =
        copy.sourceEnd().filter(_ -> responding).map(end -> lag(copy, Math.max(end, copy.end())));
    Optional<Long> behindMs =
        lag.equals(Optional.of(0L)) ? lag : copy.completeAtMs().map(it -> Math.max(1, wallMs - it));
    return new CopyProgress(
        copy.start(),
        copy.committed(),
        copy.sourceEnd(),
        lag,
        behindMs,
        contactAgeMs,
        copier
            .problem()
            .or(() -> problem.or(copier::lastRejection).filter(_ -> copier.isCopying())),
        copier.copiedBytes(),
        bytesPerSecond,
        Stream.concat(
                copy.state().skipped().map(this::finding).stream(),
                copier.formerlyCompactedEnd().map(this::compacted).stream())
            .toList(),
        copy.lastStable());
  }

  private MirrorFinding compacted(long end) {
    SourcePartition partition = copier.onSource();
    String message =
        "The source no longer compacts partition %s, and may have kept records before offset %d that compaction has removed from the copy. Compare them with mirror verify, or copy the topic again with mirror resume --recopy --topics."
            .formatted(partition, end);
    return MirrorFinding.Code.RECORDS_COMPACTED
        .ofPartition(partition.topic(), partition.index(), message)
        .withAmount(end);
  }

  private MirrorFinding finding(MirroredPartition.Skipped skipped) {
    SourcePartition partition = copier.onSource();
    String message =
        "The source deleted %d %s of partition %s before they were copied, most recently %d to %d."
            .formatted(
                skipped.offsets(),
                skipped.offsets() == 1 ? "offset" : "offsets",
                partition,
                skipped.lastFrom(),
                skipped.lastEnd() - 1);
    return MirrorFinding.Code.RECORDS_SKIPPED
        .ofPartition(partition.topic(), partition.index(), message)
        .withAmount(skipped.offsets());
  }

  /** The offsets that the source deleted before copying began are not counted. */
  private static long lag(PartitionCopy copy, long end) {
    long from = Math.max(copy.committed(), copy.state().origin().orElse(0L));
    return copy.committed() >= end ? 0 : Math.max(1, end - from);
  }
}
