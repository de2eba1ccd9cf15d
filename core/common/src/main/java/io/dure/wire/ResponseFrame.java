package io.dure.wire;

import java.nio.ByteBuffer;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.network.Send;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.SendBuilder;
import org.apache.kafka.common.requests.ResponseHeader;

/** An encoded response, including the length prefix. */
public sealed interface ResponseFrame {
  /** The whole response, from position to limit. */
  record Bytes(ByteBuffer bytes) implements ResponseFrame {}

  /**
   * A response with parts that are sent directly from files.
   *
   * @param heapBytes the estimated heap usage of the other parts and of the objects that describe
   *     all parts
   */
  record Mixed(Send send, long heapBytes) implements ResponseFrame {}

  /** Thrown if a response would exceed the heap limit. */
  final class TooLarge extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  /** Returns the size of a frame of which nothing has been sent. */
  default long sizeBytes() {
    return this instanceof Mixed mixed ? mixed.send().size() : ((Bytes) this).bytes().remaining();
  }

  static ResponseFrame encode(ApiKeys api, short version, int correlationId, ApiMessage body) {
    return encode(api, version, correlationId, body, Long.MAX_VALUE);
  }

  /**
   * Encodes a response.
   *
   * @throws TooLarge if it exceeds {@code maxHeapBytes}, excluding the parts in files
   */
  static ResponseFrame encode(
      ApiKeys api, short version, int correlationId, ApiMessage body, long maxHeapBytes) {
    short headerVersion = api.responseHeaderVersion(version);
    var header = new ResponseHeaderData().setCorrelationId(correlationId);
    var cache = new ObjectSerializationCache();
    var size = new MessageSizeAccumulator();
    header.addSize(size, cache, headerVersion);
    body.addSize(size, cache, version);
    if (size.totalSize() < 0 || size.sizeExcludingZeroCopy() > maxHeapBytes) {
      throw new TooLarge();
    }
    if (size.sizeExcludingZeroCopy() < size.totalSize()) {
      return new Mixed(
          SendBuilder.buildResponseSend(new ResponseHeader(header, headerVersion), body, version),
          4L * size.sizeExcludingZeroCopy() + WireRecords.copiedBytes(body));
    }
    ByteBuffer bytes = ByteBuffer.allocate(4 + size.totalSize());
    bytes.putInt(size.totalSize());
    var out = new ByteBufferAccessor(bytes);
    header.write(out, cache, headerVersion);
    body.write(out, cache, version);
    return new Bytes(bytes.flip());
  }
}
