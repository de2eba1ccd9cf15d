package io.dure.net;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import org.apache.kafka.common.network.TransferableChannel;

/** Collects the parts of a response in a buffer that is large enough for all of them. */
record BufferChannel(ByteBuffer buffer) implements TransferableChannel {
  @Override
  public long transferFrom(FileChannel file, long position, long count) throws IOException {
    int read = Math.max(0, file.read(buffer.slice(buffer.position(), (int) count), position));
    buffer.position(buffer.position() + read);
    return read;
  }

  @Override
  public int write(ByteBuffer source) {
    int bytes = source.remaining();
    buffer.put(source);
    return bytes;
  }

  @Override
  public long write(ByteBuffer[] sources, int offset, int length) {
    long bytes = 0;
    for (int i = offset; i < offset + length; i++) {
      bytes += write(sources[i]);
    }
    return bytes;
  }

  @Override
  public long write(ByteBuffer[] sources) {
    return write(sources, 0, sources.length);
  }

  @Override
  public boolean hasPendingWrites() {
    return false;
  }

  @Override
  public boolean isOpen() {
    return true;
  }

  @Override
  public void close() {}
}
