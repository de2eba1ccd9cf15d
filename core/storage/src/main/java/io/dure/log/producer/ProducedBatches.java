package io.dure.log.producer;

import io.dure.log.format.BatchFormat;
import io.dure.log.format.Varints;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Validates produced batches before the leader appends them; followers then append them without
 * validation. Checks headers, checksums and the structure of uncompressed records. Compressed
 * records are not decompressed, because that would cost more than all other processing combined and
 * matters only to the producer. Some clients set an incorrect maximum timestamp, which is used for
 * lookups and retention; it is corrected if the records are read. Stateless.
 */
public final class ProducedBatches {
  private static final int KNOWN_CODECS = 4;

  private ProducedBatches() {}

  /** The reason batches are rejected. */
  public record Flaw(Kind kind, String text) {}

  public enum Kind {
    /** The data was corrupted in transit or does not consist of record batches. */
    CORRUPT,
    /** The checksum matches, but the content is not valid. */
    INVALID,
    UNKNOWN_COMPRESSION
  }

  /**
   * Returns the first problem in the batches between position and limit, or empty if they may be
   * appended. Corrects the maximum timestamp of uncompressed batches.
   */
  public static Optional<Flaw> check(ByteBuffer batches) {
    int at = batches.position();
    if (!batches.hasRemaining()) {
      return flaw(Kind.INVALID, "the request contains no record batch");
    }
    while (at < batches.limit()) {
      int room = batches.limit() - at;
      if (room < BatchFormat.HEADER_BYTES) {
        return flaw(Kind.CORRUPT, room + " bytes is less than the size of a batch header");
      }
      String shape = BatchFormat.flaw(batches, at, room);
      if (!shape.isEmpty()) {
        return flaw(Kind.CORRUPT, shape);
      }
      int sizeBytes = (int) BatchFormat.sizeBytes(batches, at);
      if (!BatchFormat.crcMatches(batches, at, sizeBytes)) {
        return flaw(Kind.CORRUPT, "the checksum of the batch does not match");
      }
      Optional<Flaw> content = content(batches, at);
      if (content.isPresent()) {
        return content;
      }
      at += sizeBytes;
    }
    return Optional.empty();
  }

  private static Optional<Flaw> content(ByteBuffer batches, int at) {
    int count = BatchFormat.count(batches, at);
    int lastOffsetDelta = BatchFormat.lastOffsetDelta(batches, at);
    if (count <= 0 || lastOffsetDelta != count - 1) {
      return flaw(
          Kind.INVALID,
          "record count %d is inconsistent with last offset delta %d"
              .formatted(count, lastOffsetDelta));
    }
    if (BatchFormat.codec(batches, at) > KNOWN_CODECS) {
      return flaw(
          Kind.UNKNOWN_COMPRESSION, "unknown compression type " + BatchFormat.codec(batches, at));
    }
    if (BatchFormat.baseOffset(batches, at) != 0) {
      return flaw(
          Kind.INVALID,
          "the base offset of a new batch should be 0, not " + BatchFormat.baseOffset(batches, at));
    }
    if (BatchFormat.codec(batches, at) == 0) {
      OptionalLong newestMs = newestMs(batches, at, count);
      if (newestMs.isEmpty()) {
        return flaw(Kind.INVALID, "the records do not match the batch header");
      }
      BatchFormat.correctMaxTimestamp(batches, at, newestMs.getAsLong());
    }
    boolean idempotent = BatchFormat.producerId(batches, at) != BatchFormat.NO_PRODUCER;
    if (idempotent
        && (BatchFormat.baseSequence(batches, at) < 0
            || BatchFormat.producerEpoch(batches, at) < 0)) {
      return flaw(
          Kind.INVALID,
          "producer %d sent an invalid epoch (%d) or sequence number (%d)"
              .formatted(
                  BatchFormat.producerId(batches, at),
                  BatchFormat.producerEpoch(batches, at),
                  BatchFormat.baseSequence(batches, at)));
    }
    return Optional.empty();
  }

  /**
   * Returns whether the maximum timestamp in a validated batch's header is missing or inconsistent,
   * so that the records must be read. It has already been corrected in uncompressed batches.
   */
  public static boolean hasSuspectMaxTimestamp(ByteBuffer batch) {
    int at = batch.position();
    long newestMs = BatchFormat.maxTimestamp(batch, at);
    return BatchFormat.codec(batch, at) != 0
        && (newestMs < 0 || newestMs < BatchFormat.baseTimestamp(batch, at));
  }

  /** Writes the largest timestamp of the records into the batch's header, if it differs. */
  public static void correctMaxTimestamp(ByteBuffer batch, long newestMs) {
    BatchFormat.correctMaxTimestamp(batch, batch.position(), newestMs);
  }

  /**
   * Returns the largest timestamp of {@code count} records with consecutive offsets starting at 0,
   * or empty if the batch contains anything else.
   */
  private static OptionalLong newestMs(ByteBuffer batches, int at, int count) {
    int end = at + (int) BatchFormat.sizeBytes(batches, at);
    int next = at + BatchFormat.HEADER_BYTES;
    long newest = Long.MIN_VALUE;
    for (int i = 0; i < count; i++) {
      long length = Varints.value(batches, next, end);
      int body = Varints.after(batches, next, end);
      if (length <= 0 || length > end - body) {
        return OptionalLong.empty();
      }
      int offsetAt = Varints.after(batches, body + 1, end);
      if (Varints.value(batches, offsetAt, end) != i) {
        return OptionalLong.empty();
      }
      newest = Math.max(newest, Varints.value(batches, body + 1, end));
      next = body + (int) length;
    }
    return next == end
        ? OptionalLong.of(BatchFormat.baseTimestamp(batches, at) + newest)
        : OptionalLong.empty();
  }

  private static Optional<Flaw> flaw(Kind kind, String text) {
    return Optional.of(new Flaw(kind, text));
  }
}
