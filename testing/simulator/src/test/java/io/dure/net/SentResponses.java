package io.dure.net;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.network.Send;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.SendBuilder;
import org.apache.kafka.common.requests.ResponseHeader;

/** Turns the responses of handlers into what a client reads from its socket. */
public final class SentResponses {
  /** The size of the frame and the correlation ID. */
  private static final int HEADER_BYTES = 8;

  private SentResponses() {}

  /** Encodes and decodes a response, which reads the files that hold its records. */
  public static ApiMessage received(ApiMessage response, short version) throws IOException {
    Send send = SendBuilder.buildResponseSend(new ResponseHeader(0, (short) 0), response, version);
    var channel = new BufferChannel(ByteBuffer.allocate((int) send.size()));
    while (!send.completed()) {
      send.writeTo(channel);
    }
    ApiMessage decoded = ApiMessageType.fromApiKey(response.apiKey()).newResponse();
    decoded.read(new ByteBufferAccessor(channel.buffer().flip().position(HEADER_BYTES)), version);
    return decoded;
  }
}
