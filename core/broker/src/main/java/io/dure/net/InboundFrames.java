package io.dure.net;

import io.dure.base.Identity;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.network.TransportLayer;

/**
 * Splits the bytes received on an incoming connection into frames and delivers them one at a time.
 * While the connection cannot accept another frame, the socket is muted, so that TCP flow control
 * slows down the sender. Confined to the connection's event loop.
 */
final class InboundFrames {
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  private static final int SCARCE_READ_BYTES = FrameReader.HEAD_BYTES;

  /** The most that Linux keeps by default in the socket of a sender that has to wait. */
  private static final int SENDER_BUFFER_BYTES = 4 << 20;

  /** The most that {@link #mark} lets a client send during one throttle: a Java client's buffer. */
  static final int MAX_UNTHROTTLED_BYTES = 32 << 20;

  /** The connection that receives the frames. */
  interface Receiver {
    /** Returns true while no further frame may be delivered. */
    boolean isFull();

    /**
     * Returns whether the client is throttled before its next frame.
     *
     * @param bytes the number of bytes of the next frame that have been read
     */
    boolean isPausedBefore(int bytes);

    /** Handles a frame, or defers it with {@link #hold}. */
    void onFrame(ByteBuffer frame);

    /** Closes the connection because it announced an invalid frame length. */
    void rejectFrame(int announcedBytes);

    /** Closes the connection because no memory is available for the bytes it has sent. */
    void onNoMemory();
  }

  private final TransportLayer transport;
  private final MemoryClaim claim;
  private final Receiver receiver;
  private FrameLimits limits;
  private FrameReader reader;

  /** Bytes that have been read from the socket but not yet split into frames. */
  private ByteBuffer unparsed = NOTHING;

  /** The memory pool to which {@link #unparsed} is charged. */
  private RequestMemory unparsedMemory;

  /** A complete frame that the receiver could not handle yet. */
  private Optional<ByteBuffer> held = Optional.empty();

  /** True while {@link #parse} is running, so that sending a response does not reenter it. */
  private boolean parsing;

  /** The number of calls to {@link #checkPace} since the incomplete frame acquired its memory. */
  private int checks;

  private int checksWithoutBytes;
  private int missingAtCheck;

  /** The bytes that have been split into frames since the connection began. */
  private long parsedBytes;

  /** The value of {@link #parsedBytes} at the last frame that no throttle has applied to. */
  private long throttledFromBytes;

  /** The value of {@link #parsedBytes} up to which a throttle is ignored. */
  private long awaitedBytes;

  /** How often a mark has found that nothing is left to read. */
  private int timesEmpty;

  private boolean hasPaused;
  private boolean closed;

  InboundFrames(
      TransportLayer transport, SocketLoop sockets, Receiver receiver, FrameLimits limits) {
    this.transport = transport;
    this.claim = new MemoryClaim(sockets, this::resume);
    this.receiver = receiver;
    this.limits = limits;
    this.unparsedMemory = limits.memory();
    this.reader = new FrameReader(limits, this::acquireMemory);
  }

  /** Sets new limits for the frames after the one being delivered. */
  void limit(FrameLimits ofNextFrames) {
    limits = ofNextFrames;
    reader = new FrameReader(ofNextFrames, this::acquireMemory);
  }

  /**
   * Delivers the frames in {@code in} and keeps a copy of the bytes that cannot be processed yet.
   */
  void parse(ByteBuffer in) {
    parsing = true;
    while (!closed && parseNext(in)) {}
    parsing = false;
  }

  /** Returns false when no further progress can be made with {@code in}. */
  private boolean parseNext(ByteBuffer in) {
    if (isPaused(in)) {
      pause(in);
      return false;
    }
    int start = in.position();
    var step = reader.next(in);
    parsedBytes += in.position() - start;
    switch (step) {
      case NEED_MORE -> {
        dropUnparsed();
        if (transport.isMute()) {
          transport.addInterestOps(SelectionKey.OP_READ);
        }
        return false;
      }
      case NO_MEMORY -> {
        pause(in);
        return false;
      }
      case BAD_LENGTH -> receiver.rejectFrame(reader.announcedBytes());
      case FRAME -> {
        if (!receiver.isPausedBefore(0)) {
          throttledFromBytes = parsedBytes;
        }
        receiver.onFrame(reader.takeFrame());
      }
    }
    return true;
  }

  private boolean isPaused(ByteBuffer next) {
    return claim.isWaiting()
        || held.isPresent()
        || receiver.isFull()
        || isThrottledBefore(next.remaining());
  }

  private boolean isThrottledBefore(int bytes) {
    return !reader.isMidFrame() && parsedBytes >= awaitedBytes && receiver.isPausedBefore(bytes);
  }

