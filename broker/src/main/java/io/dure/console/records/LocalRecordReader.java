package io.dure.console.records;

import io.dure.base.PartitionId;
import io.dure.rpc.ConsoleRequest.Backlog;
import io.dure.rpc.ConsoleRequest.From;
import io.dure.rpc.PartitionPage.Ends;
import io.dure.rpc.PartitionPage.Stretch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads records of the partitions that this node leads. Methods block. */
public interface LocalRecordReader {
  /** Returns the partition's offsets; empty if this node does not lead it. */
  Optional<Ends> ends(PartitionId partition);

  /** Returns what remains to be read from an offset on; empty if this node is not the leader. */
  Optional<Backlog> backlog(PartitionId partition, long offset);

  /**
   * Returns the offset at which to start, within the log; empty if this node does not lead the
   * partition.
   */
  Optional<Long> first(PartitionId partition, From from);

  /**
   * Passes the committed records at one end of a range to {@code reader}, in offset order and
   * without transaction markers. Reads whole batches, about 1 MiB at most.
   *
   * @param stretch not empty, and within the log
   * @param fromEnd whether to read the last records of the range instead of the first
   * @param most about how many offsets to read
   */
  Look look(
      PartitionId partition, Stretch stretch, boolean fromEnd, int most, Consumer<Entry> reader);

  /** The result of {@link #look}. */
  sealed interface Look {
    /**
     * @param stretch the range that was read: never empty, and at one end of the requested one
     * @param bytes how much was read for it, as stored
     * @param whole false if some records were skipped because their batch took too long to
     *     decompress
     */
    record Seen(Stretch stretch, int bytes, boolean whole) implements Look {}

    /** This node does not lead the partition, or not yet. */
    record NotLed() implements Look {}

    /** The disk failed, or the stored data are damaged. */
    record Damaged() implements Look {}
  }

  /** A record as stored. The buffers are views and must not be modified. */
  record Entry(
      long offset,
      long timestampMs,
      Optional<ByteBuffer> key,
      Optional<ByteBuffer> value,
      List<Header> headers,
      Visible visible) {}

  record Header(String key, Optional<ByteBuffer> value) {}

  /** Whether consumers with {@code isolation.level=read_committed} can read a record. */
  enum Visible {
    YES,
    /** Its transaction was aborted. */
    ABORTED,
    /** Not yet: an earlier transaction is still open. */
    WAITING
  }
}
