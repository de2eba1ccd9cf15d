package io.dure.backup.upload;

import io.dure.backup.host.BackupServices;
import io.dure.backup.store.Workers.Lane;
import io.dure.base.DiskException;
import io.dure.base.PartitionId;
import io.dure.log.LogView;
import io.dure.log.segment.BatchCursor;
import io.dure.runtime.loop.Async;
import io.dure.runtime.partition.api.BackupLog;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the records of a pinned view, one segment at a time. Confined to the home event loop.
 *
 * @param view returns the view, or throws if it is no longer pinned
 */
record RecordCount(BackupServices services, PartitionId id, Function<BackupLog, LogView> view) {
  private static final Logger LOG = LoggerFactory.getLogger(RecordCount.class);

  /**
   * Returns the number of records in the batches that begin within these offsets, or empty if one
   * of them is corrupt.
   */
  Async<Optional<Long>> between(long from, long end) {
    return add(0, from, end);
  }

  private Async<Optional<Long>> add(long counted, long from, long end) {
    if (from >= end) {
      return Async.of(Optional.of(counted));
    }
    return services
        .onLog(id, log -> view.apply(log).segmentAt(from))
        .then(segment ->
            services
                .work(Lane.UPLOAD, () -> count(segment, from, end))
                .then(count ->
                    count.isPresent()
                        ? add(counted + count.get(), segment.end(), end)
                        : reportDamage(from)));
  }

  private Async<Optional<Long>> reportDamage(long offset) {
    return services.onLog(
        id,
        log -> {
          log.onDamage(offset);
          return Optional.empty();
        });
  }

  /** Blocks. */
  private Optional<Long> count(LogView.Extent segment, long from, long end) {
    try {
      ByteBuffer base = ByteBuffer.allocate(Long.BYTES);
      segment.file().read(0, base);
      var batches = new BatchCursor(segment.file(), 0, segment.limit(), base.getLong(0));
      long count = 0;
      for (long next = from; next < end && batches.next(); next = batches.endOffset()) {
        if (batches.baseOffset() >= from) {
          batches.verify();
          count += batches.records();
        }
      }
      return Optional.of(count);
    } catch (DiskException e) {
      if (!e.isCorrupt()) {
        throw e;
      }
      LOG.warn("cannot compare {} with its backup: {}", services.nameOf(id), e.getMessage());
      return Optional.empty();
    }
  }
}
