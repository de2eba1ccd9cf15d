package io.dure.backup.cache;

import io.dure.backup.host.BackupServices;
import io.dure.backup.host.Failures;
import io.dure.backup.read.Downloads;
import io.dure.backup.read.Piece;
import io.dure.backup.read.Series;
import io.dure.backup.read.SeriesReader;
import io.dure.backup.store.BackupException;
import io.dure.base.DiskException;
import io.dure.base.PartitionId;
import io.dure.base.RateLimit;
import io.dure.base.StepException;
import io.dure.config.BackupKeys;
import io.dure.memory.Budget;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.runtime.loop.Async;
import io.dure.runtime.partition.api.RemoteLogs;
import io.dure.runtime.partition.api.RemoteLogs.Batches;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The pieces of chunks that consumers are reading, and the readers that supply them. Thread-safe:
 * any event loop takes slices from the pieces, and the home event loop runs the readers.
 */
public final class RemoteCache {
  private static final long TICK_MS = 100;

  /** A slice is sent soon after it has been handed out, unless the socket is full. */
  private static final long CONSUMED_MS = 200;

  /**
   * While space is short, an idle piece is kept this long. A failed read is not repeated sooner.
   */
  private static final long KEPT_MS = 1_000;

  private static final long IDLE_MS = 10_000;

  /** A consumer does not read its socket while it processes records. */
  private static final long UNSENT_MS = 300_000;

  private static final long UNSENT_IF_SHORT_MS = 5_000;
  private static final long RETRY_MS = 20;
  private static final int MAX_WAITERS = 100;

  /** An estimate of the heap that a reader uses for a footer and its listed chunks. */
  private static final int FEED_BYTES = 32 << 10;

  private static final int MIN_FEEDS = 32;
  private static final int MAX_FEEDS = 2_000;

  /** Receives the outcomes of downloads, on the home event loop. */
  public interface Listener {
    /** The offsets from {@code from} (inclusive) to {@code end} (exclusive) have been verified. */
    void onRead(PartitionId id, long from, long end);

    void onFailure(PartitionId id, StepException e);
  }

  /** Supplies the pieces of one span, or of the gap before it, from an offset on. */
  private static final class Feed {
    final PartitionId id;
    final Span span;
    final List<Runnable> waiters = new ArrayList<>();
    long next;
    long usedMs;
    boolean isLoading;
    boolean hasFailed;
    Optional<String> unreportedFailure = Optional.empty();

    /** Confined to the home event loop. */
    Optional<SeriesReader> reader = Optional.empty();

    Feed(PartitionId id, Span span, long next) {
      this.id = id;
      this.span = span;
      this.next = next;
    }
  }

  private final BackupServices services;
  private final Downloads downloads;
  private final Listener listener;
  private final RateLimit rate = new RateLimit(Long.MAX_VALUE);
  private final Failures failures = new Failures("read tiered records", 0);
  private final Map<PartitionId, List<CachedPiece>> pieces = new LinkedHashMap<>();
  private final List<Feed> feeds = new ArrayList<>();
  private Map<PartitionId, Long> uploadedEnds = Map.of();
  private boolean hasRoomAhead = true;
  private boolean isTicking;

  public RemoteCache(BackupServices services, Downloads downloads, Listener listener) {
    this.services = services;
    this.downloads = downloads;
    this.listener = listener;
  }

  public synchronized void setUploadedEnds(Map<PartitionId, Long> ends) {
    uploadedEnds = ends;
  }

  public synchronized long uploadedEnd(PartitionId id) {
    return uploadedEnds.getOrDefault(id, -1L);
  }

  /** See {@link RemoteLogs#read}. The headers are read outside the lock. */
  public Optional<Batches> read(PartitionId id, List<Span> spans, long offset, int maxBytes) {
    return pieceAt(id, spans, offset)
        .map(it -> new Batches(it.slice(offset, maxBytes), it.piece().aborted()));
  }

  private synchronized Optional<CachedPiece> pieceAt(
      PartitionId id, List<Span> spans, long offset) {
    Span span = spanAt(spans, offset).orElseThrow();
    Optional<CachedPiece> found = cached(id, span, offset);
    if (found.isEmpty()) {
      Optional<Feed> feed = load(id, span, offset);
      Optional<String> failure = feed.flatMap(it -> it.unreportedFailure);
      if (failure.isPresent()) {
        feed.get().unreportedFailure = Optional.empty();
        throw new DiskException(failure.get());
      }
      return found;
    }
    found.get().touch();
    long next = found.get().piece().end();
    spanAt(spans, next)
        .filter(it -> hasRoomAhead && cached(id, it, next).isEmpty())
        .ifPresent(it -> load(id, it, next));
    return found;
  }

  /** Returns the span that contains the offset, or that follows its gap. */
  private static Optional<Span> spanAt(List<Span> spans, long offset) {
    return spans.stream().filter(it -> offset < it.end()).findFirst();
  }

  private Optional<CachedPiece> cached(PartitionId id, Span span, long offset) {
    return pieces.getOrDefault(id, List.of()).stream()
        .filter(it -> it.has(span.last().series(), offset))
        .findFirst();
  }

  private Optional<Feed> feedAt(PartitionId id, long offset) {
    return feeds.stream().filter(it -> it.next == offset && it.id.equals(id)).findFirst();
  }

