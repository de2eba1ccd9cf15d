package io.dure.net;

import java.nio.ByteBuffer;

/**
 * Tells TLS from the Kafka protocol by the first bytes of a connection. A TLS handshake begins with
 * 0x16 0x03. A Kafka frame begins with its length, which would be above the largest allowed one.
 */
final class FirstBytes {
  private static final int HANDSHAKE = 0x16;
  private static final int HANDSHAKE_VERSION = 0x1603;

  private FirstBytes() {}

  /** Returns whether a connection that begins so speaks TLS. There must be one byte at least. */
  static boolean isTls(ByteBuffer first) {
    return first.get(first.position()) == HANDSHAKE;
  }

  /** Returns whether what was read as the length of a Kafka frame is the beginning of TLS. */
  static boolean isTls(int frameLength) {
    return frameLength >>> 16 == HANDSHAKE_VERSION;
  }
}
