package io.dure.log.format;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The layout of a record batch (magic 2). All reads are absolute: {@code at} is the index of the
 * batch's first byte in a big-endian buffer. Only {@link #flaw} performs validation.
 */
public final class BatchFormat {
  public static final int HEADER_BYTES = 61;
  public static final long NO_PRODUCER = -1;
  private static final int CODEC = 0x07;
  static final int APPEND_TIME = 0x08;
  public static final int TRANSACTIONAL = 0x10;
  static final int CONTROL = 0x20;
  private static final int DELETE_HORIZON = 0x40;

  private static final int LENGTH = 8;
  private static final int LENGTH_STARTS_AT = 12;
  private static final int LEADER_EPOCH = 12;
  public static final int MAGIC = 16;
  private static final int CRC = 17;
  private static final int ATTRIBUTES = 21;

  /** The position from which the checksum covers the rest of the batch. */
  public static final int COVERED_FROM = ATTRIBUTES;

  private static final int LAST_OFFSET_DELTA = 23;
  private static final int BASE_TIMESTAMP = 27;
  private static final int MAX_TIMESTAMP = 35;
  private static final int PRODUCER_ID = 43;
  private static final int PRODUCER_EPOCH = 51;
  private static final int BASE_SEQUENCE = 53;
  private static final int COUNT = 57;

  private BatchFormat() {}

  public static long baseOffset(ByteBuffer b, int at) {
    return b.getLong(at);
  }

  /** Returns the offset after the last record (exclusive). */
  public static long endOffset(ByteBuffer b, int at) {
    return b.getLong(at) + b.getInt(at + LAST_OFFSET_DELTA) + 1;
  }

  /**
   * Returns the size of the batch, including its header. If the length is corrupt, the result may
   * be negative or too large.
   */
  public static long sizeBytes(ByteBuffer b, int at) {
    return (long) b.getInt(at + LENGTH) + LENGTH_STARTS_AT;
  }

  public static int leaderEpoch(ByteBuffer b, int at) {
    return b.getInt(at + LEADER_EPOCH);
  }

  public static byte magic(ByteBuffer b, int at) {
    return b.get(at + MAGIC);
  }

  static short attributes(ByteBuffer b, int at) {
    return b.getShort(at + ATTRIBUTES);
  }

  public static int lastOffsetDelta(ByteBuffer b, int at) {
    return b.getInt(at + LAST_OFFSET_DELTA);
  }

  public static long baseTimestamp(ByteBuffer b, int at) {
    return b.getLong(at + BASE_TIMESTAMP);
  }

  public static long maxTimestamp(ByteBuffer b, int at) {
    return b.getLong(at + MAX_TIMESTAMP);
  }

  /** Returns the timestamp of the first record, which a batch with log append time overrides. */
  public static long firstTimestamp(ByteBuffer b, int at) {
    return recordTimestamp(b, at, baseTimestamp(b, at));
  }

  /** Returns the timestamp that consumers see for a record whose producer has set this one. */
  static long recordTimestamp(ByteBuffer b, int at, long producedMs) {
    return hasAppendTime(b, at) ? maxTimestamp(b, at) : producedMs;
  }

  public static long producerId(ByteBuffer b, int at) {
    return b.getLong(at + PRODUCER_ID);
  }

  public static short producerEpoch(ByteBuffer b, int at) {
    return b.getShort(at + PRODUCER_EPOCH);
  }

  public static int baseSequence(ByteBuffer b, int at) {
    return b.getInt(at + BASE_SEQUENCE);
  }

  public static int count(ByteBuffer b, int at) {
    return b.getInt(at + COUNT);
  }

  /** Returns a view of the bytes after the header. */
  static ByteBuffer records(ByteBuffer b, int at) {
    return b.slice(at + HEADER_BYTES, (int) sizeBytes(b, at) - HEADER_BYTES);
  }

  public static boolean hasAppendTime(ByteBuffer b, int at) {
    return (attributes(b, at) & APPEND_TIME) != 0;
  }

  public static boolean isControl(ByteBuffer b, int at) {
    return (attributes(b, at) & CONTROL) != 0;
  }

