package io.dure.backup.sweep;

import io.dure.backup.core.Gap;
import io.dure.backup.core.MergeRules;
import io.dure.backup.core.SweepRules;
import io.dure.backup.format.Keys;
import io.dure.backup.host.BackupServices;
import io.dure.backup.read.Downloads;
import io.dure.backup.read.GapException;
import io.dure.backup.read.Gaps;
import io.dure.backup.read.Rewrite;
import io.dure.backup.read.Series;
import io.dure.backup.read.SeriesCursor;
import io.dure.backup.store.Bucket;
import io.dure.base.PartitionId;
import io.dure.model.Chunk;
import io.dure.runtime.loop.Async;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Merges small chunks, removes deleted records from the first chunk of a series, and deletes the
 * chunks that this has replaced. Confined to the home event loop.
 *
 * <p>No chunk of a partition with a loan is replaced, because the borrower has its own named chunk.
 * A rewrite that has found a gap is repeated after the same wait, so that deleted records do not
 * stay in a chunk that was repaired later.
 */
final class Rewrites {
  /** A partition whose start moves often passes a chunk without a rewrite. */
  private static final int TRIMS_PER_RETENTION = 10;

  /**
   * A chunk with deleted records.
   *
   * @param triedFrom the first needed offset at the last rewrite, which may be in the first batch
   */
  private record Waiting(long sinceMs, long triedFrom) {}

  private final BackupServices services;
  private final Downloads downloads;
  private final Function<Gap, Async<?>> onGap;
  private final RewriteBudget budget;
  private final Map<Keys.ChunkKey, Waiting> straddlers = new HashMap<>();
  private final Set<Keys.ChunkKey> seenInSweep = new HashSet<>();

  Rewrites(BackupServices services, Downloads downloads, Function<Gap, Async<?>> onGap) {
    this.services = services;
    this.downloads = downloads;
    this.onGap = onGap;
    this.budget = new RewriteBudget(services::nowMs);
  }

  RewriteBudget budget() {
    return budget;
  }

  /** Forgets the chunks that a complete sweep has not found to have deleted records. */
  void endSweep() {
    straddlers.keySet().retainAll(seenInSweep);
    seenInSweep.clear();
  }

  Async<?> merge(PartitionId id, MergeRules.Run run) {
    return ifAccepted(
        id, run.last(), run.named(), () -> store(id, run.from(), run.last(), MergeRules.MAX_BYTES));
  }

  /**
   * Notes that a chunk has deleted records. Once it has had them for some time, returns the step
   * that stores it without them.
   */
  Optional<Async<?>> trim(PartitionId id, SweepRules.Straddler straddler) {
    Chunk chunk = straddler.chunk();
    var key = new Keys.ChunkKey(id, chunk);
    seenInSweep.add(key);
    Waiting waiting = straddlers.computeIfAbsent(key, _ -> new Waiting(services.nowMs(), -1));
    if (services.nowMs() - waiting.sinceMs() < services.retentionMs() / TRIMS_PER_RETENTION
        || waiting.triedFrom() == straddler.from()) {
      return Optional.empty();
    }
    return Optional.of(
        store(id, straddler.from(), chunk, chunk.sizeBytes())
            .accept(isWhole ->
                straddlers.put(
                    key,
                    isWhole
                        ? new Waiting(waiting.sinceMs(), straddler.from())
                        : new Waiting(services.nowMs(), -1))));
  }

  /** Deletes the replaced chunks if their replacement is intact, and otherwise stores it again. */
  Async<?> replace(PartitionId id, SweepRules.Replacement replacement, Deletions deletions) {
    Chunk chunk = replacement.chunk();

    return ifAccepted(
        id,
        chunk,
        replacement.named(),
        () ->
            Gaps.unreadable(
                    downloads,
                    Series.only(services.own(), id, chunk),
                    replacement.from(),
                    chunk.end())
                .then(gaps ->
                    gaps.isEmpty()
                        ? deleteReplaced(id, replacement, deletions)
                        : store(id, replacement.from(), chunk, chunk.sizeBytes())));
  }

  /**
   * Keeps the chunks that know the outcomes of more transactions than their replacement. After a
   * copy to another location, no later chunk may have those outcomes. If such a chunk has all the
   * needed offsets, it is the source of a better replacement.
   */
  private Async<Boolean> deleteReplaced(
      PartitionId id, SweepRules.Replacement replacement, Deletions deletions) {
    return downloads
        .run(() -> withFurtherOutcomes(id, replacement))
        .then(kept -> {
          List<String> keys =
              replacement.replaced().stream()
                  .filter(it -> !kept.contains(it))
                  .map(it -> Keys.ofChunk(id, it))
                  .toList();
          Optional<Chunk> source =
              kept.stream()
                  .filter(it ->
                      it.from() <= replacement.from() && it.end() == replacement.chunk().end())
                  .findFirst();
          return source
              .map(it -> store(id, replacement.from(), it, it.sizeBytes()))
              .orElse(Async.of(true))
              .then(_ -> deletions.all(keys));
        });
  }

  /** Blocks. */
  private List<Chunk> withFurtherOutcomes(PartitionId id, SweepRules.Replacement replacement) {
    long known = lastStableOf(id, replacement.chunk());
    return replacement.replaced().stream()
        .filter(it -> it.end() > known && lastStableOf(id, it) > known)
        .toList();
  }

  private long lastStableOf(PartitionId id, Chunk chunk) {
    try {
      return new SeriesCursor(Series.only(services.own(), id, chunk))
          .open(chunk.from())
          .footer()
          .lastStable();
    } catch (GapException _) {
      return 0; // a damaged chunk provides no outcome
    }
  }

  /** A deposed leader may have stored a chunk of another history in the series. */
  private Async<Boolean> ifAccepted(
      PartitionId id, Chunk chunk, Chunk named, Supplier<Async<Boolean>> step) {
    Series series = Series.of(services.own(), id, named, false);
    return downloads.run(() -> series.accepts(chunk)).then(it -> it ? step.get() : Async.of(false));
  }

  /**
   * Reads no chunk that ends later, in which compaction may have removed further records. Returns
   * false if it has found a gap.
   */
  private Async<Boolean> store(PartitionId id, long from, Chunk last, long maxBytes) {
    Bucket bucket = services.own();
    Series series = Series.of(bucket, id, last, false);
    return Rewrite.run(downloads, series, from, last.end(), maxBytes, bucket, id, services.wallMs())
        .map(Rewrite.Result::gap)
        .recover(
            e -> e instanceof GapException it ? Async.of(Optional.of(it.gap())) : Async.failure(e))
        .then(gap -> gap.map(it -> onGap.apply(it).map(_ -> false)).orElse(Async.of(true)));
  }
}
