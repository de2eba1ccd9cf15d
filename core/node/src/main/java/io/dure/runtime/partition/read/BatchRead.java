package io.dure.runtime.partition.read;

import io.dure.log.segment.AbortedTxn;
import io.dure.log.segment.ConsumerBatches;
import io.dure.log.segment.LogSlice;
import io.dure.runtime.loop.ReadLane;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.partition.api.Partitions.ReadRequest;
import io.dure.runtime.partition.api.RemoteLogs;
import io.dure.runtime.partition.replica.ReplicaHost;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** One read of committed batches from either tier. Used within one task of the event loop. */
final class BatchRead {
  private final ReplicaHost host;
  private final int maxBytes;
  private final Isolation isolation;
  private final long end;
  private List<AbortedTxn> remoteAborted = List.of();
  private long lastOffset;

  BatchRead(ReplicaHost host, int maxBytes, Isolation isolation) {
    this.host = host;
    this.maxBytes = maxBytes;
    this.isolation = isolation;
    this.end = PartitionReads.visibleEnd(host, isolation);
  }

  /** Reads from the batch that contains the offset, whether or not it has records. */
  ReadOutcome.InLog asStored(long offset) {
    return attempt(offset, new ReadLane(), () -> slice(offset));
  }

  /** Reads the batches that {@link ConsumerBatches} selects, which may be in the next tier. */
  ReadOutcome.InLog forConsumer(long offset, ReadLane lane, boolean mayLoad) {
    if (maxBytes == ReadRequest.OFFSETS_ONLY) {
      return found(offset, LogSlice.emptyAt(offset));
    }
    lastOffset = offset;
    return attempt(
        offset,
        lane,
        () ->
            !mayLoad && isCold(offset)
                ? Optional.of(LogSlice.emptyAt(offset))
                : ConsumerBatches.read(offset, end, this::slice));
  }

  private boolean isCold(long offset) {
    return offset >= host.log().startOffset()
        && offset < end
        && host.log().isCold(offset, maxBytes);
  }

  private ReadOutcome.InLog attempt(long offset, ReadLane lane, Supplier<Optional<LogSlice>> read) {
    return host.groupCommitLog()
        .loads()
        .attempt(lane, () -> outcome(offset, read.get()))
        .orElseGet(() -> loading(lastOffset));
  }

  private Optional<LogSlice> slice(long offset) {
    lastOffset = offset;
    if (offset >= host.log().startOffset()) {
      return Optional.of(host.log().read(offset, maxBytes, end));
    }
    Optional<RemoteLogs.Batches> remote = TieredLog.of(host).read(offset, maxBytes);
    remote.ifPresent(it -> remoteAborted = it.aborted());
    return remote.map(RemoteLogs.Batches::slice);
  }

  private ReadOutcome.InLog outcome(long offset, Optional<LogSlice> slice) {
    return slice.isPresent() ? found(offset, slice.get()) : loading(lastOffset);
  }

  private ReadOutcome.Loading loading(long offset) {
    return new ReadOutcome.Loading(
        offset,
        offset < host.log().startOffset(),
        host.partition().highWatermark(),
        TieredLog.of(host).start(),
        host.lastStable());
  }

  private ReadOutcome.Found found(long offset, LogSlice slice) {
    List<AbortedTxn> aborted =
        isolation == Isolation.READ_COMMITTED && slice.sizeBytes() > 0
            ? abortedIn(Math.max(offset, slice.from()), slice.end())
            : List.of();
    return new ReadOutcome.Found(
        slice,
        host.partition().highWatermark(),
        TieredLog.of(host).start(),
        host.lastStable(),
        aborted);
  }

  private List<AbortedTxn> abortedIn(long from, long to) {
    return from >= host.log().startOffset()
        ? host.log().abortedIn(from, to)
        : remoteAborted.stream()
            .filter(it -> it.firstOffset() < to && it.lastOffset() >= from)
            .toList();
  }
}
