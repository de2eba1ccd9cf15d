package io.dure.mirror.copy;

import io.dure.mirror.core.PartitionCopy;
import io.dure.mirror.source.FetchQuery;
import io.dure.rpc.CopyProgress;
import java.util.List;
import java.util.Optional;

/** The connection between a partition's copier and the source's leader of that partition. */
final class Route {
  private static final long RATE_WINDOW_MS = 2_000;

  final PartitionCopier copier;

  /** The fetcher of the source's leader, and that leader's epoch. */
  Optional<Fetcher> fetcher = Optional.empty();

  int leaderEpoch = -1;

  /** Whether the fetcher's last response confirms what the core knows about the source. */
  boolean confirmed;

  /** Whether the source has rejected the fetch offset, and its offsets must be looked up. */
  boolean outOfRange;

  /** Whether a fetch has failed. It is repeated once the source's metadata has been read. */
  boolean failed;

  /** The condition on the source that prevents copying, if any. */
  Optional<String> problem = Optional.empty();

  Optional<Long> contactMs = Optional.empty();

  private long windowStartMs;
  private long windowStartBytes;
  private long bytesPerSecond;

  Route(PartitionCopier copier, long nowMs) {
    this.copier = copier;
    this.windowStartMs = nowMs;
  }

  /**
   * Returns the parameters of the next fetch, or empty if the partition must not be fetched now.
   */
  Optional<FetchQuery.Position> position() {
    PartitionCopy copy = copier.copy();
    // A leader of an earlier epoch than the copy's last batch would report a false divergence.
    if (!copier.isReady() || outOfRange || failed || leaderEpoch < copy.lastFetchedEpoch()) {
      return Optional.empty();
    }
    return copy.fetchOffset()
        .map(offset ->
            new FetchQuery.Position(
                copier.topic().sourceId(), offset, copy.lastFetchedEpoch(), leaderEpoch));
  }

  /** Moves the partition to another fetcher or epoch. */
  void assign(Optional<Fetcher> next, int nextEpoch) {
    if (!next.equals(fetcher) || nextEpoch != leaderEpoch) {
      catchUpWithFetcher();
      confirmed = false;
      fetcher.ifPresent(it -> it.remove(this));
      fetcher = next;
      leaderEpoch = nextEpoch;
      next.ifPresent(it -> it.add(this));
    }
    fetcher.ifPresent(it -> it.onChange(this));
  }

  void fail(String reason) {
    catchUpWithFetcher();
    confirmed = false;
    failed = true;
    problem = Optional.of(reason);
  }

  /** Takes into account that an incremental response omits a partition that has not changed. */
  void catchUpWithFetcher() {
    if (confirmed && fetcher.isPresent()) {
      contactMs = Optional.of(fetcher.get().respondedMs());
      copier.copy().onUnchanged(fetcher.get().confirmedWallMs());
    }
  }

  void onTick(long nowMs) {
    catchUpWithFetcher();
    if (nowMs - windowStartMs >= RATE_WINDOW_MS) {
      bytesPerSecond = (copier.copiedBytes() - windowStartBytes) * 1000 / (nowMs - windowStartMs);
      windowStartMs = nowMs;
      windowStartBytes = copier.copiedBytes();
    }
    copier.onTick();
  }

  /**
   * Returns the progress.
   *
   * @param silenceMs the time without a response after which the lag is unknown
   */
  CopyProgress progress(long nowMs, long wallMs, long silenceMs) {
    catchUpWithFetcher();
    PartitionCopy copy = copier.copy();
    Optional<Long> contactAgeMs = contactMs.map(it -> nowMs - it);
    boolean responding =
        copier.isCopying()
            && fetcher.isPresent()
            && problem.isEmpty()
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
        copier.problem().or(() -> problem.filter(_ -> copier.isCopying())),
        copier.copiedBytes(),
        bytesPerSecond,
        List.of());
  }

  /** The offsets that the source deleted before copying began are not counted. */
  private static long lag(PartitionCopy copy, long end) {
    long from = Math.max(copy.committed(), copy.state().origin().orElse(0L));
    return copy.committed() >= end ? 0 : Math.max(1, end - from);
  }
}
