package io.dure.net;

import java.nio.ByteBuffer;

/**
 * Distinguishes TLS from the Kafka protocol by the first bytes of a connection. A TLS handshake
 * starts with 0x16 0x03, which as the length prefix of a Kafka frame would exceed the maximum size.
 */
public final class FirstBytes {
  private static final int HANDSHAKE = 0x16;
  private static final int HANDSHAKE_VERSION = 0x1603;

  private FirstBytes() {}

  /**
   * Returns whether a connection that starts with these bytes uses TLS. Requires at least one byte.
   */
  public static boolean isTls(ByteBuffer first) {
    return first.get(first.position()) == HANDSHAKE;
  }

  /** Returns the reason for rejecting a client that uses TLS on a listener without it. */
  static String unexpectedTls(boolean hasSasl) {
    return ("the client uses TLS, but this listener does not; set security.protocol=%s on the"
            + " client, or listeners=%s://HOST:PORT on this broker")
        .formatted(hasSasl ? "SASL_PLAINTEXT" : "PLAINTEXT", hasSasl ? "SASL_SSL" : "SSL");
  }

  /** Returns whether the bytes read as a Kafka frame length are the start of a TLS handshake. */
  public static boolean isTls(int frameLength) {
    return frameLength >>> 16 == HANDSHAKE_VERSION;
  }
}
