package io.dure.runtime.states;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens files that may have unreadable blocks. Such a file is copied to a new location on the disk,
 * with garbage in place of the unreadable blocks. All stored data has checksums, so the garbage is
 * handled as ordinary corruption and is truncated or repaired from other replicas. Nothing is
 * written to the failed blocks, and the old file is kept for inspection. Stateless; all methods
 * block.
 */
public final class UnreadableFileRewrite {
  private static final Logger LOG = LoggerFactory.getLogger(UnreadableFileRewrite.class);
  private static final int BLOCK_BYTES = 4096;
  private static final int CHUNK_BYTES = 1 << 20;
  private static final String NEXT = ".salvaged";

  /**
   * The suffix of the old file. Such files in a log directory are deleted once the log is complete
   * again.
   */
  private static final String OLD = ".damaged";

  /**
   * A fill byte that cannot form a valid record, mark or number. Zeros would look like unwritten
   * space.
   */
  private static final byte GARBAGE = (byte) 0xA5;

  private UnreadableFileRewrite() {}

  /**
   * Runs {@code open}, salvaging each unreadable file and then retrying. {@code open} must be safe
   * to repeat, as after a process crash.
   */
  public static <T> T opening(Disk disk, Supplier<T> open) {
    Set<String> salvaged = new HashSet<>();
    while (true) {
      try {
        return open.get();
      } catch (DiskException e) {
        String file = e.unreadable().orElse("");
        if (file.isEmpty() || !salvaged.add(file)) {
          throw e;
        }
        LOG.error("{}; copying the readable parts to a new file", e.getMessage());
        salvage(disk, file);
      }
    }
  }

  private static void salvage(Disk disk, String name) {
    String next = name + NEXT;
    disk.delete(next);
    try (DiskFile from = disk.open(name);
        DiskFile to = disk.open(next)) {
      long size = from.size();
      for (long at = 0; at < size; at += CHUNK_BYTES) {
        to.write(at, read(from, at, (int) Math.min(CHUNK_BYTES, size - at)));
      }
      to.flush();
    }
    disk.delete(name + OLD);
    disk.rename(name, name + OLD);
    disk.rename(next, name);
    disk.flushDirectory(name.substring(0, Math.max(0, name.lastIndexOf('/'))));
  }

  private static ByteBuffer read(DiskFile from, long position, int size) {
    ByteBuffer chunk = ByteBuffer.allocate(size);
    try {
      from.read(position, chunk);
      return chunk.flip();
    } catch (DiskException e) {
      if (e.unreadable().isEmpty()) {
        throw e;
      }
    }
    for (int at = 0; at < size; at += BLOCK_BYTES) {
      ByteBuffer block = chunk.slice(at, Math.min(BLOCK_BYTES, size - at));
      try {
        from.read(position + at, block);
      } catch (DiskException e) {
        if (e.unreadable().isEmpty()) {
          throw e;
        }
        Arrays.fill(chunk.array(), at, at + block.capacity(), GARBAGE);
      }
    }
    return chunk.clear();
  }
}
