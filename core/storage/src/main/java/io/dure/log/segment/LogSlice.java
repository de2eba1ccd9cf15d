package io.dure.log.segment;

import io.dure.base.DiskFile;
import io.dure.log.format.BatchFormat;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A range of complete batches in a segment file; empty if {@code sizeBytes} is 0. The file stays
 * readable while the slice is held, even if the segment is deleted.
 *
 * @param from the offset of the first record of the first batch; may be below the requested offset
 * @param end the offset after the last record (exclusive)
 */
public record LogSlice(DiskFile file, long position, int sizeBytes, long from, long end) {
  /** Returns the empty slice at {@code offset}. It needs no file, so none is opened or created. */
  public static LogSlice emptyAt(long offset) {
    return new LogSlice(NoFile.INSTANCE, 0, 0, offset, offset);
  }

  /** Returns an empty slice in place of remote records that are not in memory yet. */
  public static LogSlice loadingAt(long offset) {
    return new LogSlice(NoFile.LOADING, 0, 0, offset, offset);
  }

  public boolean isLoading() {
    return NoFile.LOADING.equals(file);
  }

  /** Returns a copy of remote batches, which a response can keep within its own budget. */
  public Optional<ByteBuffer> remoteBytes() {
    if (!(file instanceof BufferFile)) {
      return Optional.empty();
    }
    ByteBuffer bytes = ByteBuffer.allocate(sizeBytes);
    file.read(position, bytes);
    return Optional.of(bytes.flip());
  }

  /** Returns whether the slice is a single empty batch, which consists of a header only. */
  public boolean isEmptyBatch() {
    return sizeBytes == BatchFormat.HEADER_BYTES;
  }
}
