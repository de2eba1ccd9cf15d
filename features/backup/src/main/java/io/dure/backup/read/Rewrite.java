package io.dure.backup.read;

import io.dure.backup.core.Gap;
import io.dure.backup.format.ChunkFooter.SeriesState;
import io.dure.backup.format.ChunkScan;
import io.dure.backup.store.BackupException;
import io.dure.backup.store.Bucket;
import io.dure.base.DiskFile;
import io.dure.base.PartitionId;
import io.dure.log.LogView;
import io.dure.log.format.EpochHistory;
import io.dure.log.segment.AbortedTxn;
import io.dure.log.segment.LogSlice;
import io.dure.model.Chunk;
import io.dure.runtime.loop.Async;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Stores offsets of a series again as one chunk, with the same batches. This merges small chunks,
 * removes deleted records from the start of one, and copies chunks to another location. Confined to
 * the home event loop.
 */
public final class Rewrite {
  private static final int BUFFER_BYTES = 128 << 10;

  /**
   * @param gap ends the chunk before the requested offset
   */
  public record Result(Chunk chunk, Optional<Gap> gap) {}

  private final Downloads downloads;
  private final Series source;
  private final long wallMs;
  private final Set<AbortedTxn> aborted = new LinkedHashSet<>();
  private Optional<Gap> gap = Optional.empty();
  private long from;
  private long end;
  private long lastStable;
  private int sizeBytes;

  private Rewrite(Downloads downloads, Series source, long wallMs) {
    this.wallMs = wallMs;
    this.downloads = downloads;
    this.source = source.unchanged();
  }

  /**
   * Stores the offsets from the batch that contains {@code from} up to {@code end}, in the series
   * of the source's named chunk. Fails with a {@link GapException} if the first cannot be read.
   *
   * @param maxBytes the size at which the chunk ends early
   */
  public static Async<Result> run(
      Downloads downloads,
      Series source,
      long from,
      long end,
      long maxBytes,
      Bucket target,
      PartitionId partition,
      long wallMs) {
    return downloads.withFile(
        maxBytes,
        file ->
            new Rewrite(downloads, source, wallMs)
                .run(file, from, end, maxBytes, target, partition));
  }

  private Async<Result> run(
      ScratchFiles.File file,
      long first,
      long limit,
      long maxBytes,
      Bucket target,
      PartitionId partition) {
    return downloads
        .forEachWhile(
            source, first, limit, piece -> append(piece, file).map(_ -> sizeBytes < maxBytes))
        .recover(e -> {
          if (sizeBytes == 0 || !(e instanceof GapException found)) {
            return Async.failure(e);
          }
          gap = Optional.of(found.gap());
          return Async.DONE;
        })
        .then(_ -> downloads.run(() -> store(file, target, partition)))
        .map(chunk -> new Result(chunk, gap));
  }

  private Async<?> append(Piece piece, DiskFile file) {
    int position = sizeBytes;
    from = position == 0 ? piece.from() : from;
    end = piece.end();
    sizeBytes += piece.sizeBytes();
    aborted.addAll(piece.aborted());
    lastStable = Math.max(lastStable, piece.lastStable());
    return downloads.run(() -> copy(piece.slice(piece.from(), Integer.MAX_VALUE), file, position));
  }

  private static Async.Unit copy(LogSlice batches, DiskFile target, int position) {
    ByteBuffer buffer = ByteBuffer.allocate(Math.min(BUFFER_BYTES, batches.sizeBytes()));
    for (int done = 0; done < batches.sizeBytes(); done += buffer.limit()) {
      buffer.clear().limit(Math.min(buffer.capacity(), batches.sizeBytes() - done));
      batches.file().read(batches.position() + done, buffer);
      target.write((long) position + done, buffer.rewind());
    }
    return Async.Unit.UNIT;
  }

  /** Verifies the batches again, because the chunk may become their only copy. Blocks. */
  private Chunk store(DiskFile file, Bucket target, PartitionId partition) {
    SeriesState last = stateAt(end - 1);
    EpochHistory history = last.history().truncateTo(end);
    // A footer lacks the epochs of deleted records, with which the first batch may begin.
    while (history.start() > from) {
      history = join(stateAt(history.start() - 1).history(), history);
    }
    var extent = new LogView.Extent(file, 0, sizeBytes, end);
    return new ChunkScan(List.of(extent), from, history, Integer.MAX_VALUE)
        .upload(
            target,
            partition,
            source.last().series(),
            new SeriesState(history, last.purgedEnd(), last.bytes(), last.records()),
            lastStable,
            List.copyOf(aborted),
            wallMs);
  }

  private SeriesState stateAt(long offset) {
    return new SeriesCursor(source).open(offset).footer().series();
  }

  private static EpochHistory join(EpochHistory earlier, EpochHistory later) {
    long start = later.start();
    int epoch = earlier.epochAt(start - 1);
    if (epoch < 0 || epoch > later.epochAt(start)) {
      throw BackupException.retriable(
          "The leader epoch of offset %d is no longer known.".formatted(start - 1));
    }
    return earlier.truncateTo(start).extendedBy(later);
  }
}
