package io.dure.net;

import io.dure.wire.ResponseFrame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.util.ArrayDeque;
import java.util.Optional;
import org.apache.kafka.common.network.Send;
import org.apache.kafka.common.network.TransferableChannel;
import org.apache.kafka.common.network.TransportLayer;

/**
 * Frames waiting to be written to one socket, in order. Frames on the heap are copied to the event
 * loop's direct buffer, so that one write takes many of them; large ranges of files are transferred
 * without a copy. Confined to that event loop.
 */
final class SendQueue {
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  /**
   * Ranges of files are copied, too, in frames up to this size. Otherwise each range and each
   * header between them is a packet of its own, and wakes the client.
   */
  private static final int COPIED_BYTES = SocketLoop.BUFFER_BYTES / 2;

  private final SocketLoop sockets;
  private final SocketLoop.Channel channel;
  private final ArrayDeque<ResponseFrame> frames = new ArrayDeque<>();
  private long heapBytes;
  private long retainedBytes;

  /** The event loop is going to call the channel's {@code flush}. */
  private boolean flushRequested;

  /** The transport holds encrypted bytes that the socket has not taken. */
  private boolean transportHolds;

  /** The selector watches the socket for room in its send buffer. */
  private boolean awaitsWritable;

  private Optional<String> closeReason = Optional.empty();

  /**
   * @param channel whose {@link SocketLoop.Channel#flush} calls {@link #flush}
   */
  SendQueue(SocketLoop sockets, SocketLoop.Channel channel) {
    this.sockets = sockets;
    this.channel = channel;
  }

  /** Queues a frame, to be written when the next turn of the event loop begins. */
  void add(ResponseFrame frame) {
    if (closeReason.isEmpty()) {
      frames.add(frame);
      heapBytes += heapBytes(frame);
      retainedBytes += retainedBytes(frame);
      requestFlush();
    }
  }

  /** Takes no more frames: the channel closes the socket once those queued are written. */
  void closeWhenSent(String reason) {
    if (closeReason.isEmpty()) {
      closeReason = Optional.of(reason);
      requestFlush();
    }
  }

  /** The reason given to {@link #closeWhenSent}. */
  Optional<String> closeReason() {
    return closeReason;
  }

  private void requestFlush() {
    if (!flushRequested) {
      flushRequested = true;
      sockets.wantsWrite(channel);
    }
  }

  /** True if the socket has taken everything. */
  boolean isEmpty() {
    return frames.isEmpty() && !transportHolds;
  }

  /** Drops all frames; the next ones are for another socket. */
  void clear() {
    frames.clear();
    heapBytes = 0;
    retainedBytes = 0;
    flushRequested = false;
    transportHolds = false;
    awaitsWritable = false;
  }

  /** Number of frames not yet written completely. */
  int frames() {
    return frames.size();
  }

  /** Bytes on the heap not yet written. */
  long heapBytes() {
    return heapBytes;
  }

  /** Bytes on the heap that the frames keep alive, including their parts that are written. */
  long retainedBytes() {
    return retainedBytes;
  }

  /**
   * Writes as much as the socket takes; if frames are left, has the event loop call again when the
   * socket takes more. Returns the number of bytes written.
   */
  long flush(TransportLayer transport) throws IOException {
    flushRequested = false;
    long written = writeTo(transport, sockets.writeBuffer());
    transportHolds = transport.hasPendingWrites();
    if (awaitsWritable == isEmpty()) {
      awaitsWritable = !awaitsWritable;
      if (awaitsWritable) {
        transport.addInterestOps(SelectionKey.OP_WRITE);
      } else {
        transport.removeInterestOps(SelectionKey.OP_WRITE);
      }
    }
    return written;
  }

  private long writeTo(TransferableChannel socket, ByteBuffer through) throws IOException {
    if (transportHolds) {
      socket.write(NOTHING);
    }
    long total = 0;
    while (!frames.isEmpty()) {
      boolean mayGoOn;
      if (frames.peek() instanceof ResponseFrame.Mixed(var send, var _)
          && send.size() <= COPIED_BYTES) {
        total += writeCopy(send, socket, through);
        mayGoOn = !through.hasRemaining();
      } else if (frames.peek() instanceof ResponseFrame.Mixed(var send, var _)) {
        total += send.writeTo(socket);
        mayGoOn = send.completed();
        if (mayGoOn) {
          removeFirst();
        }
      } else {
        int filled = fill(through);
        int written = socket.write(through);
        total += written;
        consume(written);
        mayGoOn = written == filled;
      }
      if (!mayGoOn) {
        break;
      }
    }
    return total;
  }

  /** Writes the first frame in one piece. What the socket does not take waits on the heap. */
  private int writeCopy(Send send, TransferableChannel socket, ByteBuffer through)
      throws IOException {
    var collected = new BufferChannel(through.clear());
    while (!send.completed()) {
      send.writeTo(collected);
    }
    removeFirst();
    int written = socket.write(through.flip());
    if (through.hasRemaining()) {
      ByteBuffer rest = ByteBuffer.allocate(through.remaining()).put(through.duplicate());
      frames.addFirst(new ResponseFrame.Bytes(rest.flip()));
      heapBytes += rest.remaining();
      retainedBytes += rest.capacity();
    }
    return written;
  }

  private int fill(ByteBuffer through) {
    through.clear();
    for (ResponseFrame frame : frames) {
      if (!(frame instanceof ResponseFrame.Bytes(var bytes)) || !through.hasRemaining()) {
        break;
      }
      int n = Math.min(through.remaining(), bytes.remaining());
      through.put(through.position(), bytes, bytes.position(), n);
      through.position(through.position() + n);
    }
    through.flip();
    return through.remaining();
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
