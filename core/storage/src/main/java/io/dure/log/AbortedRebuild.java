package io.dure.log;

import io.dure.base.DiskException;
import io.dure.log.producer.ProducerTable;
import io.dure.log.segment.AbortedIndex;
import io.dure.log.segment.BatchCursor;
import io.dure.log.segment.Segment;

/**
 * Rebuilds a segment's index of aborted transactions from its batches, if the file is damaged or
 * did not survive a power loss.
 */
final class AbortedRebuild extends ReplayLoad {
  private final Segment segment;
  private final long end;
  private final int sizeBytes;
  private final AbortedIndex rebuilt;
  private ProducerTable producers = new ProducerTable();

  AbortedRebuild(LogState log, int index) {
    super(log, index, AbortedRebuild.class);
    this.segment = log.segments.get(index);
    this.end = log.endOf(index);
    this.sizeBytes = segment.sizeBytes();
    this.rebuilt = AbortedIndex.staged(log.files, segment.base());
  }

  @Override
  public boolean step() {
    try {
      producers = replay.until(segment.base(), end, rebuilt::add);
    } catch (DiskException e) {
      rebuilt.file().discard();
      throw e;
    }
    return true;
  }

  @Override
  public void complete() {
    if (!isCurrent()) {
      rebuilt.file().discard();
      return;
    }
    BatchCursor appended = segment.cursorAt(sizeBytes, end);
    while (appended.next()) {
      producers.apply(appended.header(), appended.headerAt()).ifPresent(rebuilt::add);
    }
    segment.replaceAborted(rebuilt);
  }
}
