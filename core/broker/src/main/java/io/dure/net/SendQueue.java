package io.dure.net;

import io.dure.wire.ResponseFrame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.apache.kafka.common.network.Send;
import org.apache.kafka.common.network.TransferableChannel;
import org.apache.kafka.common.network.TransportLayer;

/**
 * The frames waiting to be written to a socket, in order. Heap frames are copied to the event
 * loop's direct buffer so that a single write sends many of them; large file ranges are transferred
 * without copying. Confined to that event loop.
 */
public final class SendQueue {
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  /**
   * File ranges are also copied in frames up to this size. Otherwise each range and each header
   * between ranges would be a separate packet that wakes up the client.
   */
  private static final int COPIED_BYTES = SocketLoop.BUFFER_BYTES / 2;

  private final SocketLoop sockets;
  private final SocketLoop.Channel channel;
  private final ArrayDeque<ResponseFrame> frames = new ArrayDeque<>();
  private long heapBytes;
  private long retainedBytes;

  /** Whether a call to the channel's {@code flush} is scheduled. */
  private boolean flushRequested;

  /** Whether the transport has encrypted bytes that have not been written to the socket. */
  private boolean transportHasPending;

  /** Whether the selector is waiting for the socket to become writable. */
  private boolean awaitsWritable;

  /** Whether the first response with records waits for a load. */
  private boolean isSuspended;

  private Optional<String> closeReason = Optional.empty();

  /**
   * @param channel the channel whose {@link SocketLoop.Channel#flush} calls {@link #flush}
   */
  public SendQueue(SocketLoop sockets, SocketLoop.Channel channel) {
    this.sockets = sockets;
    this.channel = channel;
  }

  /** Queues a frame to be written at the start of the next event loop iteration. */
  public void add(ResponseFrame frame) {
    if (closeReason.isEmpty()) {
      frames.add(frame);
      heapBytes += heapBytes(frame);
      retainedBytes += retainedBytes(frame);
      requestFlush();
    }
  }

  /** Stops accepting frames. The channel closes the socket once the queued frames are written. */
  void closeWhenSent(String reason) {
    if (closeReason.isEmpty()) {
      closeReason = Optional.of(reason);
      requestFlush();
    }
  }

  /** Returns the reason passed to {@link #closeWhenSent}. */
  Optional<String> closeReason() {
    return closeReason;
  }

  private void requestFlush() {
    if (!flushRequested) {
      flushRequested = true;
      sockets.requestFlush(channel);
    }
  }

  /** Returns whether all data has been written to the socket. */
  public boolean isEmpty() {
    return frames.isEmpty() && !transportHasPending;
  }

  /** Drops all frames so that the queue can be reused for another socket. */
  public void clear() {
    frames.clear();
    heapBytes = 0;
    retainedBytes = 0;
    flushRequested = false;
    transportHasPending = false;
    awaitsWritable = false;
  }

  /** Returns the number of frames that have not been completely written. */
  int frames() {
    return frames.size();
  }

  /** Returns the number of heap bytes that have not been written. */
  public long heapBytes() {
    return heapBytes;
  }

  /**
   * Returns the number of heap bytes that the frames retain, including parts that have been
   * written.
   */
  long retainedBytes() {
    return retainedBytes;
  }

  /**
   * Writes as much as the socket accepts. If frames remain, arranges to be called again when the
   * socket is writable. Returns the number of bytes written.
   */
  public long flush(TransportLayer transport) throws IOException {
    flushRequested = false;
    long written = writeTo(transport, sockets.writeBuffer());
    transportHasPending = transport.hasPendingWrites();
    if (awaitsWritable == (isEmpty() || isSuspended)) {
      awaitsWritable = !awaitsWritable;
      if (awaitsWritable) {
        transport.addInterestOps(SelectionKey.OP_WRITE);
      } else {
        transport.removeInterestOps(SelectionKey.OP_WRITE);
      }
    }
    return written;
  }

  private long writeTo(TransferableChannel socket, ByteBuffer buffer) throws IOException {
    if (transportHasPending) {
      socket.write(NOTHING);
    }
    long total = 0;
    while (!frames.isEmpty() && !isSuspended) {
      boolean mayContinue;
      if (frames.peek() instanceof ResponseFrame.Mixed(var send, var _)
          && send.size() <= COPIED_BYTES) {
        total += writeCopy(send, socket, buffer);
        mayContinue = !buffer.hasRemaining();
      } else if (frames.peek() instanceof ResponseFrame.Mixed(var send, var _)) {
        total += send.writeTo(new SuspendableChannel(socket, this::suspend));
        mayContinue = send.completed();
        if (mayContinue) {
          removeFirst();
        }
      } else {
        int filled = fill(buffer);
        int written = socket.write(buffer);
        total += written;
        consume(written);
        mayContinue = written == filled;
      }
      if (!mayContinue) {
        break;
      }
    }
    return total;
  }

  /** See {@link io.dure.base.FileSink#suspend}. */
  private Executor suspend() {
    isSuspended = true;
    return task ->
        sockets
            .loop()
            .execute(() -> {
              isSuspended = false;
              sockets.call(channel, channel::flush);
              task.run();
            });
  }

  /**
   * Writes the first frame in a single call, or its part before a suspension. What the socket does
   * not accept is kept on the heap.
   */
  private int writeCopy(Send send, TransferableChannel socket, ByteBuffer buffer)
      throws IOException {
    var collected = new SuspendableChannel(new BufferChannel(buffer.clear()), this::suspend);
    while (!send.completed() && !isSuspended) {
      send.writeTo(collected);
    }
    if (send.completed()) {
      removeFirst();
    }
    int written = socket.write(buffer.flip());
    if (buffer.hasRemaining()) {
      ByteBuffer rest = ByteBuffer.allocate(buffer.remaining()).put(buffer.duplicate());
      frames.addFirst(new ResponseFrame.Bytes(rest.flip()));
      heapBytes += rest.remaining();
      retainedBytes += rest.capacity();
    }
    return written;
  }

  private int fill(ByteBuffer buffer) {
    buffer.clear();
    for (ResponseFrame frame : frames) {
      if (!(frame instanceof ResponseFrame.Bytes(var bytes)) || !buffer.hasRemaining()) {
        break;
      }
      int n = Math.min(buffer.remaining(), bytes.remaining());
      buffer.put(buffer.position(), bytes, bytes.position(), n);
      buffer.position(buffer.position() + n);
    }
    buffer.flip();
    return buffer.remaining();
  }

  private void consume(int written) {
    heapBytes -= written;
    int left = written;
    while (frames.peek() instanceof ResponseFrame.Bytes(var bytes) && left >= bytes.remaining()) {
      left -= bytes.remaining();
      removeFirst();
    }
    if (left > 0 && frames.peek() instanceof ResponseFrame.Bytes(var bytes)) {
      bytes.position(bytes.position() + left);
    }
  }

  private void removeFirst() {
    retainedBytes -= retainedBytes(frames.remove());
  }

  private static long retainedBytes(ResponseFrame frame) {
    return switch (frame) {
      case ResponseFrame.Bytes(var bytes) -> bytes.capacity();
      case ResponseFrame.Mixed mixed -> mixed.heapBytes();
    };
  }

  private static long heapBytes(ResponseFrame frame) {
    return frame instanceof ResponseFrame.Bytes(var bytes) ? bytes.remaining() : 0;
  }
}
