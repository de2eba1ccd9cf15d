package io.dure.sim;

import io.dure.base.Check;
import io.dure.base.DiskException;
import io.dure.base.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.OptionalLong;

/** A file of a {@link SimDisk} that one process has opened. */
final class SimFile implements DiskFile {
  private final SimFileSystem system;
  private final String name;
  private final SimInode inode;
  private final int openedIn;
  private boolean closed;

  SimFile(SimFileSystem system, String name, SimInode inode) {
    this.system = system;
    this.name = name;
    this.inode = inode;
    this.openedIn = system.incarnation();
    system.onOpened(name, inode);
  }

  private void checkAlive() {
    Check.that(!closed, "%s was closed", name);
    Check.that(openedIn == system.incarnation(), "%s was opened before the crash", name);
  }

  private void checkReadable(long position, long bytes) {
    if (!inode.isReadable(position, bytes)) {
      String message = name + ": input/output error: simulated";
      throw DiskException.unreadable(name, message, new IOException(message));
    }
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public long size() {
    checkAlive();
    return inode.size();
  }

  @Override
  public void write(long position, ByteBuffer source) {
    checkAlive();
    system.checkWorks(name);
    system.checkSpace(name, Math.max(0, position + source.remaining() - inode.size()));
    if (!inode.isWritable(position, source.remaining())) {
      throw new DiskException(name + ": input/output error: simulated");
    }
    system.countWrite();
    system.countOperation(name);
    system.meter.count(DiskCost.WRITTEN_BYTES, name, source.remaining());
    system.onResized(name, Math.max(0, position + source.remaining() - inode.size()));
    inode.cache(position, source.remaining());
    inode.write(position, source);
    inode.modifiedMs = OptionalLong.of(system.wallMs.getAsLong());
  }

  @Override
  public int read(long position, ByteBuffer target) {
    int count = read(position, target, inode.isCached(position, target.remaining()));
    inode.cache(position, count);
    return count;
  }

  /** Reads without adding to the page cache. */
  int read(long position, ByteBuffer target, boolean isCached) {
    checkAlive();
    checkReadable(position, target.remaining());
    int count = inode.read(position, target);
    system.countOperation(name);
    system.meter.count(DiskCost.READ_BYTES, name, count);
    if (!isCached) {
      system.meter.count(DiskCost.UNCACHED_READS, name, 1);
    }
    return count;
  }

  @Override
  public long transferTo(long position, long count, WritableByteChannel target) {
    checkAlive();
    ByteBuffer bytes =
        ByteBuffer.allocate((int) Math.max(0, Math.min(count, inode.size() - position)));
    read(position, bytes);
    try {
      return target.write(bytes.flip());
    } catch (IOException rejected) {
      throw new DiskException(name + ": transfer failed", rejected);
    }
  }

  @Override
  public int readBlocks(long position, ByteBuffer target) {
    checkAlive();
    return inode.isReadable(position, target.remaining()) ? read(position, target, false) : -1;
  }

  @Override
  public void resize(long size) {
    checkAlive();
    system.countOperation(name);
    system.onResized(name, size - inode.size());
    inode.resize(size);
  }

  @Override
  public void flush() {
    checkAlive();
    try {
      system.countFlush(name);
    } catch (DiskException e) {
      inode.flushFailed();
      throw e;
    }
    system.countFlushedBytes(inode.dirtyBytes());
    inode.flush();
  }

  boolean isOpen() {
    return !closed;
  }

  @Override
  public void close() {
    if (!closed && openedIn == system.incarnation()) {
      system.onClosed(name, inode);
    }
    closed = true;
  }
}
