package io.dure.server.console;

import io.dure.console.records.LocalRecordReader.Entry;
import io.dure.console.records.LocalRecordReader.Header;
import io.dure.console.records.LocalRecordReader.Visible;
import io.dure.log.format.LogRecord;
import io.dure.log.format.RecordWalk;
import io.dure.rpc.PartitionPage.Range;
import io.dure.runtime.partition.api.Partitions.ReadOutcome.Found;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** Passes the decompressed records of an offset range to a reader, up to a limit. */
final class ShownRecords implements RecordWalk.Reader {
  /**
   * The decompression time limit, in nanoseconds. One compressed MiB can expand to GiBs of repeated
   * data.
   */
  private static final long DECOMPRESSION_LIMIT_NS = 800_000_000;

  private final Range part;
  private final int most;
  private final Found found;
  private final Consumer<Entry> reader;
  private final long startedNs = System.nanoTime();
  private int count;
  private long next;
  private long seenTo;
  private boolean complete = true;

  /**
   * @param most the number of records to pass on, or {@link Integer#MAX_VALUE} for all
   */
  ShownRecords(Range part, int most, Found found, Consumer<Entry> reader) {
    this.part = part;
    this.most = most;
    this.found = found;
    this.reader = reader;
    this.next = part.from();
    this.seenTo = part.to();
  }

  @Override
  public boolean record(LogRecord record) {
    if (record.offset() >= part.to()) {
      return false;
    }
    if (System.nanoTime() - startedNs > DECOMPRESSION_LIMIT_NS) {
      return giveUp();
    }
    if (record.offset() < part.from()) {
      return true;
    }
    if (record.isAbridged()) {
      return unreadable(record.offset(), record.offset() + 1);
    }
    reader.accept(entry(record));
    next = record.offset() + 1;
    count++;
    if (count == most) {
      seenTo = next;
    }
    return count < most;
  }

  /**
   * Stops at the time limit. A caller that reads forward can continue after the last record passed
   * on; for other callers the result is incomplete.
   */
  private boolean giveUp() {
    if (most < Integer.MAX_VALUE && count > 0) {
      seenTo = next;
    } else {
      complete = false;
    }
    return false;
  }

  @Override
  public boolean unreadable(long from, long to) {
    complete = complete && (to <= part.from() || from >= part.to());
    return to < part.to();
  }

  /** Returns the range of offsets that was read completely. */
  Range seen() {
    return new Range(part.from(), seenTo);
  }

  /** Returns whether no record in the range was skipped. */
  boolean isComplete() {
    return complete;
  }

  private Entry entry(LogRecord record) {
    return new Entry(
        record.offset(),
        record.timestampMs(),
        record.key(),
        record.value(),
        record.headers().stream()
            .map(each -> new Header(each.key(), each.value().map(ByteBuffer::wrap)))
            .toList(),
        visible(record));
  }

  private Visible visible(LogRecord record) {
    if (record.offset() >= found.lastStable()) {
      return Visible.WAITING;
    }
    boolean aborted =
        record.transactional()
            && found.aborted().stream()
                .anyMatch(each ->
                    each.producerId() == record.producerId()
                        && each.firstOffset() <= record.offset()
                        && record.offset() <= each.lastOffset());
    return aborted ? Visible.ABORTED : Visible.YES;
  }
}