  /**
   * Returns a test of whether the frames that have been sent by now have been delivered. Empty if
   * the socket has always been read without delay.
   *
   * <p>These frames are read although the client is throttled. They still count toward its quota,
   * so its pause grows instead.
   */
  Optional<BooleanSupplier> mark() {
    if (!hasPaused) {
      return Optional.empty();
    }
    long endBytes = parsedBytes + unparsed.remaining() + socketBytes() + SENDER_BUFFER_BYTES;
    awaitedBytes = Math.min(endBytes, throttledFromBytes + MAX_UNTHROTTLED_BYTES);
    int timesBefore = timesEmpty;
    resume();
    return Optional.of(
        () -> closed || parsedBytes >= endBytes || timesEmpty > timesBefore || tryEndMarks());
  }

  private boolean tryEndMarks() {
    if (transport.isMute() || socketBytes() > 0) {
      return false;
    }
    timesEmpty++;
    awaitedBytes = 0;
    return true;
  }

  /** Returns whether all bytes that have arrived have been delivered. */
  boolean isEmpty() {
    return held.isEmpty() && !unparsed.hasRemaining() && !isMidFrame() && socketBytes() == 0;
  }

  private int socketBytes() {
    try {
      return transport.socketChannel().socket().getInputStream().available();
    } catch (IOException _) {
      return 0; // the next read fails too, and closes the connection
    }
  }

  private void pause(ByteBuffer in) {
    hasPaused = true;
    transport.removeInterestOps(SelectionKey.OP_READ);
    if (!in.hasRemaining()) {
      dropUnparsed();
    } else if (!Identity.same(in, unparsed)) {
      dropUnparsed();
      unparsed = ByteBuffer.allocate(in.remaining()).put(in).flip();
      unparsedMemory = limits.memory();
      if (!unparsedMemory.addReadAhead(unparsed.capacity())
          && unparsed.capacity() > SCARCE_READ_BYTES) {
        receiver.onNoMemory();
      }
    }
  }

  private void dropUnparsed() {
    if (unparsed.capacity() > 0) {
      var _ = unparsedMemory.addReadAhead(-unparsed.capacity());
      unparsed = NOTHING;
    }
  }

  /**
   * Returns the number of bytes to read next. While memory is scarce, this is only slightly more
   * than the current frame needs.
   */
  int readableBytes() {
    if (!limits.memory().isScarce()) {
      return Integer.MAX_VALUE;
    }
    return reader.holdsMemory() ? reader.missingBytes() + SCARCE_READ_BYTES : SCARCE_READ_BYTES;
  }

  /**
   * Resumes processing buffered bytes if the receiver can accept frames again. Stops reading if the
   * client is throttled.
   */
  void resume() {
    if (closed || parsing) {
      return;
    }
    if (transport.isMute() ? !isPaused(unparsed) : isThrottledBefore(0)) {
      parse(unparsed);
    }
  }

  private boolean acquireMemory(int bytes) {
    checks = 0;
    checksWithoutBytes = 0;
    missingAtCheck = bytes;
    return claim.tryAcquire(limits.memory(), RequestMemory.Kind.ofFrame(bytes), bytes);
  }

  /** Called once per second. Returns false if a frame has timed out waiting for memory. */
  boolean checkWait() {
    return claim.checkProgress();
  }

  /**
   * Called once per second. Returns false if a frame that holds memory has stalled or is arriving
   * too slowly while other requests are waiting for memory. Calls are counted instead of elapsed
   * time, so that a pause of this process does not penalize the client.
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

  /** Holds the frame that was just delivered and suspends delivery until {@link #release}. */
  void hold(ByteBuffer frame) {
    held = Optional.of(frame);
  }

  boolean isHolding() {
    return held.isPresent();
  }

  /** Delivers the held frame and then the frames that follow it. */
  void release() {
    Optional<ByteBuffer> frame = held;
    held = Optional.empty();
    if (!closed) {
      // A response during this frame must not start the next one, which could overtake it.
      boolean wasParsing = parsing;
      parsing = true;
      frame.ifPresent(receiver::onFrame);
      parsing = wasParsing;
      resume();
    }
  }

  /** Releases the memory of a delivered frame. */
  void free(ByteBuffer frame) {
    limits.memory().release(frame.capacity());
  }

  /** Transfers the memory of a delivered frame to another pool, to which it will be released. */
  void moveTo(RequestMemory other, ByteBuffer frame) {
    limits.memory().release(frame.capacity());
    other.forceAcquire(frame.capacity());
  }

  /** Returns whether a frame has been partially received. */
  boolean isMidFrame() {
    return reader.isMidFrame();
  }

  /** Returns the number of bytes needed to complete the current frame or its length prefix. */
  int missingBytes() {
    return reader.missingBytes();
  }

  boolean isWaitingForMemory() {
    return claim.isWaiting();
  }

  /** Returns the announced length of the current frame, or -1 if it is not known yet. */
  int announcedBytes() {
    return reader.announcedBytes();
  }

  /** Stops delivery and releases the memory of undelivered frames. */
  void close() {
    closed = true;
    claim.close();
    reader.close();
    dropUnparsed();
    held.ifPresent(this::free);
    held = Optional.empty();
  }
}
