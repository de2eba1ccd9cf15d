package io.dure.backup.restore;

import static io.dure.backup.store.BackupException.retriable;

import io.dure.backup.format.ChunkReader;
import io.dure.backup.format.Keys;
import io.dure.backup.host.BackupServices;
import io.dure.backup.store.BackupException;
import io.dure.backup.store.Workers.Lane;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.ControlBatch;
import io.dure.log.format.EmptyBatch;
import io.dure.log.format.LogRecord;
import io.dure.log.format.TxnMarker;
import io.dure.metadata.PartitionImage;
import io.dure.model.CopySeal;
import io.dure.model.PartitionBackup;
import io.dure.model.PartitionBackup.Part;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import io.dure.runtime.partition.api.CopiedLogs;
import io.dure.runtime.partition.api.CopiedLogs.Tail;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.DeleteOutcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Fills one partition from a restore point, in one leader epoch. It continues wherever the log
 * ends, so it stores no progress. Confined to the home event loop.
 */
final class PartitionRestore {
  /** One append becomes one message to the followers, and its offsets must fit into a segment. */
  private static final int APPEND_BYTES = 1 << 20;

  private static final long APPEND_OFFSETS = 1L << 30;
  private static final int MARKERS_PER_APPEND = 1_000;
  private static final long COMMIT_POLL_MS = 20;

  private final BackupServices services;
  private final CopiedLogs logs;
  private final PartitionId id;
  private final int epoch;
  private final PartitionId sourceId;
  private final List<Part> parts;
  private final PartitionBackup source;
  private long end;

  PartitionRestore(
      BackupServices services, PartitionImage partition, TopicId sourceTopic, List<Part> parts) {
    this.services = services;
    this.logs = services.partitions().copiedLogs();
    this.id = partition.id();
    this.epoch = partition.epoch();
    this.sourceId = new PartitionId(sourceTopic, id.index());
    this.parts = parts;
    this.source =
        new PartitionBackup(
            parts.getFirst().offsets().start(), parts.getLast().offsets().end(), Optional.empty());
  }

  long copiedOffsets() {
    return Math.clamp(end, source.start(), source.end()) - source.start();
  }

  /** Completes when all records are committed, no transaction is open, and the start is durable. */
  Async<Unit> run() {
    Async<Optional<Tail>> described = (done, _) -> logs.describe(id, epoch, services.home(), done);
    return described.then(found -> {
      Tail tail = found.orElseThrow(() -> services.moved(id));
      end = tail.end();
      if (end < source.end()) {
        return copy().then(_ -> run());
      }
      if (!tail.open().isEmpty()) {
        return append(abortMarkers(tail.open())).then(_ -> run());
      }
      return tail.committed() < end ? services.pause(COMMIT_POLL_MS).then(_ -> run()) : trim();
    });
  }

  private Async<Unit> copy() {
    Part part = parts.stream().filter(it -> end < it.offsets().end()).findFirst().orElseThrow();
    PartitionBackup offsets = part.offsets();
    if (offsets.last().isEmpty()) {
      return fillTo(offsets.end());
    }
    long from = Math.max(end, offsets.start());
    int maxBytes = services.readBytes();
    Supplier<ChunkReader> reader =
        () -> ChunkReader.open(services.reader(part.url()), sourceId, offsets.last().get());
    Async<ChunkReader.Batches> first =
        services.work(Lane.READ, () -> reader.get().read(from, maxBytes).upTo(offsets.end()));
    return services.withMemory(
        2, first.then(it -> fillTo(it.from()).then(_ -> copyFrom(it, offsets.end()))));
  }

  /** Reads the next batches while these are committed. */
  private Async<Unit> copyFrom(ChunkReader.Batches batches, long limit) {
    if (batches.from() != end) {
      throw BackupException.damaged(
          batches.reader().bucket().urlOf(Keys.ofChunk(sourceId, batches.reader().chunk())),
          "no batch starts at offset " + end);
    }
    List<ChunkReader.Batches> next = new ArrayList<>(1);
    int maxBytes = services.readBytes();
    Async<Unit> read =
        batches.end() >= limit
            ? Async.DONE
            : services
                .work(Lane.READ, () -> batches.reader().read(batches.end(), maxBytes).upTo(limit))
                .accept(next::add);
    return Async.each(List.of(read, append(batches.bytes())), 2, step -> step)
        .then(_ -> next.isEmpty() ? Async.DONE : copyFrom(next.getFirst(), limit));
  }

  /** Covers the offsets before the first record, so that followers need no other protocol. */
  private Async<Unit> fillTo(long offset) {
    return end >= offset
        ? Async.DONE
        : append(EmptyBatch.of(end, Math.min(offset, end + EmptyBatch.MAX_OFFSETS), -1))
            .then(_ -> fillTo(offset));
  }

  private ByteBuffer abortMarkers(List<CopySeal.OpenTransaction> open) {
    List<ByteBuffer> markers = new ArrayList<>();
    for (var it : open.subList(0, Math.min(MARKERS_PER_APPEND, open.size()))) {
      var abort = new TxnMarker(it.producerId(), it.producerEpoch(), 0, false, (short) 0);
      markers.add(ControlBatch.of(abort, services.wallMs()));
      BatchFormat.stamp(markers.getLast(), 0, end + markers.size() - 1, -1);
    }
    ByteBuffer all = ByteBuffer.allocate(markers.stream().mapToInt(ByteBuffer::remaining).sum());
    markers.forEach(all::put);
    return all.flip();
  }

  /** Appends batches that start at position 0 and at the log's end, and waits for their commit. */
  private Async<Unit> append(ByteBuffer batches) {
    List<ByteBuffer> runs = new ArrayList<>();
    int first = 0;
    for (int at = 0; at < batches.limit(); at += (int) BatchFormat.sizeBytes(batches, at)) {
      if (at > first
          && (at - first + BatchFormat.sizeBytes(batches, at) > APPEND_BYTES
              || BatchFormat.endOffset(batches, at) - BatchFormat.baseOffset(batches, first)
                  > APPEND_OFFSETS)) {
        runs.add(batches.slice(first, at - first));
        first = at;
      }
    }
    runs.add(batches.slice(first, batches.limit() - first));
    long appendedEnd = LogRecord.endOf(batches);
    return Async.all(runs, this::appendRun).accept(_ -> end = appendedEnd);
  }

  private Async<Unit> appendRun(ByteBuffer run) {
    List<String> reasons = new ArrayList<>(List.of("the records were not committed"));
    Async<Boolean> appended =
        (done, _) ->
            logs.append(id, epoch, run, 0, services.home(), it -> it.ifPresent(reasons::add), done);
    return appended.accept(isCommitted -> {
      if (!isCommitted) {
        throw retriable("Cannot write to " + services.nameOf(id) + ": " + reasons.getLast() + ".");
      }
    });
  }

  private Async<Unit> trim() {
    if (source.start() == 0) {
      return Async.DONE;
    }
    long deadlineMs = services.nowMs() + BackupServices.PEER_TIMEOUT_MS;
    Partitions partitions = services.partitions();
    Async<DeleteOutcome> deleted =
        (done, _) ->
            partitions.deleteRecords(id, source.start(), deadlineMs, services.home(), done);
    return deleted.accept(outcome -> {
      if (outcome instanceof DeleteOutcome.Rejected) {
        throw services.moved(id);
      }
    });
  }
}
