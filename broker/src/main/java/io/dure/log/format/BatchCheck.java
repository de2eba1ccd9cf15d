package io.dure.log.format;

import java.nio.ByteBuffer;

/**
 * Verifies that a stored batch is as it was written. The checksum covers neither the offset nor the
 * epoch, so these are compared with the batch's place in the log. Each method describes what is
 * wrong with the batch at {@code at}, and returns an empty string if nothing is.
 */
public final class BatchCheck {
  private BatchCheck() {}

  /**
   * Checks the whole batch. A batch that the buffer does not hold completely is cut off.
   *
   * @param room how many bytes the batch may have at most
   * @param offset the base offset that the batch must have
   */
  public static String flaw(ByteBuffer b, int at, long room, long offset, EpochHistory history) {
    if (b.limit() - at < BatchFormat.HEADER_BYTES) {
      return "a batch is cut off";
    }
    String header = headerFlaw(b, at, room, offset);
    if (!header.isEmpty()) {
      return header;
    }
    int size = (int) BatchFormat.sizeBytes(b, at);
    if (b.limit() - at < size) {
      return "a batch is cut off";
    }
    if (!BatchFormat.crcMatches(b, at, size)) {
      return "the checksum of the batch at offset " + offset + " does not match";
    }
    return epochFlaw(b, at, history);
  }

  /**
   * Checks the form of the header and its base offset; the parameters are those of {@link #flaw}.
   */
  public static String headerFlaw(ByteBuffer b, int at, long room, long offset) {
    String shape = BatchFormat.flaw(b, at, room);
    long base = BatchFormat.baseOffset(b, at);
    return shape.isEmpty() && base != offset
        ? "offset " + base + " where " + offset + " belongs"
        : shape;
  }

  /** Checks the leader epoch, unless the batch lies outside of the history. */
  public static String epochFlaw(ByteBuffer b, int at, EpochHistory history) {
    int epoch = BatchFormat.leaderEpoch(b, at);
    int known = history.epochAt(BatchFormat.endOffset(b, at) - 1);
    return known >= 0 && epoch != known ? "epoch " + epoch + " where " + known + " belongs" : "";
  }
}
