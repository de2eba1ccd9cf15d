package io.dure.net.tls;

import java.nio.ByteBuffer;

/**
 * The buffers that all TLS connections of one event loop share, so that an idle connection holds
 * none. Confined to that loop.
 */
public final class TlsBuffers {
  /** Several TLS records, of which one takes at most 17 KiB. */
  public static final int BYTES = 64 << 10;

  private final ByteBuffer received = ByteBuffer.allocateDirect(BYTES);
  private final ByteBuffer toSend = ByteBuffer.allocateDirect(BYTES);
  private final ByteBuffer plain = ByteBuffer.allocateDirect(BYTES);

  /** For what the socket has delivered. */
  ByteBuffer received() {
    return received.clear();
  }

  /** For what goes to the socket. */
  ByteBuffer toSend() {
    return toSend.clear();
  }

  /** For parts of files, before they are encrypted. */
  ByteBuffer plain() {
    return plain.clear();
  }
}
