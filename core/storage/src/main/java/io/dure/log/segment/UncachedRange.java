package io.dure.log.segment;

import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.log.files.Load;
import java.nio.ByteBuffer;
import java.util.List;

/** A part of a segment file that a read would have to fetch from the device. */
public record UncachedRange(DiskFile file, long position, int sizeBytes) implements Load {
  /** The bytes are never examined, so all threads share this buffer. */
  private static final ByteBuffer DISCARDED = ByteBuffer.allocateDirect(128 << 10);

  /** Returns whether the range is in the page cache now. */
  public boolean isLoaded() {
    try {
      return file.isCached(position, sizeBytes);
    } catch (DiskException _) {
      return false;
    }
  }

  /**
   * Blocks until the range is in the page cache. May run on any thread. A failure is left to the
   * read that follows, which reports it to the client and starts a repair.
   */
  @Override
  public boolean step() {
    try {
      for (int done = 0; done < sizeBytes; done += DISCARDED.capacity()) {
        int count = Math.min(DISCARDED.capacity(), sizeBytes - done);
        file.read(position + done, DISCARDED.slice(0, count));
      }
    } catch (DiskException _) {
      // See above.
    }
    return true;
  }

  @Override
  public Object key() {
    return List.of(file, position);
  }

  @Override
  public void complete() {}
}
