package io.dure.net;

import io.dure.base.Identity;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.util.Optional;
import org.apache.kafka.common.network.TransportLayer;

/**
 * Cuts what one incoming connection receives into frames and delivers them one by one. While the
 * connection cannot take another frame, the socket is muted: nothing more is read, so that TCP
 * slows the sender down. Confined to the connection's event loop.
 */
final class InboundFrames {
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  private static final int SCARCE_READ_BYTES = FrameReader.HEAD_BYTES;

  /** The connection that the frames are for. */
  interface Receiver {
    /** True while no further frame may be delivered. */
    boolean isFull();

    /**
     * True if the client has to wait before it may send the next frame.
     *
     * @param bytes how many of the next frame have been read
     */
    boolean isPausedBefore(int bytes);

    /** Takes a frame, or gives it back with {@link #hold}. */
    void onFrame(ByteBuffer frame);

    /** Closes the connection, as it announces a frame of a length that no request has. */
    void refuseFrame(int announcedBytes);

    /** Closes the connection, as there is no memory for the bytes that it has sent. */
    void onNoMemory();
  }

  private final TransportLayer transport;
  private final MemoryClaim claim;
  private final Receiver receiver;
  private FrameLimits limits;
  private FrameReader reader;

  /** Bytes read from the socket and not yet cut into frames. */
  private ByteBuffer uncut = NOTHING;

  /** Where {@link #uncut} is counted. */
  private RequestMemory uncutMemory;

  /** A whole frame that the receiver could not take yet. */
  private Optional<ByteBuffer> held = Optional.empty();

  /** True while {@link #cut} runs: a response that is sent meanwhile must not start it again. */
  private boolean cutting;

  /** Calls of {@link #checkPace} since the incomplete frame took its memory. */
  private int checks;

  private int checksWithoutBytes;
  private int missingAtCheck;
  private boolean closed;

  InboundFrames(
      TransportLayer transport, SocketLoop sockets, Receiver receiver, FrameLimits limits) {
    this.transport = transport;
    this.claim = new MemoryClaim(sockets, this::resume);
    this.receiver = receiver;
    this.limits = limits;
    this.uncutMemory = limits.memory();
    this.reader = new FrameReader(limits, this::takeMemory);
  }

  /** Sets other limits for the frames that follow the one being delivered. */
  void limit(FrameLimits ofNextFrames) {
    limits = ofNextFrames;
    reader = new FrameReader(ofNextFrames, this::takeMemory);
  }

  /** Delivers the frames in {@code in}; keeps a copy of the bytes that cannot be cut yet. */
  void cut(ByteBuffer in) {
    cutting = true;
    while (!closed && cutNext(in)) {}
    cutting = false;
  }

  /** Returns false when nothing more can be done with {@code in} now. */
  private boolean cutNext(ByteBuffer in) {
    if (isPaused(in)) {
      pause(in);
      return false;
    }
    switch (reader.next(in)) {
      case NEED_MORE -> {
        dropUncut();
        if (transport.isMute()) {
          transport.addInterestOps(SelectionKey.OP_READ);
        }
        return false;
      }
      case NO_ROOM -> {
        pause(in);
        return false;
      }
      case BAD_LENGTH -> receiver.refuseFrame(reader.announcedBytes());
      case FRAME -> receiver.onFrame(reader.takeFrame());
    }
    return true;
  }

  private boolean isPaused(ByteBuffer next) {
    return claim.isWaiting()
        || held.isPresent()
        || receiver.isFull()
        || (!reader.midFrame() && receiver.isPausedBefore(next.remaining()));
  }

  private void pause(ByteBuffer in) {
    transport.removeInterestOps(SelectionKey.OP_READ);
    if (!in.hasRemaining()) {
      dropUncut();
    } else if (!Identity.same(in, uncut)) {
      dropUncut();
      uncut = ByteBuffer.allocate(in.remaining()).put(in).flip();
      uncutMemory = limits.memory();
      if (!uncutMemory.addReadAhead(uncut.capacity()) && uncut.capacity() > SCARCE_READ_BYTES) {
        receiver.onNoMemory();
      }
    }
  }

