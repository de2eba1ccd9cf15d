package io.dure.net.peer;

import io.dure.net.InboundConnections;
import io.dure.net.SendQueue;
import io.dure.net.SocketLoop;
import io.dure.wire.ResponseFrame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.network.TransportLayer;

/**
 * The frames waiting to be sent to a peer, limited in bytes. Frames that exceed the limit are
 * dropped, and the protocols resend what was lost. Confined to the event loop of its {@link
 * PeerConnection}, except for {@link #reserve}.
 */
final class PeerSendQueue {
  /**
   * Extra capacity that only small frames may use. They carry acknowledgments and heartbeats rather
   * than records, and the peer needs them to catch up.
   */
  private static final long SMALL_EXTRA_BYTES = 4L << 20;

  private static final int SMALL_BYTES = 16 << 10;

  private final SendQueue frames;
  private final InboundConnections inbound;

  /**
   * Includes frames that other threads have passed to the event loop but that are not queued yet,
   * and those of the queues that share the limit.
   */
  private final AtomicLong queuedBytes;

  private long progressMs;
  private long droppedFrames;

  /**
   * @param inbound provides the settings and the clock
   */
  PeerSendQueue(
      SocketLoop sockets,
      SocketLoop.Channel link,
      InboundConnections inbound,
      AtomicLong queuedBytes) {
    this.queuedBytes = queuedBytes;
    this.frames = new SendQueue(sockets, link);
    this.inbound = inbound;
  }

  /** Reserves space for a frame. Returns false if the queue is full. */
  boolean reserve(long bytes) {
    long bound = inbound.settings().peerQueueBytes();
    long limit = bytes <= SMALL_BYTES ? bound + SMALL_EXTRA_BYTES : bound;
    if (queuedBytes.getAndAdd(bytes) >= limit) {
      queuedBytes.addAndGet(-bytes);
      return false;
    }
    return true;
  }

  /** Releases the space that {@link #reserve} reserved for a frame that will not be sent. */
  void release(long bytes) {
    queuedBytes.addAndGet(-bytes);
  }

  /** Counts a frame that did not fit. */
  void onDropped() {
    droppedFrames++;
  }

  /** Queues a frame of the connection itself, such as its hello, even if the queue is full. */
  void addOwn(ByteBuffer frame) {
    queuedBytes.addAndGet(frame.remaining());
    add(List.of(frame));
  }

  /** Queues the parts of a frame for which {@link #reserve} has reserved space. */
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

  /**
   * Returns the time of the last successful write, or the time at which the first frame was queued
   * after that.
   */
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

  /** Drops all frames because their connection has been closed. */
  void clear() {
    droppedFrames = 0;
    queuedBytes.addAndGet(-frames.heapBytes());
    frames.clear();
  }
}
