package io.dure.wire;

import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;

/**
 * Reads a request and estimates the heap that it needs besides its frame. A field of one byte may
 * become several objects, and more in the response, so the frame's size says little. Records stay
 * in the frame and are not counted.
 */
final class MeteredReader extends ByteBufferAccessor {
  /** A partition of a fetch has seven fields, and takes about 600 bytes until it is answered. */
  private static final int FIELD_BYTES = 100;

  /** A resource of DescribeConfigs has four fields, and dozens of settings in the response. */
  private static final int DESCRIBE_CONFIGS_FIELD_BYTES = 800;

  /** The estimate has passed the limit. */
  static final class LimitExceeded extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private final int fieldBytes;
  private final long limitBytes;
  private long estimatedBytes;

  MeteredReader(ByteBuffer frame, ApiKeys api, long limitBytes) {
    super(frame);
    this.fieldBytes = api == ApiKeys.DESCRIBE_CONFIGS ? DESCRIBE_CONFIGS_FIELD_BYTES : FIELD_BYTES;
    this.limitBytes = limitBytes;
  }

  long estimatedBytes() {
    return estimatedBytes;
  }

  private void count(long bytes) {
    estimatedBytes += bytes;
    if (estimatedBytes > limitBytes) {
      throw new LimitExceeded();
    }
  }

  @Override
  public byte readByte() {
    count(fieldBytes);
    return super.readByte();
  }

  @Override
  public short readShort() {
    count(fieldBytes);
    return super.readShort();
  }

  @Override
  public int readInt() {
    count(fieldBytes);
    return super.readInt();
  }

  @Override
  public long readLong() {
    count(fieldBytes);
    return super.readLong();
  }

  @Override
  public double readDouble() {
    count(fieldBytes);
    return super.readDouble();
  }

  @Override
  public int readUnsignedVarint() {
    count(fieldBytes);
    return super.readUnsignedVarint();
  }

  /** Strings and byte arrays are copied out of the frame, and often once more by the handler. */
  @Override
  public byte[] readArray(int size) {
    count(2L * Math.min(size, remaining()));
    return super.readArray(size);
  }
}
