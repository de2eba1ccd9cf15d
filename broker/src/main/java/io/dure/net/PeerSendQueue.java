package io.dure.net;

import io.dure.wire.ResponseFrame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.network.TransportLayer;

/**
 * Frames waiting to be sent to one peer, bounded in bytes: frames beyond the bound are dropped, and
 * the protocols send again what was lost. Confined to the event loop of its {@link PeerLink},
 * except for {@link #reserve} and {@link #queuedBytes}.
 */
final class PeerSendQueue {
  /**
   * Bytes beyond the bound that only small frames may use. These carry no records but
   * acknowledgements and heartbeats, which the peer needs to catch up.
   */
  private static final long SMALL_EXTRA_BYTES = 4L << 20;

  private static final int SMALL_BYTES = 16 << 10;

  private final SendQueue frames;
  private final InboundConnections inbound;

  /**
   * Includes frames that other threads have handed to the event loop and that are not queued yet.
   */
  private final AtomicLong queuedBytes = new AtomicLong();

  private long progressMs;
  private long droppedFrames;

  /**
   * @param inbound whose settings and clock are used
   */
  PeerSendQueue(SocketLoop sockets, SocketLoop.Channel link, InboundConnections inbound) {
    this.frames = new SendQueue(sockets, link);
    this.inbound = inbound;
  }

  long queuedBytes() {
    return queuedBytes.get();
  }

  /** Takes room for a frame; false if the queue is full. */
  boolean reserve(long bytes) {
    long bound = inbound.settings().peerQueueBytes();
    long limit = bytes <= SMALL_BYTES ? bound + SMALL_EXTRA_BYTES : bound;
    if (queuedBytes.getAndAdd(bytes) >= limit) {
      queuedBytes.addAndGet(-bytes);
      return false;
    }
    return true;
  }

  /** Gives back room that {@link #reserve} took for a frame that will not be sent. */
  void giveBack(long bytes) {
    queuedBytes.addAndGet(-bytes);
  }

  /** Counts a frame that did not fit. */
  void onDropped() {
    droppedFrames++;
  }

  /** Queues the first frame of a connection, whether there is room for it or not. */
  void addHello(ByteBuffer hello) {
    queuedBytes.addAndGet(hello.remaining());
    add(List.of(hello));
  }

  /** Queues a frame, given in parts, for which {@link #reserve} has taken room. */
  void add(List<ByteBuffer> parts) {
    if (frames.isEmpty()) {
      progressMs = inbound.nowMs();
    }
    for (ByteBuffer part : parts) {
      frames.add(new ResponseFrame.Bytes(part));
    }
  }

  boolean isEmpty() {
    return frames.isEmpty();
  }

  /** When the peer last took bytes, or when the first frame was queued after that. */
  long progressMs() {
    return progressMs;
  }

  void flush(TransportLayer transport) throws IOException {
    long written = frames.flush(transport);
    if (written > 0) {
      queuedBytes.addAndGet(-written);
      progressMs = inbound.nowMs();
    }
  }

  /** Returns the number of frames dropped since the last call. */
  long takeDropped() {
    long dropped = droppedFrames;
    droppedFrames = 0;
    return dropped;
  }

  /** Drops all frames: the connection they were for is closed. */
  void clear() {
    droppedFrames = 0;
    queuedBytes.addAndGet(-frames.heapBytes());
    frames.clear();
  }
}
