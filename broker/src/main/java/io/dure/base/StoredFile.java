package io.dure.base;

import java.nio.ByteBuffer;

/**
 * A file of a {@link Disk} as the device has stored it. Reads bypass the page cache where the file
 * system allows that. So they see damage that a cached copy hides, and long reads displace nothing
 * from the cache. For one thread at a time.
 */
public interface StoredFile extends AutoCloseable {
  /** As {@link DiskFile#read}. */
  int read(long position, ByteBuffer target);

  @Override
  void close();
}
