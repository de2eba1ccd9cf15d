package io.dure.net;

import io.dure.base.FileSink;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.common.network.TransferableChannel;

/** The target of a response whose records may have to be loaded while it is being sent. */
record SuspendableChannel(TransferableChannel channel, Supplier<Executor> onSuspend)
    implements TransferableChannel, FileSink {
  @Override
  public Optional<Executor> suspend() {
    return Optional.of(onSuspend.get());
  }

  @Override
  public long transferFrom(FileChannel file, long position, long count) throws IOException {
    return channel.transferFrom(file, position, count);
  }

  @Override
  public int write(ByteBuffer source) throws IOException {
    return channel.write(source);
  }

  @Override
  public long write(ByteBuffer[] sources, int offset, int length) throws IOException {
    return channel.write(sources, offset, length);
  }

  @Override
  public long write(ByteBuffer[] sources) throws IOException {
    return channel.write(sources);
  }

  @Override
  public boolean hasPendingWrites() {
    return channel.hasPendingWrites();
  }

  @Override
  public boolean isOpen() {
    return channel.isOpen();
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
