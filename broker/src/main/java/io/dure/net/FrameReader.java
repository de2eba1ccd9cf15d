package io.dure.net;

import java.nio.ByteBuffer;
import java.util.function.IntPredicate;

/**
 * Splits a byte stream into frames: a length of four bytes, then that many bytes. A frame takes its
 * whole length from a {@link RequestMemory} once more than its first few bytes have arrived, so a
 * client that only announces a large frame takes no memory from others. Confined to an event loop.
 */
final class FrameReader {
  private static final ByteBuffer NONE = ByteBuffer.allocate(0);

  /** So many bytes of a longer frame are kept without taking memory. */
  static final int HEAD_BYTES = 4 << 10;

  enum Step {
    /** All bytes were consumed, and the frame is not complete. */
    NEED_MORE,
    /** A frame is complete: see {@link #takeFrame}. */
    FRAME,
    /** There is no memory for the frame. The remaining bytes must be passed in again later. */
    NO_ROOM,
    /** The length is negative, above the limit, or more than the heap can hold. */
    BAD_LENGTH
  }

  private final FrameLimits limits;
  private final IntPredicate takeMemory;
  private int header;
  private int headerBytes;
  private int length = -1;
  private ByteBuffer frame = NONE;

  /** A reader that does not wait for memory. */
  FrameReader(FrameLimits limits) {
    this(limits, bytes -> limits.memory().take(RequestMemory.Kind.ofFrame(bytes), bytes));
  }

  /**
   * @param takeMemory takes the length of a frame from the memory of the limits, if possible
   */
  FrameReader(FrameLimits limits, IntPredicate takeMemory) {
    this.limits = limits;
    this.takeMemory = takeMemory;
  }

  Step next(ByteBuffer in) {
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
        return Step.NO_ROOM;
      }
      int n = Math.min(frame.remaining(), in.remaining());
      frame.put(frame.position(), in, in.position(), n);
      frame.position(frame.position() + n);
      in.position(in.position() + n);
    }
    return Step.FRAME;
  }

  /** Makes room for the next bytes; false if the frame needs its memory and there is none. */
  private boolean grow(int nextBytes) {
    int capacity = frame.position() + nextBytes;
    if (length <= HEAD_BYTES || capacity > HEAD_BYTES) {
      if (!takeMemory.test(length)) {
        return false;
      }
      capacity = length;
    }
    ByteBuffer larger = ByteBuffer.allocate(capacity);
    frame = frame.position() == 0 ? larger : larger.put(frame.flip());
    return true;
  }

  /** True if an incomplete frame holds memory. */
  boolean holdsMemory() {
    return length > 0 && frame.capacity() == length;
  }

  /**
   * Returns the complete frame. Its capacity is what the caller has to give back to {@link
   * RequestMemory}.
   */
  ByteBuffer takeFrame() {
    ByteBuffer whole = frame.flip();
    frame = NONE;
    headerBytes = 0;
    header = 0;
    length = -1;
    return whole;
  }

  /** True when a frame has begun to arrive and is not complete. */
  boolean midFrame() {
    return headerBytes > 0;
  }

  /** Bytes that the frame under way still lacks, or its length while that is incomplete. */
  int missingBytes() {
    return headerBytes < 4 ? 4 - headerBytes : header - frame.position();
  }

  /** The announced length of the frame that is arriving; -1 before its length is complete. */
  int announcedBytes() {
    return headerBytes < 4 ? -1 : header;
  }

  /** Gives back the memory of an incomplete frame. */
  void close() {
    if (holdsMemory()) {
      limits.memory().give(length);
    }
    frame = NONE;
  }
}
