package io.dure.log.segment;

import io.dure.log.format.LogRecord;
import io.dure.log.format.RecordWalk;
import java.util.Optional;
import java.util.function.LongFunction;

/**
 * Selects the batches that a consumer receives. Compaction, mirrors, restores and repairs write
 * batches without records in sequences that some clients of Kafka do not survive, so every read
 * from either tier follows one rule: <em>it starts at a batch with records, and ends before the
 * second of two empty batches</em>. KafkaJS does not advance past a response without records, and
 * kafka-go panics at two empty batches in a row.
 *
 * <p>If no record follows, the result is the last batch, with which a consumer reaches the end.
 *
 * <p>After a response with only empty batches, kafka-go returns to offset 1, and kafka-python 2.0
 * throws an exception. kafka-go also does not advance after a single compressed batch whose
 * remaining records precede the requested offset. A response that ends before the available records
 * counts as the partition's size limit toward {@code fetch.min.bytes}, because waiting cannot
 * enlarge it.
 *
 * <p>The last empty batch is returned when the fetch times out, because the Java consumer and
 * librdkafka need it. It is withheld from requests below version 11 without a fetch session, which
 * kafka-go and kafka-python 2.0 send.
 */
public final class ConsumerBatches {
  private ConsumerBatches() {}

  /**
   * Returns the batches for a consumer at {@code offset}, or empty if the last call of {@code log}
   * has.
   *
   * @param end the offset up to which the consumer may read (exclusive)
   * @param log returns complete batches below {@code end}, from the one that contains an offset, or
   *     empty while they are being loaded
   */
  public static Optional<LogSlice> read(
      long offset, long end, LongFunction<Optional<LogSlice>> log) {
    Optional<LogSlice> read = log.apply(offset);
    while (read.isPresent() && read.get().sizeBytes() > 0) {
      LogSlice slice = read.get();
      Optional<LogSlice> selected = select(slice);
      if (selected.isPresent() && (slice.end() >= end || !endsBefore(slice, offset))) {
        return selected;
      }
      read = log.apply(slice.end());
      if (read.isPresent() && read.get().sizeBytes() == 0) {
        return Optional.of(lastBatch(slice));
      }
    }
    return read;
  }

  /** Applies the rule to one slice. Returns empty if all of its batches are empty. */
  private static Optional<LogSlice> select(LogSlice slice) {
    if (!slice.mayHaveEmptyBatches()) {
      return Optional.of(slice);
    }
    BatchCursor cursor = slice.cursor();
    do {
      if (!cursor.next()) {
        return Optional.empty();
      }
    } while (cursor.records() == 0);
    LogSlice rest = slice.startingAt(cursor);
    boolean followsEmpty = false;
    while (cursor.next()) {
      boolean isEmpty = cursor.records() == 0;
      if (isEmpty && followsEmpty) {
        return Optional.of(rest.endingBefore(cursor));
      }
      followsEmpty = isEmpty;
    }
    return Optional.of(rest);
  }

  /**
   * Returns whether the slice is a single batch from which compaction has removed all records at
   * and after {@code offset}. If such a batch is compressed, kafka-go requests it indefinitely.
   */
  private static boolean endsBefore(LogSlice slice, long offset) {
    if (offset <= slice.from()) {
      return false;
    }
    BatchCursor batch = slice.cursor().seek(offset);
    if (batch.nextPosition() - batch.position() < slice.sizeBytes()
        || batch.records() > offset - slice.from()) {
      return false;
    }
    var search = new RecordSearch(offset);
    RecordWalk.walkBounded(slice.bytes(), offset, search);
    return !search.isFound;
  }

  private static LogSlice lastBatch(LogSlice slice) {
    return slice.startingAt(slice.cursor().seek(slice.end() - 1));
  }

  /** Looks for a record at or after an offset. A record that cannot be decoded counts as one. */
  private static final class RecordSearch implements RecordWalk.Reader {
    private final long offset;
    private boolean isFound;

    RecordSearch(long offset) {
      this.offset = offset;
    }

    @Override
    public boolean record(LogRecord record) {
      isFound = record.offset() >= offset;
      return !isFound;
    }

    @Override
    public boolean unreadable(long from, long to) {
      isFound = true;
      return false;
    }
  }
}
