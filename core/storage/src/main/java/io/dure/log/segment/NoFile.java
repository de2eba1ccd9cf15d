package io.dure.log.segment;

import io.dure.base.DiskFile;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;

/** The file of an empty {@link LogSlice}. It has no content and cannot be written. */
enum NoFile implements DiskFile {
  INSTANCE;

  @Override
  public long size() {
    return 0;
  }

  @Override
  public int read(long position, ByteBuffer target) {
    return 0;
  }

  @Override
  public long transferTo(long position, long count, WritableByteChannel target) {
    return 0;
  }

  @Override
  public void write(long position, ByteBuffer source) {
    throw new UnsupportedOperationException("an empty slice has no file");
  }

  @Override
  public void resize(long size) {
    throw new UnsupportedOperationException("an empty slice has no file");
  }

  @Override
  public void flush() {}

  @Override
  public void close() {}
}
