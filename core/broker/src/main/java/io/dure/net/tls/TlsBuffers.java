package io.dure.net.tls;

import java.nio.ByteBuffer;

/**
 * The buffers shared by all TLS connections of an event loop, so that an idle connection holds no
 * buffer. Confined to that loop.
 */
public final class TlsBuffers {
  /** Large enough for several TLS records of at most 17 KiB each. */
  public static final int BYTES = 64 << 10;

  private final ByteBuffer received = ByteBuffer.allocateDirect(BYTES);
  private final ByteBuffer toSend = ByteBuffer.allocateDirect(BYTES);
  private final ByteBuffer plain = ByteBuffer.allocateDirect(BYTES);

  /** Returns the buffer for data read from the socket. */
  ByteBuffer received() {
    return received.clear();
  }

  /** Returns the buffer for data to be written to the socket. */
  ByteBuffer toSend() {
    return toSend.clear();
  }

  /** Returns the buffer for file data before encryption. */
  ByteBuffer plain() {
    return plain.clear();
  }
}
