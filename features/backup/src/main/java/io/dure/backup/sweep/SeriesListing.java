package io.dure.backup.sweep;

import io.dure.backup.format.Keys;
import io.dure.backup.store.BucketReader;
import io.dure.base.PartitionId;
import io.dure.base.StepException;
import io.dure.model.Chunk;
import io.dure.model.ChunkSeries;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Lists the chunks of a backup by series, with bounded memory. Confined to the home event loop. */
final class SeriesListing {
  /** A longer series is delivered in several parts. */
  private static final int MAX_CHUNKS = 10_000;

  /** The series whose steps run at the same time. */
  private static final int CONCURRENT_STEPS = 8;

  /**
   * Chunks of one series.
   *
   * @param complete those that have the size in their keys
   * @param from the end of the previous part, or 0
   * @param end the end of the last chunk if another part may follow, otherwise the largest offset
   */
  record Part(
      PartitionId partition,
      ChunkSeries series,
      List<Chunk> chunks,
      List<Chunk> complete,
      long from,
      long end) {}

  private final Function<String, Async<List<BucketReader.Entry>>> pages;
  private final Function<Part, Async<?>> step;
  private Optional<Part> open = Optional.empty();

  private SeriesListing(
      Function<String, Async<List<BucketReader.Entry>>> pages, Function<Part, Async<?>> step) {
    this.pages = pages;
    this.step = step;
  }

  /**
   * Runs a step for each part.
   *
   * @param pages lists the page after a key
   */
  static Async<Unit> forEach(
      Function<String, Async<List<BucketReader.Entry>>> pages, Function<Part, Async<?>> step) {
    return (done, failed) -> new SeriesListing(pages, step).listAfter("", done, failed);
  }

  private void listAfter(String after, Consumer<Unit> done, Consumer<StepException> failed) {
    Async.defer(() -> pages.apply(after))
        .then(page -> Async.each(closedBy(page), CONCURRENT_STEPS, step).map(_ -> page))
        .run(
            page -> {
              if (page.size() < BucketReader.PAGE) {
                done.accept(Unit.UNIT);
              } else {
                listAfter(page.getLast().key(), done, failed);
              }
            },
            failed);
  }

  private List<Part> closedBy(List<BucketReader.Entry> page) {
    List<Part> closed = new ArrayList<>();
    for (BucketReader.Entry entry : page) {
      Keys.chunk(entry.key()).ifPresent(key -> add(key, key.isComplete(entry), closed));
    }
    if (page.size() < BucketReader.PAGE) {
      open.ifPresent(closed::add);
    }
    return closed;
  }

  private void add(Keys.ChunkKey key, boolean isComplete, List<Part> closed) {
    Chunk chunk = key.chunk();
    Optional<Part> same =
        open.filter(
            it -> it.partition().equals(key.partition()) && it.series().equals(chunk.series()));
    if (same.isEmpty()) {
      open.ifPresent(closed::add);
      open = Optional.of(partFrom(key, 0));
    } else if (same.get().chunks().size() >= MAX_CHUNKS) {
      Part it = same.get();
      long end = it.chunks().getLast().end();
      closed.add(new Part(it.partition(), it.series(), it.chunks(), it.complete(), it.from(), end));
      open = Optional.of(partFrom(key, end));
    }
    open.orElseThrow().chunks().add(chunk);
    if (isComplete) {
      open.orElseThrow().complete().add(chunk);
    }
  }

  private static Part partFrom(Keys.ChunkKey key, long from) {
    return new Part(
        key.partition(),
        key.chunk().series(),
        new ArrayList<>(),
        new ArrayList<>(),
        from,
        Long.MAX_VALUE);
  }
}
