package io.dure.backup.restore;

import static io.dure.backup.store.BackupException.retriable;

import io.dure.backup.host.BackupServices;
import io.dure.backup.read.Downloads;
import io.dure.backup.read.Piece;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.ControlBatch;
import io.dure.log.format.EmptyBatch;
import io.dure.log.format.LogRecord;
import io.dure.log.format.TxnMarker;
import io.dure.log.segment.LogSlice;
import io.dure.metadata.PartitionImage;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import io.dure.runtime.partition.api.CopiedLogs;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Appends to a partition that is being restored. It gathers small pieces into one append, and does
 * not wait for one append's commit before the next. The caller runs one step at a time. Confined to
 * the home event loop.
 */
final class RestoredLog {
  /** The offsets of an append must fit into a segment. */
  private static final long APPEND_OFFSETS = 1L << 30;

  private final BackupServices services;
  private final Downloads downloads;
  private final AppendMemory memory;
  private final PartitionImage partition;
  private final Set<Long> undecided;
  private final List<ByteBuffer> gathered = new ArrayList<>();
  private int gatheredBytes;
  private long end;
  private int uncommitted;
  private Optional<String> rejection = Optional.empty();
  private Optional<Runnable> onCommitted = Optional.empty();

  /**
   * @param end the log end offset
   * @param undecided the producers whose next marker becomes an abort marker
   */
  RestoredLog(
      BackupServices services,
      Downloads downloads,
      AppendMemory memory,
      PartitionImage partition,
      long end,
      Set<Long> undecided) {
    this.services = services;
    this.downloads = downloads;
    this.memory = memory;
    this.partition = partition;
    this.end = end;
    this.undecided = new HashSet<>(undecided);
  }

  /** Returns the offset after the batches that have been added. */
  long end() {
    return end;
  }

  /** Adds a piece that begins at {@link #end}. */
  Async<Unit> add(Piece piece) {
    if (piece.sizeBytes() <= memory.gatherBytes()) {
      return gather(
          piece.sizeBytes(),
          downloads.run(() -> piece.slice(piece.from(), Integer.MAX_VALUE).bytes()));
    }
    int maxBytes = memory.appendBytes();
    return flush()
        .then(_ -> downloads.run(() -> piece.slices(piece.from(), maxBytes)))
        .then(slices -> Async.each(slices, 1, this::add));
  }

  private Async<Unit> add(LogSlice slice) {
    return append(slice.sizeBytes(), downloads.run(slice::bytes)).accept(_ -> end = slice.end());
  }

  Async<Unit> add(List<TxnMarker> markers) {
    return Async.each(markers, 1, it -> gather(encode(it, end, services.wallMs())));
  }

  /** Covers offsets without records, so that followers need no other protocol. */
  Async<Unit> fillTo(long offset) {
    if (end >= offset) {
      return Async.DONE;
    }
    return gather(EmptyBatch.of(end, Math.min(offset, end + EmptyBatch.MAX_OFFSETS), -1))
        .then(_ -> end < offset ? commit().then(_ -> fillTo(offset)) : Async.DONE);
  }

  /** Completes when everything that has been added is committed. */
  Async<Unit> commit() {
    Async<Unit> committed =
        (done, _) -> {
          onCommitted = Optional.of(() -> done.accept(Unit.UNIT));
          notifyIfCommitted();
        };
    return flush().then(_ -> committed).accept(_ -> requireNoRejection());
  }

  private static ByteBuffer encode(TxnMarker marker, long offset, long timestampMs) {
    ByteBuffer batch = ControlBatch.of(marker, timestampMs);
    BatchFormat.stamp(batch, 0, offset, -1);
    return batch;
  }

  private Async<Unit> gather(ByteBuffer batch) {
    return gather(batch.remaining(), Async.of(batch));
  }

  private Async<Unit> gather(int bytes, Async<ByteBuffer> batches) {
    return (gatheredBytes + bytes > memory.gatherBytes() ? flush() : Async.DONE)
        .then(_ -> batches)
        .accept(it -> {
          gathered.add(it);
          gatheredBytes += bytes;
          memory.addGathered(bytes);
          end = LogRecord.endOf(it);
        });
  }

