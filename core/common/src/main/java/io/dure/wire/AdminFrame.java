package io.dure.wire;

import io.dure.codec.FieldReader;
import io.dure.codec.FieldWriter;
import io.dure.codec.MalformedData;
import io.dure.codec.Schema;
import io.dure.text.ErrorText;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/**
 * The frames of Dure's admin API on the client port. A request consists of Kafka's version 1
 * request header and an encoded admin request. A response consists of the correlation ID and a
 * {@link Response}. ApiVersions does not list this API.
 */
public final class AdminFrame {
  public static final short API_KEY = 10_002;

  /** The name of the API in logs. */
  public static final String NAME = "DureAdmin";

  /** The request size limit, small enough that a decoded request needs no memory accounting. */
  static final int MAX_REQUEST_BYTES = 64 << 10;

  /** The IDs of the requests with a higher limit, which may contain a schema or a whole plan. */
  public static final int READ_REGISTRY = 160;

  public static final int REGISTER_SCHEMA = 161;
  public static final int PREVIEW_CHANGES = 196;
  public static final int MAX_LARGE_REQUEST_BYTES = 2 << 20;

  /** The number of list elements in a request, which limits the heap of a decoded one. */
  public static final int MAX_ELEMENTS = MAX_REQUEST_BYTES;

  /** The version of the frame only. Requests evolve through their IDs and tagged fields. */
  private static final short VERSION = 0;

  /**
   * @param errorCode a Kafka error code
   * @param body the encoded response; empty on error
   */
  public record Response(short errorCode, String message, ByteBuffer body) {
    public static Response of(ByteBuffer body) {
      return new Response(WireError.NONE.code(), "", body);
    }

    public static Response error(WireError error, String message) {
      return new Response(error.code(), message, ByteBuffer.allocate(0));
    }

    /** Returns the body, or throws the Kafka client exception that corresponds to the error. */
    public ByteBuffer orThrow() {
      if (errorCode != WireError.NONE.code()) {
        throw Errors.forCode(errorCode).exception(message);
      }
      return body;
    }
  }

  private AdminFrame() {}

  /** Encodes a request without its length prefix. */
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
      return new RequestFrame.Rejected("unsupported version " + version + " of " + NAME);
    }
    try {
      String clientId = in.nullableString().orElse("");
      ByteBuffer body = in.slice(in.remaining());
      int limit =
          body.remaining() > MAX_REQUEST_BYTES && mayBeLarge(body)
              ? MAX_LARGE_REQUEST_BYTES
              : MAX_REQUEST_BYTES;
      return body.remaining() > limit
          ? new RequestFrame.Rejected("an admin request exceeds " + limit + " bytes")
          : new RequestFrame.Admin(correlationId, clientId, body);
    } catch (MalformedData e) {
      return new RequestFrame.Rejected("malformed " + NAME + " request: " + ErrorText.of(e));
    }
  }

  private static boolean mayBeLarge(ByteBuffer body) {
    int id = new FieldReader(body.duplicate()).varint();
    return id == READ_REGISTRY || id == REGISTER_SCHEMA || id == PREVIEW_CHANGES;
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
