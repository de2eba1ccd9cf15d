package io.dure.net;

import java.nio.ByteBuffer;
import java.util.function.IntPredicate;

/**
 * Splits a byte stream into frames, each consisting of a four-byte length followed by that many
 * bytes. A frame acquires its full length from a {@link RequestMemory} only after more than its
 * first few bytes have arrived, so a client cannot tie up memory just by announcing a large frame.
 * Confined to an event loop.
 */
public final class FrameReader {
  private static final ByteBuffer NONE = ByteBuffer.allocate(0);

  /** The number of leading bytes of a large frame that are buffered before memory is acquired. */
  static final int HEAD_BYTES = 4 << 10;

  public enum Step {
    /** All bytes were consumed, and the frame is not complete. */
    NEED_MORE,
    /** A frame is complete: see {@link #takeFrame}. */
    FRAME,
    /** No memory is available for the frame. The remaining bytes must be passed in again later. */
    NO_MEMORY,
    /** The length is negative, above the limit, or more than the heap can hold. */
    BAD_LENGTH
  }

  private final FrameLimits limits;
  private final IntPredicate acquireMemory;
  private int header;
  private int headerBytes;
  private int length = -1;
  private ByteBuffer frame = NONE;

  /** Creates a reader that does not wait for memory. */
  public FrameReader(FrameLimits limits) {
    this(limits, bytes -> limits.memory().tryAcquire(RequestMemory.Kind.ofFrame(bytes), bytes));
  }

  /**
   * @param acquireMemory tries to acquire memory for a frame of the given length from the pool in
   *     {@code limits}
   */
  public FrameReader(FrameLimits limits, IntPredicate acquireMemory) {
    this.limits = limits;
    this.acquireMemory = acquireMemory;
  }

  public Step next(ByteBuffer in) {
    while (headerBytes < 4) {
      if (!in.hasRemaining()) {
        return Step.NEED_MORE;
      }
      header = header << 8 | (in.get() & 0xff);
      headerBytes++;
    }
    length = header;
    if (length < 0
        || length > limits.frameBytes()
        || (frame.position() == 0 && !limits.memory().canHold(length))) {
      return Step.BAD_LENGTH;
    }
    while (frame.position() < length) {
      if (!in.hasRemaining()) {
        return Step.NEED_MORE;
      }
      if (!frame.hasRemaining() && !grow(in.remaining())) {
        return Step.NO_MEMORY;
      }
      int n = Math.min(frame.remaining(), in.remaining());
      frame.put(frame.position(), in, in.position(), n);
      frame.position(frame.position() + n);
      in.position(in.position() + n);
    }
    return Step.FRAME;
  }

  /**
   * Grows the buffer for the next bytes. Returns false if the frame's memory cannot be acquired.
   */
  private boolean grow(int nextBytes) {
    int capacity = frame.position() + nextBytes;
    if (length <= HEAD_BYTES || capacity > HEAD_BYTES) {
      if (!acquireMemory.test(length)) {
        return false;
      }
      capacity = length;
    }
    ByteBuffer larger = ByteBuffer.allocate(capacity);
    frame = frame.position() == 0 ? larger : larger.put(frame.flip());
    return true;
  }

  /** Returns whether an incomplete frame holds memory. */
  boolean holdsMemory() {
    return length > 0 && frame.capacity() == length;
  }

  /** Returns the complete frame. The caller must release its capacity to {@link RequestMemory}. */
  public ByteBuffer takeFrame() {
    ByteBuffer whole = frame.flip();
    frame = NONE;
    headerBytes = 0;
    header = 0;
    length = -1;
    return whole;
  }

  /** Returns whether a frame has been partially received. */
  boolean isMidFrame() {
    return headerBytes > 0;
  }

  /**
   * Returns the number of bytes needed to complete the current frame, or to complete its length
   * prefix.
   */
  int missingBytes() {
    return headerBytes < 4 ? 4 - headerBytes : header - frame.position();
  }

  /**
   * Returns the announced length of the current frame, or -1 if the length prefix is incomplete.
   */
  int announcedBytes() {
    return headerBytes < 4 ? -1 : header;
  }

  /** Releases the memory of an incomplete frame. */
  void close() {
    if (holdsMemory()) {
      limits.memory().release(length);
    }
    frame = NONE;
  }
}
