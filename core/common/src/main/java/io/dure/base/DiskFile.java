package io.dure.base;

import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.List;

/** An open file of a {@link Disk}. Positions and sizes are in bytes from the start of the file. */
public interface DiskFile extends AutoCloseable {
  /** The unit in which a power failure can tear a write. */
  int SECTOR_BYTES = 512;

  /**
   * Writes whole file system blocks from aligned direct buffers. Closing it leaves the file open.
   */
  interface BlockWriter extends AutoCloseable {
    /** Like {@link DiskFile#write}, but may bypass the page cache. */
    void write(long position, List<ByteBuffer> blocks);

    /**
     * Tries to allocate the blocks of a range, without changing the size or content of the file.
     * Shrinking the file releases the blocks after its end.
     */
    default void allocate(long position, long count) {}

    @Override
    default void close() {}
  }

  String name();

  long size();

  /**
   * Writes all remaining bytes of {@code source} at {@code position}, growing the file if
   * necessary.
   */
  void write(long position, ByteBuffer source);

  /** Writes the remaining bytes of several buffers one after another. */
  default void write(long position, List<ByteBuffer> sources) {
    long at = position;
    for (ByteBuffer source : sources) {
      int count = source.remaining();
      write(at, source);
      at += count;
    }
  }

  /** Returns a writer for one thread. The file must still have the name that it was opened with. */
  default BlockWriter openBlockWriter() {
    return this::write;
  }

  /**
   * Like {@link #read}, but reads whole blocks into an aligned buffer without the page cache.
   * Returns -1 if that is impossible or fails; {@link #read} then reports a fault of the file.
   */
  default int readBlocks(long position, ByteBuffer target) {
    return -1;
  }

  /**
   * Reads from {@code position} until {@code target} is full or the end of the file is reached.
   * Returns the number of bytes read, which is 0 at the end.
   */
  int read(long position, ByteBuffer target);

  /** Reads the byte before {@code end}. An append to a block that cannot be read would fail. */
  static void checkAppendable(DiskFile file, long end) {
    file.read(end - 1, ByteBuffer.allocate(1));
  }

  /**
   * Sends up to {@code count} bytes to a channel without copying them through the heap, and returns
   * the number of bytes sent.
   *
   * @throws java.io.UncheckedIOException if the file or, far more often, the channel fails; the
   *     cause does not indicate which
   */
  long transferTo(long position, long count, WritableByteChannel target);

  /** Truncates the file to {@code size} bytes, or extends it with zeros. */
  void resize(long size);

  /**
   * Blocks until all bytes written before the call are durable. Must not be retried after a {@link
   * DiskException}.
   */
  void flush();

  @Override
  void close();
}
