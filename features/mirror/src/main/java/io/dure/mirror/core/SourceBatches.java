package io.dure.mirror.core;

import io.dure.log.format.BatchFormat;
import io.dure.log.format.EmptyBatch;
import io.dure.model.CopyStop;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalInt;

/** Validates the batches that a source sends. A source sends what it has stored, unchecked. */
public final class SourceBatches {
  /** Skipping to a larger offset would require too many empty segments. */
  static final long MAX_OFFSET = 1L << 43;

  /** The length of the header up to the magic byte, which all message formats share. */
  private static final int PREFIX_BYTES = 17;

  private SourceBatches() {}

  /** Returns whether the buffer ends before the batch at {@code at} does. */
  public static boolean isCut(ByteBuffer batches, int at) {
    int available = batches.limit() - at;
    return available < PREFIX_BYTES || BatchFormat.sizeBytes(batches, at) > available;
  }

  /**
   * Returns the position of the first batch whose leader epoch is later than {@code epoch}. The
   * search ends at a batch that is cut or whose header is invalid.
   */
  public static OptionalInt findLaterEpoch(ByteBuffer batches, int epoch) {
    int at = batches.position();
    while (!isCut(batches, at) && BatchFormat.flaw(batches, at, batches.limit() - at).isEmpty()) {
      if (BatchFormat.leaderEpoch(batches, at) > epoch) {
        return OptionalInt.of(at);
      }
      at += (int) BatchFormat.sizeBytes(batches, at);
    }
    return OptionalInt.empty();
  }

  /**
   * Returns the reason why a batch that is not cut cannot be stored, if any.
   *
   * @param offset the offset that is reported
   */
  public static Optional<CopyStop> flaw(ByteBuffer batches, int at, long offset) {
    byte magic = BatchFormat.magic(batches, at);
    if (magic == 0 || magic == 1) {
      return Optional.of(
          new CopyStop(
              CopyStop.Cause.OLD_FORMAT,
              offset,
              "The source has message format %d at offset %d. Only format 2 can be copied; mirror check reports where it starts."
                  .formatted(magic, offset)));
    }
    String flaw = BatchFormat.flaw(batches, at, batches.limit() - at);
    if (!flaw.isEmpty()) {
      return invalid(offset, flaw);
    }
    if (!BatchFormat.crcMatches(batches, at, (int) BatchFormat.sizeBytes(batches, at))) {
      return invalid(offset, "the checksum does not match");
    }
    long base = BatchFormat.baseOffset(batches, at);
    if (base < 0 || base > MAX_OFFSET) {
      return invalid(offset, "base offset %d is not between 0 and %d".formatted(base, MAX_OFFSET));
    }
    return BatchFormat.lastOffsetDelta(batches, at) == Integer.MAX_VALUE
        ? invalid(offset, "it covers more offsets than a segment")
        : Optional.empty();
  }

  /**
   * Returns the reason why a batch that is not cut cannot continue a log that ends at {@code next}.
   */
  static Optional<CopyStop> rejection(Fetched fetched, int at, long next) {
    ByteBuffer batches = fetched.batches();
    Optional<CopyStop> flaw = flaw(batches, at, next);
    if (flaw.isPresent()) {
      return flaw;
    }
    // The checksum does not cover the base offset.
    long base = BatchFormat.baseOffset(batches, at);
    long end = BatchFormat.endOffset(batches, at);
    if (end <= next || (base > next && base >= fetched.highWatermark())) {
      return invalid(next, "its base offset is " + base);
    }
    return base < next && !EmptyBatch.is(batches, at)
        ? Optional.of(
            new CopyStop(
                CopyStop.Cause.SOURCE_TRUNCATED,
                base,
                "The source has one batch for offsets %d to %d, but a batch of the copy ends before offset %d."
                    .formatted(base, end - 1, next)))
        : Optional.empty();
  }

  static Optional<CopyStop> invalid(long offset, String flaw) {
    return Optional.of(
        new CopyStop(
            CopyStop.Cause.INVALID_BATCH,
            offset,
            "The source sent an invalid batch for offset %d: %s.".formatted(offset, flaw)));
  }
}
