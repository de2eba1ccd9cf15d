package io.dure.mirror.core;

import io.dure.metadata.MirroredPartition;
import java.nio.ByteBuffer;

/** The next action of a partition's leader, as decided by {@link PartitionCopy}. */
public sealed interface CopyStep {
  /** Nothing is to be done until the source sends more. */
  record Idle() implements CopyStep {}

  /** Nothing may be done until the whole log is committed. */
  record AwaitCommit() implements CopyStep {}

  /**
   * Appends contiguous batches at the log end offset.
   *
   * @param end the end (exclusive) of the batches
   * @param start the new log start offset, at most {@code end}
   */
  record Append(ByteBuffer batches, long end, long start) implements CopyStep {}

  /** Durably deletes the records before {@code start}, which are committed. */
  record Trim(long start) implements CopyStep {}

  /** Records a new state in the metadata log. No other step may follow until it is decided. */
  record Save(MirroredPartition state) implements CopyStep {}
}
