package io.dure.log.producer;

import io.dure.log.format.BatchFormat;
import io.dure.log.format.Varints;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Checks producers' batches before a leader appends them; the other replicas then append them
 * unchecked. Checks headers, checksums and the structure of uncompressed records. Compressed
 * records are not unpacked: that would cost more than everything else a broker does with them, and
 * only matters to the producer. Some clients set a wrong largest timestamp, by which records are
 * found and expire; it is corrected if the records are read. Stateless.
 */
public final class ProducedBatches {
  private static final int KNOWN_CODECS = 4;

  private ProducedBatches() {}

  /** Why batches are refused. */
  public record Flaw(Kind kind, String text) {}

  public enum Kind {
    /** The bytes are not what was sent, or no batches at all. */
    CORRUPT,
    /** The checksum matches, but the content is not valid. */
    INVALID,
    UNKNOWN_COMPRESSION
  }

  /**
   * Returns the first flaw of the batches from position to limit; empty if they may be appended.
   * Corrects the largest timestamp of uncompressed ones.
   */
  public static Optional<Flaw> check(ByteBuffer batches) {
    int at = batches.position();
    if (!batches.hasRemaining()) {
      return flaw(Kind.INVALID, "no batch");
    }
    while (at < batches.limit()) {
      int room = batches.limit() - at;
      if (room < BatchFormat.HEADER_BYTES) {
        return flaw(Kind.CORRUPT, room + " bytes are less than a batch's header");
      }
      String shape = BatchFormat.flaw(batches, at, room);
      if (!shape.isEmpty()) {
        return flaw(Kind.CORRUPT, shape);
      }
      int sizeBytes = (int) BatchFormat.sizeBytes(batches, at);
      if (!BatchFormat.crcMatches(batches, at, sizeBytes)) {
        return flaw(Kind.CORRUPT, "the checksum does not fit the batch");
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
          "a batch of %d records whose last offset delta is %d".formatted(count, lastOffsetDelta));
    }
    if (BatchFormat.codec(batches, at) > KNOWN_CODECS) {
      return flaw(Kind.UNKNOWN_COMPRESSION, "compression " + BatchFormat.codec(batches, at));
    }
    if (BatchFormat.baseOffset(batches, at) != 0) {
      return flaw(
          Kind.INVALID,
          "the base offset of a new batch should be 0, not " + BatchFormat.baseOffset(batches, at));
    }
    if (BatchFormat.codec(batches, at) == 0) {
      OptionalLong newestMs = newestMs(batches, at, count);
      if (newestMs.isEmpty()) {
        return flaw(Kind.INVALID, "the records do not fill the batch as its header says");
      }
      BatchFormat.correctMaxTimestamp(batches, at, newestMs.getAsLong());
    }
    boolean idempotent = BatchFormat.producerId(batches, at) != BatchFormat.NO_PRODUCER;
    if (idempotent
        && (BatchFormat.baseSequence(batches, at) < 0
            || BatchFormat.producerEpoch(batches, at) < 0)) {
      return flaw(
          Kind.INVALID,
          "producer %d with epoch %d and sequence %d"
              .formatted(
                  BatchFormat.producerId(batches, at),
                  BatchFormat.producerEpoch(batches, at),
                  BatchFormat.baseSequence(batches, at)));
    }
    return Optional.empty();
  }

  /**
   * Whether the largest timestamp in a checked batch's header is missing or impossible, so that the
   * records must be read. In uncompressed batches it has been corrected.
   */
  public static boolean isTimeDoubtful(ByteBuffer batch) {
    int at = batch.position();
    long newestMs = BatchFormat.maxTimestamp(batch, at);
    return BatchFormat.codec(batch, at) != 0
        && (newestMs < 0 || newestMs < BatchFormat.baseTimestamp(batch, at));
  }

  /** Writes the largest timestamp of the records into the batch's header, if it differs. */
  public static void correctTime(ByteBuffer batch, long newestMs) {
    BatchFormat.correctMaxTimestamp(batch, batch.position(), newestMs);
  }

  /**
   * The largest timestamp of {@code count} records with offsets 0, 1, 2 and so on; empty if the
   * batch holds anything else.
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
