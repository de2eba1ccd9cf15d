package io.dure.runtime.partition.read;

import io.dure.log.format.EpochHistory;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.backup.RemoteRange;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.partition.api.Partitions.DeleteOutcome;
import io.dure.runtime.partition.api.Partitions.LocateOutcome;
import io.dure.runtime.partition.api.RemoteLogs;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A replica's log together with its records in a bucket. Used within one task of its event loop.
 *
 * <p>A replica can learn a new local start before its image has the range that covers the records
 * below it. If it reported these offsets as out of range, a consumer would reset its position and
 * skip records. Only a leader whose image has its own election therefore returns that error for a
 * tiered partition. If it knows no remote records, it first confirms its leadership, because a
 * successor may have extended the range.
 */
public record TieredLog(ReplicaHost host, RemoteRange range) {
  public static TieredLog of(ReplicaHost host) {
    return new TieredLog(host, host.services().metadata().image().backup().remoteOf(host.id()));
  }

  public long start() {
    return range.logStart(host.log().startOffset());
  }

  public boolean isRemote(long offset) {
    return offset < host.log().startOffset() && offset >= start();
  }

  public boolean isTiered() {
    return host.services()
        .metadata()
        .image()
        .topic(host.id().topic())
        .filter(TopicImage::isTiered)
        .isPresent();
  }

  /**
   * Returns whether the log start offset may be too high, because a leader has moved the local one
   * after a change of the range that this node has not seen.
   */
  boolean isStartUnsure() {
    return start() > 0 && start() == host.log().startOffset() && isTiered();
  }

  /** Returns whether this node leads, with the metadata from before its election. */
  boolean leadsWithRange() {
    int epoch =
        host.services()
            .metadata()
            .image()
            .partition(host.id())
            .map(PartitionImage::epoch)
            .orElse(-1);
    return host.partition().leads() && epoch >= host.partition().ledEpoch();
  }

  private RemoteLogs remote() {
    return host.services().remoteLogs();
  }

  private List<Span> spans() {
    return range.below(host.log().startOffset());
  }

  Optional<RemoteLogs.Batches> read(long offset, int maxBytes) {
    return remote().read(host.id(), spans(), offset, maxBytes);
  }

  public void watch(long offset, Runnable wake) {
    remote().watch(host.id(), offset, wake);
  }

  /** Returns the epochs of both tiers. */
  EpochHistory history() {
    EpochHistory local = host.log().history();
    List<EpochHistory.Entry> entries = new ArrayList<>();
    if (start() < local.start()) {
      range.epochs().stream()
          .filter(it -> it.start() < local.start())
          .forEach(it -> entries.add(new EpochHistory.Entry(it.epoch(), it.start())));
    }
    if (entries.isEmpty()) {
      return local;
    }
    int last = entries.getLast().epoch();
    local.entries().stream()
        .filter(it -> it.epoch() > last)
        .forEach(it ->
            entries.add(new EpochHistory.Entry(it.epoch(), Math.max(it.start(), local.start()))));
    return new EpochHistory(entries, Math.max(start(), entries.getFirst().start()), local.end());
  }

  /** Returns the offset after the last uploaded record of a tiered log, or -1. */
  long uploadedEnd() {
    long end = isTiered() ? Math.max(range.end(), remote().uploadedEnd(host.id())) : -1;
    return end > start() ? end : -1;
  }

  /** Replaces the local result of a lookup by time if the bucket has a better record. */
  void find(
      long timestampMs, boolean isLargest, LocateOutcome local, Consumer<LocateOutcome> done) {
    List<Span> spans = spans();
    if (spans.stream().allMatch(it -> it.maxTimestampMs() < timestampMs)) {
      done.accept(local);
      return;
    }
    EpochHistory history = history();
    LocateOutcome failed = new LocateOutcome.Rejected(WireError.KAFKA_STORAGE_ERROR);
    remote()
        .find(
            host.id(),
            spans,
            timestampMs,
            isLargest,
            result -> {
              LocateOutcome outcome =
                  result
                      .map(it ->
                          it.offset() < 0
                              ? local
                              : new LocateOutcome.Found(
                                  it.offset(), it.timestampMs(), history.epochAt(it.offset())))
                      .orElse(failed);
              host.services().loop().execute(() -> done.accept(outcome));
            });
  }

  /** Deletes records in both tiers. The local log decides whether the offset is valid. */
  public void delete(long offset, long deadlineMs, Executor caller, Consumer<DeleteOutcome> done) {
    if (!isTiered()) {
      host.start().delete(offset, deadlineMs, caller, done);
      return;
    }
    int epoch = host.partition().ledEpoch();
    long to = offset == -1 ? host.partition().highWatermark() : offset;
    host.start()
        .delete(
            offset,
            deadlineMs,
            host.services().loop(),
            outcome -> {
              if (outcome instanceof DeleteOutcome.Deleted(long low)) {
                remote()
                    .delete(
                        host.id(),
                        epoch,
                        to,
                        isDone -> {
                          RemoteRange now =
                              host.services().metadata().image().backup().remoteOf(host.id());
                          DeleteOutcome both =
                              isDone
                                  ? new DeleteOutcome.Deleted(Math.max(to, now.logStart(low)))
                                  : new DeleteOutcome.Rejected(WireError.REQUEST_TIMED_OUT, -1);
                          Loop.reply(caller, done, both);
                        });
              } else {
                Loop.reply(caller, done, outcome);
              }
            });
  }
}
