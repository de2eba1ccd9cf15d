package io.dure.wire;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The request with which a new node obtains the cluster's CA from a member of a secure cluster, and
 * its response. It uses an API key that Kafka does not use, and is sent only over TLS. Afterwards
 * the node joins as usual, with a {@link PeerHello}.
 */
public final class JoinRequest {
  public static final short API_KEY = 10_001;
  private static final short VERSION = 1;

  private JoinRequest() {}

  /** The response to a join token. */
  public sealed interface Response {
    /**
     * The token is valid.
     *
     * @param caPem the CA's certificate and private key, in PEM format
     */
    record Accepted(String caPem) implements Response {
      /** Omits the private key. */
      @Override
      public String toString() {
        return "Accepted";
      }
    }

    /**
     * The token is invalid.
     *
     * @param reason the reason for the responding member's log; it is not sent to the joining node
     */
    record Rejected(String reason) implements Response {}

    /**
     * The member cannot verify the token at the moment, and the new node retries. The frame is
     * empty.
     *
     * @param reason the reason for the member's log
     */
    record Undecided(String reason) implements Response {}
  }

  /** Encodes the request as a complete frame, including the length prefix. */
  public static ByteBuffer requestFrame(String token) {
    byte[] text = token.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(12 + text.length)
        .putInt(8 + text.length)
        .putShort(API_KEY)
        .putShort(VERSION)
        .putInt(0)
        .put(text)
        .flip();
  }

  /** Reads a request, starting at its API key. */
  static RequestFrame read(ByteBuffer frame) {
    short version = frame.getShort(frame.position() + 2);
    if (version != VERSION) {
      return new RequestFrame.Rejected(
          "join request from a different release: unsupported version " + version);
    }
    ByteBuffer text = frame.slice(frame.position() + 8, frame.remaining() - 8);
    return new RequestFrame.Join(
        frame.getInt(frame.position() + 4), StandardCharsets.UTF_8.decode(text).toString());
  }

  /** Encodes the response as a complete frame, including the length prefix. */
  public static ByteBuffer responseFrame(int correlationId, Response response) {
    return switch (response) {
      case Response.Accepted(String caPem) ->
          frame(correlationId, caPem.getBytes(StandardCharsets.UTF_8));
      case Response.Rejected _ -> frame(correlationId, new byte[0]);
      case Response.Undecided _ -> ByteBuffer.allocate(Integer.BYTES);
    };
  }

  private static ByteBuffer frame(int correlationId, byte[] text) {
    return ByteBuffer.allocate(8 + text.length)
        .putInt(4 + text.length)
        .putInt(correlationId)
        .put(text)
        .flip();
  }

  /** Reads a response from a frame without its length prefix. */
  public static Response readResponse(ByteBuffer frame) {
    if (!frame.hasRemaining()) {
      return new Response.Undecided("");
    }
    frame.getInt(); // correlation ID
    return frame.hasRemaining()
        ? new Response.Accepted(StandardCharsets.UTF_8.decode(frame).toString())
        : new Response.Rejected("");
  }
}
