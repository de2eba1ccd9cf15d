package io.dure.backup.format;

import io.dure.backup.MemoryBuckets;
import io.dure.backup.SteppedDownloads;
import io.dure.backup.read.Series;
import io.dure.backup.store.Bucket;
import io.dure.base.DiskFile;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.log.LogView;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.EmptyBatch;
import io.dure.log.format.EpochHistory;
import io.dure.log.format.LogFixture;
import io.dure.log.segment.AbortedTxn;
import io.dure.model.Chunk;
import io.dure.model.ChunkSeries;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Writes and reads the chunks of one series. */
public final class Chunks {
  public static final PartitionId PARTITION = new PartitionId(new TopicId(new UUID(3, 4)), 7);
  public static final ChunkSeries SERIES = new ChunkSeries(90, 1);

  public final MemoryBuckets store = new MemoryBuckets();
  public final Bucket bucket = store.open("file:///backup");
  public final SteppedDownloads reads = new SteppedDownloads();
  public final SimDisk disk = new SimDisk(new SimRng(1));

  public Chunks() {
    disk.createDirectory("log");
  }

  public static ByteBuffer batch(long from, long end, int epoch, int valueBytes) {
    ByteBuffer batch = LogFixture.batch((int) (end - from), valueBytes, 1_000 + from);
    BatchFormat.stamp(batch, 0, from, epoch);
    return batch;
  }

  public static ByteBuffer batch(long from, long end, int epoch) {
    return batch(from, end, epoch, 1);
  }

  public static ByteBuffer empty(long from, long end, int epoch) {
    return EmptyBatch.of(from, end, epoch);
  }

  public static long endOf(ByteBuffer batch) {
    return BatchFormat.endOffset(batch, 0);
  }

  public static EpochHistory historyOf(List<ByteBuffer> batches) {
    var history = EpochHistory.emptyAt(BatchFormat.baseOffset(batches.getFirst(), 0));
    for (ByteBuffer batch : batches) {
      history = history.append(BatchFormat.leaderEpoch(batch, 0), endOf(batch));
    }
    return history;
  }

  /** Writes a segment file. */
  public LogView.Extent extent(List<ByteBuffer> batches) {
    DiskFile file = disk.open("log/" + disk.files().size());
    int size = 0;
    for (ByteBuffer batch : batches) {
      file.write(size, batch.duplicate());
      size += batch.remaining();
    }
    return new LogView.Extent(file, 0, size, endOf(batches.getLast()));
  }

  public Chunk upload(ChunkScan scan, EpochHistory history) {
    var state =
        new ChunkFooter.SeriesState(
            history.truncateTo(scan.end()), 0, scan.batchBytes(), Optional.empty());
    return scan.upload(bucket, PARTITION, SERIES, state, scan.end(), List.of(), 0);
  }

  /** Stores the offsets of a log from {@code from} up to {@code end} as one chunk. */
  public Chunk upload(List<ByteBuffer> log, long from, long end) {
    EpochHistory history = historyOf(log).truncateTo(end);
    return upload(new ChunkScan(List.of(extent(log)), from, history, Integer.MAX_VALUE), history);
  }

  /** Like {@link #upload(List, long, long)}, with the state of transactions at that time. */
  public Chunk upload(
      List<ByteBuffer> log, long from, long end, long lastStable, List<AbortedTxn> aborted) {
    EpochHistory history = historyOf(log).truncateTo(end);
    var scan = new ChunkScan(List.of(extent(log)), from, history, Integer.MAX_VALUE);
    var state = new ChunkFooter.SeriesState(history, 0, scan.batchBytes(), Optional.empty());
    return scan.upload(bucket, PARTITION, SERIES, state, lastStable, aborted, 0);
  }

  public Series series(Chunk last) {
    return Series.of(bucket, PARTITION, last, false);
  }

  public String urlOf(Chunk chunk) {
    return bucket.urlOf(Keys.ofChunk(PARTITION, chunk));
  }

  /** Returns the batches from the one that contains the offset. */
  public List<ByteBuffer> read(Chunk last, long from) {
    return read(series(last), from, last.end());
  }

  public List<ByteBuffer> read(Series series, long from, long end) {
    List<ByteBuffer> batches = new ArrayList<>();
    for (ByteBuffer bytes : reads.read(series, from, end)) {
      for (int at = 0; at < bytes.limit(); at += batches.getLast().limit()) {
        batches.add(bytes.slice(at, (int) BatchFormat.sizeBytes(bytes, at)));
      }
    }
    return batches;
  }
}
