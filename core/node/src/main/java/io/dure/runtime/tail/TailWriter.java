package io.dure.runtime.tail;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import io.dure.runtime.loop.AsyncWrites;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Writes the blocks of a {@link CachedTail} to the device, with or without blocking. At most one
 * write is in progress, because each one repeats the last block of its predecessor: the caller must
 * call {@link #settle} before it changes the file in any way. Not thread-safe.
 */
final class TailWriter {
  /** Space is preallocated only while the volume has room for this many such steps. */
  private static final int MIN_FREE_STEPS = 256;

  private record InProgress(AsyncWrites.Write write, long end) {}

  private final Disk disk;
  private final DiskFile blocks;
  private final int stepBytes;
  private Optional<AsyncWrites.File> asyncFile;
  private Optional<InProgress> inProgress = Optional.empty();
  private Optional<DiskException> failure = Optional.empty();
  private long allocated;

  /** The end of the bytes that are known to be durable; -1 before the first flush. */
  private long durable = -1;

  /**
   * Opens the file.
   *
   * @param stepBytes the amount by which the file is extended ahead of the writes
   */
  TailWriter(Disk disk, String name, int stepBytes, AsyncWrites asyncWrites) {
    this.disk = disk;
    this.stepBytes = stepBytes;
    this.blocks = disk.openForBlocks(name);
    this.asyncFile = asyncWrites.open(name);
  }

  /** Blocks until the device has the parts, which are durable only after a flush of the file. */
  void write(long position, List<ByteBuffer> parts, long end) {
    if (end > allocated) {
      allocated = end + stepBytes; // flushes inside the file update less metadata
      if (disk.usableBytes() / stepBytes >= MIN_FREE_STEPS) {
        blocks.preallocate(allocated);
      }
    }
    blocks.write(position, parts);
  }

  /** Records that a flush of the file has covered the bytes below {@code end}. */
  void onFlushed(long end) {
    durable = Math.max(durable, end);
  }

  /**
   * Returns whether {@link #start} would make the file durable up to {@code end}. An asynchronous
   * write covers only its own bytes, so all earlier ones must be durable already.
   *
   * @param written the end of the bytes that the file has
   */
  boolean canStart(long written, long end) {
    return asyncFile.isPresent()
        && inProgress.isEmpty()
        && durable == written
        && written < end
        && end <= allocated;
  }

  /** Starts a durable write; see {@link AsyncWrites.File#write}. */
  void start(long position, List<ByteBuffer> parts, long end, Runnable ended) {
    AsyncWrites.Write write = asyncFile.orElseThrow().write(position, parts, ended);
    inProgress = Optional.of(new InProgress(write, end));
  }

  /** Waits for the write in progress, if any. Returns the end of the durable bytes. */
  long settle() {
    if (inProgress.isPresent()) {
      InProgress last = inProgress.get();
      inProgress = Optional.empty();
      try {
        if (last.write().await()) {
          durable = last.end();
          return durable;
        }
      } catch (DiskException e) {
        failure = Optional.of(e);
      }
      closeAsyncFile();
    }
    return durable;
  }

  /** Throws the failure of an asynchronous write, which included a flush and is never retried. */
  void throwIfFailed() {
    if (failure.isPresent()) {
      throw failure.get();
    }
  }

  private void closeAsyncFile() {
    asyncFile.ifPresent(AsyncWrites.File::close);
    asyncFile = Optional.empty();
  }

  void close() {
    closeAsyncFile();
    blocks.close();
  }
}