  /** Has the piece at this offset loaded, unless the limits forbid that now. */
  private Optional<Feed> load(PartitionId id, Span span, long offset) {
    long nowMs = services.nowMs();
    Optional<Feed> known = feedAt(id, offset);
    if (known.filter(it -> it.isLoading).isPresent()) {
      return known;
    } else if (known.filter(it -> it.hasFailed).isPresent()) {
      if (nowMs - known.get().usedMs < KEPT_MS || known.get().unreportedFailure.isPresent()) {
        return known;
      }
      remove(known.get());
      known = Optional.empty();
    }
    Optional<Feed> feed = known.or(() -> add(new Feed(id, span, offset)));
    rate.setRate(services.dynamic(BackupKeys.FETCH_RATE));
    feed.ifPresent(it -> {
      it.usedMs = nowMs;
      it.isLoading = rate.delayMs(nowMs) == 0;
      if (it.isLoading) {
        services.home().execute(() -> pull(it, offset));
      }
    });
    return feed;
  }

  private Optional<Feed> add(Feed feed) {
    long budgetBytes = services.memory().of(Budget.BACKUP).limitBytes();
    if (feeds.size() >= Math.clamp(budgetBytes / 2 / FEED_BYTES, MIN_FEEDS, MAX_FEEDS)) {
      Optional<Feed> oldest =
          feeds.stream().filter(it -> !it.isLoading).min(Comparator.comparingLong(it -> it.usedMs));
      if (oldest.isEmpty()) {
        return Optional.empty();
      }
      remove(oldest.get());
    }
    feeds.add(feed);
    if (!isTicking) {
      isTicking = true;
      services.home().execute(this::tick);
    }
    return Optional.of(feed);
  }

  private void remove(Feed feed) {
    feeds.remove(feed);
    services.home().execute(() -> feed.reader.ifPresent(SeriesReader::close));
  }

  /** Runs on the home event loop. */
  private void pull(Feed feed, long offset) {
    Span span = feed.span;
    Async<Piece> next;
    if (offset < span.from()) {
      next = downloads.emptyPiece(offset, span.from());
    } else {
      if (feed.reader.isEmpty()) {
        Series series = Series.of(services::reader, services.ownUrl(), feed.id, span);
        feed.reader = Optional.of(downloads.open(series, offset, span.end()));
      }
      next = feed.reader.get().next().map(Optional::orElseThrow);
    }
    next.run(it -> onLoaded(feed, it), e -> onFailed(feed, e));
  }

  private void onLoaded(Feed feed, Piece piece) {
    failures.clear();
    listener.onRead(feed.id, piece.from(), piece.end());
    List<Runnable> woken;
    synchronized (this) {
      pieces
          .computeIfAbsent(feed.id, _ -> new ArrayList<>())
          .add(new CachedPiece(piece, feed.span.last().series(), services::nowMs));
      rate.take(piece.sizeBytes(), services.nowMs());
      feed.next = piece.end();
      woken = complete(feed);
      if (feed.next >= feed.span.end()) {
        remove(feed);
      }
    }
    woken.forEach(Runnable::run);
  }

  private void onFailed(Feed feed, StepException e) {
    feed.reader.ifPresent(SeriesReader::close);
    listener.onFailure(feed.id, e);
    failures.add(BackupException.of(e).in(services.nameOf(feed.id)), services.wallMs());
    List<Runnable> woken;
    synchronized (this) {
      feed.hasFailed = true;
      feed.unreportedFailure = Optional.of(e.text());
      woken = complete(feed);
    }
    woken.forEach(Runnable::run);
  }

  private List<Runnable> complete(Feed feed) {
    feed.isLoading = false;
    feed.usedMs = services.nowMs();
    hasRoomAhead = downloads.hasRoomAhead(0);
    List<Runnable> woken = List.copyOf(feed.waiters);
    feed.waiters.clear();
    return woken;
  }

  /** Closing a piece can complete other reads, so that happens outside the lock. */
  private void tick() {
    evict().forEach(CachedPiece::close);
    synchronized (this) {
      hasRoomAhead = downloads.hasRoomAhead(0);
      isTicking = !feeds.isEmpty() || !pieces.isEmpty();
      if (isTicking) {
        services.home().schedule(TICK_MS, this::tick);
      }
    }
  }

  private synchronized List<CachedPiece> evict() {
    boolean isShort = downloads.isExhausted();
    boolean isFilling = !downloads.hasRoomAhead(downloads.limitBytes() / 4);
    long nowMs = services.nowMs();
    feeds.stream()
        .filter(it -> !it.isLoading && nowMs - it.usedMs >= (isShort ? KEPT_MS : IDLE_MS))
        .toList()
        .forEach(this::remove);
    List<CachedPiece> evicted = new ArrayList<>();
    for (List<CachedPiece> each : pieces.values()) {
      each.removeIf(it -> it.idleMs() >= keptMs(it, isShort, isFilling) && evicted.add(it));
    }
    pieces.values().removeIf(List::isEmpty);
    return evicted;
  }

  private static long keptMs(CachedPiece piece, boolean isShort, boolean isFilling) {
    if (piece.isBeingSent()) {
      return isShort ? UNSENT_IF_SHORT_MS : UNSENT_MS;
    } else if (piece.isConsumed() && isFilling) {
      return CONSUMED_MS;
    }
    return isShort ? KEPT_MS : IDLE_MS;
  }

  /** See {@link RemoteLogs#watch}. */
  public synchronized void watch(PartitionId id, long offset, Runnable wake) {
    Optional<Feed> feed = feedAt(id, offset);
    boolean isLoaded =
        pieces.getOrDefault(id, List.of()).stream()
            .anyMatch(it -> it.piece().from() <= offset && offset < it.piece().end());
    if (isLoaded || feed.flatMap(it -> it.unreportedFailure).isPresent()) {
      services.home().execute(wake);
    } else if (feed.filter(it -> it.isLoading && it.waiters.size() < MAX_WAITERS).isPresent()) {
      feed.get().waiters.add(wake);
    } else {
      services.home().execute(() -> services.home().schedule(RETRY_MS, wake));
    }
  }
}
