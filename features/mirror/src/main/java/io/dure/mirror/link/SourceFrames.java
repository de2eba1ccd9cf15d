package io.dure.mirror.link;

import java.nio.ByteBuffer;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;

/** Decodes the responses of a mirror's source cluster, which is not trusted. */
public final class SourceFrames {
  private SourceFrames() {}

  /**
   * Decodes a response frame without its length prefix. Record batches are slices of the frame.
   *
   * @param maxHeapBytes the limit of the estimated heap that the response needs beside its frame
   */
  public static SourceResult<ApiMessage> decode(
      ByteBuffer frame, ApiKeys api, short version, int correlationId, long maxHeapBytes) {
    var in = new BoundedReader(frame, maxHeapBytes);
    try {
      if (new ResponseHeaderData(in, api.responseHeaderVersion(version)).correlationId()
          != correlationId) {
        return malformed(api);
      }
      ApiMessage body = api.messageType.newResponse();
      body.read(in, version);
      return new SourceResult.Ok<>(body);
    } catch (RuntimeException e) {
      return in.limited
          ? new SourceResult.Failed<>(
              "the %s response is malformed, or needs more than %d MiB of memory"
                  .formatted(api.name, maxHeapBytes >> 20))
          : malformed(api);
    }
  }

  private static SourceResult<ApiMessage> malformed(ApiKeys api) {
    return new SourceResult.Failed<>(
        "the %s response is malformed; check that this is the address of a Kafka listener"
            .formatted(api.name));
  }

  /** Returns the time for which the client must not send another request, in milliseconds. */
  public static int throttleTimeMs(ApiMessage response) {
    try {
      // The generated classes have no common interface for this field.
      return (Integer) response.getClass().getMethod("throttleTimeMs").invoke(response);
    } catch (ReflectiveOperationException e) {
      return 0;
    }
  }

  /** Fails once the objects for the fields that it has read would exceed a limit. */
  private static final class BoundedReader extends ByteBufferAccessor {
    private static final int FIELD_BYTES = 24;

    private long availableBytes;
    private boolean limited;

    BoundedReader(ByteBuffer frame, long maxHeapBytes) {
      super(frame);
      this.availableBytes = maxHeapBytes;
    }

    private void count(long bytes) {
      availableBytes -= bytes;
      if (availableBytes < 0) {
        limited = true;
        throw new IllegalStateException("the response is too large");
      }
    }

    /** Messages compare an array's length with this value before they allocate the array. */
    @Override
    public int remaining() {
      long fields = availableBytes / FIELD_BYTES;
      limited = fields < super.remaining();
      return (int) Math.min(super.remaining(), fields);
    }

    @Override
    public byte readByte() {
      count(FIELD_BYTES);
      return super.readByte();
    }

    @Override
    public short readShort() {
      count(FIELD_BYTES);
      return super.readShort();
    }

    @Override
    public int readInt() {
      count(FIELD_BYTES);
      return super.readInt();
    }

    @Override
    public long readLong() {
      count(FIELD_BYTES);
      return super.readLong();
    }

    @Override
    public double readDouble() {
      count(FIELD_BYTES);
      return super.readDouble();
    }

    @Override
    public int readUnsignedVarint() {
      count(FIELD_BYTES);
      return super.readUnsignedVarint();
    }

    @Override
    public byte[] readArray(int size) {
      count(FIELD_BYTES + 2L * Math.clamp(size, 0, super.remaining()));
      return super.readArray(size);
    }
  }
}
