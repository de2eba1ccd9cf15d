package io.dure.net;

import io.dure.link.Silence;
import io.dure.wire.PeerHello;
import io.dure.wire.ResponseFrame;
import java.nio.ByteBuffer;

/**
 * The broker at the other end of an incoming connection. Confirms that its data arrives, so that it
 * can detect a dead connection; see {@link Silence}. A confirmation is one byte. It is sent only in
 * response to data, because a path can lose large packets and still deliver small ones. Confined to
 * the connection's event loop.
 */
final class IncomingPeer {
  private static final long CONFIRM_MS = Silence.CHECK_MS / 2;

  /** The sender detects a dead connection much earlier, but its close may be lost too. */
  private static final long ABANDONED_MS = 30_000;

  private final PeerHello hello;
  private final SendQueue unsent;
  private long nextConfirmationMs = Long.MIN_VALUE;

  IncomingPeer(PeerHello hello, SendQueue unsent) {
    this.hello = hello;
    this.unsent = unsent;
  }

  PeerHello hello() {
    return hello;
  }

  void onData(long nowMs) {
    if (nowMs >= nextConfirmationMs) {
      nextConfirmationMs = nowMs + CONFIRM_MS;
      if (unsent.isEmpty()) {
        unsent.add(new ResponseFrame.Bytes(ByteBuffer.allocate(1)));
      }
    }
  }

  boolean isAbandoned(long idleMs) {
    return idleMs > ABANDONED_MS;
  }
}
