package io.dure.backup.format;

import io.dure.backup.store.BackupException;
import io.dure.codec.MalformedData;
import java.nio.ByteBuffer;
import java.util.function.Function;
import java.util.zip.CRC32C;

/**
 * The end of every object with content: a payload, its length (4), the format's version (1), the
 * CRC-32C of all of these (4), and {@code DURB}.
 */
final class Trailer {
  private static final int MAGIC = 0x44555242;
  private static final byte VERSION = 1;
  private static final int BYTES = 13;

  /** The limit of a payload, also when it is inflated. The metadata's budget implies less. */
  static final int MAX_BYTES = (int) Math.min(Runtime.getRuntime().maxMemory() / 16, 1 << 30);

  /** Usually contains the whole payload, so that one request suffices. */
  private static final int FIRST_READ_BYTES = 32 << 10;

  private Trailer() {}

  static ByteBuffer append(ByteBuffer payload) {
    ByteBuffer all = ByteBuffer.allocate(payload.remaining() + BYTES);
    all.put(payload.duplicate()).putInt(payload.remaining()).put(VERSION);
    return all.putInt(crc(all.slice(0, all.position()))).putInt(MAGIC).flip();
  }

  /** Reads and decodes the payload of an object. */
  static <T> T read(
      String url, long sizeBytes, ObjectRanges object, Function<ByteBuffer, T> decode) {
    if (sizeBytes < BYTES || sizeBytes > Integer.MAX_VALUE) {
      throw BackupException.damaged(url, "it has no trailer");
    }
    int size = (int) sizeBytes;
    ByteBuffer end = last(object, size, Math.min(size, FIRST_READ_BYTES));
    if (end.getInt(end.limit() - 4) != MAGIC) {
      throw BackupException.damaged(url, "it has no trailer");
    }
    int length = end.getInt(end.limit() - BYTES);
    if (length < 0 || length > Math.min(sizeBytes - BYTES, MAX_BYTES)) {
      throw BackupException.damaged(url, "its length exceeds the object or the heap");
    }
    int total = length + BYTES;
    ByteBuffer all =
        total <= end.limit() ? end.slice(end.limit() - total, total) : last(object, size, total);
    if (crc(all.slice(0, length + 5)) != all.getInt(length + 5)) {
      throw BackupException.damaged(url, "the checksum of its trailer does not match");
    }
    if (all.get(length + 4) != VERSION) {
      throw BackupException.permanent(
          "The object %s has format version %d, which a later release has written. Upgrade the brokers."
              .formatted(url, all.get(length + 4)));
    }
    try {
      return decode.apply(all.slice(0, length));
    } catch (MalformedData e) {
      throw BackupException.damaged(url, String.valueOf(e.getMessage()));
    }
  }

  private static ByteBuffer last(ObjectRanges object, int sizeBytes, int length) {
    return object.get(sizeBytes - length, length);
  }

  private static int crc(ByteBuffer bytes) {
    var crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }
}