  private Async<Unit> flush() {
    if (gathered.isEmpty()) {
      return Async.DONE;
    }
    return append(gatheredBytes, Async.defer(() -> Async.of(join(gathered))))
        .always(() -> {
          gathered.clear();
          memory.addGathered(-gatheredBytes);
          gatheredBytes = 0;
        });
  }

  private static ByteBuffer join(List<ByteBuffer> parts) {
    ByteBuffer all = ByteBuffer.allocate(parts.stream().mapToInt(ByteBuffer::remaining).sum());
    parts.forEach(all::put);
    return all.flip();
  }

  /** Completes when the batches have been passed to the log, which may not have committed them. */
  private Async<Unit> append(int bytes, Async<ByteBuffer> batches) {
    return memory
        .reserve(bytes)
        .accept(_ -> requireNoRejection())
        .then(_ -> batches)
        .onFailure(_ -> memory.release(bytes))
        .accept(it -> {
          uncommitted++;
          Async.all(runsOf(withUndecidedAborted(it)), this::appendRun)
              .andAlways(() -> {
                uncommitted--;
                memory.release(bytes);
                notifyIfCommitted();
              });
        });
  }

  private ByteBuffer withUndecidedAborted(ByteBuffer batches) {
    if (undecided.isEmpty()) {
      return batches;
    }
    List<ByteBuffer> all = new ArrayList<>();
    for (int at = 0; at < batches.limit(); at += (int) BatchFormat.sizeBytes(batches, at)) {
      Optional<TxnMarker> marker =
          BatchFormat.isControl(batches, at) ? ControlBatch.marker(batches, at) : Optional.empty();
      if (marker.isPresent() && undecided.remove(marker.get().producerId())) {
        TxnMarker it = marker.get();
        var abort =
            new TxnMarker(
                it.producerId(), it.producerEpoch(), it.coordinatorEpoch(), false, (short) 0);
        all.add(
            encode(
                abort, BatchFormat.baseOffset(batches, at), BatchFormat.maxTimestamp(batches, at)));
      } else {
        all.add(batches.slice(at, (int) BatchFormat.sizeBytes(batches, at)));
      }
    }
    return join(all);
  }

  private static List<ByteBuffer> runsOf(ByteBuffer batches) {
    List<ByteBuffer> runs = new ArrayList<>();
    int first = 0;
    for (int at = 0; at < batches.limit(); at += (int) BatchFormat.sizeBytes(batches, at)) {
      if (at > first
          && BatchFormat.endOffset(batches, at) - BatchFormat.baseOffset(batches, first)
              > APPEND_OFFSETS) {
        runs.add(batches.slice(first, at - first));
        first = at;
      }
    }
    runs.add(batches.slice(first, batches.limit() - first));
    return runs;
  }

  private Async<Unit> appendRun(ByteBuffer run) {
    CopiedLogs logs = services.partitions().copiedLogs();
    Async<Boolean> appended =
        (done, _) ->
            logs.append(
                partition.id(),
                partition.epoch(),
                run,
                0,
                services.home(),
                it -> it.ifPresent(this::reject),
                done);
    return appended.accept(isCommitted -> {
      if (!isCommitted) {
        reject("the records were not committed");
      }
    });
  }

  /** Keeps the first reason, because all later appends fail for its sake. */
  private void reject(String reason) {
    rejection = rejection.or(() -> Optional.of(reason));
  }

  private void requireNoRejection() {
    if (rejection.isPresent()) {
      throw retriable(
          "Cannot write to %s: %s.".formatted(services.nameOf(partition.id()), rejection.get()));
    }
  }

  private void notifyIfCommitted() {
    if (uncommitted == 0) {
      Optional<Runnable> waiter = onCommitted;
      onCommitted = Optional.empty();
      waiter.ifPresent(Runnable::run);
    }
  }
}
