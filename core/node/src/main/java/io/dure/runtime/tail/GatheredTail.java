package io.dure.runtime.tail;

import io.dure.base.Check;
import io.dure.base.DiskException;
import io.dure.log.segment.BufferedTail;
import io.dure.log.segment.TailCachedFile;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.function.Function;

/**
 * Gathers the small appends of a journaled log, and writes them to the page cache when they reach a
 * multiple of the buffer's size. That takes one system call and one folio, and needs no zeros.
 * Thread-safe; no lock is held during a flush or a read of the file.
 *
 * <p>Invariant: the file has the bytes below {@code written}, and the buffer has the next {@code
 * held} bytes.
 */
final class GatheredTail implements BufferedTail {
  private final GatherBuffers buffers;
  private final CachedFile file;
  private final ByteBuffer buffer;
  private long written;
  private int held;
  private boolean stopped;

  GatheredTail(GatherBuffers buffers, CachedFile file, long end, ByteBuffer buffer) {
    this.buffers = buffers;
    this.file = file;
    this.written = end;
    this.buffer = buffer;
  }

  @Override
  public synchronized boolean append(long position, ByteBuffer bytes) {
    if (stopped) {
      return false;
    }
    Check.that(position == written + held, "an append at %d leaves a gap or overlaps", position);
    int count = bytes.remaining();
    int room = buffer.capacity() - (int) (position % buffer.capacity());
    if (count < room) {
      hold(bytes, 0);
    } else if (count < room + buffer.capacity()) {
      buffer.put(held, bytes, bytes.position(), room);
      writeBuffer(held + room);
      hold(bytes, room);
    } else {
      writeHeld();
      file.write(position, bytes.duplicate());
      written += count;
    }
    return true;
  }

  private void hold(ByteBuffer bytes, int skipped) {
    int count = bytes.remaining() - skipped;
    buffer.put(held, bytes, bytes.position() + skipped, count);
    held += count;
    buffers.addUnwritten(count);
  }

  private synchronized void writeHeld() {
    if (held > 0) {
      writeBuffer(held);
    }
  }

  private void writeBuffer(int count) {
    file.write(written, buffer.slice(0, count));
    written += count;
    dropHeld();
  }

  private synchronized void dropHeld() {
    buffers.addUnwritten(-held);
    held = 0;
  }

  @Override
  public boolean bypassesPageCache() {
    return false;
  }

  @Override
  public void flush() {
    writeHeld();
    file.flush();
  }

  @Override
  public void flushAsync(Runnable durable, Runnable otherwise) {
    otherwise.run();
  }

  @Override
  public synchronized TailCachedFile stop() {
    if (!stopped) {
      writeHeld();
      stopped = true;
      buffers.release(buffer);
    }
    return file;
  }

  @Override
  public void write(long position, ByteBuffer source) {
    stop().write(position, source);
  }

  @Override
  public void resize(long size) {
    stop().resize(size);
  }

  @Override
  public void close() {
    try {
      writeHeld();
    } catch (DiskException e) {
      dropHeld(); // the log is not flushed, so it keeps its mark and its entries in the journal
    }
    stop().close();
  }

  // ---- reading ----

  @Override
  public String name() {
    return file.name();
  }

  @Override
  public synchronized long size() {
    return Math.max(file.size(), held > 0 ? written + held : 0);
  }

  @Override
  public boolean holds(long position, long count) {
    return file.holds(position, count);
  }

  @Override
  public boolean isCached(long position, long count) {
    long inFile = inFile(position, count);
    return inFile == 0 || file.isCached(position, inFile);
  }

  @Override
  public int read(long position, ByteBuffer target) {
    int start = target.position();
    int inFile;
    int inBuffer;
    synchronized (this) {
      inFile = (int) inFile(position, target.remaining());
      ByteBuffer part = heldPart(position, target.remaining());
      inBuffer = part.remaining();
      target.put(start + inFile, part, 0, inBuffer);
    }
    int fromFile = inFile == 0 ? 0 : file.read(position, target.slice(start, inFile));
    int count = fromFile < inFile ? fromFile : inFile + inBuffer;
    target.position(start + count);
    return count;
  }

  @Override
  public <T> T readSparsely(long position, long count, Function<Reader, T> task) {
    return inFile(position, count) == count
        ? file.readSparsely(position, count, task)
        : task.apply(this::read);
  }

  @Override
  public long transferTo(long position, long count, WritableByteChannel target) {
    long inFile = inFile(position, count);
    long sent = inFile == 0 ? 0 : file.transferTo(position, inFile, target);
    if (sent < inFile || sent == count) {
      return sent;
    }
    // A copy, because a slow target must not delay appends.
    ByteBuffer rest = ByteBuffer.allocate((int) Math.min(count - sent, buffer.capacity()));
    try {
      read(position + sent, rest);
      return sent + target.write(rest.flip());
    } catch (IOException | DiskException e) {
      throw new UncheckedIOException(
          new IOException("cannot send " + name() + ": " + e.getMessage(), e));
    }
  }

  /** Returns how many of the first bytes of a range must be read from the file. */
  private synchronized long inFile(long position, long count) {
    return held == 0 ? count : Math.clamp(written - position, 0, count);
  }

  private ByteBuffer heldPart(long position, long count) {
    int from = Math.clamp(position - written, 0, held);
    return buffer.slice(from, Math.clamp(position + count - written, from, held) - from);
  }
}
