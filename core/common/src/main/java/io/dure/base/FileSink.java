package io.dure.base;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * A channel that accepts bytes directly from a file, without copying them through the heap, where
 * the system supports it. On a real disk, {@link DiskFile#transferTo} passes its file to such a
 * target instead of writing to it.
 */
public interface FileSink extends WritableByteChannel {
  /**
   * Transfers up to {@code count} bytes from {@code source}. Returns the number of bytes
   * transferred, which is 0 if the channel is full.
   */
  long transferFrom(FileChannel source, long position, long count) throws IOException;

  /**
   * Stops the transfers until the result is used, so that the source can load its next bytes. The
   * result takes one task from any thread, resumes the transfers, and then runs the task. Empty if
   * the source has to block instead.
   */
  default Optional<Executor> suspend() {
    return Optional.empty();
  }

  /**
   * Implements {@link DiskFile#transferTo} for a real file. The JDK alone would copy the bytes to
   * any channel other than its own, in steps of 8 KiB.
   */
  static long transfer(FileChannel source, long position, long count, WritableByteChannel target)
      throws IOException {
    return target instanceof FileSink sink
        ? sink.transferFrom(source, position, count)
        : source.transferTo(position, count, target);
  }
}
