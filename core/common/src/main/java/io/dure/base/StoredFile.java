package io.dure.base;

import java.nio.ByteBuffer;

/**
 * A file of a {@link Disk} as stored on the device. Reads bypass the page cache where the file
 * system allows it, so they detect damage that a cached copy would hide, and long reads do not
 * evict cached data. Not thread-safe.
 */
public interface StoredFile extends AutoCloseable {
  /** See {@link DiskFile#read}. */
  int read(long position, ByteBuffer target);

  @Override
  void close();
}
