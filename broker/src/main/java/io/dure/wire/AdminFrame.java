package io.dure.wire;

import io.dure.codec.FieldReader;
import io.dure.codec.FieldWriter;
import io.dure.codec.MalformedData;
import io.dure.codec.Schema;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/**
 * The frames of Dure's admin API on the client port. A request has Kafka's request header of
 * version 1 and an encoded admin request as its body. A response has the correlation id and a
 * {@link Response}. ApiVersions does not list this API.
 */
public final class AdminFrame {
  public static final short API_KEY = 10_002;

  /** The name of the API in logs. */
  public static final String NAME = "DureAdmin";

  /** Small enough that a decoded request needs no memory accounting. */
  static final int MAX_REQUEST_BYTES = 64 << 10;

  /** Requests evolve by their ids and tagged fields, so this is the version of the frame only. */
  private static final short VERSION = 0;

  /**
   * @param errorCode one of Kafka's
   * @param body the encoded response; empty if there is an error
   */
  public record Response(short errorCode, String message, ByteBuffer body) {
    public static Response of(ByteBuffer body) {
      return new Response(WireError.NONE.code(), "", body);
    }

    public static Response error(WireError error, String message) {
      return new Response(error.code(), message, ByteBuffer.allocate(0));
    }

    /** Returns the body, or throws the exception that Kafka's clients have for the error. */
    public ByteBuffer orThrow() {
      if (errorCode != WireError.NONE.code()) {
        throw Errors.forCode(errorCode).exception(message);
      }
      return body;
    }
  }

  private AdminFrame() {}

  /** Encodes a request without its length. */
  public static ByteBuffer request(String clientId, ByteBuffer body) {
    var out = new FieldWriter().int16(API_KEY).int16(VERSION).int32(0);
    return out.nullableString(Optional.of(clientId)).raw(body).toBuffer();
  }

  static RequestFrame read(ByteBuffer frame) {
    var in = new FieldReader(frame);
    in.skip(Short.BYTES);
    short version = in.int16();
    int correlationId = in.int32();
    if (version != VERSION) {
      return new RequestFrame.Refused("unsupported version " + version + " of " + NAME);
    }
    try {
      String clientId = in.nullableString().orElse("");
      return in.remaining() > MAX_REQUEST_BYTES
          ? new RequestFrame.Refused("an admin request exceeds " + MAX_REQUEST_BYTES + " bytes")
          : new RequestFrame.Admin(correlationId, clientId, in.slice(in.remaining()));
    } catch (MalformedData e) {
      return new RequestFrame.Refused("malformed " + NAME + " request: " + e);
    }
  }

  /** Throws {@link ResponseFrame.TooLarge} if the body exceeds {@code maxHeapBytes}. */
  public static ResponseFrame response(int correlationId, Response response, long maxHeapBytes) {
    if (response.body().remaining() > maxHeapBytes) {
      throw new ResponseFrame.TooLarge();
    }
    var out = new FieldWriter();
    out.sized(() -> Schema.of(Response.class).write(response, out.int32(correlationId)));
    return new ResponseFrame.Bytes(out.toBuffer());
  }
}
