package io.dure.wire;

import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;

/**
 * Reads a request and estimates the heap that it needs in addition to its frame. A one-byte field
 * can become several objects, and more in the response, so the frame size is a poor estimate.
 * Records remain in the frame and are not counted.
 */
final class MeteredReader extends ByteBufferAccessor {
  /**
   * The estimate per field. A fetch partition has seven fields and uses about 600 bytes until the
   * response is sent.
   */
  private static final int FIELD_BYTES = 100;

  /**
   * The estimate per DescribeConfigs field. A resource has four fields, but dozens of settings in
   * the response.
   */
  private static final int DESCRIBE_CONFIGS_FIELD_BYTES = 800;

  /** Thrown when the estimate exceeds the limit. */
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
