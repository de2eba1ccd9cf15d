package io.dure.runtime.storage;

import io.dure.base.Disk;
import io.dure.base.DiskFile;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A file in the root of the data directory that is replaced in full and then appended to. All
 * methods block; not thread-safe.
 */
public final class AppendFile {
  /** The number of zero bytes preallocated at a time, which makes flushes about twice as fast. */
  private static final int FILL_BYTES = 64 << 10;

  private final Disk disk;
  private final String name;
  private Optional<DiskFile> file = Optional.empty();
  private int end;
  private int filledTo;

  public AppendFile(Disk disk, String name) {
    this.disk = disk;
    this.name = name;
  }

  /** Returns the entire content of a file, or an empty buffer if it does not exist. */
  public static ByteBuffer contents(Disk disk, String name) {
    if (!disk.exists(name)) {
      return ByteBuffer.allocate(0);
    }
    try (DiskFile file = disk.open(name)) {
      ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
      file.read(0, bytes);
      return bytes.flip();
    }
  }

  /** Returns the position of the next append. */
  public int end() {
    return end;
  }

  /**
   * Replaces the file atomically. The change is durable once the caller has flushed the directory.
   */
  public void replace(ByteBuffer bytes) {
    String next = name + ".next";
    if (disk.exists(next)) {
      disk.delete(next);
      disk.flushDirectory(
          ""); // otherwise a power loss could apply the rename below to this leftover file
    }
    try (DiskFile written = disk.open(next)) {
      written.write(0, bytes.duplicate());
      written.flush();
    }
    disk.rename(next, name);
    close();
    file = Optional.of(disk.open(name));
    end = bytes.remaining();
    filledTo = end;
  }

  /** Appends without flushing, and returns the file to flush. */
  public DiskFile append(ByteBuffer bytes) {
    DiskFile open = file.orElseThrow();
    int newEnd = end + bytes.remaining();
    if (newEnd > filledTo) {
      open.write(filledTo, ByteBuffer.allocate(newEnd + FILL_BYTES - filledTo));
      filledTo = newEnd + FILL_BYTES;
    }
    open.write(end, bytes.duplicate());
    end = newEnd;
    return open;
  }

  public void close() {
    file.ifPresent(DiskFile::close);
    file = Optional.empty();
  }
}
