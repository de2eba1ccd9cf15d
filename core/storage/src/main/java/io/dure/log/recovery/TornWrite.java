package io.dure.log.recovery;

import static io.dure.base.DiskFile.SECTOR_BYTES;

import io.dure.base.DiskFile;
import io.dure.log.format.BatchFormat;
import io.dure.log.segment.DurableTruncation;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Distinguishes a write interrupted by a power loss from corruption. A disk writes whole sectors,
 * and a log is written over zeros or past the end of the file. If a batch did not fully reach the
 * disk, one of its sectors is therefore still zero or past the end of the file. Any other invalid
 * batch was corrupted after it was flushed.
 */
final class TornWrite {
  private static final int CHUNK_BYTES = 64 << 10;

  private TornWrite() {}

  /**
   * Returns whether the bytes at {@code start} may be the remains of a batch that was never
   * acknowledged.
   *
   * @param expectedOffset the expected base offset of a batch at that position
   */
  static boolean isTornWrite(DiskFile file, long start, long expectedOffset) {
    long fileBytes = file.size();
    ByteBuffer header = read(file, start, BatchFormat.HEADER_BYTES);
    if (header.limit() == 0 || header.get(0) == DurableTruncation.NO_BATCH) {
      return true;
    }
    long end = start + BatchFormat.HEADER_BYTES;
    if (end <= fileBytes
        && BatchFormat.magic(header, 0) == 2
        && BatchFormat.baseOffset(header, 0) == expectedOffset
        && BatchFormat.sizeBytes(header, 0) >= BatchFormat.HEADER_BYTES) {
      end = start + BatchFormat.sizeBytes(header, 0);
    }
    return (end > fileBytes || hasUnwrittenSector(file, start, end, expectedOffset))
        && !isComplete(file, start, expectedOffset);
  }

  /**
   * Returns whether the batch is complete and only its length is corrupt, that is, the checksum
   * matches the bytes up to a position that is followed by the next batch or by no data. The
   * checksum does not cover the length, and a batch whose length is too large looks incomplete.
   */
  private static boolean isComplete(DiskFile file, long start, long offset) {
    ByteBuffer header = read(file, start, BatchFormat.HEADER_BYTES);
    if (header.limit() < BatchFormat.HEADER_BYTES
        || hasUnwrittenSector(file, start, start + BatchFormat.HEADER_BYTES, offset)) {
      return false; // the length itself was never written
    }
    long wanted = BatchFormat.crcOf(header, 0);
    var crc = new CRC32C();
    crc.update(header.position(BatchFormat.COVERED_FROM));
    long nextOffset = offset + BatchFormat.lastOffsetDelta(header, 0) + 1;
    long chunkAt = start + BatchFormat.HEADER_BYTES;
    while (true) {
      ByteBuffer chunk = read(file, chunkAt, CHUNK_BYTES);
      while (chunk.hasRemaining()) {
        if (crc.getValue() == wanted && endsAt(file, chunkAt + chunk.position(), nextOffset)) {
          return true;
        }
        crc.update(chunk.get());
      }
      chunkAt += chunk.limit();
      if (isZero(chunk.flip())) { // preallocated space or the end of the file
        return crc.getValue() == wanted && endsAt(file, chunkAt, nextOffset);
      }
    }
  }

  /**
   * Returns whether the position is followed by the next batch or by no data. Without this check,
   * the checksum might match part of a long torn write by chance.
   */
  private static boolean endsAt(DiskFile file, long position, long nextOffset) {
    ByteBuffer next = read(file, position, Long.BYTES);
    return isZero(next.duplicate())
        || next.get(0) == DurableTruncation.NO_BATCH
        || (next.remaining() == Long.BYTES && next.getLong(0) == nextOffset);
  }

  /**
   * A batch may start so late in a sector that the sector contains only the leading zeros of its
   * offset. Such a sector reads the same whether or not it was written, so it is not evidence of a
   * torn write.
   */
  private static boolean hasUnwrittenSector(DiskFile file, long start, long end, long offset) {
    long inFirst = SECTOR_BYTES - start % SECTOR_BYTES;
    long at = inFirst <= Long.numberOfLeadingZeros(offset) / Byte.SIZE ? start + inFirst : start;
    while (at < end) {
      long next = (at / SECTOR_BYTES + 1) * SECTOR_BYTES;
      if (isZero(read(file, at, (int) (next - at)))) {
        return true;
      }
      at = next;
    }
    return false;
  }

  private static boolean isZero(ByteBuffer bytes) {
    while (bytes.hasRemaining()) {
      if (bytes.get() != 0) {
        return false;
      }
    }
    return true;
  }

  private static ByteBuffer read(DiskFile file, long position, int bytes) {
    ByteBuffer target = ByteBuffer.allocate(bytes);
    file.read(position, target);
    return target.flip();
  }
}
