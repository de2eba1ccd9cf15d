package io.dure.runtime.storage;

import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.List;
import java.util.Optional;

/**
 * A file of a {@link DescriptorPool}. It may lose its descriptor between two calls.
 *
 * <p>A modified file is flushed before its descriptor is closed, because the operating system may
 * report a failed write only to descriptors that were open at the time. If that flush fails, every
 * later {@link #flush} fails too. Thread-safe.
 */
final class PooledFile implements DiskFile {
  private enum State {
    POOLED,
    /** The name may refer to another file, so the descriptor is kept. */
    UNPOOLED,
    /** The name may refer to another file, and the descriptor was closed after a flush. */
    REVOKED,
    CLOSED
  }

  private final DescriptorPool pool;
  private final String name;

  // Written under the monitor. The pool reads the volatile fields without it, as hints.
  private State state = State.POOLED;
  private Optional<DiskFile> descriptor;
  private Optional<DiskException> flushFailure = Optional.empty();
  private int callsInProgress;
  private long changes;
  private volatile boolean flushed = true;
  private volatile boolean used;

  PooledFile(DescriptorPool pool, String name, DiskFile descriptor) {
    this.pool = pool;
    this.name = name;
    this.descriptor = Optional.of(descriptor);
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public long size() {
    DiskFile file = begin();
    try {
      return file.size();
    } finally {
      end();
    }
  }

  @Override
  public int read(long position, ByteBuffer target) {
    DiskFile file = begin();
    try {
      return file.read(position, target);
    } finally {
      end();
    }
  }

  /** The read opens the name, so it counts only if that was this file's until the end. */
  @Override
  public int readBlocks(long position, ByteBuffer target) {
    DiskFile file = begin();
    try {
      int count = isPooled() ? file.readBlocks(position, target) : -1;
      return isPooled() ? count : -1;
    } finally {
      end();
    }
  }

  private synchronized boolean isPooled() {
    return state == State.POOLED;
  }

  @Override
  public long transferTo(long position, long count, WritableByteChannel target) {
    DiskFile file;
    try {
      file = begin();
    } catch (DiskException e) {
      throw new UncheckedIOException(new IOException(e.getMessage(), e));
    }
    try {
      return file.transferTo(position, count, target);
    } finally {
      end();
    }
  }

  @Override
  public void write(long position, ByteBuffer source) {
    DiskFile file = begin();
    try {
      file.write(position, source);
    } finally {
      endChange();
    }
  }

  @Override
  public void write(long position, List<ByteBuffer> sources) {
    DiskFile file = begin();
    try {
      file.write(position, sources);
    } finally {
      endChange();
    }
  }

  /** The writer keeps the descriptor open. It opens the name only while that is this file's. */
  @Override
  public BlockWriter openBlockWriter() {
    DiskFile file = begin();
    BlockWriter writer;
    synchronized (this) {
      writer = state == State.POOLED ? file.openBlockWriter() : file::write;
    }
    return new BlockWriter() {
      @Override
      public void write(long position, List<ByteBuffer> blocks) {
        writer.write(position, blocks);
      }

      @Override
      public void allocate(long position, long count) {
        writer.allocate(position, count);
      }

      @Override
      public void close() {
        writer.close();
        endChange();
      }
    };
  }

  @Override
  public void resize(long size) {
    DiskFile file = begin();
    try {
      file.resize(size);
    } finally {
      endChange();
    }
  }

  @Override
  public void flush() {
    if (!beginUnlessRevoked()) {
      return;
    }
    DiskFile file = begin();
    try {
      long covered = beginFlush();
      file.flush();
      onFlushed(covered);
    } finally {
      end();
    }
  }

  /** Marks the file as unflushed, which prevents a revocation until the flush has ended. */
  private synchronized boolean beginUnlessRevoked() {
    flushed = state == State.REVOKED && flushFailure.isEmpty();
    return !flushed;
  }

  private synchronized long beginFlush() {
    if (flushFailure.isPresent()) {
      throw flushFailure.get();
    }
    return changes;
  }

  private synchronized void onFlushed(long covered) {
    if (covered == changes) {
      flushed = true;
    }
  }

  @Override
  public synchronized void close() {
    if (state == State.UNPOOLED) {
      pool.onKeptClosed();
    }
    state = State.CLOSED;
    pool.remove(this);
    Optional<DiskFile> open = descriptor;
    descriptor = Optional.empty();
    open.ifPresent(DiskFile::close);
  }

  /** Returns the descriptor, which stays open until {@link #end}. */
  private DiskFile begin() {
    synchronized (this) {
      if (descriptor.isPresent()) {
        return beginWithDescriptor();
      }
    }
    pool.makeRoom(); // acquires the monitors of other files
    return beginWithDescriptor();
  }

  private synchronized DiskFile beginWithDescriptor() {
    if (state == State.CLOSED || state == State.REVOKED) {
      throw new DiskException("cannot use " + name + ": the file is closed");
    }
    if (descriptor.isEmpty()) {
      descriptor = Optional.of(pool.reopen(this));
    }
    callsInProgress++;
    used = true;
    return descriptor.get();
  }

  private synchronized void end() {
    callsInProgress--;
  }

  private synchronized void endChange() {
    changes++;
    flushed = false;
    callsInProgress--;
  }

  // ---- called by the pool ----

  boolean isFlushed() {
    return flushed;
  }

  /** Returns whether the file has been used since the last call. */
  boolean getAndClearUsed() {
    boolean since = used;
    used = false;
    return since;
  }

  /**
   * Closes the descriptor unless it is in use. A failure belongs to this file, not to the caller.
   */
  synchronized void releaseDescriptor() {
    if (state != State.POOLED || descriptor.isEmpty() || callsInProgress > 0) {
      return;
    }
    try (DiskFile file = descriptor.get()) {
      if (!flushed) {
        file.flush();
      }
    } catch (DiskException e) {
      flushFailure = Optional.of(e);
    }
    flushed = true;
    descriptor = Optional.empty();
    pool.onDescriptorReleased(this);
  }

  /** Keeps a descriptor from now on, if the pool allows it. Reopens the file if necessary. */
  synchronized void leavePool() {
    if (state != State.POOLED) {
      return;
    }
    if (pool.tryKeep(callsInProgress > 0 || !flushed)) {
      try {
        descriptor = descriptor.or(() -> Optional.of(pool.reopen(this)));
      } catch (DiskException e) {
        pool.onKeptClosed();
        throw e;
      }
      state = State.UNPOOLED;
    } else {
      releaseDescriptor();
      state = State.REVOKED;
    }
    pool.remove(this);
  }
}
