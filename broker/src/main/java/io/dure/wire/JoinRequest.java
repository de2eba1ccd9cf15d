package io.dure.wire;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The request by which a new node asks a member of a secure cluster for the cluster's certificate
 * authority, and its answer. It has an API key that Kafka does not use, and travels with TLS only.
 * Afterwards the node joins like any other, with a {@link PeerHello}.
 */
public final class JoinRequest {
  public static final short API_KEY = 10_001;
  private static final short VERSION = 1;

  private JoinRequest() {}

  /** The answer to a join token. */
  public sealed interface Answer {
    /**
     * The token is valid.
     *
     * @param authority the certificate and the private key of the authority, as PEM text
     */
    record Accepted(String authority) implements Answer {
      /** Does not show the key. */
      @Override
      public String toString() {
        return "Accepted";
      }
    }

    /**
     * The token is not valid.
     *
     * @param reason for the log of the member that was asked; the other side does not learn it
     */
    record Refused(String reason) implements Answer {}

    /**
     * The member cannot check the token now, and the new node tries again. The frame is empty,
     * which makes earlier releases try again, too.
     *
     * @param reason for the member's log
     */
    record Undecided(String reason) implements Answer {}
  }

  /** The request as a whole frame, length included. */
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

  /** Reads a request from its API key on. */
  static RequestFrame read(ByteBuffer frame) {
    short version = frame.getShort(frame.position() + 2);
    if (version != VERSION) {
      return new RequestFrame.Refused("a join request of another release, version " + version);
    }
    ByteBuffer text = frame.slice(frame.position() + 8, frame.remaining() - 8);
    return new RequestFrame.Join(
        frame.getInt(frame.position() + 4), StandardCharsets.UTF_8.decode(text).toString());
  }

  /** The answer as a whole frame, length included. */
  public static ByteBuffer answerFrame(int correlationId, Answer answer) {
    return switch (answer) {
      case Answer.Accepted(String authority) ->
          frame(correlationId, authority.getBytes(StandardCharsets.UTF_8));
      case Answer.Refused _ -> frame(correlationId, new byte[0]);
      case Answer.Undecided _ -> ByteBuffer.allocate(Integer.BYTES);
    };
  }

  private static ByteBuffer frame(int correlationId, byte[] text) {
    return ByteBuffer.allocate(8 + text.length)
        .putInt(4 + text.length)
        .putInt(correlationId)
        .put(text)
        .flip();
  }

  /** Reads an answer from a frame without its length. */
  public static Answer readAnswer(ByteBuffer frame) {
    if (!frame.hasRemaining()) {
      return new Answer.Undecided("");
    }
    frame.getInt(); // correlation id
    return frame.hasRemaining()
        ? new Answer.Accepted(StandardCharsets.UTF_8.decode(frame).toString())
        : new Answer.Refused("");
  }
}
