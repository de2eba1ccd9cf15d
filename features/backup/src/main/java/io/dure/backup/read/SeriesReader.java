package io.dure.backup.read;

import io.dure.backup.format.ChunkFooter;
import io.dure.backup.store.BackupException;
import io.dure.base.Check;
import io.dure.base.StepException;
import io.dure.runtime.loop.Async;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Delivers consecutive offsets of a series in verified pieces, and keeps many requests in flight to
 * do so. It lists a page of keys once, downloads a small chunk whole, and a large one in ranges.
 * Confined to the home event loop.
 *
 * <p>The pieces and the distance by which it reads ahead grow with each piece, so a client that
 * reads one record causes few requests.
 *
 * <p>The reader selects the fewest chunks that cover the offsets, and downloads them in pieces of
 * up to 8 MiB, with up to 16 requests in flight. Each piece is verified in a temporary file, and
 * then sent like a part of a segment.
 */
public final class SeriesReader {
  private static final int MIN_PIECE_BYTES = 256 << 10;
  private static final int FIRST_PIECE_BYTES = 1 << 20;
  private static final int MAX_PIECE_BYTES = 8 << 20;
  private static final int PIECES_AHEAD = 6;
  private static final int MAX_LOADS = 16;

  /** The listed chunks that all readers keep in memory, and the least that each may keep. */
  private static final int MAX_LISTED = 16_000;

  private static final int MIN_LISTED = 16;

  /** One request for a piece. */
  private static final class Load {
    final StoredChunk stored;
    final long end;
    final int bytes;
    Optional<Downloads.Download> download = Optional.empty();
    Optional<Piece> piece = Optional.empty();
    Optional<StepException> failure = Optional.empty();

    Load(StoredChunk stored, long end, int bytes) {
      this.stored = stored;
      this.end = end;
      this.bytes = bytes;
    }
  }

  private record Waiter(Consumer<Optional<Piece>> done, Consumer<StepException> failed) {}

  private final Downloads downloads;
  private final Series series;
  private final long end;
  private final Map<StoredChunk, String> rejected = new LinkedHashMap<>();
  private final Deque<StoredChunk> chain = new ArrayDeque<>();
  private final Deque<Load> loads = new ArrayDeque<>();

  /** The footer of the first chunk of the chain, if that is downloaded in ranges. */
  private Optional<ChunkFooter> footer = Optional.empty();

  /** Why nothing after the loads can be requested. */
  private Optional<StepException> failure = Optional.empty();

  private Optional<Waiter> waiter = Optional.empty();
  private long delivered;
  private long requested;
  private int pieceLimit = FIRST_PIECE_BYTES;

  /** Distinguishes the tasks that began before the last restart. */
  private int attempt;

  private boolean isPlanning;
  private boolean isClosed;

  SeriesReader(Downloads downloads, Series series, long from, long end) {
    this.downloads = downloads;
    this.series = series;
    this.end = end;
    this.delivered = from;
    this.requested = from;
  }

  /**
   * Returns the next piece, which the caller must close, or empty at the end. Fails with a {@link
   * GapException} only when all offsets before the gap have been delivered. After any failure,
   * another call tries again.
   */
  public Async<Optional<Piece>> next() {
    return (done, failed) -> {
      Check.that(waiter.isEmpty() && !isClosed, "a reader is closed, or already has a caller");
      waiter = Optional.of(new Waiter(done, failed));
      advance();
    };
  }

  /** Discards what has been read ahead. No step of {@link #next} may be running. */
  public void close() {
    if (!isClosed) {
      isClosed = true;
      restart();
      downloads.onReaderClosed();
    }
  }

  private void advance() {
    Optional<Waiter> caller = waiter;
    Optional<Async<Optional<Piece>>> result = caller.flatMap(_ -> takeResult());
    waiter = caller.filter(_ -> result.isEmpty());
    // The caller goes first, because it may close the reader or need the space itself.
    result.ifPresent(it -> it.run(caller.orElseThrow().done(), caller.orElseThrow().failed()));
    request();
  }

