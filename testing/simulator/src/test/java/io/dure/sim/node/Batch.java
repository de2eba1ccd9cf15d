package io.dure.sim.node;

import io.dure.log.PartitionLog;
import io.dure.log.format.LogRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * One batch as stored in a log.
 *
 * @param count the record count in its header
 * @param contentCrc the producer's checksum, which does not depend on where the batch is stored
 * @param keys the keys of its records, by offset
 * @param bytesCrc the checksum of all bytes, including the offset and epoch assigned by the leader
 */
record Batch(
    long base,
    long end,
    int epoch,
    long producer,
    int sequence,
    int count,
    int contentCrc,
    int bytesCrc,
    Map<Long, Integer> keys) {
  private static final int HEADER_BYTES = 61;
  private static final int READ_BYTES = 1 << 20;

  /** Returns all batches from the buffer's position up to the first incomplete one. */
  static List<Batch> in(ByteBuffer bytes) {
    var found = new ArrayList<Batch>();
    int at = bytes.position();
    while (isComplete(bytes, at)) {
      found.add(at(bytes, at));
      at += sizeAt(bytes, at);
    }
    return found;
  }

  /**
   * Returns the batches that a consumer accepts: those before the first batch with an invalid
   * checksum.
   */
  static List<Batch> validIn(ByteBuffer bytes) {
    var found = new ArrayList<Batch>();
    for (int at = bytes.position(); isComplete(bytes, at) && hasValidCrc(bytes, at); ) {
      found.add(at(bytes, at));
      at += sizeAt(bytes, at);
    }
    return found;
  }

  /** Returns the batches of a log within [from, end). Both offsets are batch boundaries. */
  static List<Batch> of(PartitionLog log, long from, long end) {
    var found = new ArrayList<Batch>();
    for (long offset = from; offset < end; ) {
      if (log.read(offset, READ_BYTES, end).sizeBytes() == 0) {
        break; // a range without records extends past the end
      }
      var span = log.readSpan(offset, READ_BYTES, end);
      found.addAll(in(span.bytes()));
      offset = span.end();
    }
    return found;
  }

  static boolean isComplete(ByteBuffer bytes, int at) {
    return bytes.limit() - at >= HEADER_BYTES
        && bytes.get(at + 16) == 2
        && bytes.getInt(at + 8) >= HEADER_BYTES - 12
        && sizeAt(bytes, at) <= bytes.limit() - at;
  }

  /** Returns true if the content of a complete batch matches its checksum. */
  static boolean hasValidCrc(ByteBuffer bytes, int at) {
    var crc = new CRC32C();
    crc.update(bytes.slice(at + 21, sizeAt(bytes, at) - 21));
    return (int) crc.getValue() == bytes.getInt(at + 17);
  }

  static int sizeAt(ByteBuffer bytes, int at) {
    return 12 + bytes.getInt(at + 8);
  }

  static long baseAt(ByteBuffer bytes, int at) {
    return bytes.getLong(at);
  }

  static Batch at(ByteBuffer bytes, int at) {
    var crc = new CRC32C();
    crc.update(bytes.slice(at, sizeAt(bytes, at)));
    long base = baseAt(bytes, at);
    return new Batch(
        base,
        base + bytes.getInt(at + 23) + 1,
        bytes.getInt(at + 12),
        bytes.getLong(at + 43),
        bytes.getInt(at + 53),
        bytes.getInt(at + 57),
        bytes.getInt(at + 17),
        (int) crc.getValue(),
        keysIn(bytes.slice(at, sizeAt(bytes, at))));
  }

  private static Map<Long, Integer> keysIn(ByteBuffer batch) {
    var keys = new HashMap<Long, Integer>();
    if ((batch.getShort(21) & 0x07) == 0 && batch.getInt(57) > 0) {
      for (LogRecord record : LogRecord.in(batch)) {
        record.key().ifPresent(key -> keys.put(record.offset(), (int) key.get(key.position())));
      }
    }
    return keys;
  }

  /** Returns true if this batch may be the result of compacting {@code original}. */
  boolean isCompactedFrom(Batch original) {
    return base == original.base
        && end == original.end
        && epoch == original.epoch
        && producer == original.producer
        && sequence == original.sequence
        && original.keys.entrySet().containsAll(keys.entrySet());
  }

  /** Returns true if the batch is only a placeholder for a range of offsets. */
  boolean isPlaceholder() {
    return count == 0 && producer < 0;
  }

  @Override
  public String toString() {
    return "[%d,%d) epoch %d%s #%08x"
        .formatted(
            base,
            end,
            epoch,
            producer < 0 ? "" : " producer " + producer + " sequence " + sequence,
            contentCrc);
  }
}
