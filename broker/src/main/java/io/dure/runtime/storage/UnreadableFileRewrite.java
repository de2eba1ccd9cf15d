package io.dure.runtime.storage;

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
 * Opens files of which the device may refuse to read some blocks. Such a file is copied to another
 * place on the disk, with garbage in place of these blocks. Everything stored here has a checksum,
 * so the garbage is damage like any other, which is truncated or repaired from other replicas.
 * Nothing is written to the failed blocks. The old file is kept for people. Blocks; stateless.
 */
public final class UnreadableFileRewrite {
  private static final Logger LOG = LoggerFactory.getLogger(UnreadableFileRewrite.class);
  private static final int BLOCK_BYTES = 4096;
  private static final int CHUNK_BYTES = 1 << 20;
  private static final String NEXT = ".salvaged";

  /**
   * Ending of the old file. Such files in the folder of a log are deleted when the log is complete
   * again.
   */
  private static final String OLD = ".damaged";

  /**
   * No valid record, mark or number looks like this. Zeros would look like space that was never
   * written.
   */
  private static final byte GARBAGE = (byte) 0xA5;

  private UnreadableFileRewrite() {}

  /**
   * Runs {@code open}, and copies each file that it cannot read before it runs again. {@code open}
   * must be repeatable, as after a crash of the process.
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
        LOG.error("{}; what can be read of it is written to another place", e.getMessage());
        writeAnew(disk, file);
      }
    }
  }

  private static void writeAnew(Disk disk, String name) {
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
    disk.flushFolder(name.substring(0, Math.max(0, name.lastIndexOf('/'))));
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