  private Optional<Async<Optional<Piece>>> takeResult() {
    if (delivered >= end) {
      return Optional.of(Async.of(Optional.empty()));
    }
    Load first = loads.peekFirst();
    if (first != null && first.piece.isPresent()) {
      loads.removeFirst();
      delivered = first.piece.get().end();
      pieceLimit = Math.min(MAX_PIECE_BYTES, 2 * pieceLimit);
      if (delivered < first.end) {
        restart(); // the next request finds the reason
      }
      return Optional.of(Async.of(first.piece));
    }
    Optional<StepException> failed = first == null ? failure : first.failure;
    if (failed.isEmpty()) {
      return Optional.empty();
    }
    Optional<StoredChunk> chunk =
        Optional.ofNullable(first == null ? chain.peekFirst() : first.stored);
    restart();
    if (BackupException.of(failed.get()).isDamage()
        && !(failed.get() instanceof GapException)
        && chunk.isPresent()) {
      // Another location may have it, or expiry has replaced it with a merged chunk.
      rejected.put(chunk.get(), failed.get().text());
      return Optional.empty();
    }
    rejected.clear();
    return Optional.of(Async.failure(failed.get()));
  }

  private void restart() {
    attempt++;
    List<Load> canceled = List.copyOf(loads);
    loads.clear();
    chain.clear();
    footer = Optional.empty();
    failure = Optional.empty();
    isPlanning = false;
    requested = delivered;
    canceled.reversed().forEach(it -> it.download.ifPresent(Downloads.Download::release));
  }

  /** Begins as many requests as the budget allows. */
  private void request() {
    while (!isClosed && !isPlanning && failure.isEmpty() && requested < end) {
      int pieceBytes =
          Math.clamp(downloads.shareBytes() / PIECES_AHEAD, MIN_PIECE_BYTES, pieceLimit);
      StoredChunk next = chain.peekFirst();
      if (next == null) {
        list();
      } else if (footer.isEmpty() && next.chunk().sizeBytes() > pieceBytes) {
        plan(() -> series.footer(next), it -> footer = Optional.of(it));
      } else if (!load(next, pieceBytes)) {
        return;
      }
    }
  }

  private void list() {
    long offset = requested;
    Map<StoredChunk, String> failed = new LinkedHashMap<>(rejected);
    int kept = Math.max(MIN_LISTED, MAX_LISTED / downloads.readers());
    plan(
        () -> series.chain(offset, failed, Series.Use.DOWNLOAD).stream().limit(kept).toList(),
        chain::addAll);
  }

  private <T> void plan(Supplier<T> task, Consumer<T> done) {
    isPlanning = true;
    run(
        task,
        it -> {
          isPlanning = false;
          done.accept(it);
        },
        e -> {
          isPlanning = false;
          failure = Optional.of(e);
        });
  }

  private <T> void run(Supplier<T> task, Consumer<T> done, Consumer<StepException> failed) {
    int begun = attempt;
    Consumer<Runnable> complete =
        effect -> {
          if (attempt == begun) {
            effect.run();
            advance();
          }
        };
    downloads
        .run(task)
        .run(
            it -> complete.accept(() -> done.accept(it)),
            e -> complete.accept(() -> failed.accept(e)));
  }

  /** Requests the next piece of a chunk, and returns whether the budget has allowed that. */
  private boolean load(StoredChunk stored, int pieceBytes) {
    Optional<ChunkFooter.Range> range = footer.map(it -> it.range(requested, end, pieceBytes));
    var load =
        new Load(
            stored,
            Math.min(end, range.map(ChunkFooter.Range::end).orElse(stored.chunk().end())),
            range.map(ChunkFooter.Range::sizeBytes).orElse((int) stored.chunk().sizeBytes()));
    if (!(loads.isEmpty() && waiter.isPresent()) && !mayReadAhead(load.bytes, pieceBytes)) {
      return false;
    }
    var piece =
        new PieceRequest(
            series, stored, footer, requested, load.end, chain.stream().limit(MIN_LISTED).toList());
    requested = load.end;
    if (requested >= stored.chunk().end()) {
      chain.removeFirst();
      footer = Optional.empty();
    }
    loads.add(load);
    load.download =
        Optional.of(
            downloads.reserve(
                load.bytes,
                granted ->
                    run(
                        () -> piece.fetch(granted),
                        it -> load.piece = Optional.of(it),
                        e -> load.failure = Optional.of(e))));
    return true;
  }

  private boolean mayReadAhead(int bytes, int pieceBytes) {
    long aheadBytes = bytes + loads.stream().mapToLong(it -> it.bytes).sum();
    int pieces = pieceLimit == FIRST_PIECE_BYTES ? 1 : PIECES_AHEAD;
    return loads.size() < MAX_LOADS
        && aheadBytes <= Math.min((long) pieces * pieceBytes, downloads.shareBytes())
        && downloads.hasRoomAhead(bytes);
  }
}
