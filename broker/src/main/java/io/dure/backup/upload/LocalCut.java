package io.dure.backup.upload;

import io.dure.backup.host.Async;
import io.dure.backup.host.BackupServices;
import io.dure.backup.store.BackupException;
import io.dure.base.PartitionId;
import io.dure.broker.coordinator.CoordinatorReply;
import io.dure.broker.request.InternalTopics;
import io.dure.broker.txn.TxnShards;
import io.dure.log.LogView;
import io.dure.model.BackupFloor;
import io.dure.model.PartitionBackup;
import io.dure.rpc.BackupRequest;
import io.dure.runtime.partition.api.BackupLog;
import io.dure.txn.TxnCommand;
import io.dure.txn.TxnResponse;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;

/** One broker's part of a cut; see {@link BackupRequest}. Confined to the home event loop. */
final class LocalCut {
  private static final int CONCURRENT_UPLOADS = 4;

  /** A single failed request must not cost the whole point. */
  private static final int UPLOAD_ATTEMPTS = 4;

  private static final long RETRY_MS = 250;

  private final BackupServices services;
  private final TxnShards transactions;
  private final UUID id;

  /** The partitions whose upload is reserved for this cut. */
  private final Set<PartitionId> reserved;

  private final Map<PartitionId, Pin> pins = new LinkedHashMap<>();
  private final Map<PartitionId, Long> ends = new HashMap<>();
  private final Map<PartitionId, Double> bytesPerOffset = new HashMap<>();
  private final Map<PartitionId, PartitionBackup> complete = new LinkedHashMap<>();
  private List<PartitionId> shards = List.of();
  private boolean isClosed;

  LocalCut(BackupServices services, TxnShards transactions, BackupRequest.Pin request) {
    this.services = services;
    this.transactions = transactions;
    this.id = request.cut();
    this.reserved = new LinkedHashSet<>(request.partitions());
  }

  UUID id() {
    return id;
  }

  boolean reserves(PartitionId partition) {
    return reserved.contains(partition);
  }

  Async<Async.Unit> pin() {
    List<PartitionId> wanted = List.copyOf(reserved);
    return services
        .onLogs(wanted, (_, log) -> Pin.of(log))
        .accept(found -> {
          pins.putAll(found);
          if (isClosed) {
            unpin(found.keySet());
          }
          requireAll(wanted, found);
          shards = wanted.stream().filter(it -> isOf(InternalTopics.TRANSACTIONS, it)).toList();
        });
  }

  private boolean isOf(String topic, PartitionId partition) {
    return services
        .cluster()
        .image()
        .topic(topic)
        .filter(it -> it.id().equals(partition.topic()))
        .isPresent();
  }

  private void requireAll(Collection<PartitionId> wanted, Map<PartitionId, ?> found) {
    for (PartitionId partition : wanted) {
      if (!found.containsKey(partition)) {
        throw services.moved(partition);
      }
    }
  }

  Async<Long> hold() {
    return toShards(
        new TxnCommand.Hold(id), "A transaction has not completed its commit within a second.");
  }

  /** Returns the longest time for which a shard has held commits. */
  private Async<Long> toShards(TxnCommand command, String problem) {
    long[] longestMs = {0};
    return Async.each(
            shards,
            Integer.MAX_VALUE,
            shard -> {
              Async<CoordinatorReply<TxnResponse>> sent =
                  (done, _) -> transactions.submit(shard.index(), command, services.home(), done);
              return sent.accept(reply -> {
                if (!(reply
                    instanceof CoordinatorReply.Answered<TxnResponse>(TxnResponse.Held held))) {
                  throw services.moved(shard);
                }
                if (!held.isIntact()) {
                  throw BackupException.retriable(problem);
                }
                longestMs[0] = Math.max(longestMs[0], held.heldMs());
              });
            })
        .map(_ -> longestMs[0]);
  }

  Async<Async.Unit> readEnds(boolean ofGroups) {
    List<PartitionId> wanted =
        pins.keySet().stream().filter(it -> isOf(InternalTopics.OFFSETS, it) == ofGroups).toList();
    return services
        .onLogs(wanted, (_, log) -> log.highWatermark())
        .accept(found -> {
          requireAll(wanted, found);
          ends.putAll(found);
        });
  }

  /**
   * An epoch that is still the newest after the hold was also the newest during it, so the
   * confirmation need not delay commits.
   */
  Async<BackupRequest.Release.Response> release() {
    return toShards(
            new TxnCommand.Release(id),
            "The brokers have not read their end offsets within a second.")
        .then(holdMs -> {
          requireAll(pins.keySet(), ends);
          Map<PartitionId, Pin> pinned = Map.copyOf(pins);
          Map<PartitionId, Long> read = Map.copyOf(ends);
          return confirm(List.copyOf(pins.keySet()))
              .then(_ ->
                  services.onLogs(
                      pins.keySet(),
                      (it, log) ->
                          measure(
                              log,
                              Objects.requireNonNull(pinned.get(it)),
                              Objects.requireNonNull(read.get(it)))))
              .map(measured -> {
                requireAll(pins.keySet(), measured);
                Map<PartitionId, BackupRequest.Range> ranges = new LinkedHashMap<>();
                measured.forEach((partition, it) -> {
                  ranges.put(partition, it.range());
                  bytesPerOffset.put(partition, it.bytesPerOffset());
                });
                return new BackupRequest.Release.Response(Optional.empty(), holdMs, ranges);
              });
        });
  }

