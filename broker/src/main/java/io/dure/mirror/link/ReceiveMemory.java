package io.dure.mirror.link;

import java.nio.ByteBuffer;

/** Bounds the responses that the connections of a link receive at once. Not thread-safe. */
final class ReceiveMemory {
  /** Responses up to this size never wait for memory. */
  private static final int SMALL_BYTES = 16 << 10;

  private static final int MIN_DECODED_BYTES = 32 << 20;

  private final int maxResponseBytes;
  private long reservedBytes;

  ReceiveMemory(int maxResponseBytes) {
    this.maxResponseBytes = maxResponseBytes;
  }

  int maxResponseBytes() {
    return maxResponseBytes;
  }

  /** Returns the limit of the heap that one decoded response may need beside its frame. */
  int maxDecodedBytes() {
    return Math.max(maxResponseBytes, MIN_DECODED_BYTES);
  }

  boolean isAvailable(int bytes) {
    return bytes <= SMALL_BYTES || reservedBytes + bytes <= 2L * maxResponseBytes;
  }

  ByteBuffer allocate(int bytes) {
    reservedBytes += bytes;
    return ByteBuffer.allocate(bytes);
  }

  /** Stops counting a buffer, which has been dropped or passed to its receiver. */
  void release(ByteBuffer buffer) {
    reservedBytes -= buffer.capacity();
  }
}
