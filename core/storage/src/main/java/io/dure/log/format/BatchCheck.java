package io.dure.log.format;

import java.nio.ByteBuffer;

/**
 * Verifies that a stored batch is unchanged since it was written. The checksum covers neither the
 * offset nor the epoch, so these are compared with the batch's position in the log. Each method
 * returns a description of the problem with the batch at {@code at}, or an empty string if the
 * batch is valid.
 */
public final class BatchCheck {
  private BatchCheck() {}

  /**
   * Checks the entire batch. A batch that is not completely in the buffer is reported as
   * incomplete.
   *
   * @param room the maximum size of the batch in bytes
   * @param offset the expected base offset
   */
  public static String flaw(ByteBuffer b, int at, long room, long offset, EpochHistory history) {
    if (b.limit() - at < BatchFormat.HEADER_BYTES) {
      return "incomplete batch";
    }
    String header = headerFlaw(b, at, room, offset);
    if (!header.isEmpty()) {
      return header;
    }
    int size = (int) BatchFormat.sizeBytes(b, at);
    if (b.limit() - at < size) {
      return "incomplete batch";
    }
    if (!BatchFormat.crcMatches(b, at, size)) {
      return "the checksum of the batch at offset " + offset + " does not match";
    }
    return epochFlaw(b, at, history);
  }

  /**
   * Checks the header's format and base offset. The parameters are the same as for {@link #flaw}.
   */
  public static String headerFlaw(ByteBuffer b, int at, long room, long offset) {
    String shape = BatchFormat.flaw(b, at, room);
    long base = BatchFormat.baseOffset(b, at);
    return shape.isEmpty() && base != offset
        ? "base offset is " + base + " but " + offset + " was expected"
        : shape;
  }

  /**
   * Checks that a padded batch is below the start of the log. A repair writes it over damaged
   * records that were deleted, and a later recovery can lose the start offset that hides it.
   */
  public static String paddingFlaw(ByteBuffer b, int at, long logStart) {
    return EmptyBatch.isPadded(b, at) && BatchFormat.endOffset(b, at) > logStart
        ? "the records at offset "
            + BatchFormat.baseOffset(b, at)
            + " were overwritten after they had been damaged and deleted"
        : "";
  }

  /** Checks the leader epoch, unless the batch is outside the epoch history. */
  public static String epochFlaw(ByteBuffer b, int at, EpochHistory history) {
    int epoch = BatchFormat.leaderEpoch(b, at);
    int known = history.epochAt(BatchFormat.endOffset(b, at) - 1);
    return known >= 0 && epoch != known
        ? "leader epoch is " + epoch + " but " + known + " was expected"
        : "";
  }
}
