package io.dure.share.host;

import io.dure.log.format.LogRecord;
import io.dure.log.format.RecordWalk;
import io.dure.runtime.partition.api.LeaderLog;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.ReadOutcome.Loading;
import io.dure.share.core.DeliveryTime;
import io.dure.share.core.SharePartition;
import io.dure.share.core.ShareSettings;
import io.dure.share.core.Window;
import io.dure.share.host.BatchIterator.Batch;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * One step of the scan that tells a share-partition which offsets hold records. A batch is decoded
 * only for its keys, for its delivery times, or if compaction has removed some of its records.
 */
final class LogScanner implements RecordWalk.Reader {
  /** A step ends at the next batch boundary after this many records, to yield the event loop. */
  private static final int STEP_RECORDS = 4_096;

  private static final int STEP_BYTES = 2 << 20;

  /** A step ends within a batch after this many records, since a header can claim any number. */
  static final int MAX_RECORDS = 32_768;

  private final SharePartition core;
  private final Window window;
  private final Isolation isolation;
  private final boolean readsKeys;
  private final boolean readsTimes;
  private int records;
  private long decodedBytes;

  /** Whether the step has ended within a batch, whose rest must not be skipped. */
  private boolean isCut;

  LogScanner(SharePartition core) {
    this.core = core;
    this.window = core.window();
    this.isolation = isolationOf(core);
    this.readsKeys = core.settings().keyOrder();
    this.readsTimes = core.readsTimes();
  }

  static Isolation isolationOf(SharePartition core) {
    return isolationOf(core.settings());
  }

  static Isolation isolationOf(ShareSettings settings) {
    return settings.readCommitted() ? Isolation.READ_COMMITTED : Isolation.READ_UNCOMMITTED;
  }

  /**
   * Scans batches while {@code isNeeded}, up to the limits of a step or the end of the log. Returns
   * the records for which the scan must wait.
   */
  Optional<Loading> run(LeaderLog log, BooleanSupplier isNeeded) {
    var batches = new BatchIterator(log, isolation);
    while (!isCut
        && records < STEP_RECORDS
        && decodedBytes < STEP_BYTES
        && isNeeded.getAsBoolean()
        && window.scanOffset() < log.visibleEnd(isolation)) {
      long from = window.scanOffset();
      Optional<Boolean> fits = core.scanKnownRecord();
      if (fits.isPresent()) {
        records++;
        isCut = !fits.get();
        continue;
      }
      switch (batches.at(from)) {
        case Batch batch -> scan(batch, from);
        case BatchIterator.End _ -> isCut = true;
        case BatchIterator.Waiting(Loading loading) -> {
          return Optional.of(loading);
        }
      }
    }
    return Optional.empty();
  }

  private void scan(Batch batch, long from) {
    long first = batch.slice().from();
    long end = batch.slice().end();
    records++;
    window.onNoRecords(first, true);
    if (batch.isAborted() || batch.records() == 0) {
      window.onNoRecords(end, !batch.isAborted());
      return;
    }
    if (batch.isMarker()) {
      isCut = !window.onMarker(first);
    } else if (readsKeys || readsTimes || batch.records() != end - first) {
      decodedBytes += batch.slice().sizeBytes();
      RecordWalk.walkBounded(batch.read(), from, this);
    } else {
      addAll(first, end);
    }
    if (!isCut) {
      window.onNoRecords(end, true);
    }
  }

  @Override
  public boolean record(LogRecord record) {
    decodedBytes += record.contentBytes();
    if (record.offset() >= window.scanOffset()) {
      add(
          record.offset(),
          readsKeys ? record.key() : Optional.empty(),
          readsTimes ? deliveryTimeMs(record) : 0);
    }
    return !isCut;
  }

  /** Records that the broker cannot decode are delivered without a key and without a delay. */
  @Override
  public boolean unreadable(long from, long to) {
    decodedBytes += STEP_BYTES; // the attempt may have been expensive
    addAll(from, to);
    return false;
  }

  private void addAll(long from, long to) {
    long offset = Math.max(from, window.scanOffset());
    while (offset < to && !isCut) {
      add(offset, Optional.empty(), 0);
      offset = window.scanOffset();
    }
  }

  /** Reports a record, or ends the step before it. */
  private void add(long offset, Optional<ByteBuffer> key, long dueMs) {
    isCut = records++ >= MAX_RECORDS || !window.onRecord(offset, key, dueMs);
  }

  static long deliveryTimeMs(LogRecord record) {
    for (LogRecord.Header header : record.headers().reversed()) {
      if (header.key().equals(DeliveryTime.HEADER)) {
        return header.value().map(value -> DeliveryTime.parse(value).orElse(0)).orElse(0L);
      }
    }
    return 0;
  }
}
