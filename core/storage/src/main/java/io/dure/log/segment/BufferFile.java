package io.dure.log.segment;

import io.dure.base.DiskFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;

/** Batches on the heap that were read from a bucket, as the file of a {@link LogSlice}. */
public record BufferFile(ByteBuffer bytes) implements DiskFile {
  @Override
  public String name() {
    return "a remote chunk";
  }

  @Override
  public long size() {
    return bytes.limit();
  }

  @Override
  public int read(long position, ByteBuffer target) {
    ByteBuffer part = part(position, target.remaining());
    target.put(part);
    return part.limit();
  }

  @Override
  public long transferTo(long position, long count, WritableByteChannel target) {
    try {
      return target.write(part(position, count));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private ByteBuffer part(long position, long count) {
    int from = (int) Math.min(position, size());
    return bytes.slice(from, (int) Math.min(count, size() - from));
  }

  @Override
  public void write(long position, ByteBuffer source) {
    throw new UnsupportedOperationException("a remote chunk is read-only");
  }

  @Override
  public void resize(long size) {
    throw new UnsupportedOperationException("a remote chunk is read-only");
  }

  @Override
  public void flush() {}

  @Override
  public void close() {}
}