  private void dropUncut() {
    if (uncut.capacity() > 0) {
      var _ = uncutMemory.addReadAhead(-uncut.capacity());
      uncut = NOTHING;
    }
  }

  /** The number of bytes to read next; few beyond a frame's memory while memory is scarce. */
  int readableBytes() {
    if (!limits.memory().isScarce()) {
      return Integer.MAX_VALUE;
    }
    return reader.holdsMemory() ? reader.missingBytes() + SCARCE_READ_BYTES : SCARCE_READ_BYTES;
  }

  /**
   * Continues with the bytes that were kept, if the receiver can take frames again. Stops reading
   * if the client has to wait.
   */
  void resume() {
    if (closed || cutting) {
      return;
    }
    if (transport.isMute() ? !isPaused(uncut) : !reader.midFrame() && receiver.isPausedBefore(0)) {
      cut(uncut);
    }
  }

  private boolean takeMemory(int bytes) {
    checks = 0;
    checksWithoutBytes = 0;
    missingAtCheck = bytes;
    return claim.take(limits.memory(), RequestMemory.Kind.ofFrame(bytes), bytes);
  }

  /** Called once a second. Returns false if a frame has waited for memory in vain. */
  boolean checkWait() {
    return claim.checkProgress();
  }

  /**
   * Called once a second. Returns false if other requests wait for memory while a frame that holds
   * some has stalled, or arrives too slowly. Calls are counted instead of time, so that a pause of
   * this process is not held against the client.
   */
  boolean checkPace() {
    if (!reader.holdsMemory() && !claim.isGranted()) {
      return true;
    }
    int missing = reader.missingBytes();
    checks++;
    checksWithoutBytes = missing == missingAtCheck ? checksWithoutBytes + 1 : 0;
    missingAtCheck = missing;
    long length = reader.announcedBytes();
    long dueBytes = length * (checks - NetSettings.GRACE_SECONDS) / NetSettings.ARRIVAL_SECONDS;
    boolean slow = checksWithoutBytes >= NetSettings.GRACE_SECONDS || length - missing < dueBytes;
    return !slow || !limits.memory().hasWaiters();
  }

  /** Keeps a frame that was just delivered, and delivers no other, until {@link #release}. */
  void hold(ByteBuffer frame) {
    held = Optional.of(frame);
  }

  boolean isHolding() {
    return held.isPresent();
  }

  /** Delivers the frame that was held, and then those behind it. */
  void release() {
    Optional<ByteBuffer> frame = held;
    held = Optional.empty();
    if (!closed) {
      frame.ifPresent(receiver::onFrame);
      resume();
    }
  }

  /** Gives back the memory of a frame that was delivered. */
  void free(ByteBuffer frame) {
    limits.memory().give(frame.capacity());
  }

  /**
   * Has the memory of a frame that was delivered counted elsewhere, where it will be given back.
   */
  void moveTo(RequestMemory other, ByteBuffer frame) {
    limits.memory().give(frame.capacity());
    other.takeOver(frame.capacity());
  }

  /** True when a frame has begun to arrive and is not complete. */
  boolean isMidFrame() {
    return reader.midFrame();
  }

  /** How many bytes complete the frame under way, or its length. */
  int missingBytes() {
    return reader.missingBytes();
  }

  boolean waitsForMemory() {
    return claim.isWaiting();
  }

  /** The length that the frame under way has announced; -1 before that. */
  int announcedBytes() {
    return reader.announcedBytes();
  }

  /** Delivers nothing more, and gives back the memory of frames that were not delivered. */
  void close() {
    closed = true;
    claim.close();
    reader.close();
    dropUncut();
    held.ifPresent(this::free);
    held = Optional.empty();
  }
}