  private record Measured(BackupRequest.Range range, double bytesPerOffset) {}

  private static Measured measure(BackupLog log, Pin pin, long end) {
    long start = pin.view().start();
    int lastEpoch = pin.view().history(pin.epoch(), end).epochAt(end - 1);
    return new Measured(
        new BackupRequest.Range(start, end, lastEpoch),
        (double) log.sizeBytes() / Math.max(1, end - start));
  }

  /** Confirms that these partitions have had no other leader since they were pinned. */
  private Async<Async.Unit> confirm(List<PartitionId> partitions) {
    return Async.each(
        partitions,
        Integer.MAX_VALUE,
        partition -> {
          int epoch = Objects.requireNonNull(pins.get(partition)).epoch();
          Async<Boolean> checked =
              (done, _) -> {
                Consumer<Boolean> reply = it -> services.home().execute(() -> done.accept(it));
                services
                    .partitions()
                    .loopOf(partition)
                    .execute(() ->
                        services
                            .partitions()
                            .backupLog(partition)
                            .filter(log -> log.epoch() == epoch)
                            .ifPresentOrElse(
                                log -> log.checkLeadership(reply), () -> reply.accept(false)));
              };
          return checked.accept(isLeader -> {
            if (!isLeader) {
              throw services.moved(partition);
            }
          });
        });
  }

  /**
   * Uploads the partitions. The final confirmation ensures that every later leader finds their
   * chunks, and does not upload the same offsets from a log that is compacted further.
   */
  Async<Map<PartitionId, PartitionBackup>> upload(
      Map<PartitionId, BackupFloor> floors, Function<PartitionId, PartitionUpload> uploads) {
    requireAll(floors.keySet(), ends);
    unpin(pins.keySet().stream().filter(it -> !floors.containsKey(it)).toList());
    return Async.each(
            floors.entrySet(),
            CONCURRENT_UPLOADS,
            it -> upload(it.getKey(), it.getValue(), uploads.apply(it.getKey()), UPLOAD_ATTEMPTS))
        .then(_ -> confirm(List.copyOf(floors.keySet())))
        .map(_ -> complete);
  }

  private Async<Async.Unit> upload(
      PartitionId partition, BackupFloor floor, PartitionUpload upload, int attempts) {
    Pin pin = Objects.requireNonNull(pins.get(partition));
    long end = Objects.requireNonNull(ends.get(partition));
    Async<Async.Unit> attempt =
        upload
            .uploadPinned(pin, end, floor)
            .accept(last -> {
              complete.put(
                  partition, new PartitionBackup(pin.view().start(), end, Optional.of(last)));
              unpin(List.of(partition));
            });
    return (done, failed) ->
        attempt.run(
            done,
            e -> {
              if (attempts == 1 || e.isPermanent() || isClosed) {
                failed.accept(e);
              } else {
                services
                    .pause(RETRY_MS)
                    .then(_ -> upload(partition, floor, upload, attempts - 1))
                    .run(done, failed);
              }
            });
  }

  int pendingPartitions() {
    return reserved.size();
  }

  long pendingBytes(Function<PartitionId, PartitionUpload> uploads) {
    double bytes = 0;
    for (PartitionId partition : reserved) {
      long from =
          Math.max(
              Objects.requireNonNull(pins.get(partition)).view().start(),
              uploads.apply(partition).uploadedEnd());
      bytes +=
          Math.max(0, ends.getOrDefault(partition, 0L) - from)
              * bytesPerOffset.getOrDefault(partition, 0.0);
    }
    return (long) bytes;
  }

  /** Gives up the files of deleted records if the disk needs their space. */
  void onTick() {
    Map<PartitionId, Pin> pinned = Map.copyOf(pins);
    services
        .onLogs(
            reserved.stream().filter(pinned::containsKey).toList(),
            (partition, log) -> {
              LogView view = Objects.requireNonNull(pinned.get(partition)).view();
              if (log.isNearlyFull() && view.keepsFiles()) {
                view.unpin();
              }
              return Async.Unit.UNIT;
            })
        .run(_ -> {}, _ -> {});
  }

  private void unpin(Collection<PartitionId> partitions) {
    for (PartitionId partition : partitions) {
      reserved.remove(partition);
      Optional.ofNullable(pins.get(partition))
          .ifPresent(pin -> services.partitions().loopOf(partition).execute(pin.view()::unpin));
    }
  }

  /** Ends the hold and the pins, and thereby the uploads. */
  void close() {
    isClosed = true;
    toShards(new TxnCommand.Release(id), "").run(_ -> {}, _ -> {});
    unpin(List.copyOf(reserved));
  }
}