  /** Returns whether compaction has set the time at which tombstones or a marker expire. */
  public static boolean hasDeleteHorizon(ByteBuffer b, int at) {
    return (attributes(b, at) & DELETE_HORIZON) != 0;
  }

  public static boolean isTransactional(ByteBuffer b, int at) {
    return (attributes(b, at) & TRANSACTIONAL) != 0;
  }

  /**
   * Returns the compression codec: 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd. Higher values are
   * unknown.
   */
  public static int codec(ByteBuffer b, int at) {
    return attributes(b, at) & CODEC;
  }

  /** Writes the batch's base offset and epoch. The checksum covers neither. */
  public static void stamp(ByteBuffer b, int at, long baseOffset, int leaderEpoch) {
    b.putLong(at, baseOffset);
    b.putInt(at + LEADER_EPOCH, leaderEpoch);
  }

  /** Switches a batch to log append time: all its records get the timestamp {@code wallMs}. */
  public static void stampAppendTime(ByteBuffer b, int at, long wallMs) {
    b.putShort(at + ATTRIBUTES, (short) (attributes(b, at) | APPEND_TIME));
    b.putLong(at + MAX_TIMESTAMP, wallMs);
    writeCrc(b, at);
  }

  /** Switches a batch to create time, with {@code newestMs} as its largest timestamp. */
  public static void stampCreateTime(ByteBuffer b, int at, long newestMs) {
    if (maxTimestamp(b, at) != newestMs || hasAppendTime(b, at)) {
      b.putShort(at + ATTRIBUTES, (short) (attributes(b, at) & ~APPEND_TIME));
      b.putLong(at + MAX_TIMESTAMP, newestMs);
      writeCrc(b, at);
    }
  }

  /**
   * Sets the timestamps in a copied header, before {@link #seal}.
   *
   * @param isHorizon whether {@code baseMs} is the time at which tombstones or a marker expire
   */
  static void stampTimes(ByteBuffer b, long baseMs, long newestMs, boolean isHorizon) {
    int others = attributes(b, 0) & ~DELETE_HORIZON;
    b.putShort(ATTRIBUTES, (short) (isHorizon ? others | DELETE_HORIZON : others));
    b.putLong(BASE_TIMESTAMP, baseMs).putLong(MAX_TIMESTAMP, newestMs);
  }

  /** Completes a batch that fills the buffer and has a copied header. */
  static void seal(ByteBuffer b, int count, int codec) {
    b.putInt(LENGTH, b.limit() - LENGTH_STARTS_AT).putInt(COUNT, count);
    b.putShort(ATTRIBUTES, (short) ((attributes(b, 0) & ~CODEC) | codec));
    writeCrc(b, 0);
  }

  static void writeCrc(ByteBuffer b, int at) {
    b.putInt(at + CRC, (int) crc(b, at, (int) sizeBytes(b, at)));
  }

  public static boolean crcMatches(ByteBuffer b, int at, int sizeBytes) {
    return crcOf(b, at) == crc(b, at, sizeBytes);
  }

  public static long crcOf(ByteBuffer b, int at) {
    return b.getInt(at + CRC) & 0xFFFF_FFFFL;
  }

  private static long crc(ByteBuffer b, int at, int sizeBytes) {
    var crc = new CRC32C();
    crc.update(b.slice(at + ATTRIBUTES, sizeBytes - ATTRIBUTES));
    return crc.getValue();
  }

  /**
   * Returns a description of the problem with the header, or an empty string if it is valid.
   *
   * @param room the maximum size of the batch in bytes
   */
  public static String flaw(ByteBuffer b, int at, long room) {
    long size = sizeBytes(b, at);
    if (size < HEADER_BYTES) {
      return "batch length " + (size - LENGTH_STARTS_AT) + " is too small";
    }
    if (size > room) {
      return "batch size of " + size + " bytes exceeds the available " + room + " bytes";
    }
    if (magic(b, at) != 2) {
      return "batch magic " + magic(b, at) + " is not 2";
    }
    if (lastOffsetDelta(b, at) < 0) {
      return "last offset delta " + lastOffsetDelta(b, at) + " is negative";
    }
    return "";
  }
}
