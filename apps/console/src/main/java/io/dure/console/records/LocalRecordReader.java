package io.dure.console.records;

import io.dure.base.PartitionId;
import io.dure.memory.MemoryBudget;
import io.dure.rpc.ConsoleRequest.Backlog;
import io.dure.rpc.ConsoleRequest.From;
import io.dure.rpc.PartitionPage.Ends;
import io.dure.rpc.PartitionPage.Range;
import io.dure.rpc.RecordContent;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads records of the partitions that this node leads. Methods block. */
public interface LocalRecordReader {
  /** Returns the budget in which callers reserve what they read and decode. */
  MemoryBudget budget();

  /** Returns the partition's offsets; empty if this node does not lead it. */
  Optional<Ends> ends(PartitionId partition);

  /** Returns the backlog from an offset, or empty if this node is not the leader. */
  Optional<Backlog> backlog(PartitionId partition, long offset);

  /**
   * Returns the offset at which to start, within the log; empty if this node does not lead the
   * partition.
   */
  Optional<Long> first(PartitionId partition, From from);

  /**
   * Passes the committed records at one end of a range to {@code reader}, in offset order and
   * without transaction markers. Reads whole batches, up to about 1 MiB.
   *
   * @param range a non-empty range within the log
   * @param fromEnd whether to read the last records of the range instead of the first
   * @param most the approximate number of offsets to read
   */
  ReadResult readLocal(
      PartitionId partition, Range range, boolean fromEnd, int most, Consumer<Entry> reader);

  /** The result of {@link #readLocal}. */
  sealed interface ReadResult {
    /**
     * @param range the range that was read, which is never empty and is at one end of the requested
     *     range
     * @param bytes the number of stored bytes that were read
     * @param whole false if some records were skipped because their batch took too long to
     *     decompress
     */
    record Success(Range range, int bytes, boolean whole) implements ReadResult {}

    /** This node is not, or not yet, the leader of the partition. */
    record NotLeader() implements ReadResult {}

    /** The disk failed, or the stored data is corrupt. */
    record Damaged() implements ReadResult {}
  }

  /** A record as stored. The buffers remain valid after the read, and must not be modified. */
  record Entry(
      long offset,
      long timestampMs,
      Optional<ByteBuffer> key,
      Optional<ByteBuffer> value,
      List<Header> headers,
      Visible visible) {
    RecordContent content() {
      return new RecordContent(
          key,
          value,
          headers.stream().map(it -> new RecordContent.Header(it.key(), it.value())).toList());
    }
  }

  record Header(String key, Optional<ByteBuffer> value) {}

  /** Whether consumers with {@code isolation.level=read_committed} can read a record. */
  enum Visible {
    YES,
    /** The record's transaction was aborted. */
    ABORTED,
    /** The record is not visible yet because an earlier transaction is still open. */
    WAITING
  }
}
