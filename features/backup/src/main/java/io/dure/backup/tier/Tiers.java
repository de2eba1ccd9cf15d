package io.dure.backup.tier;

import io.dure.backup.cache.RemoteCache;
import io.dure.backup.host.BackupServices;
import io.dure.backup.store.Workers.Lane;
import io.dure.base.PartitionId;
import io.dure.log.segment.TimedOffset;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.runtime.loop.Async;
import io.dure.runtime.partition.api.RemoteLogs;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Implements {@link RemoteLogs} on the backup's objects.
 *
 * <p>DeleteRecords changes the version of the range even if that is empty, because a delayed
 * extension could otherwise bring the records back.
 */
public final class Tiers implements RemoteLogs {
  private static final int MAX_SEARCHES = 64;
  private static final int MAX_WAITERS = 16;
  private static final long SEARCH_TIMEOUT_MS = 30_000;
  private static final int DELETE_ATTEMPTS = 3;

  private record Lookup(PartitionId id, List<Span> spans, long timestampMs, boolean isLargest) {}

  private final BackupServices services;
  private final Offloader offloader;
  private final RemoteCache cache;

  /** The callers that wait for each running search. Confined to the home event loop. */
  private final Map<Lookup, Deque<Consumer<Optional<TimedOffset>>>> searches = new HashMap<>();

  public Tiers(BackupServices services, Offloader offloader) {
    this.services = services;
    this.offloader = offloader;
    this.cache = offloader.cache();
  }

  @Override
  public Optional<Batches> read(PartitionId id, List<Span> spans, long offset, int maxBytes) {
    return cache.read(id, spans, offset, maxBytes);
  }

  @Override
  public void watch(PartitionId id, long offset, Runnable wake) {
    cache.watch(id, offset, wake);
  }

  @Override
  public void find(
      PartitionId id,
      List<Span> spans,
      long timestampMs,
      boolean isLargest,
      Consumer<Optional<TimedOffset>> done) {
    services.home().execute(() -> find(new Lookup(id, spans, timestampMs, isLargest), done));
  }

  /** A client that repeats its request after a timeout joins the search that it has begun. */
  private void find(Lookup lookup, Consumer<Optional<TimedOffset>> done) {
    var waiters = searches.get(lookup);
    if (waiters != null) {
      waiters.add(done);
      if (waiters.size() > MAX_WAITERS) {
        waiters.remove().accept(Optional.empty());
      }
    } else if (searches.size() < MAX_SEARCHES) {
      search(lookup, new ArrayDeque<>(List.of(done)));
    } else {
      done.accept(Optional.empty());
    }
  }

  private void search(Lookup lookup, Deque<Consumer<Optional<TimedOffset>>> waiters) {
    searches.put(lookup, waiters);
    var search = new TimeSearch(services, lookup.id(), lookup.spans());
    long ms = lookup.timestampMs();
    services
        .work(
            Lane.READ,
            SEARCH_TIMEOUT_MS,
            () -> Optional.of(lookup.isLargest() ? search.largest(ms) : search.first(ms)))
        .orElse(Optional.empty(), e -> offloader.problems().onFailure(lookup.id(), e))
        .whenDone(found -> {
          searches.remove(lookup);
          waiters.forEach(it -> it.accept(found));
        });
  }

  @Override
  public void delete(PartitionId id, int leaderEpoch, long offset, Consumer<Boolean> done) {
    services
        .home()
        .execute(() ->
            delete(id, leaderEpoch, offset, DELETE_ATTEMPTS)
                .run(_ -> done.accept(true), _ -> done.accept(false)));
  }

  /** Changes even an empty range, so that a delayed extension cannot bring the records back. */
  private Async<Async.Unit> delete(PartitionId id, int leaderEpoch, long offset, int attempts) {
    return Async.defer(() ->
            services.setRange(
                id,
                leaderEpoch,
                services.image().backup().remoteOf(id).startAt(offset),
                Optional.empty()))
        .recover(e ->
            attempts == 1
                ? Async.failure(e)
                : services.pause(50).then(_ -> delete(id, leaderEpoch, offset, attempts - 1)));
  }

  @Override
  public long uploadedEnd(PartitionId id) {
    return cache.uploadedEnd(id);
  }
}
