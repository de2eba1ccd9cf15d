package io.dure.backup.tier;

import io.dure.backup.cache.RemoteCache;
import io.dure.backup.host.BackupServices;
import io.dure.backup.store.Workers.Lane;
import io.dure.base.PartitionId;
import io.dure.log.segment.TimedOffset;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.runtime.loop.Async;
import io.dure.runtime.partition.api.RemoteLogs;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Implements {@link RemoteLogs} on the backup's objects. */
public final class Tiers implements RemoteLogs {
  private static final int MAX_SEARCHES = 64;
  private static final long SEARCH_TIMEOUT_MS = 30_000;
  private static final int DELETE_ATTEMPTS = 3;

  private final BackupServices services;
  private final Offloader offloader;
  private final RemoteCache cache;

  /** Confined to the home event loop. */
  private int searches;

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
    var search = new TimeSearch(services, id, spans);
    Supplier<TimedOffset> task =
        () -> isLargest ? search.largest(timestampMs) : search.first(timestampMs);
    services
        .home()
        .execute(() -> {
          if (searches >= MAX_SEARCHES) {
            done.accept(Optional.empty());
            return;
          }
          searches++;
          services
              .work(Lane.READ, SEARCH_TIMEOUT_MS, task)
              .always(() -> searches--)
              .onFailure(e -> offloader.problems().onFailure(id, e))
              .run(it -> done.accept(Optional.of(it)), _ -> done.accept(Optional.empty()));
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
