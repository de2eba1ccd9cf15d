package io.dure.log.segment;

import io.dure.base.DiskFile;
import io.dure.log.format.BatchFormat;
import java.nio.ByteBuffer;

/**
 * A range of complete batches in a segment file; empty if {@code sizeBytes} is 0. The file stays
 * readable while the slice is held, even if the segment is deleted.
 *
 * @param from the offset of the first record of the first batch; may be below the requested offset
 * @param end the offset after the last record (exclusive)
 * @param mayHaveEmptyBatches false if every batch is known to have records, which spares {@link
 *     ConsumerBatches} a second pass over the headers
 */
public record LogSlice(
    DiskFile file, long position, int sizeBytes, long from, long end, boolean mayHaveEmptyBatches) {
  public LogSlice(DiskFile file, long position, int sizeBytes, long from, long end) {
    this(file, position, sizeBytes, from, end, sizeBytes > 0);
  }

  /** Returns the empty slice at {@code offset}. It needs no file, so none is opened or created. */
  public static LogSlice emptyAt(long offset) {
    return new LogSlice(NoFile.INSTANCE, 0, 0, offset, offset);
  }

  /** Returns the same batches, to be read through another view of the file. */
  public LogSlice in(DiskFile view) {
    return new LogSlice(view, position, sizeBytes, from, end, mayHaveEmptyBatches);
  }

  /** Copies the batches to the heap. */
  public ByteBuffer bytes() {
    ByteBuffer bytes = ByteBuffer.allocate(sizeBytes);
    file.read(position, bytes);
    return bytes.flip();
  }

  /** Returns a cursor before the first batch. */
  public BatchCursor cursor() {
    return new BatchCursor(file, position, position + sizeBytes, from);
  }

  /** Omits the batches before the one at the cursor. */
  LogSlice startingAt(BatchCursor batch) {
    int omitted = (int) (batch.position() - position);
    return new LogSlice(file, batch.position(), sizeBytes - omitted, batch.baseOffset(), end);
  }

  /** Omits the batch at the cursor and those after it. */
  LogSlice endingBefore(BatchCursor batch) {
    int retained = (int) (batch.position() - position);
    return new LogSlice(file, position, retained, from, batch.baseOffset());
  }

  /** Returns whether the slice is a single empty batch, which consists of a header only. */
  public boolean isEmptyBatch() {
    return sizeBytes == BatchFormat.HEADER_BYTES;
  }
}
